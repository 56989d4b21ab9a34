import { useEffect, useEffectEvent, useRef, type ReactNode } from 'react';
import uPlot from 'uplot';
import type { Graphs } from '../api.ts';

const HEIGHT = 150;
/** A shorter drag is a click. */
const SELECTION_PIXELS_MIN = 4;
/** As many as `theme.css` has. */
export const LINE_COLORS = 5;
const BYTE_STEPS = Array.from({ length: 44 }, (_, power) => 2 ** power);
const WHOLE_STEPS = Array.from({ length: 10 }, (_, power) => [1, 2, 5].map((each) => each * 10 ** power)).flat();

interface ChartProps extends Pick<Graphs, 'timesMs' | 'marks'> {
  readonly label: string;
  readonly lines: readonly (number | null)[][];
  readonly format: (value: number) => string;
  readonly isBytes: boolean;
  /** The index of the time under the pointer. */
  readonly onPoint: (index: number | undefined) => void;
  readonly onSelect: (fromMs: number, toMs: number) => void;
}

/** Lines over time, in UTC. All charts of a page share the pointer. */
export function Chart({ label, timesMs, lines, marks, format, isBytes, onPoint, onSelect }: ChartProps): ReactNode {
  const frame = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const draw = useEffectEvent((self: uPlot) => drawMarks(self, marks));
  const point = useEffectEvent(({ cursor }: uPlot) => onPoint(cursor.idx ?? undefined));
  const select = useEffectEvent((self: uPlot) => {
    const { left, width } = self.select;
    if (width >= SELECTION_PIXELS_MIN) onSelect(self.posToVal(left, 'x'), self.posToVal(left + width, 'x'));
  });
  const count = lines.length;
  useEffect(() => {
    const element = frame.current;
    if (element === null) return undefined;
    const hooks = { drawAxes: [draw], setCursor: [point], setSelect: [select] };
    const self = new uPlot(
      { ...optionsOf(count, format, isBytes), width: element.clientWidth, hooks },
      undefined,
      element,
    );
    plot.current = self;
    const resizing = new ResizeObserver(() => self.setSize({ width: element.clientWidth, height: HEIGHT }));
    resizing.observe(element);
    const theme = matchMedia('(prefers-color-scheme: dark)');
    const redraw = (): void => self.redraw();
    theme.addEventListener('change', redraw);
    return () => {
      theme.removeEventListener('change', redraw);
      resizing.disconnect();
      self.destroy();
    };
  }, [count, format, isBytes]);
  useEffect(() => plot.current?.setData([[...timesMs], ...lines]), [timesMs, lines]);
  return <div ref={frame} className="chart" role="img" aria-label={label} />;
}

/** A canvas knows no CSS variables, so each drawing reads them. */
function color(name: string): () => string {
  return () => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);
}

function optionsOf(count: number, format: ChartProps['format'], isBytes: boolean): Omit<uPlot.Options, 'width'> {
  const axis = { stroke: color('muted'), font: '11px Inter, system-ui, sans-serif', ticks: { show: false } };
  const clock = (timeMs: number, stepMs: number): string =>
    new Date(timeMs).toISOString().slice(11, stepMs < 60_000 ? 19 : 16);
  const lineOf = (_: unknown, index: number): uPlot.Series => {
    const stroke = color(`line-${index % LINE_COLORS}`);
    return { stroke, width: 1.5, points: { show: false, size: 4, fill: stroke, filter: isolatedPoints } };
  };
  return {
    height: HEIGHT,
    ms: 1,
    tzDate: (timeMs) => uPlot.tzDate(new Date(timeMs), 'Etc/UTC'),
    // Half of a time's label fits on the right.
    padding: [10, 26, 0, 0],
    legend: { show: false },
    cursor: {
      y: false,
      points: { show: false },
      drag: { x: true, y: false, setScale: false },
      sync: { key: 'graphs', filters: { pub: (type) => type === 'mousemove', sub: () => true } },
    },
    scales: { y: { range: (_, __, max) => [0, Math.max(2, 1.1 * max)] } },
    axes: [
      {
        ...axis,
        size: 26,
        space: 70,
        grid: { show: false },
        values: (_, times, __, ___, stepMs) => times.map((each) => clock(each, stepMs)),
      },
      {
        ...axis,
        size: 62,
        space: 28,
        grid: { stroke: color('line'), width: 1 },
        incrs: isBytes ? BYTE_STEPS : WHOLE_STEPS,
        values: (_, values) => values.map(format),
      },
    ],
    series: [{}, ...Array.from({ length: count }, lineOf)],
  };
}

/** A value between two gaps has no line, and a single slow write is such a value. */
function isolatedPoints({ data }: uPlot, series: number): number[] {
  const has = (index: number): boolean => typeof data[series]?.[index] === 'number';
  return [...data[0].keys()].filter((index) => has(index) && !has(index - 1) && !has(index + 1));
}

function drawMarks(plot: uPlot, marks: Graphs['marks']): void {
  const { ctx, bbox, data } = plot;
  const unit = devicePixelRatio;
  ctx.save();
  for (const { index, isWarning } of marks) {
    const x = plot.valToPos(data[0][index] ?? 0, 'x', true);
    ctx.fillStyle = color(isWarning ? 'bad' : 'muted')();
    ctx.globalAlpha = 0.3;
    ctx.fillRect(x - unit / 2, bbox.top, unit, bbox.height);
    ctx.globalAlpha = 1;
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    for (const side of [-4, 4]) ctx.lineTo(x + side * unit, bbox.top - 6 * unit);
    ctx.fill();
  }
  ctx.restore();
}
