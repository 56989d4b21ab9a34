import type { ReactNode } from 'react';
import type { Change } from '../../api.ts';
import { formatCount, formatDuration, formatTime, plural } from '../format.ts';
import type { Query } from '../location.ts';
import { Card, Empty, Link, Loaded, Notes, Pager } from '../parts.tsx';
import { useRead } from '../use-read.ts';
import { Entry } from './difference.tsx';

export type Past = {
  readonly source: string;
  readonly path: string;
  readonly at: string | undefined;
  readonly until: string | undefined;
};

export function Changes({ past, filters }: { past: Past; filters: Query }): ReactNode {
  return (
    <Loaded read={useRead('changes', { ...past, ...filters }, undefined)}>
      {(list) => {
        const { changes, matches, total, offset, olderUntil, notes } = list;
        const rows =
          olderUntil === undefined ? ` in ${plural(total, 'row')}` : `, the newest ${formatCount(total)} rows`;
        return (
          <Card title={plural(matches, 'change') + (total < matches ? rows : '')}>
            <Notes notes={notes} />
            {total === 0 && <Empty>Nothing matches in this period.</Empty>}
            {changes.map((change, index) => (
              <Row key={offset + index} change={change} past={past} isOpen={index === 0} />
            ))}
            <Pager page={list} />
            {olderUntil !== undefined && offset + changes.length === total && (
              <p className="pager">
                <Link view="history" query={{ ...past, ...filters, offset: 0, until: olderUntil }}>
                  Older changes
                </Link>
              </p>
            )}
          </Card>
        );
      }}
    </Loaded>
  );
}

function describeSeries({ type, time, series }: Change): { path: string; text: string } | undefined {
  if (series === undefined) return undefined;
  const { root, includesRoot, count, firstTime } = series;
  const within = `in ${formatDuration(Math.max(1000, Date.parse(time) - Date.parse(firstTime)))}`;
  if (!includesRoot) return { path: `${root === '/' ? '' : root}/…`, text: `${formatCount(count)} znodes ${within}` };
  const text =
    type === 'delete' ? `and ${plural(count - 1, 'znode')} below it` : `${formatCount(count)} times ${within}`;
  return { path: root, text };
}

function describeAuthor({ users, cause, series }: Change): string {
  if (cause === 'expired') return 'empty container, or expired TTL';
  if (cause !== undefined) return 'its session ended';
  if (series?.hasManySessions === true) return 'several sessions';
  return users === null ? 'unknown user' : users.join(', ') || 'anonymous';
}

function Row({ change, past, isOpen }: { change: Change; past: Past; isOpen: boolean }): ReactNode {
  const { type, time, zxid, previous, session, address, series, cause } = change;
  const period = { source: past.source, path: series?.root ?? change.path, at: previous, until: zxid };
  // An ephemeral znode cannot come back, and the writes of a busy znode are not one mistake.
  const canUndo = (cause === undefined || cause === 'expired') && (series === undefined || type === 'delete');
  return (
    <Entry
      difference={change}
      series={describeSeries(change)}
      isOpen={isOpen}
      about={`${formatTime(time)} · ${describeAuthor(change)}`}
    >
      <span className="mono">{zxid}</span>
      <span>
        session{' '}
        <Link view="sessions" query={{ id: session }} className="mono">
          {session}
        </Link>
        {address !== null && ` at ${address}`}
      </span>
      <Link view="history" query={{ source: past.source, show: 'tree', at: zxid, path: past.path }}>
        Tree after it
      </Link>
      {series && (
        <Link
          view="history"
          query={{ ...period, op: type, each: 1, user: series.hasManySessions ? undefined : session }}
        >
          Show each
        </Link>
      )}
      {canUndo && (
        <Link view="history" query={{ ...period, show: 'diff' }}>
          Undo…
        </Link>
      )}
    </Entry>
  );
}
