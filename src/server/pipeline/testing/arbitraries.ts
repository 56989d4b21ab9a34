import * as fc from 'fast-check';
import type { MultiOperation } from '../../../protocol/client/multi.ts';
import { CreateMode, OpCode } from '../../../protocol/opcodes.ts';
import { OPEN_ACL } from './requests.ts';

/** Requests to only a few znodes, so that they affect each other. */

export const anyPath = fc.constantFrom('/a', '/b', '/a/x', '/a/y', '/a/x/z', '/q-', '/a/q-');
export const anyVersion = fc.constantFrom(-1, -1, 0, 1);
export const anyFlags = fc.constantFrom(
  CreateMode.persistent,
  CreateMode.persistent,
  CreateMode.ephemeral,
  CreateMode.persistentSequential,
  CreateMode.ephemeralSequential,
);

const created = { path: anyPath, data: fc.constant(null), acl: fc.constant(OPEN_ACL), flags: anyFlags };

/** A write that a multi may contain. Half of them create znodes, so that the others find some. */
export const anyOperation: fc.Arbitrary<MultiOperation> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ type: fc.constant(OpCode.create), ...created }) },
  fc.record({ type: fc.constant(OpCode.create2), ...created }),
  fc.record({ type: fc.constant(OpCode.delete), path: anyPath, version: anyVersion }),
  fc.record({
    type: fc.constant(OpCode.setData),
    path: anyPath,
    data: fc.uint8Array({ maxLength: 3 }),
    version: anyVersion,
  }),
  fc.record({ type: fc.constant(OpCode.check), path: anyPath, version: anyVersion }),
);
