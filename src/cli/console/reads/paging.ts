import type { Paged } from '../api.ts';

/** The page at an offset, or the last one if the list has shrunk. */
export function pageAt<T>(all: readonly T[], wanted: number, pageSize: number): [T[], Omit<Paged, 'notes'>] {
  const lastOffset = Math.max(0, Math.ceil(all.length / pageSize) - 1) * pageSize;
  const offset = Math.min(wanted, lastOffset);
  return [all.slice(offset, offset + pageSize), { total: all.length, offset, pageSize }];
}

export function includesText(fields: readonly (string | undefined)[], text: string): boolean {
  return fields.join(' ').toLowerCase().includes(text.trim().toLowerCase());
}
