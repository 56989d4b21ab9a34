import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects of quotas: in counting their usage, and in enforcing their hard limits. */
export const QUOTA_MUTANTS: readonly Mutant[] = [
  {
    name: 'clients exceed a hard limit with writes that are outstanding at the same time',
    killedBy: 'quotas',
    replacements: [
      replace(
        'server/pipeline/prepare/quota-check.ts',
        'quota.usage[unit] + outstanding[unit] + added[unit]',
        'quota.usage[unit] + added[unit]',
      ),
    ],
  },
  {
    name: 'a quota counts writes twice: as applied and as outstanding',
    killedBy: 'quotas',
    replacements: [
      replace('server/pipeline/prepare/outstanding-changes.ts', 'this.quotaUsage.discardApplied(zxid);', ''),
    ],
  },
  {
    name: 'a quota still counts znodes that were deleted',
    killedBy: 'quotas',
    replacements: [replace('state/database/quotas.ts', 'this.#adjustUsage(path, -dataLength, -1);', '')],
  },
  {
    name: 'a quota has no effect any more after a restart from a snapshot',
    killedBy: 'quotas',
    replacements: [
      replace(
        'state/database/quotas.ts',
        'this.#recountUsage(quotaPath);\n      this.#add(quotaPath);',
        'this.#recountUsage(quotaPath);',
      ),
    ],
  },
  {
    name: 'a failed multi uses up a quota',
    killedBy: {
      file: 'server/pipeline/quotas.test.ts',
      name: 'a multi fails if its operations exceed a hard limit together, and then changes nothing',
    },
    replacements: [replace('server/pipeline/prepare/outstanding-changes.ts', 'this.quotaUsage.rollbackMulti();', '')],
  },
];
