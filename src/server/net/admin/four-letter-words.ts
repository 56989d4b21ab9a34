import { formatZxid } from '../../../common/zxid.ts';
import { formatEnsemble } from '../../config/membership.ts';
import { FULL_VERSION } from '../../version.ts';
import { dataSizes } from '../monitoring/data-files.ts';
import { monitorText } from '../monitoring/monitor-values.ts';
import { serverMetrics } from '../monitoring/server-metrics.ts';
import { answersCommand, isServing, serverState } from '../server-view.ts';
import type { ServerView } from '../server-view.ts';
import { NOT_SERVING } from './admin-response.ts';
import { connectionLines } from './connection-report.ts';
import { configuration, DIGESTS_DISABLED, environment } from './server-info.ts';
import { dumpLines, watchesByPathLines, watchesBySessionLines } from './session-report.ts';
import { setTraceMaskFromBytes } from './trace-mask.ts';

/** An answer that grows with the number of clients, watches or znodes comes in pieces. One that needs the disk comes later. */
type Answer = string | Generator<string> | Promise<string>;
type Command = (view: ServerView, argument: Uint8Array) => Answer;

/** Commands that a server also answers without a quorum. */
const ALWAYS: Readonly<Record<string, Command>> = {
  ruok: () => 'imok',
  isro: (view) => (answersCommand('isro', view) ? (isServing(view) ? 'rw' : 'ro') : 'null'),
  envi: () => `Environment:\n${propertyLines(environment())}`,
  gtmk: (view) => String(view.traceMask),
  stmk: setTraceMaskFromBytes,
};

const WHILE_SERVING: Readonly<Record<string, Command>> = {
  srvr: (view) => `${versionLines(view)}${serverLines(view)}`,
  *stat(view) {
    yield `${versionLines(view)}Clients:\n`;
    yield* connectionLines(view, true);
    yield serverLines(view);
  },
  mntr: (view) => monitorText(serverMetrics(view)),
  conf: configurationLines,
  cons: (view) => connectionLines(view, false),
  wchs: watchSummaryLines,
  wchc: watchesBySessionLines,
  wchp: watchesByPathLines,
  dump: dumpLines,
  dirs: async ({ config }) => {
    const { dataDirBytes, dataLogDirBytes } = await dataSizes(config);
    return `datadir_size: ${dataDirBytes}\nlogdir_size: ${dataLogDirBytes}\n`;
  },
  srst: (view) => {
    view.resetStats('server');
    return 'Server stats reset.\n';
  },
  crst: (view) => {
    view.resetStats('clients');
    return 'Connection stats reset.\n';
  },
  hash: digestLines,
};

/** These show paths or sessions, and a four-letter word has no login. */
const REVEALS_TENANTS: ReadonlySet<string> = new Set(['cons', 'dump', 'wchc', 'wchp']);

/**
 * Answers a four-letter word in exactly the format of Apache ZooKeeper, because monitoring tools parse it. Returns undefined for an
 * unknown word. Except for `srvr`, only the words in `4lw.commands.whitelist` are answered; and `isro` if read-only mode is enabled,
 * because clients use it to find a server with a quorum.
 */
export function answerFourLetterWord(word: string, argument: Uint8Array, view: ServerView): Answer | undefined {
  const always = Object.hasOwn(ALWAYS, word) ? ALWAYS[word] : undefined;
  const whileServing = Object.hasOwn(WHILE_SERVING, word) ? WHILE_SERVING[word] : undefined;
  if (always === undefined && whileServing === undefined) return undefined;
  // This reason comes first, because a longer whitelist would not help.
  if (REVEALS_TENANTS.has(word) && view.status().hasTenants) {
    return `${word} is not executed because the ensemble has tenants. Use /commands/${word} at the admin port.\n`;
  }
  if (!isWhitelisted(word, view)) {
    return `${word} is not executed because it is not in the whitelist.\n`;
  }
  if (always !== undefined) return always(view, argument);
  return whileServing !== undefined && answersCommand(word, view) ? whileServing(view, argument) : `${NOT_SERVING}\n`;
}

/** Whether `4lw.commands.whitelist` allows a word. */
export function isWhitelisted(word: string, { config }: Pick<ServerView, 'config'>): boolean {
  const { fourLetterWords, readOnlyModeEnabled } = config;
  if (word === 'isro' && readOnlyModeEnabled) return true;
  return word === 'srvr' || fourLetterWords === 'all' || fourLetterWords.has(word);
}

async function configurationLines(view: ServerView): Promise<string> {
  const values = configuration(view, await dataSizes(view.config));
  const { config, own } = view;
  if (config.standalone) return propertyLines(values);
  const [address] = own.entry?.addresses ?? [];
  const properties = propertyLines({
    ...values,
    initLimit: config.initLimitTicks,
    syncLimit: config.syncLimitTicks,
    electionAlg: 3,
    electionPort: address?.electionPort ?? -1,
    quorumPort: address?.quorumPort ?? -1,
    peerType: own.entry?.role === 'observer' ? 1 : 0,
  });
  // As in ZooKeeper, the last line has no end.
  return `${properties}membership: \n${formatEnsemble(config.ensemble)}`;
}

function propertyLines(values: Record<string, string | number>): string {
  return Object.entries(values)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

function versionLines(view: ServerView): string {
  const mode = view.status().isReadOnly ? 'READ-ONLY mode; serving only read-only clients\n' : '';
  return `Zookeeper version: ${FULL_VERSION}\n${mode}`;
}

function serverLines(view: ServerView): string {
  const { count, latencies } = view.connections;
  const { min, average, max } = latencies.all;
  const status = view.status();
  return [
    `Latency min/avg/max: ${Math.floor(min)}/${average.toFixed(4)}/${Math.floor(max)}`,
    `Received: ${status.packetsReceived}`,
    `Sent: ${status.packetsSent}`,
    `Connections: ${count}`,
    `Outstanding: ${status.outstandingRequests}`,
    `Zxid: ${formatZxid(status.lastZxid)}`,
    `Mode: ${serverState(view)}`,
    `Node count: ${status.znodes}`,
    ...proposalSizes(view),
    '',
  ].join('\n');
}

/** The line about proposals, which only a leader has. */
function proposalSizes(view: ServerView): readonly string[] {
  const { last, min, max } = view.meter.proposalBytes;
  return serverState(view) === 'leader' ? [`Proposal sizes last/min/max: ${last}/${min}/${max}`] : [];
}

function watchSummaryLines(view: ServerView): string {
  const { watcherCount, watchedPathCount } = view.inspect();
  return `${watcherCount} connections watching ${watchedPathCount} paths\nTotal watches:${view.status().watches}\n`;
}

function digestLines(view: ServerView): string {
  const digests = view.digests();
  if (digests === undefined) return `${DIGESTS_DISABLED}\n`;
  return digests.map(({ zxid, digest }) => `${zxid.toString(16)}: ${digest}\n`).join('');
}
