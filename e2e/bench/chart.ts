/** A line of a chart. It has a value for each label of the x axis, which is NaN if it was not measured. */
export interface Series {
  readonly name: string;
  readonly values: readonly number[];
}

export interface Panel {
  readonly title: string;
  readonly series: readonly Series[];
}

export interface Axis {
  readonly title: string;
  readonly points: readonly { readonly value: number; readonly label: string }[];
  readonly isLogarithmic: boolean;
}

// A picture cannot know the theme of its page, so it has no background, and its colors have contrast to white and to black.
const INK = '#7b8088';
const LINES = ['stroke="#2f81f7"', 'stroke="#d9730d" stroke-dasharray="6 3"'];
const [WIDTH, HEIGHT] = [340, 230];
const PLOT = { left: 48, right: 316, top: 52, bottom: 184 };
const PANELS_PER_ROW = 2;

/** Draws line charts with a common x axis as one SVG picture. The texts must not contain markup. */
export function drawCharts(axis: Axis, panels: readonly Panel[]): string {
  const [width, height] = [WIDTH * PANELS_PER_ROW, HEIGHT * Math.ceil(panels.length / PANELS_PER_ROW)];
  return [
    openSvg(width, height),
    ...panels.flatMap((panel, index) => [
      `<g transform="translate(${WIDTH * (index % PANELS_PER_ROW)} ${HEIGHT * Math.floor(index / PANELS_PER_ROW)})">`,
      ...drawPanel(axis, panel),
      '</g>',
    ]),
    '</svg>\n',
  ].join('\n');
}

const BARS = ['#2f81f7', '#d9730d', INK, '#8250df'];

/** Draws a group of horizontal bars for each label, with a share from 0 to 1 and a text for each name. The texts must not contain markup. */
export function drawBars(
  title: string,
  names: readonly string[],
  groups: readonly {
    readonly label: string;
    readonly bars: readonly { readonly share: number; readonly text: string }[];
  }[],
): string {
  const [width, left, length, top, barHeight] = [2 * WIDTH, 310, 310, 52, 12];
  const groupHeight = (names.length + 1) * barHeight;
  const height = top + groups.length * groupHeight;
  const bar = (x: number, y: number, barLength: number, series: number, label: string): string =>
    `<rect x="${x}" y="${y}" width="${barLength}" height="${barHeight - 2}" fill="${BARS[series]}"/><text x="${x + barLength + 5}" y="${y + 9}" font-size="11">${label}</text>`;
  return [
    openSvg(width, height),
    `<text x="8" y="18" font-weight="bold">${title}</text>`,
    ...names.map((name, series) => bar(8 + 170 * series, 28, 16, series, name)),
    ...groups.flatMap(({ label, bars }, group) => {
      const y = top + group * groupHeight;
      return [
        `<text x="${left - 10}" y="${y + groupHeight / 2 - 3}" text-anchor="end">${label}</text>`,
        ...bars.map(({ share, text }, series) =>
          bar(left, y + series * barHeight, Math.round(share * length), series, text),
        ),
      ];
    }),
    '</svg>\n',
  ].join('\n');
}

function openSvg(width: number, height: number): string {
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="12" fill="${INK}">`;
}

function drawPanel(axis: Axis, { title, series }: Panel): string[] {
  const { left, right, top, bottom } = PLOT;
  const { ticks, isLogarithmic } = ticksFor(series.flatMap(({ values }) => values).filter((value) => value > 0));
  const xOf = scale(
    axis.points.map(({ value }) => value),
    axis.isLogarithmic,
    left,
    right,
  );
  const yOf = scale(ticks, isLogarithmic, bottom, top);
  const text = (x: number, y: number, anchor: string, content: string): string =>
    `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
  return [
    `<text x="8" y="18" font-weight="bold">${title}${isLogarithmic ? ' (logarithmic)' : ''}</text>`,
    ...ticks.flatMap((tick) => [
      `<path d="M${left} ${yOf(tick)}H${right}" stroke="${INK}" opacity="0.3"/>`,
      text(
        left - 8,
        yOf(tick) + 4,
        'end',
        tick.toLocaleString('en-US', { notation: 'compact', maximumSignificantDigits: 3 }),
      ),
    ]),
    ...axis.points.map(({ value, label }) => text(xOf(value), bottom + 18, 'middle', label)),
    text((left + right) / 2, bottom + 35, 'middle', axis.title),
    ...series.flatMap(({ name, values }, index) => {
      const points = axis.points
        .map(({ value }, at) => [value, values[at] ?? Number.NaN] as const)
        .filter(([, y]) => y > 0)
        .map(([x, y]) => `${xOf(x)} ${yOf(y)}`);
      const line = (path: string, width: number): string =>
        `<path d="${path}" fill="none" stroke-width="${width}" stroke-linecap="round" ${LINES[index]}/>`;
      const legendX = left + 130 * index;
      return [
        line(points.map((point, at) => `${at === 0 ? 'M' : 'L'}${point}`).join(''), 2),
        line(points.map((point) => `M${point}h0.1`).join(''), 7),
        ...(series.length > 1 ? [line(`M${legendX} 33h16`, 2), text(legendX + 22, 37, 'start', name)] : []),
      ];
    }),
  ];
}

/** Maps the range of these values to pixels. */
function scale(values: readonly number[], isLogarithmic: boolean, from: number, to: number): (value: number) => number {
  const place = (value: number): number => (isLogarithmic ? Math.log(value) : value);
  const [low, high] = [place(Math.min(...values)), place(Math.max(...values))];
  return (value) => Math.round(from + ((to - from) * (place(value) - low)) / (high - low || 1));
}

/** Powers of ten for values of different magnitudes, and else round steps from zero. */
function ticksFor(values: readonly number[]): { ticks: number[]; isLogarithmic: boolean } {
  const [low, high] = values.length === 0 ? [1, 1] : [Math.min(...values), Math.max(...values)];
  if (high / low > 12) {
    const first = Math.floor(Math.log10(low));
    const length = Math.ceil(Math.log10(high)) - first + 1;
    return { ticks: Array.from({ length }, (_, index) => 10 ** (first + index)), isLogarithmic: true };
  }
  const magnitude = 10 ** Math.floor(Math.log10(high / 5));
  const step = magnitude * ([1, 2, 5].find((factor) => 5 * factor * magnitude >= high) ?? 10);
  return {
    ticks: Array.from({ length: Math.ceil(high / step) + 1 }, (_, index) => index * step),
    isLogarithmic: false,
  };
}
