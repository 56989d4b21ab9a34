import type { Acl } from '../../protocol/records.ts';
import { pushChildren, type TreeView, type ZnodeView } from '../../state/replay/tree.ts';

/** How a znode differs between two trees. */
export type ZnodeDifference =
  | { readonly type: 'created'; readonly path: string; readonly after: ZnodeView }
  | { readonly type: 'deleted'; readonly path: string; readonly before: ZnodeView }
  | {
      readonly type: 'changed';
      readonly path: string;
      readonly before: ZnodeView;
      readonly after: ZnodeView;
      /** At least one. */
      readonly aspects: readonly ZnodeAspect[];
    };

/** `recreated`: it was deleted and created again, so its czxid differs. A version or a time alone is no difference. */
export type ZnodeAspect = 'data' | 'acl' | 'recreated';

/** The differences at and below `root`, in the order of `walkTree`. Each znode of a created or deleted subtree is one. */
export function* diffTrees(older: TreeView, newer: TreeView, root: string): Generator<ZnodeDifference> {
  const pending = [root];
  for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
    const [before, after] = [older.znode(path), newer.znode(path)];
    pushChildren(pending, path, new Set([...(before?.children ?? []), ...(after?.children ?? [])]));
    if (before !== undefined && after !== undefined) {
      const aspects = changedAspects(before, after);
      if (aspects.length > 0) yield { type: 'changed', path, before, after, aspects };
    } else if (before !== undefined) yield { type: 'deleted', path, before };
    else if (after !== undefined) yield { type: 'created', path, after };
  }
}

/** In what two states of the znode at one path differ. */
export function changedAspects(before: ZnodeView, after: ZnodeView): ZnodeAspect[] {
  const aspects: ZnodeAspect[] = [];
  if (!isSameData(before.data, after.data)) aspects.push('data');
  if (!isSameAcl(before.acl, after.acl)) aspects.push('acl');
  if (before.stat.czxid !== after.stat.czxid) aspects.push('recreated');
  return aspects;
}

export function isSameData(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === null || b === null) return a === b;
  return a.length === b.length && a.every((byte, at) => byte === b[at]);
}

export function isSameAcl(a: readonly Acl[], b: readonly Acl[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ perms, scheme, id }, at) => perms === b[at]?.perms && scheme === b[at].scheme && id === b[at].id)
  );
}
