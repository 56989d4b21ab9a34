import { formatZxid } from '../../common/zxid.ts';
import type { Zxid } from '../../common/zxid.ts';
import { ReplyCode } from '../../protocol/opcodes.ts';
import type { History, OperationRecord } from '../history/history.ts';

/** A version of a register that a client observed. */
interface ObservedVersion {
  readonly version: number;
  readonly mzxid: Zxid;
  /** The newest zxid at which the register certainly had this version. */
  readonly seenAt: Zxid;
}

/**
 * The guarantees on which locks and counters are built: each change increases the version, and each version belongs to one change;
 * a `set` with an expected version replaces exactly that version, and fails only if it is outdated.
 */
export function checkVersions({ operations }: History): readonly string[] {
  const versions = observedVersions(operations);
  const violations = [...versions].flatMap(([path, list]) => checkNumbers(path, list));
  const expectedVersions = new Map<string, number>();
  for (const { operation } of operations) {
    if (operation.type === 'set' && operation.version >= 0) expectedVersions.set(operation.value, operation.version);
  }
  for (const { client, operation, outcome } of operations) {
    if (operation.type === 'set' && outcome.type === 'error' && outcome.code === ReplyCode.badVersion) {
      const current = versions
        .get(operation.path)
        ?.find(({ version, seenAt }) => version <= operation.version && seenAt >= outcome.zxid);
      if (current === undefined) continue;
      violations.push(
        `${client} could not replace version ${operation.version} of ${operation.path} at ${formatZxid(outcome.zxid)}, ` +
          `but ${formatZxid(current.seenAt)} still had version ${current.version}`,
      );
    }
    const value = operation.type === 'set' ? operation.value : outcome.type === 'ok' ? outcome.value : undefined;
    const expected = expectedVersions.get(value ?? '');
    if (expected === undefined || outcome.type !== 'ok' || outcome.version === expected + 1) continue;
    violations.push(
      `'${value}' was written to replace version ${expected}, but ${client} observed it as version ${outcome.version}`,
    );
  }
  return violations;
}

function observedVersions(operations: readonly OperationRecord[]): ReadonlyMap<string, readonly ObservedVersion[]> {
  const versions = new Map<string, ObservedVersion[]>();
  for (const { operation, outcome } of operations) {
    if (operation.type !== 'set' && operation.type !== 'get' && operation.type !== 'syncedGet') continue;
    if (outcome.type !== 'ok' || outcome.version === undefined || outcome.mzxid === undefined) continue;
    const { version, mzxid } = outcome;
    const list = versions.get(operation.path) ?? [];
    versions.set(operation.path, list);
    // A write proves its version only at its own zxid, and a read at the zxid of its reply, which may be much later.
    list.push({ version, mzxid, seenAt: operation.type === 'set' ? mzxid : outcome.zxid });
  }
  for (const list of versions.values()) list.sort((a, b) => a.mzxid - b.mzxid || a.version - b.version);
  return versions;
}

function checkNumbers(path: string, versions: readonly ObservedVersion[]): readonly string[] {
  const violations: string[] = [];
  for (const [index, { version, mzxid }] of versions.entries()) {
    const previous = versions[index - 1];
    if (previous === undefined) continue;
    if (mzxid === previous.mzxid ? version === previous.version : version > previous.version) continue;
    violations.push(
      `${path} has version ${previous.version} of ${formatZxid(previous.mzxid)}, but version ${version} of ${formatZxid(mzxid)}`,
    );
  }
  return violations;
}
