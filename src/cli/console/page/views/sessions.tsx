import type { ReactNode } from 'react';
import type { Session } from '../../api.ts';
import { formatAge, formatCount, formatDuration, plural, UNKNOWN } from '../format.ts';
import type { Location } from '../location.ts';
import {
  Badge,
  Card,
  Empty,
  Facts,
  Heading,
  Link,
  Loaded,
  Notes,
  Pager,
  PathLink,
  podOf,
  SearchBox,
  Table,
  Text,
} from '../parts.tsx';
import { useRead } from '../use-read.ts';

export function Sessions({ query: { id, q, offset } }: Pick<Location, 'query'>): ReactNode {
  return id === undefined ? <SessionTable q={q} offset={offset} /> : <OneSession id={id} />;
}

function identityOf({ users }: Session): ReactNode {
  return users === undefined ? (
    UNKNOWN
  ) : users.length === 0 ? (
    <span className="muted">anonymous</span>
  ) : (
    <Text>{users.join(', ')}</Text>
  );
}

function formatRate({ requestsPerSecond: rate }: Session): string {
  return rate !== undefined && rate < 10 ? rate.toFixed(1) : formatCount(rate && Math.round(rate));
}

function SessionTable({ q, offset }: { q: string | undefined; offset: string | undefined }): ReactNode {
  const read = useRead('sessions', { q, offset }, 3000);
  return (
    <>
      <Heading
        title="Sessions"
        about={
          read.value ? `${plural(read.value.total, 'session')}, busiest first. Pings count as requests.` : '\u00a0'
        }
      >
        <SearchBox view="sessions" label="Filter by pod, address or user" />
      </Heading>
      <Loaded read={read}>
        {(list) => {
          const busiest = Math.max(1, ...list.sessions.map(({ requestsPerSecond = 0 }) => requestsPerSecond));
          return (
            <>
              <Notes notes={list.notes} />
              <div className="card sessions">
                <Table
                  label="Sessions"
                  columns={['Session', 'Client', 'Identity', 'Member', '#Ephemerals', '#Watches', '#Requests/s']}
                >
                  {list.sessions.map((session) => (
                    <tr key={session.id}>
                      <td>
                        <Link view="sessions" query={{ id: session.id }} className="mono">
                          {session.id}
                        </Link>
                      </td>
                      <td>
                        {session.pod && <strong>{podOf(session)} </strong>}
                        {session.address ?? <span className="muted">no known connection</span>}{' '}
                        {session.isConsole && <Badge>this console</Badge>}
                        {session.slowed && (
                          <>
                            <Badge tone="warn">slowed</Badge> <span className="muted">{session.slowed.evidence}</span>
                          </>
                        )}
                      </td>
                      <td>{identityOf(session)}</td>
                      <td className="muted">{session.member ?? UNKNOWN}</td>
                      <td className="number" data-unit="ephemeral">
                        {formatCount(session.ephemerals)}
                      </td>
                      <td className="number" data-unit="watched">
                        {formatCount(session.watches)}
                      </td>
                      <td className="number">
                        <div className="rate">
                          {formatRate(session)}
                          <div className="bar">
                            <span style={{ width: `${(100 * (session.requestsPerSecond ?? 0)) / busiest}%` }} />
                          </div>
                        </div>
                      </td>
                    </tr>
                  ))}
                </Table>
                <Pager page={list} />
              </div>
            </>
          );
        }}
      </Loaded>
    </>
  );
}

function OneSession({ id }: { id: string }): ReactNode {
  const read = useRead('session', { id }, 2000);
  return (
    <>
      <Heading
        title="Session"
        about={
          <span className="mono">
            <Text>{id}</Text>
          </span>
        }
      >
        <Link className="button" view="recipes" query={{ q: id }}>
          Its locks and elections
        </Link>
      </Heading>
      <Loaded read={read}>
        {({ session, ephemerals, watchedPaths, notes }) => (
          <>
            <Notes notes={notes} />
            <Card title="Client">
              <div className="body">
                <Facts
                  facts={{
                    Pod: podOf(session) ?? UNKNOWN,
                    Address: session.address ?? 'no known connection',
                    Identity: identityOf(session),
                    Member: session.member ?? UNKNOWN,
                    'Connected for': formatAge(session.connectedAtMs),
                    Timeout: formatDuration(session.timeoutMs),
                    'Requests/s': formatRate(session),
                    ...(session.slowed && {
                      'Slowed for': session.slowed.evidence,
                      'Held back': formatDuration(session.slowed.waitedMs),
                    }),
                  }}
                />
              </div>
            </Card>
            <div className="grid">
              <Paths title="Ephemeral znodes" paths={ephemerals} total={session.ephemerals} />
              <Paths title="Watches" paths={watchedPaths} total={session.watches} />
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

function Paths({
  title,
  paths,
  total,
}: {
  title: string;
  paths: readonly string[] | undefined;
  total: number | undefined;
}): ReactNode {
  const more = (total ?? 0) - (paths?.length ?? Infinity);
  return (
    <Card
      title={
        <>
          {title} <span className="muted">{formatCount(total)}</span>
        </>
      }
    >
      {!paths?.length && <Empty>{paths === undefined ? 'Unknown.' : 'None.'}</Empty>}
      <ul className="rows">
        {paths?.map((path) => (
          <li key={path}>
            <PathLink path={path} />
          </li>
        ))}
      </ul>
      {more > 0 && <Empty>And {formatCount(more)} more.</Empty>}
    </Card>
  );
}
