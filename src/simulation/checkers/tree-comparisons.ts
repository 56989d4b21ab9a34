import { describeHashes } from '../../common/tree-comparison.ts';
import type { History } from '../history/history.ts';

/** Without a flipped bit, no server reports a difference. With one, `checkAgreement` demands that the final states are equal again. */
export function checkTreeComparisons({ flippedBits, treeComparisons }: History): readonly string[] {
  if (flippedBits > 0) return [];
  return [...treeComparisons]
    .filter(([{ hashes }]) => new Set(Object.values(hashes)).size > 1)
    .map(
      ([comparison, server]) => `server ${server} reported a difference without a fault: ${describeHashes(comparison)}`,
    );
}
