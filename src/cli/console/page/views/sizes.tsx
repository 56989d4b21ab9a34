import { hierarchy, treemap } from 'd3-hierarchy';
import type { ReactNode } from 'react';
import type { ScanProgress, SubtreeSize } from '../../api.ts';
import { formatBytes, formatCount, formatTime, nameOf, plural, visible } from '../format.ts';
import type { Location } from '../location.ts';
import { Breadcrumbs, Card, Choice, Empty, Link, Loaded, Notes, PathLink, Table, Text } from '../parts.tsx';
import { useRead } from '../use-read.ts';
import { TreeHeading } from './tree.tsx';

// The two views that need a walk of the whole tree.

/** The proportions of the picture. */
const [WIDTH, HEIGHT] = [100, 60];
const COLORS = 6;

type Measure = 'bytes' | 'znodes';

function describeScan(scan: ScanProgress | undefined): string {
  if (scan === undefined) return '\u00a0';
  const { state, znodes, znodesNow, newerZnodes, startedAtMs } = scan;
  const count = plural(znodes, 'znode');
  const all = znodesNow === undefined ? '' : ` of about ${formatCount(znodesNow)}`;
  if (state === 'running') return `Walking the tree slowly, to spare the member: ${count}${all} so far.`;
  const newer = newerZnodes === undefined ? '' : ` A newer walk has ${formatCount(newerZnodes)}${all} so far.`;
  return `From ${state === 'outdated' ? 'an' : 'a'} ${state} walk of ${count}, begun at ${formatTime(startedAtMs)}.${newer}`;
}

function ScanNotes({ scan: { state, note, znodesNow } }: { scan: ScanProgress }): ReactNode {
  return (
    <>
      {state === 'outdated' && (
        <p className="banner warn">
          The tree has changed since this walk, and now has about {formatCount(znodesNow)} znodes.
        </p>
      )}
      <Notes notes={note === undefined ? [] : [note]} />
    </>
  );
}

export function Search({ query: { q = '' } }: Pick<Location, 'query'>): ReactNode {
  const read = useRead('search', { q }, 1500);
  return (
    <>
      <TreeHeading title="Search">{describeScan(read.value?.scan)}</TreeHeading>
      {/^(\/[^/]+)+$/.test(q) && (
        <p>
          Open <PathLink path={q} />
        </p>
      )}
      <Loaded read={read}>
        {({ paths, hasMore, scan }) => (
          <Card title={hasMore ? `The first ${paths.length} paths` : plural(paths.length, 'path')}>
            <ScanNotes scan={scan} />
            <ul className="rows">
              {paths.map((path) => (
                <li key={path}>
                  <PathLink path={path} />
                </li>
              ))}
            </ul>
          </Card>
        )}
      </Loaded>
    </>
  );
}

export function Sizes({ query }: Pick<Location, 'query'>): ReactNode {
  const { path = '/' } = query;
  const by = query['by'] === 'znodes' ? 'znodes' : 'bytes';
  const read = useRead('sizes', { path, by }, 3000);
  return (
    <>
      <TreeHeading title="Sizes">{describeScan(read.value?.scan)}</TreeHeading>
      <div className="toolbar">
        <Breadcrumbs view="sizes" path={path} query={{ by }} />
        <Choice name="by" label="Measure" choices={{ bytes: 'Bytes', znodes: 'Znodes' }} chosen={by} />
        <Link className="button" view="tree" query={{ path }}>
          Browse
        </Link>
      </div>
      <Loaded read={read}>
        {({ total, parts, scan }) => (
          <>
            <ScanNotes scan={scan} />
            {total === undefined ? (
              <Empty>The walk has found no children of this znode.</Empty>
            ) : (
              <div className="split sizes">
                <Card title={`${formatBytes(total.bytes)} of memory, in ${plural(total.znodes, 'znode')}`}>
                  <Treemap total={total} parts={parts} by={by} />
                </Card>
                <Card title="Largest children">
                  <Table label="Largest children" columns={['Name', '#Size', '#Znodes']}>
                    {parts.map((part) => (
                      <tr key={part.path}>
                        <td className="wide">
                          <Link className="mono" {...targetOf(part, by)}>
                            <Text>{nameOf(part.path)}</Text>
                          </Link>
                        </td>
                        <td className="number">{formatBytes(part.bytes)}</td>
                        <td className="number">{formatCount(part.znodes)}</td>
                      </tr>
                    ))}
                    <Rest total={total} parts={parts} scan={scan} />
                  </Table>
                </Card>
              </div>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

function restOf(total: SubtreeSize, parts: readonly SubtreeSize[]): SubtreeSize {
  const left = (measure: Measure): number => parts.reduce((rest, part) => rest - part[measure], total[measure]);
  return { path: '', bytes: left('bytes'), znodes: left('znodes') };
}

/** The rows with which the table adds up: to the subtree, and at the root to the figure Data of the member. */
function Rest({
  total,
  parts,
  scan,
}: {
  total: SubtreeSize;
  parts: readonly SubtreeSize[];
  scan: ScanProgress;
}): ReactNode {
  const { bytes, znodes } = restOf(total, parts);
  const rows: [name: string, bytes: number, znodes?: number][] = [
    [znodes > 1 ? 'This znode and smaller children' : 'This znode', bytes, znodes],
  ];
  if (total.path === '/' && scan.bytesNow !== undefined) {
    const name = scan.state === 'complete' ? 'ACLs, and changes since the walk' : 'Not in this walk';
    rows.push([name, scan.bytesNow - total.bytes], ['Data of the member', scan.bytesNow]);
  }
  return rows.map((row) => (
    <tr key={row[0]} className="muted">
      <td className="wide">{row[0]}</td>
      <td className="number">{(row[1] < 0 ? '−' : '') + formatBytes(Math.abs(row[1]))}</td>
      <td className="number">{row[2] !== undefined && formatCount(row[2])}</td>
    </tr>
  ));
}

function targetOf({ path, znodes }: SubtreeSize, by: Measure) {
  return znodes > 1 ? { view: 'sizes', query: { path, by } } : { view: 'tree', query: { path } };
}

/** The table beside it has the same links, for the keyboard and for screen readers. */
function Treemap({ total, parts, by }: { total: SubtreeSize; parts: readonly SubtreeSize[]; by: Measure }): ReactNode {
  const rest = restOf(total, parts);
  const root = hierarchy(total, (each) => (each === total ? [...parts, rest] : undefined));
  const tiles = treemap<SubtreeSize>().size([WIDTH, HEIGHT])(root.sum((each) => (each === total ? 0 : each[by])));
  return (
    <div className="treemap" aria-hidden>
      {tiles.leaves().map(({ data, x0, x1, y0, y1 }, index) => {
        const [left, width, top, height] = [x0 / WIDTH, (x1 - x0) / WIDTH, y0 / HEIGHT, (y1 - y0) / HEIGHT].map(
          (share) => `${100 * share}%`,
        );
        const name = data === rest ? 'the rest' : visible(nameOf(data.path));
        const size = by === 'bytes' ? formatBytes(data.bytes) : plural(data.znodes, 'znode');
        const tile = { style: { left, top, width, height }, title: `${name}: ${size}` };
        const label = x1 - x0 > 9 && y1 - y0 > 7 && (
          <>
            <strong>{name}</strong>
            <span>{size}</span>
          </>
        );
        if (data === rest)
          return (
            <div key="" {...tile}>
              {label}
            </div>
          );
        return (
          <Link key={data.path} {...targetOf(data, by)} {...tile} className={`color-${index % COLORS}`} tabIndex={-1}>
            {label}
          </Link>
        );
      })}
    </div>
  );
}
