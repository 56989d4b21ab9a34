import { reportMissingInterface } from './missing-interfaces.ts';

const { cachedDataVersionTag, setFlagsFromString } = process.getBuiltinModule('node:v8');

/** The flags with which Node was started. */
export function flagsOfUser(): string {
  return [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].join(' ');
}

/** Gives a flag of V8 another value than it has. */
export function changeV8Flag(name: string, value: number | boolean): void {
  // V8 does not throw for a flag that it does not know. The tag is a hash of the values of all flags.
  const before = cachedDataVersionTag();
  setFlagsFromString(typeof value === 'number' ? `--${name}=${value}` : `--${value ? '' : 'no-'}${name}`);
  if (cachedDataVersionTag() === before) {
    reportMissingInterface(`--${name}`, 'V8 follows its defaults and may use more memory or CPU');
  }
}
