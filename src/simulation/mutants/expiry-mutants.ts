import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

/** Defects in the removal of container and TTL znodes. */
export const EXPIRY_MUTANTS: readonly Mutant[] = [
  {
    name: 'a container is removed although it has children',
    killedBy: 'container and TTL znodes',
    replacements: [
      replace(
        'server/pipeline/services/container-reaper.ts',
        'znode.children.size > 0',
        '!isContainer && znode.children.size > 0',
      ),
      replace(
        'server/pipeline/prepare/preparer.ts',
        'if (this.changes.hasChildren(record)) return ReplyCode.notEmpty;\n    if (isEphemeralOwner',
        'if (isEphemeralOwner',
      ),
    ],
  },
  {
    name: 'a container is removed before it had any child',
    killedBy: 'container and TTL znodes',
    replacements: [replace('server/pipeline/services/container-reaper.ts', 'znode.storedCversion > 0', 'true')],
  },
  {
    name: 'a container is removed while the create of a child is outstanding',
    killedBy: 'container and TTL znodes',
    replacements: [
      replace('server/pipeline/services/leader-service.ts', 'if (this.#preparer.changes.has(path)) continue;', ''),
      replace(
        'server/pipeline/prepare/preparer.ts',
        'if (this.changes.hasChildren(record)) return ReplyCode.notEmpty;\n    if (isEphemeralOwner',
        'if (isEphemeralOwner',
      ),
    ],
  },
  {
    name: 'a TTL counts from the creation of the znode instead of its last change',
    killedBy: 'container and TTL znodes',
    replacements: [
      replace(
        'server/pipeline/services/container-reaper.ts',
        'wallMs - znode.mtimeMs > ttlMsOf',
        'wallMs - znode.stat.ctimeMs > ttlMsOf',
      ),
    ],
  },
  {
    name: 'a TTL znode is removed although it has children',
    killedBy: 'container and TTL znodes',
    replacements: [
      replace(
        'server/pipeline/services/container-reaper.ts',
        'znode.children.size > 0',
        'isContainer && znode.children.size > 0',
      ),
      replace(
        'server/pipeline/prepare/preparer.ts',
        'if (this.changes.hasChildren(record)) return ReplyCode.notEmpty;\n    if (isEphemeralOwner',
        'if (isEphemeralOwner',
      ),
    ],
  },
  {
    name: 'empty containers are not removed',
    killedBy: 'container and TTL znodes',
    replacements: [
      replace(
        'server/pipeline/services/container-reaper.ts',
        'for (const znode of this.#database.containers())',
        'for (const znode of [])',
      ),
    ],
  },
];
