import { useReducer, useState, type ReactNode } from 'react';
import type { EnsembleView } from '../../api.ts';
import { DataCard } from '../data.tsx';
import { formatCount, formatTime, plural, visible } from '../format.ts';
import { hrefOf, navigate, type Location, type Query } from '../location.ts';
import { Breadcrumbs, Card, Choice, Empty, Heading, Loaded, Notes, PathLink } from '../parts.tsx';
import { useRead } from '../use-read.ts';
import { Changes, type Past } from './changes.tsx';
import { Entry } from './difference.tsx';
import { Events } from './events.tsx';
import { HistoryForm } from './history-form.tsx';
import { ChildList, StatCard } from './tree.tsx';

export function History({ query, ensemble }: Pick<Location, 'query'> & { ensemble: EnsembleView }): ReactNode {
  // The past is read once for each key, and Show must also read it if no field has changed.
  const [round, nextRound] = useReducer((count: number) => count + 1, 0);
  const { sources, ranges, home } = ensemble;
  const source =
    sources.find(({ id }) => id === query['source']) ?? (query['source'] === undefined ? sources[0] : undefined);
  if (source === undefined) {
    const remedy =
      ensemble.backups === undefined
        ? 'Start the console with --from and an archive, a backup or a data directory.'
        : 'Set spec.archive of the cluster, or take a backup.';
    return (
      <>
        <Heading title="History" />
        <Events at={query['at']} until={query['until']} />
        <Empty>There is no such source of history for znodes. {remedy}</Empty>
      </>
    );
  }
  const { path = home, at, until, user, op, each, offset } = query;
  const past = { source: source.id, path, at, until };
  const choices = { ...(source.hasTransactions ? { changes: 'Changes' } : {}), tree: 'Tree', diff: 'Diff' };
  const show =
    Object.keys(choices).find((each) => each === query['show']) ?? (source.hasTransactions ? 'changes' : 'tree');
  const [from, to] = [ranges[0]?.fromTime, ranges.at(-1)?.toTime];
  const about =
    source.hasTransactions && to ? `${from ? `From ${formatTime(from)} to` : 'Up to'} ${formatTime(to)}. ` : '';
  const shown = { ...past, show, user, op };
  const showAgain = (values: Query): void => {
    navigate(hrefOf('history', values));
    nextRound();
  };
  return (
    <>
      <Heading
        title="History"
        about={`${about}A point is a time with its zone, an age such as -10m, a zxid, or latest.`}
      />
      <HistoryForm key={hrefOf('', shown)} values={shown} sources={sources} onShow={showAgain} />
      <div className="toolbar">
        <Breadcrumbs view="history" path={path} query={shown} />
        <Choice name="show" label="What to show" choices={choices} chosen={show} />
      </div>
      {show === 'changes' && <Changes key={round} past={past} filters={{ user, op, each, offset }} />}
      {show === 'changes' && <Events at={at} until={until} />}
      {show === 'tree' && <PastTree key={round} past={past} />}
      {show === 'diff' && <Comparison key={round} past={past} />}
    </>
  );
}

function PastTree({ past: { source, path, at } }: { past: Past }): ReactNode {
  return (
    <Loaded read={useRead('pastZnode', { source, path, at }, undefined)}>
      {(znode) => (
        <div className="split">
          <Card
            title={
              <>
                Children <span className="muted">{formatCount(znode.stat.numChildren)}</span>
              </>
            }
          >
            <Notes notes={znode.notes} />
            <ChildList view="history" query={{ source, at, show: 'tree' }}>
              {znode.children}
            </ChildList>
            {znode.children.length < znode.stat.numChildren && (
              <Empty>These are the first ones. Enter the path of another.</Empty>
            )}
          </Card>
          <div className="stack">
            <DataCard value={znode} />
            <StatCard stat={znode.stat} />
          </div>
        </div>
      )}
    </Loaded>
  );
}

function Comparison({ past }: { past: Past }): ReactNode {
  return (
    <Loaded read={useRead('diff', past, undefined)}>
      {({ differences, hasMore, undoCommand, notes }) => (
        <>
          <Card
            title={hasMore ? `The first ${differences.length} differences` : plural(differences.length, 'difference')}
          >
            <Notes notes={notes} />
            {differences.map((difference, index) => (
              <Entry key={difference.path} difference={difference} isOpen={index < 3}>
                <span>
                  Now: <PathLink path={difference.path} />
                </span>
              </Entry>
            ))}
          </Card>
          {differences.length > 0 && <Undo key={undoCommand} command={undoCommand} />}
        </>
      )}
    </Loaded>
  );
}

function Undo({ command }: { command: string }): ReactNode {
  const [label, setLabel] = useState('Copy');
  const copy = (): void =>
    void navigator.clipboard.writeText(command).then(
      () => setLabel('Copied'),
      () => setLabel('Select it to copy'),
    );
  return (
    <Card
      title="Undo"
      aside={
        <button className="button" onClick={copy} aria-live="polite">
          {label}
        </button>
      }
    >
      <pre role="group" aria-label="Undo command">
        {visible(command)}
      </pre>
      <Empty>
        The console changes nothing. This command reverts these differences, whichever client has made them. It shows
        its plan and asks first. It deletes new znodes only with --prune, and never writes ephemeral ones.
      </Empty>
    </Card>
  );
}
