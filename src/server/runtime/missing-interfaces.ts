import type { Logger } from '../../common/types.ts';

// What Node offers is the same for the whole process, so this state is not passed through the constructors of all ports.

const consequences = new Map<string, string>();
let log: Logger | undefined;

/** To be called before the server starts. Also logs the earlier reports. */
export function logMissingInterfacesTo(logger: Logger): void {
  log = logger;
  for (const [name, consequence] of consequences) warn(name, consequence);
}

/**
 * Logs once that Node lacks a private or experimental interface. The caller continues without it.
 * @param consequence What the server does instead, or what it costs.
 */
export function reportMissingInterface(name: string, consequence: string): void {
  if (consequences.has(name)) return;
  consequences.set(name, consequence);
  warn(name, consequence);
}

function warn(name: string, consequence: string): void {
  log?.warn(`this Node lacks an interface, so ${consequence}: use the Node of the image, with its default flags`, {
    interface: name,
    node: process.version,
  });
}
