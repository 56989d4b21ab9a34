export const SESSION_SECRET_LENGTH_MIN = 16;

/** The secrets of a file with one in each line, the current one first. Undefined if one of them is too short. */
export function parseSessionSecrets(text: string): [string, ...string[]] | undefined {
  const [first = '', ...others] = text.trim().split(/\s*\n\s*/);
  return [first, ...others].every(({ length }) => length >= SESSION_SECRET_LENGTH_MIN) ? [first, ...others] : undefined;
}
