import { stripVTControlCharacters, styleText } from 'node:util';

// Colours come from styleText(), which leaves them out unless stdout is a terminal, and respects NO_COLOR.

/** Aligns cells, which may be coloured, in columns as kubectl does. Empty without rows. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const all = [header.map((title) => styleText('bold', title)), ...rows];
  const widthOf = (cell = ''): number => stripVTControlCharacters(cell).length;
  const widths = header.map((_, column) => all.reduce((width, row) => Math.max(width, widthOf(row[column])), 0));
  const pad = (cell: string, column: number): string => cell + ' '.repeat((widths[column] ?? 0) - widthOf(cell));
  return all.map((row) => row.map(pad).join('  ').trimEnd()).join('\n');
}

/** A size in the units of Kubernetes, such as `9.8Gi`. */
export function formatBytes(bytes: number): string {
  const units = { Ti: 2 ** 40, Gi: 2 ** 30, Mi: 2 ** 20, Ki: 2 ** 10 };
  const [unit, size] = Object.entries(units).find(([, one]) => bytes >= one) ?? ['B', 1];
  return `${Number((bytes / size).toFixed(1))}${unit}`;
}
