import type { ReactNode } from 'react';
import type { EndedSession } from '../../api.ts';
import { formatCount, formatTime, plural } from '../format.ts';
import type { Query } from '../location.ts';
import { Badge, Card, Empty, Facts, Identity, Link, Loaded, Notes, Pager, PathLink, Text } from '../parts.tsx';
import { useRead } from '../use-read.ts';
import { periodOf } from './events.tsx';

const AROUND_MS = 60_000;

export function EndedSessions({ query }: { query: Query }): ReactNode {
  return (
    <Loaded read={useRead('endedSessions', query, 3000)}>
      {(list) => (
        <>
          <Notes notes={list.notes} />
          <Card title={`${plural(list.total, 'session')} in the record, newest first`}>
            <ol className="rows events">
              {list.sessions.map(({ id, zxid, atMs, address, users, explanation, recipes, ephemeralCount }) => (
                <li key={id + zxid}>
                  <span className="number">{formatTime(atMs)}</span>
                  <Link view="sessions" query={{ id }} className="mono">
                    {id}
                  </Link>
                  <div>
                    <Text>{`The session${address === undefined ? '' : ` of ${[address, ...(users ?? [])].join(', ')}`} ${explanation}.`}</Text>
                    {ephemeralCount > 0 && (
                      <div className="muted">
                        <Text>{`${plural(ephemeralCount, 'ephemeral znode')} went with it: ${recipes.map(({ kind, path }) => `${kind} ${path}`).join(', ')}`}</Text>
                      </div>
                    )}
                  </div>
                </li>
              ))}
            </ol>
            <Pager page={list} />
          </Card>
        </>
      )}
    </Loaded>
  );
}

export function SessionEnd({ ended }: { ended: EndedSession }): ReactNode {
  const { atMs, zxid, isExpired, explanation, address, users, recipes, ephemerals, ephemeralCount } = ended;
  return (
    <>
      <Card
        title="End"
        aside={
          <Link view="history" query={periodOf(atMs - AROUND_MS, atMs + AROUND_MS)}>
            History around it
          </Link>
        }
      >
        <div className="body">
          <p>
            <Badge tone={isExpired ? 'bad' : 'plain'}>{isExpired ? 'expired' : 'closed'}</Badge>{' '}
            <Text>{`The session ${explanation}.`}</Text>
          </p>
          <Facts
            facts={{
              Time: formatTime(atMs),
              Address: address ?? 'unknown',
              Identity: <Identity users={users} />,
              Zxid: <span className="mono">{zxid}</span>,
            }}
          />
        </div>
      </Card>
      <div className="grid">
        <Card title="Locks, elections and services that it has left">
          {recipes.length === 0 && <Empty>None.</Empty>}
          <ul className="rows">
            {recipes.map(({ kind, path }) => (
              <li key={path}>
                <Badge>{kind}</Badge> <PathLink view="recipes" path={path} />
              </li>
            ))}
          </ul>
        </Card>
        <Card
          title={
            <>
              Deleted ephemeral znodes <span className="muted">{formatCount(ephemeralCount)}</span>
            </>
          }
        >
          {ephemeralCount === 0 && <Empty>None.</Empty>}
          <ul className="rows">
            {ephemerals.map((path, index) => (
              <li key={index} className="mono">
                <Text>{path}</Text>
              </li>
            ))}
          </ul>
          {ephemeralCount > ephemerals.length && (
            <Empty>And {formatCount(ephemeralCount - ephemerals.length)} more.</Empty>
          )}
        </Card>
      </div>
    </>
  );
}
