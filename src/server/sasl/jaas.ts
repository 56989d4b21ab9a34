import { CodedError } from '../../common/errors.ts';

/** The options of all login modules in one section of a JAAS file. */
export type JaasSection = ReadonlyMap<string, string>;

const TOKEN = /(?<blank>\s+|\/\/.*|\/\*[^]*?\*\/)|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|[^\s{};="'/]+|[^]/g;
const CONTROL_FLAG = /^(required|requisite|sufficient|optional)$/i;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };
const USER_PREFIX = 'user_';

/**
 * Parses Java's login configuration (javax.security.auth.login.Configuration): `Section { Module flag name="value"; };`.
 *
 * @param file The name of the file, for error messages.
 * @throws CodedError ZK_CONFIG_INVALID with the line, but without its text, which may be a password.
 */
export function parseJaas(text: string, file: string): ReadonlyMap<string, JaasSection> {
  const tokens = [...text.matchAll(TOKEN)].filter(({ groups }) => groups?.['blank'] === undefined);
  let position = 0;
  const peek = (): string => tokens[position]?.[0] ?? '';
  const take = (isValid: boolean, expected: string): string => {
    if (isValid) return tokens[position++]?.[0] ?? '';
    const line = text.slice(0, tokens[position]?.index).split('\n').length;
    throw new CodedError('ZK_CONFIG_INVALID', `${file} line ${line} is not valid in a JAAS file: write ${expected}`);
  };
  const takeSymbol = (symbol: string): string => take(peek() === symbol, `'${symbol}'`);
  const takeText = (expected: string): string => unquote(take(!/^[{};="'/]?$/.test(peek()), expected));

  const sections = new Map<string, JaasSection>();
  while (position < tokens.length) {
    const options = new Map<string, string>();
    sections.set(takeText('the name of a section'), options);
    takeSymbol('{');
    while (peek() !== '}') {
      takeText("the class of a login module, or '}'");
      take(CONTROL_FLAG.test(peek()), "'required' after the class of the login module");
      while (peek() !== ';') {
        const name = takeText("an option, or ';'");
        takeSymbol('=');
        options.set(name, takeText('a value in quotes'));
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
  return token.slice(1, -1).replaceAll(/\\(.)/g, (_, letter: string) => ESCAPES[letter] ?? letter);
}
