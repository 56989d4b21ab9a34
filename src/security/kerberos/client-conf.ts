/** Settings of `[libdefaults]` that name no file, module or server. */
const HARMLESS_SETTING =
  /^(?:clockskew|udp_preference_limit|(?:permitted|default_tkt|default_tgs)_enctypes|allow_(?:weak_crypto|des3|rc4)) ?= ?[-+\w ,]+$/;

/** Neither the URL of a proxy nor the path of a socket. */
const KDC_LINE = /^kdc ?= ?(\w[-\w.]*|\[[\da-fA-F:.]+\])(?::(\d{1,5}))?$/;

const KDC_PORT = 88;

/** The library reads 2,047 bytes at a time, and takes the rest of a longer line for another line, such as an `include` (prof_parse.c). */
const LINE_BYTES_MAX = 1000;

/** Whether the library reads this line of a krb5.conf as one line. */
export function isWholeLine(line: string): boolean {
  return Buffer.byteLength(line) <= LINE_BYTES_MAX;
}

/** A clause about the first line that is too long and no comment; undefined if there is none. It quotes nothing of the file. */
export function describeLongLine(krb5Conf: string): string | undefined {
  const index = krb5Conf.split('\n').findIndex((line) => !isWholeLine(line) && !/^\s*[#;]/.test(line));
  return index === -1 ? undefined : `line ${index + 1} has more than ${LINE_BYTES_MAX} bytes and is ignored`;
}

/** What a client may use of an untrusted krb5.conf. */
export interface ClientConf {
  /** A krb5.conf with which the library reads no other file, and connects only to {@link kdcs}. */
  readonly text: string;
  /** As `host:port`. */
  readonly kdcs: readonly string[];
}

/** Copies the KDCs of one realm and the harmless settings. The original could include files, and load modules. */
export function reduceForClient(krb5Conf: string, realm: string): ClientConf {
  const settings: string[] = [];
  const kdcs: string[] = [];
  /** The section, and the names of the open braces. */
  let path: string[] = [];
  for (const line of krb5Conf.split('\n').map((each) => each.replaceAll(/\s+/g, ' ').trim())) {
    const [, host, port = KDC_PORT] = KDC_LINE.exec(line) ?? [];
    const [section, group] = path;
    if (/^[#;]/.test(line) || !isWholeLine(line)) continue;
    if (line.startsWith('[')) path = [line.slice(1, line.indexOf(']'))];
    else if (line.endsWith('{')) path.push(line.slice(0, line.indexOf('=')).trim());
    else if (line.startsWith('}')) path.pop();
    else if (section === 'libdefaults' && path.length === 1 && HARMLESS_SETTING.test(line)) settings.push(line);
    else if (section === 'realms' && group === realm && path.length === 2 && host) kdcs.push(`${host}:${port}`);
  }
  const lines = [
    '[libdefaults]',
    'dns_lookup_kdc = false',
    'dns_canonicalize_hostname = false',
    ...settings,
    '[realms]',
    `${realm} = {`,
    ...kdcs.map((kdc) => `kdc = ${kdc}`),
    '}',
  ];
  return { text: `${lines.join('\n')}\n`, kdcs };
}
