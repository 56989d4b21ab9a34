import { printableLine } from '../../common/text.ts';

const REDRAW_INTERVAL_MS = 100;
const CLEAR_LINE = '\r\u001b[K';

/** Shows a text in place of the previous one. */
export type ShowProgress = (text: string) => void;

/** Runs an operation with a line of progress on stderr, if that is a terminal. The line is removed at the end. */
export async function withProgress<T>(run: (show: ShowProgress, clear: () => void) => Promise<T>): Promise<T> {
  const { stderr } = process;
  let shownAtMs = -Infinity;
  const show = (text: string): void => {
    if (!stderr.isTTY || performance.now() - shownAtMs < REDRAW_INTERVAL_MS) return;
    shownAtMs = performance.now();
    // A line that wraps could not be replaced. A terminal without a size reports 0 columns.
    stderr.write(CLEAR_LINE + printableLine(text).slice(0, (stderr.columns || 80) - 1));
  };
  const clear = (): void => {
    if (shownAtMs !== -Infinity) stderr.write(CLEAR_LINE);
    shownAtMs = -Infinity;
  };
  try {
    return await run(show, clear);
  } finally {
    clear();
  }
}

/** A number with separators, as `100,000`. */
export function formatCount(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}
