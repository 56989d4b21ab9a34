import { CONFIGURABLE_KEYS, KEYS_WITH_A_FIELD, SUPER_DIGEST_KEY } from '../../api/zoo-cfg-keys.ts';
import { LISTENER_KEYS } from '../../server/config/access-keys.ts';
import { KEY_FAMILIES, knownKeys, ruleOf, type KeyRule } from '../../server/config/keys.ts';
import type { KeyInfo } from '../../server/config/key-info.ts';
import { USED_KEYS } from '../../server/config/used-keys.ts';
import { code, codeBlock, divide, page, prose, table } from './markdown.ts';

/** The first key of each section with its title. */
const SECTIONS: Readonly<Record<string, string>> = {
  tickTime: 'Times',
  dataDir: 'Data',
  clientPort: 'Clients',
  connectionMaxTokens: 'Throttling',
  skipACL: 'Access',
  standaloneEnabled: 'Ensemble',
  '4lw.commands.whitelist': 'Monitoring and administration',
};

/** `docs/reference/zoo-cfg.md`: every key of zoo.cfg, and how the server treats it. */
export function zooCfgPage(): string {
  return page(
    'Configuration keys',
    'src/server/config',
    'The server reads the `zoo.cfg` of Apache ZooKeeper 3.9. It knows every key of that version, and treats each in one of three ways:',
    '- [Keys with an effect](#keys-with-an-effect) work as in ZooKeeper. Differences are noted.\n' +
      '- [Ignored keys](#ignored-keys) are accepted with a warning in the log.\n' +
      '- [Rejected keys](#rejected-keys) keep the server from starting, because without the feature it would be less protected than the file says.',
    'An unknown key logs a warning, which names the most similar key. The prefix `zookeeper.` of Java system properties is accepted, as in `zookeeper.snapCount`, with a warning: Apache ZooKeeper ignores such a line.',
    'On Kubernetes, the operator writes `zoo.cfg`. Set keys in `spec.config` of the CoordinationCluster, unless the description names another place. Write `true` and `false` in quotes:',
    codeBlock(
      'yaml',
      'spec:\n  config:\n    snapCount: 50000\n    4lw.commands.whitelist: srvr, mntr\n    extendedTypesEnabled: "true"',
    ),
    '## Keys with an effect',
    divide(Object.entries<KeyInfo>(USED_KEYS), ([key]) => key, SECTIONS).map(({ title, items }) => [
      `### ${title}`,
      table(
        ['Key', 'Default', 'Description'],
        items.map(([key, info]) => [code(key), defaultText(info), info.help + javaNote(info) + kubernetesNote(key)]),
      ),
    ]),
    '### Listeners',
    'Each `NAME` is a further port for clients. A listener with the number of the client port configures that port. Apache ZooKeeper does not have these keys. On Kubernetes: `spec.listeners`.',
    table(
      ['Key', 'Default', 'Description'],
      Object.entries(LISTENER_KEYS).map(([field, info]) => [
        code(`listener.NAME.${field}`),
        defaultText(info),
        info.help,
      ]),
    ),
    '### Members of the ensemble',
    'The servers of an ensemble are listed with the keys `server.N`, `group.N` and `weight.N`, as in ZooKeeper. On Kubernetes, the operator writes them.',
    '## Ignored keys',
    'Each of these logs a warning with the reason.',
    reasonTable('ignored'),
    '## Rejected keys',
    'With one of these the server does not start, unless the value disables the feature.',
    reasonTable('unsupported'),
  );
}

function defaultText({ default: value, defaultText: text }: KeyInfo): string {
  return text ?? (value === undefined ? '' : code(String(value)));
}

/** The Java name of a key, if it differs. Apache ZooKeeper only obeys that name, also in zoo.cfg. */
function javaNote({ javaName }: KeyInfo): string {
  return javaName === undefined ? '' : `<br>In Apache ZooKeeper: ${code(javaName)}, which works here too`;
}

/** How to set a key on Kubernetes, unless in `spec.config`. */
function kubernetesNote(key: string): string {
  if ((CONFIGURABLE_KEYS as readonly string[]).includes(key)) return '';
  const fields: Readonly<Record<string, string>> = KEYS_WITH_A_FIELD;
  const field = fields[key];
  if (field !== undefined) return `<br>On Kubernetes: ${code(`spec.${field}`)}`;
  return `<br>On Kubernetes: ${key === SUPER_DIGEST_KEY ? 'from the Secret `NAME-operator`' : 'only the operator can set it'}`;
}

/** The keys with one effect, by reason. */
function reasonTable(effect: Exclude<KeyRule['effect'], 'used'>): string {
  const rules = [
    ...[...knownKeys()].map((key) => [key, ruleOf(key)] as const),
    ...KEY_FAMILIES.map(([prefix, rule]) => [`${prefix}*`, rule] as const),
  ];
  const keysByReason = Map.groupBy(
    rules.flatMap(([key, rule]) => (rule?.effect === effect ? [{ key, reason: rule.reason }] : [])),
    ({ reason }) => reason,
  );
  return table(
    ['Reason', 'Keys'],
    [...keysByReason].map(([reason, keys]) => [
      prose(reason.charAt(0).toUpperCase() + reason.slice(1)),
      keys.map(({ key }) => code(key)).join(', '),
    ]),
  );
}
