import type { ReactNode } from 'react';
import type { OpenSession, Session } from '../../api.ts';
import { formatAge, formatCount, formatDuration, plural, UNKNOWN, visible } from '../format.ts';
import type { Location, Query } from '../location.ts';
import {
  Badge,
  Card,
  Choice,
  Empty,
  Facts,
  Heading,
  Identity,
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
import { EndedSessions, SessionEnd } from './ended-sessions.tsx';

const BUSY_REQUESTS_PER_SECOND = 10;
const STATES = { open: 'Open', expired: 'Expired', closed: 'Closed' };

export function Sessions({ query: { id, q, offset, tenant, state } }: Pick<Location, 'query'>): ReactNode {
  if (id !== undefined) return <OneSession id={id} />;
  if (state !== 'expired' && state !== 'closed') return <SessionTable query={{ q, offset, tenant }} />;
  return (
    <>
      <Heading title="Sessions" about="When and why sessions have ended, as the members have recorded it.">
        <Filters state={state} label="Filter by address, user or path" />
      </Heading>
      <EndedSessions query={{ q, offset, state }} />
    </>
  );
}

function Filters({ state, tenant, label }: { state: string; tenant?: Query[string]; label: string }): ReactNode {
  return (
    <div className="toolbar">
      {tenant === undefined && <Choice name="state" label="State" choices={STATES} chosen={state} />}
      <SearchBox view="sessions" label={label} kept={{ state, tenant }} />
    </div>
  );
}

/** The members sample requests, so the shares of a quiet client would rest on one or two. */
function busyOperations({
  operations = [],
  requestsPerSecond = 0,
  slowed,
}: Session): NonNullable<Session['operations']> {
  return requestsPerSecond >= BUSY_REQUESTS_PER_SECOND || slowed !== undefined ? operations : [];
}

function formatShare(share: number): string {
  return `${Math.round(100 * share)}%`;
}

function formatRate({ requestsPerSecond: rate }: Session): string {
  return rate !== undefined && rate < 10 ? rate.toFixed(1) : formatCount(rate && Math.round(rate));
}

function SessionTable({ query }: { query: Query }): ReactNode {
  const read = useRead('sessions', query, 3000);
  const { tenant } = query;
  return (
    <>
      <Heading
        title={tenant === undefined ? 'Sessions' : `Sessions of tenant ${visible(String(tenant))}`}
        about={
          read.value ? `${plural(read.value.total, 'session')}, busiest first. Pings count as requests.` : '\u00a0'
        }
      >
        <Filters state="open" tenant={tenant} label="Filter by pod, address or user" />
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
                        {busyOperations(session)
                          .slice(0, 1)
                          .map(({ operation, path = '', share }) => (
                            <div key={operation} className="muted operation">
                              {formatShare(share)} {operation}{' '}
                              <span className="mono">
                                <Text>{path}</Text>
                              </span>
                            </div>
                          ))}
                      </td>
                      <td>
                        <Identity users={session.users} />
                      </td>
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
        {read.value && 'session' in read.value && (
          <Link className="button" view="recipes" query={{ q: id }}>
            Its locks and elections
          </Link>
        )}
      </Heading>
      <Loaded read={read}>
        {(view) => ('ended' in view ? <SessionEnd ended={view.ended} /> : <Details {...view} />)}
      </Loaded>
    </>
  );
}

function Details({ session, ephemerals, watchedPaths, notes }: OpenSession): ReactNode {
  return (
    <>
      <Notes notes={notes} />
      <Card title="Client">
        <div className="body">
          <Facts
            facts={{
              Pod: podOf(session) ?? UNKNOWN,
              Address: session.address ?? 'no known connection',
              Identity: <Identity users={session.users} />,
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
      {busyOperations(session).length > 0 && (
        <Card title="Most frequent requests" aside={<span className="muted">sampled in the last minute</span>}>
          <Table label="Most frequent requests" columns={['Operation', 'Path', '#Share']}>
            {busyOperations(session).map(({ operation, path, share }) => (
              <tr key={`${operation} ${path}`}>
                <td>{operation}</td>
                <td className="wide mono">
                  <Text>{path ?? UNKNOWN}</Text>
                </td>
                <td className="number">{formatShare(share)}</td>
              </tr>
            ))}
          </Table>
        </Card>
      )}
      <div className="grid">
        <Paths title="Ephemeral znodes" paths={ephemerals} total={session.ephemerals} />
        <Paths title="Watches" paths={watchedPaths} total={session.watches} />
      </div>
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
