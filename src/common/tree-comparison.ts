/** What a member has concluded from the hashes of the trees at one zxid. */
export interface TreeComparison {
  /**
   * - `confirmed`: a quorum has the same tree as this member.
   * - `outvoted`: a quorum agrees on another tree.
   * - `undecided`: trees differ, and no quorum agrees on one.
   */
  readonly outcome: 'confirmed' | 'outvoted' | 'undecided';
  /** As `0x300000005`. */
  readonly zxid: string;
  /** By server id, in hexadecimal: the hashes that the member knew by then, with its own. */
  readonly hashes: Readonly<Record<string, string>>;
}

/** The comparison after which a member has set its files aside, to be rebuilt from the others. */
export interface Divergence extends Omit<TreeComparison, 'outcome'> {
  /** Milliseconds since 1970. */
  readonly atMs: number;
}

/** The evidence for a message, as `at zxid 0x5, server 1 has hash 1f, server 2 has hash 2e`. */
export function describeHashes({ zxid, hashes }: Omit<TreeComparison, 'outcome'>): string {
  const servers = Object.entries(hashes).map(([id, hash]) => `server ${id} has hash ${hash}`);
  return [`at zxid ${zxid}`, ...servers].join(', ');
}
