import type { ReactNode } from 'react';
import { formatCount, formatTime } from '../format.ts';
import { useLocation } from '../location.ts';
import { Badge, Card, Empty, Link, Pager, Text } from '../parts.tsx';
import { useRead } from '../use-read.ts';

const POLL_MS = 5000;
/** How much of the history before and after an event its link opens. */
const AROUND_MS = 60_000;

/** The parameters of History for a period, in whole seconds. */
export function periodOf(fromMs: number, toMs: number): { at: string; until: string } {
  const point = (seconds: number): string => new Date(1000 * seconds).toISOString().replace('.000', '');
  return { at: point(Math.floor(fromMs / 1000)), until: point(Math.ceil(toMs / 1000)) };
}

/** What the members have recorded between two times. It is absent where that is unknown. */
export function Events({ at, until }: { at: string | undefined; until: string | undefined }): ReactNode {
  const { query } = useLocation();
  const { value: list } = useRead('events', { at, until, offset: query['events'] }, POLL_MS);
  if (list?.events === undefined) return null;
  return (
    <Card
      title="Events"
      aside={
        <Link view="sessions" query={{ state: 'expired' }}>
          Expired sessions
        </Link>
      }
    >
      {list.total === 0 && <Empty>The members have recorded no event in this period.</Empty>}
      <ol className="rows events">
        {list.events.map(({ atMs, member, isWarning, text, session, repeats }, index) => (
          <li key={index}>
            <Link view="history" query={periodOf(atMs - AROUND_MS, atMs + AROUND_MS)} className="number">
              {formatTime(atMs)}
            </Link>
            <Badge tone={isWarning ? 'bad' : 'plain'}>{isWarning ? 'warning' : 'info'}</Badge>
            <div>
              <Text>{text}</Text>
              {repeats > 0 && <strong> And {formatCount(repeats)} more like it.</strong>}
            </div>
            {session === undefined ? (
              <span className="muted">{member}</span>
            ) : (
              <Link view="sessions" query={{ id: session }}>
                Open session
              </Link>
            )}
          </li>
        ))}
      </ol>
      <Pager page={list} name="events" />
    </Card>
  );
}
