import { diffLines } from 'diff';
import { useState, type ReactNode } from 'react';
import type { Difference, EnsembleView, PastValue } from '../../api.ts';
import { bytesOf, DataCard, hexDump, indentJson } from '../data.tsx';
import { formatCount, formatTime, plural, visible } from '../format.ts';
import { hrefOf, navigate, type Location } from '../location.ts';
import {
  Badge,
  Breadcrumbs,
  Card,
  Choice,
  Empty,
  Heading,
  Link,
  Loaded,
  Notes,
  PathLink,
  Text,
  type Tone,
} from '../parts.tsx';
import { useRead } from '../use-read.ts';
import { ChildList, StatCard } from './tree.tsx';

/** A comparison of values that have nothing in common takes quadratic time. */
const DIFF_TIMEOUT_MS = 100;

type Past = {
  readonly source: string;
  readonly path: string;
  readonly at: string | undefined;
  readonly until: string | undefined;
};

export function History({ query, ensemble }: Pick<Location, 'query'> & { ensemble: EnsembleView }): ReactNode {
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
        <Empty>There is no such source of history. {remedy}</Empty>
      </>
    );
  }
  const { path = home, at, until } = query;
  const past = { source: source.id, path, at, until };
  const choices = { ...(source.hasTransactions ? { changes: 'Changes' } : {}), tree: 'Tree', diff: 'Diff' };
  const show =
    Object.keys(choices).find((each) => each === query['show']) ?? (source.hasTransactions ? 'changes' : 'tree');
  const about =
    source.hasTransactions && ranges.length > 0
      ? `From ${formatTime(ranges[0]?.fromTime)} to ${formatTime(ranges.at(-1)?.toTime)}. `
      : '';
  return (
    <>
      <Heading title="History" about={`${about}A point is a time with its zone, a zxid, or latest.`} />
      <form
        key={hrefOf('', past)}
        className="card fields"
        onSubmit={(event) => {
          event.preventDefault();
          navigate(
            hrefOf('history', {
              ...(Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>),
              show,
            }),
          );
        }}
      >
        <label>
          Source
          <select name="source" defaultValue={source.id}>
            {sources.map(({ id, label }) => (
              <option key={id} value={id}>
                {label}
              </option>
            ))}
          </select>
        </label>
        <label>
          Path
          <input name="path" defaultValue={path} spellCheck={false} />
        </label>
        <label>
          {show === 'tree' ? 'At' : 'Since'}
          <input name="at" defaultValue={at} placeholder={show === 'changes' ? 'the beginning' : 'latest'} />
        </label>
        {show !== 'tree' && (
          <label>
            Until
            <input name="until" defaultValue={until} placeholder={show === 'diff' ? 'now' : 'latest'} />
          </label>
        )}
        <button className="button primary">Show</button>
      </form>
      <div className="toolbar">
        <Breadcrumbs view="history" path={path} query={{ ...past, show }} />
        <Choice name="show" label="What to show" choices={choices} chosen={show} />
      </div>
      {show === 'changes' && <Changes past={past} />}
      {show === 'tree' && <PastTree past={past} />}
      {show === 'diff' && <Comparison past={past} />}
    </>
  );
}

function Changes({ past }: { past: Past }): ReactNode {
  return (
    <Loaded read={useRead('changes', past, undefined)}>
      {({ changes, total, notes }) => (
        <Card
          title={
            total > changes.length
              ? `The newest ${changes.length} of ${formatCount(total)} changes`
              : plural(total, 'change')
          }
        >
          <Notes notes={notes} />
          {changes.map((change, index) => {
            const { time, zxid, previous, session, users, address, path } = change;
            const point = { source: past.source, path };
            return (
              <Entry
                key={index}
                difference={change}
                isOpen={index === 0}
                about={`${formatTime(time)} · ${users === null ? 'unknown user' : users.join(', ') || 'anonymous'}`}
              >
                <span className="mono">{zxid}</span>
                <span>
                  session{' '}
                  <Link view="sessions" query={{ id: session }} className="mono">
                    {session}
                  </Link>
                  {address !== null && ` at ${address}`}
                </span>
                <Link view="history" query={{ ...point, show: 'tree', at: zxid, path: past.path }}>
                  Tree after it
                </Link>
                {previous && (
                  <Link view="history" query={{ ...point, show: 'diff', at: previous, until: zxid }}>
                    Undo…
                  </Link>
                )}
              </Entry>
            );
          })}
        </Card>
      )}
    </Loaded>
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
        The console changes nothing. This command shows its plan and asks first. It deletes new znodes only with
        --prune.
      </Empty>
    </Card>
  );
}

function Entry({
  difference,
  about = '',
  isOpen,
  children,
}: {
  difference: Difference;
  about?: string;
  isOpen: boolean;
  children: ReactNode;
}): ReactNode {
  const { type, path, before, after } = difference;
  const [isShown, setShown] = useState(isOpen);
  const tone: Tone = before === undefined ? 'good' : after === undefined ? 'bad' : 'warn';
  return (
    <details open={isShown} onToggle={({ currentTarget }) => setShown(currentTarget.open)}>
      <summary>
        <Badge tone={tone}>{type}</Badge>
        <span className="mono">
          <Text>{path}</Text>
        </span>
        <span className="muted">
          <Text>{about}</Text>
        </span>
      </summary>
      {isShown && (
        <>
          <Lines before={linesOf(before)} after={linesOf(after)} />
          <p className="actions">{children}</p>
        </>
      )}
    </details>
  );
}

function linesOf(value: PastValue | undefined): string {
  if (value === undefined) return '';
  const { data, dataBase64, acl = [], isCut } = value;
  const content =
    dataBase64 === undefined ? (indentJson(data ?? 'null') ?? data) : hexDump(bytesOf(value) ?? new Uint8Array());
  return `${content}${isCut === true ? '\n(only the beginning is compared)' : ''}\nACL ${acl.join(', ')}\n`;
}

function Lines({ before, after }: { before: string; after: string }): ReactNode {
  const parts = diffLines(before, after, { timeout: DIFF_TIMEOUT_MS }) ?? [
    { value: before, removed: true, added: false },
    { value: after, removed: false, added: true },
  ];
  return (
    <pre className="diff" tabIndex={0} role="group" aria-label="Difference">
      {parts.map(({ value, added, removed }, index) => {
        const [Tag, sign] = added
          ? (['ins', '+'] as const)
          : removed
            ? (['del', '−'] as const)
            : (['span', ' '] as const);
        return <Tag key={index}>{visible(value.replace(/\n$/, '').replaceAll(/^/gm, `${sign} `))}</Tag>;
      })}
    </pre>
  );
}
