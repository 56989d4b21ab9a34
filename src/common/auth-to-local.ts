import { CodedError } from './errors.ts';

// How ZooKeeper derives a user from a Kerberos principal (KerberosName, SaslServerCallbackHandler). ACLs contain the result.

/** Returns the short name for the realm and the one or two parts of a principal; undefined if the rule does not apply. */
type Rule = (parts: readonly string[], defaultRealm: string) => string | undefined;

/** The keys that decide the name. */
export interface NameMapping {
  readonly rules: readonly Rule[];
  readonly removesHost: boolean;
  readonly removesRealm: boolean;
}

const RULE =
  /\s*(?:DEFAULT|RULE:\[(?<count>\d+):(?<format>[^\]]*)\](?:\((?<filter>[^)]*)\))?(?:s\/(?<from>[^/]*)\/(?<to>[^/]*)\/(?<all>g)?)?)/gy;
const PRINCIPAL = /^([^/@]+)(?:\/([^/@]*))?@([^/@]*)$/;
/** These have another meaning in JavaScript, instead of being an error. */
const JAVA_ONLY_SYNTAX = /\\[AGhHpPQRvVzZ]|&&|\[[^\]]*\[/;

/** Parses `security.auth_to_local`. @throws CodedError ZK_CONFIG_INVALID */
export function parseRules(text: string, where: string): Rule[] {
  const reject = (problem: string): never => {
    throw new CodedError('ZK_CONFIG_INVALID', `${where} ${problem}`);
  };
  const rest = text.replace(RULE, '').trim();
  if (rest !== '') reject(`has no rule at '${rest}': write DEFAULT or RULE:[n:format](filter)s/from/to/`);
  const compile = (pattern: string, flags = ''): RegExp => {
    try {
      if (JAVA_ONLY_SYNTAX.test(pattern.replaceAll('\\\\', ''))) throw new Error('only Java has this syntax');
      return new RegExp(pattern, flags);
    } catch (error) {
      return reject(`has the pattern '${pattern}', which cannot be used (${String(error)}): rewrite it`);
    }
  };
  return [...text.matchAll(RULE)].map((match): Rule => {
    const { count, format, filter, from, to = '', all }: Partial<Record<string, string>> = match.groups ?? {};
    if (format === undefined) return ([realm, name], defaultRealm) => (realm === defaultRealm ? name : undefined);
    if ([...format.matchAll(/\$(\d*)/g)].some(([, index]) => index === '' || Number(index) > Number(count))) {
      reject(`has the format '${format}': write $0 for the realm, and $1 to $${count} for the parts`);
    }
    const matches = filter === undefined ? undefined : compile(`^(?:${filter})$`);
    const replaced = from === undefined ? undefined : compile(from, all);
    const replacement = translateReplacement(to);
    return (parts) => {
      if (parts.length - 1 !== Number(count)) return undefined;
      const base = format.replaceAll(/\$(\d+)/g, (_, index: string) => parts[Number(index)] ?? '');
      if (matches?.test(base) === false) return undefined;
      return replaced === undefined ? base : base.replace(replaced, replacement);
    };
  });
}

/** Java writes `\$`, `$0` and `${name}` where JavaScript has `$$`, `$&` and `$<name>`. */
function translateReplacement(java: string): string {
  return java.replaceAll(/\\(.)|\$\{(\w+)\}|\$0/g, (_, escaped?: string, group?: string) => {
    if (escaped !== undefined) return escaped === '$' ? '$$' : escaped;
    return group === undefined ? '$&' : `$<${group}>`;
  });
}

/** The id of a principal in ACLs; undefined unless the first rule that applies gives a name without `/` and `@`. */
export function userOfPrincipal(principal: string, mapping: NameMapping, defaultRealm: string): string | undefined {
  const [, name, host, realm] = PRINCIPAL.exec(principal) ?? [];
  if (name === undefined || realm === undefined) return undefined;
  const parts = host === undefined ? [realm, name] : [realm, name, host];
  const short = mapping.rules.map((rule) => rule(parts, defaultRealm)).find((result) => result !== undefined);
  if (short === undefined || !/^[^/@]+$/.test(short)) return undefined;
  return `${short}${host === undefined || mapping.removesHost ? '' : `/${host}`}${mapping.removesRealm ? '' : `@${realm}`}`;
}
