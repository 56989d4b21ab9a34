import type { ReactNode } from 'react';
import type { StatFields } from '../../../command-line/znode-json.ts';
import type { Child, ChildrenPage } from '../../api.ts';
import { DataCard } from '../data.tsx';
import { formatBytes, formatCount, nameOf, plural } from '../format.ts';
import type { Location, Query } from '../location.ts';
import {
  Badge,
  Breadcrumbs,
  Card,
  Empty,
  Facts,
  Heading,
  Link,
  Loaded,
  Notes,
  SearchBox,
  SessionLink,
  Text,
} from '../parts.tsx';
import { useRead, type Read } from '../use-read.ts';

export function TreeHeading({ title, children }: { title: string; children?: ReactNode }): ReactNode {
  return (
    <Heading title={title} about={children}>
      <SearchBox view="search" label="Search paths" />
    </Heading>
  );
}

export function Tree({ query }: Pick<Location, 'query'>): ReactNode {
  const { path = '/', after } = query;
  const znode = useRead('znode', { path }, 2000);
  const children = useRead('children', { path, after }, 2000);
  const origin = znode.value?.origin;
  return (
    <>
      <TreeHeading title="Tree">
        {origin ? (
          <>
            Read from {origin.member}, at or after zxid <span className="mono">{origin.zxid}</span>.
          </>
        ) : (
          '\u00a0'
        )}
      </TreeHeading>
      <div className="toolbar">
        <Breadcrumbs view="tree" path={path} />
        <Link className="button" view="sizes" query={{ path }}>
          Sizes
        </Link>
        <Link className="button" view="history" query={{ path }}>
          Changes
        </Link>
      </div>
      <Loaded read={znode}>
        {({ stat, dataBase64, acl, owner }) => (
          <div className="split">
            <Children read={children} path={path} after={after} />
            <div className="stack">
              {dataBase64 === undefined ? (
                <Card title="Data">
                  <Empty>This login may not read the data. Start the console with --auth.</Empty>
                </Card>
              ) : (
                <DataCard value={dataBase64 === null ? {} : { dataBase64 }} />
              )}
              {owner && (
                <Card title="Owner">
                  <div className="body">
                    <SessionLink session={owner} />
                  </div>
                </Card>
              )}
              <StatCard stat={stat} />
              <div className="grid">
                <Card title="ACL">
                  {acl === undefined ? (
                    <Empty>This login may not read the ACL.</Empty>
                  ) : (
                    <ul className="rows">
                      {acl.map((entry) => (
                        <li key={entry} className="mono">
                          <Text>{entry}</Text>
                        </li>
                      ))}
                    </ul>
                  )}
                </Card>
                <Watchers path={path} />
              </div>
            </div>
          </div>
        )}
      </Loaded>
    </>
  );
}

export function StatCard({ stat }: { stat: StatFields }): ReactNode {
  return (
    <Card title="Stat">
      <div className="body stat">
        <Facts facts={{ ...stat }} />
      </div>
    </Card>
  );
}

export function ChildList({
  children,
  view,
  query,
}: {
  children: readonly Child[];
  view: string;
  query?: Query;
}): ReactNode {
  if (children.length === 0) return <Empty>No children.</Empty>;
  return (
    <ul className="rows children" aria-label="Children">
      {children.map(({ path, dataLength, numChildren, isEphemeral }) => (
        <li key={path}>
          <Link view={view} query={{ ...query, path }} className="mono">
            <Text>{nameOf(path)}</Text>
          </Link>
          {isEphemeral && <Badge>ephemeral</Badge>}
          <span className="muted">
            {numChildren > 0 ? plural(numChildren, 'child', 'children') : formatBytes(dataLength)}
          </span>
        </li>
      ))}
    </ul>
  );
}

function Children({
  read,
  path,
  after,
}: {
  read: Read<ChildrenPage>;
  path: string;
  after: string | undefined;
}): ReactNode {
  const { total, order } = read.value ?? {};
  return (
    <Card
      title={
        <>
          Children <span className="muted">{formatCount(total)}</span>
        </>
      }
      aside={order === 'creation' && <span className="muted">oldest first</span>}
    >
      <Loaded read={read}>
        {({ children, hasMore }) => (
          <>
            <ChildList view="tree">{children}</ChildList>
            {(hasMore || after !== undefined) && (
              <nav className="pager" aria-label="Pages of children">
                {after !== undefined && (
                  <Link view="tree" query={{ path }}>
                    First
                  </Link>
                )}
                {hasMore && (
                  <Link view="tree" query={{ path, after: children.at(-1)?.path }}>
                    Next
                  </Link>
                )}
              </nav>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Watchers({ path }: { path: string }): ReactNode {
  const read = useRead('watchers', { path }, 3000);
  return (
    <Card
      title={
        <>
          Watchers <span className="muted">{formatCount(read.value?.total)}</span>
        </>
      }
    >
      <Loaded read={read}>
        {({ sessions, total, notes }) => (
          <>
            <Notes notes={notes} />
            {total === 0 && notes.length === 0 && <Empty>No session watches this znode.</Empty>}
            <ul className="rows">
              {sessions.map((session) => (
                <li key={session.id}>
                  <SessionLink session={session} />
                </li>
              ))}
            </ul>
            {total > sessions.length && <Empty>And {formatCount(total - sessions.length)} more.</Empty>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
