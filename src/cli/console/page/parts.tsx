import type { ComponentProps, MouseEvent, ReactNode } from 'react';
import type { Paged, Session } from '../api.ts';
import { formatCount, formatTime, nameOf, UNKNOWN, visible } from './format.ts';
import { hrefOf, navigate, useLocation, type Query } from './location.ts';
import type { Read } from './use-read.ts';

// What several views are made of.

const NEARLY_FULL = 0.9;

type LinkProps = ComponentProps<'a'> & { readonly view: string; readonly query?: Query };

export function Link({ view, query, ...rest }: LinkProps): ReactNode {
  const href = hrefOf(view, query);
  const follow = (event: MouseEvent): void => {
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(href);
  };
  return <a {...rest} href={href} onClick={follow} />;
}

/** Text that a client chose. It cannot change the direction of the text around it. */
export function Text({ children }: { readonly children: string }): ReactNode {
  return <bdi>{visible(children)}</bdi>;
}

export function PathLink({ path, view = 'tree', query }: { path: string; view?: string; query?: Query }): ReactNode {
  return (
    <Link view={view} query={{ ...query, path }} className="mono">
      <Text>{path}</Text>
    </Link>
  );
}

export type Tone = 'good' | 'warn' | 'bad' | 'accent' | 'plain';

export function Badge({ tone = 'plain', children }: { tone?: Tone; children: ReactNode }): ReactNode {
  return <span className={`badge ${tone}`}>{children}</span>;
}

export function Card({
  title,
  aside,
  children,
}: {
  title: ReactNode;
  aside?: ReactNode;
  children: ReactNode;
}): ReactNode {
  return (
    <section className="card">
      <header>
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

export function Heading({
  title,
  about,
  children,
}: {
  title: string;
  about?: ReactNode;
  children?: ReactNode;
}): ReactNode {
  return (
    <div className="heading">
      <title>{`${title} · Zabkeeper console`}</title>
      <div>
        <h1>{title}</h1>
        {about && <p className="muted">{about}</p>}
      </div>
      {children}
    </div>
  );
}

export function Empty({ children }: { children: ReactNode }): ReactNode {
  return <p className="empty">{children}</p>;
}

export function Notes({ notes }: { notes: readonly string[] }): ReactNode {
  return notes.map((note) => (
    <p key={note} className="note">
      <Text>{note}</Text>
    </p>
  ));
}

/** The value of a read, marked if it is stale, or else why there is none. */
export function Loaded<T>({ read, children }: { read: Read<T>; children: (value: T) => ReactNode }): ReactNode {
  const { value, failure, readAtMs } = read;
  return (
    <>
      {failure && (
        <p className={`banner ${failure.isOutage ? 'warn' : 'bad'}`} role="status">
          {value !== undefined && <strong>Stale since {formatTime(readAtMs)}. </strong>}
          <Text>{failure.error}</Text>
        </p>
      )}
      {value === undefined ? failure === undefined && <Empty>Reading…</Empty> : children(value)}
    </>
  );
}

/** A column whose name begins with `#` has numbers. */
export function Table({
  label,
  columns,
  children,
}: {
  label: string;
  columns: readonly string[];
  children: ReactNode;
}): ReactNode {
  return (
    <div className="scroll" role="group" aria-label={label} tabIndex={0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column} scope="col" className={column.startsWith('#') ? 'number' : undefined}>
                {column.replace('#', '')}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function Facts({ facts }: { facts: Readonly<Record<string, ReactNode>> }): ReactNode {
  return (
    <dl className="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** How much of a limit is used. Without a limit, it has no bar. */
export function Meter({
  name,
  used,
  limit,
  format,
}: {
  name: string;
  used: number | undefined;
  limit: number | undefined;
  format: (amount: number | undefined) => string;
}): ReactNode {
  const share = (used ?? 0) / (limit ?? Infinity);
  return (
    <div>
      <p className="line">
        <span>{name}</span>
        <span className="muted">
          {format(used)}
          {limit !== undefined && ` of ${format(limit)}`}
        </span>
      </p>
      {limit !== undefined && (
        <div className={share < NEARLY_FULL ? 'bar' : 'bar full'}>
          <span style={{ width: `${100 * share}%` }} />
        </div>
      )}
    </div>
  );
}

/** Links that set one parameter of the URL. The first choice is the default. */
export function Choice({
  name,
  label,
  choices,
  chosen,
}: {
  name: string;
  label: string;
  choices: Readonly<Record<string, string>>;
  chosen: string;
}): ReactNode {
  const { view, query } = useLocation();
  return (
    <nav className="choice" aria-label={label}>
      {Object.entries(choices).map(([value, text]) => (
        <Link
          key={value}
          view={view}
          query={{ ...query, offset: undefined, [name]: value }}
          aria-current={value === chosen}
        >
          {text}
        </Link>
      ))}
    </nav>
  );
}

/** @param name The parameter of the URL with the offset. */
export function Pager({
  page: { total, offset, pageSize },
  name = 'offset',
}: {
  page: Paged;
  name?: string;
}): ReactNode {
  const { view, query } = useLocation();
  if (total <= pageSize) return null;
  return (
    <nav className="pager" aria-label={name === 'offset' ? 'Pages' : `Pages of ${name}`}>
      <span className="muted">
        {formatCount(offset + 1)} to {formatCount(Math.min(total, offset + pageSize))} of {formatCount(total)}
      </span>
      {offset > 0 && (
        <Link view={view} query={{ ...query, [name]: Math.max(0, offset - pageSize) }}>
          Previous
        </Link>
      )}
      {offset + pageSize < total && (
        <Link view={view} query={{ ...query, [name]: offset + pageSize }}>
          Next
        </Link>
      )}
    </nav>
  );
}

/** The key `/` focuses it. */
export function SearchBox({ label, view, kept }: { label: string; view: string; kept?: Query }): ReactNode {
  const { query } = useLocation();
  const search = (form: HTMLFormElement): void =>
    navigate(hrefOf(view, { ...kept, q: new FormData(form).get('q') as string }));
  return (
    <form
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        search(event.currentTarget);
      }}
    >
      <input
        key={query['q']}
        type="search"
        name="q"
        aria-label={label}
        placeholder={label}
        defaultValue={query['q']}
        spellCheck={false}
      />
      <kbd aria-hidden>/</kbd>
    </form>
  );
}

export function Breadcrumbs({ path, view, query }: { path: string; view: string; query?: Query }): ReactNode {
  const names = path.split('/').filter((name) => name !== '');
  // The last levels are enough for a path that has thousands.
  const shown = [...names.keys()].slice(-12).map((index) => `/${names.slice(0, index + 1).join('/')}`);
  return (
    <nav className="breadcrumbs mono" aria-label="Path">
      {['/', ...shown].map((each) => (
        <Link key={each} view={view} query={{ ...query, path: each }} aria-current={each === path}>
          <Text>{each === '/' ? 'root' : nameOf(each)}</Text>
        </Link>
      ))}
    </nav>
  );
}

export function Identity({ users }: Pick<Session, 'users'>): ReactNode {
  if (users === undefined) return UNKNOWN;
  return users.length === 0 ? <span className="muted">anonymous</span> : <Text>{users.join(', ')}</Text>;
}

export function podOf({ pod }: Session): string | undefined {
  return pod && `${pod.namespace}/${pod.name}`;
}

/** Where a session's client is, as a link to the session. */
export function SessionLink({ session }: { session: Session }): ReactNode {
  const { id, address } = session;
  return (
    <span className="session">
      <Link view="sessions" query={{ id }} className="mono">
        {id}
      </Link>
      <span className="muted">
        {address === undefined ? 'no known connection' : [podOf(session), address].filter(Boolean).join(' · ')}
      </span>
    </span>
  );
}
