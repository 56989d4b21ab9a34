// A stat does not show that a znode is a container or has a TTL: its `ephemeralOwner` is 0, as for a persistent one. `zabctl undo` must know
// it, or it would write to a znode that the leader deletes a minute later. So it asks whether the child with the name below exists. For
// such a znode, this server answers with the znode's own stat and its stored owner. Every other ZooKeeper says that there is no such child.

const SUFFIX = '/.zabctl-lifetime';

/** The path for which `exists` returns the stored owner of a container or TTL znode. */
export function lifetimeMarker(path: string): string {
  return `${path === '/' ? '' : path}${SUFFIX}`;
}

/** The znode that a path asks about, or undefined if it is an ordinary path. */
export function markedZnode(path: string): string | undefined {
  return path.endsWith(SUFFIX) ? path.slice(0, -SUFFIX.length) : undefined;
}
