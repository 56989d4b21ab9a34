// No request of ZooKeeper sets the counter from which sequential znodes get their numbers. It only grows by one with each new child, so
// `zabctl undo` creates and deletes a child until the counter is high enough. If that child has the name below and the client may
// administer the parent, this server gets there in one step. The create transaction carries the counter, so every ZooKeeper applies it,
// and for another leader the request is an ordinary one.

const PREFIX = '.zabctl-sequence-';
const COUNTER_MAX = 2 ** 31 - 1;

/** The name of a child whose creation raises the counter of its parent to this value. */
export function sequenceMarker(counter: number): string {
  return `${PREFIX}${counter}`;
}

/** The counter that the last name of a path asks for, or undefined if it is an ordinary name. */
export function markedCounter(path: string): number | undefined {
  const nameStart = path.lastIndexOf('/') + 1;
  if (!path.startsWith(PREFIX, nameStart)) return undefined;
  const digits = path.slice(nameStart + PREFIX.length);
  return /^\d{1,10}$/.test(digits) && Number(digits) <= COUNTER_MAX ? Number(digits) : undefined;
}
