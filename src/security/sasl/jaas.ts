import { CodedError } from '../../common/errors.ts';

/** The options of all login modules in one section of a JAAS file. */
export type JaasSection = ReadonlyMap<string, string>;

const TOKEN = /(?<blank>\s+|\/\/[^\r\n]*|\/\*[^]*?\*\/)|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[^\s{};="'/]+|[^]/g;
const CONTROL_FLAG = /^(required|requisite|sufficient|optional)$/i;
const ESCAPES: Readonly<Record<string, string>> = { a: '\u0007', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
/** Java leaves `${{text}}` as it is. */
const REFERENCE = /\$\{\{[^]*?(?:\}\}|$)|\$\{([^}]*)\}/g;
const USER_PREFIX = 'user_';

/**
 * Parses Java's login configuration (javax.security.auth.login.Configuration): `Section { Module flag name="value"; };`.
 *
 * @param file The name of the file, for error messages.
 * @param propertyOf The system property for `${name}` in a value; undefined if there is none.
 * @throws CodedError ZK_CONFIG_INVALID with the line, but without its text, which may be a password.
 */
export function parseJaas(
  text: string,
  file: string,
  propertyOf: (name: string) => string | undefined = () => undefined,
): ReadonlyMap<string, JaasSection> {
  const tokens = [...text.matchAll(TOKEN)].filter(({ groups }) => groups?.['blank'] === undefined);
  let position = 0;
  const peek = (): string => tokens[position]?.[0] ?? '';
  const fail = (problem: string, at = position): never => {
    const line = text.slice(0, tokens[at]?.index).split(/\r\n?|\n/).length;
    throw new CodedError('ZK_CONFIG_INVALID', `${file} line ${line} ${problem}`);
  };
  const take = (isValid: boolean, expected: string): string =>
    isValid ? (tokens[position++]?.[0] ?? '') : fail(`is not valid in a JAAS file: write ${expected}`);
  const takeSymbol = (symbol: string): string => take(peek() === symbol, `'${symbol}'`);
  const takeText = (expected: string): string => unquote(take(!/^[{};="'/]?$/.test(peek()), expected));
  const takeValue = (option: string): string => {
    const failValue = (problem: string): never => fail(`has an option ${option} that ${problem}`, position - 1);
    const written = takeText('a value in quotes');
    const value = written.replaceAll(REFERENCE, (whole, name: string | undefined) =>
      name === undefined
        ? whole
        : (propertyOf(name) ?? failValue('refers to an unknown ${property}: set it with -Dproperty=... in JVMFLAGS')),
    );
    return value === '' && written !== '' ? failValue('expands to nothing: give its ${property} a value') : value;
  };
  for (const [index, [token]] of tokens.entries()) {
    // Java reads the next two up to the end of the line, as a value and as a comment. That is seldom meant, and changes a password.
    if (token === '"') fail('has a quote that is not closed in this line: close it', index);
    if (token === '/') fail('has a / outside quotes: write the value in quotes, or the comment as // or /* */', index);
    if (token.startsWith('#') && tokens[index - 1]?.[0] !== '=') {
      fail('has a #, which starts no comment in a JAAS file: write //', index);
    }
  }

  const sections = new Map<string, JaasSection>();
  while (position < tokens.length) {
    const options = new Map<string, string>();
    const section = takeText('the name of a section');
    if (sections.has(section)) fail(`repeats the section ${section}: merge the two`, position - 1);
    sections.set(section, options);
    takeSymbol('{');
    while (peek() !== '}') {
      takeText("the class of a login module, or '}'");
      take(CONTROL_FLAG.test(peek()), "'required' after the class of the login module");
      while (peek() !== ';') {
        const name = takeText("an option, or ';'");
        takeSymbol('=');
        options.set(name, takeValue(name));
      }
      takeSymbol(';');
    }
    takeSymbol('}');
    takeSymbol(';');
  }
  return sections;
}

/** The passwords of the options `user_NAME="password"`, by user. */
export function usersOf(section: JaasSection): ReadonlyMap<string, string> {
  const users = [...section].filter(([option]) => option.startsWith(USER_PREFIX));
  return new Map(users.map(([option, password]) => [option.slice(USER_PREFIX.length), password]));
}

function unquote(token: string): string {
  if (!/^["']/.test(token)) return token;
  return token
    .slice(1, -1)
    .replaceAll(/\\(?:([0-3][0-7]{2}|[0-7]{1,2})|(.))/g, (_, octal: string | undefined, letter: string) =>
      octal === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(octal, 8)),
    );
}
