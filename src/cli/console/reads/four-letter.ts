import { addAbortSignal } from 'node:stream';
import { text } from 'node:stream/consumers';
import { parseConnectString } from '../../../client/connect-string.ts';
import { restrictionIn } from '../../../client/probe.ts';
import { openSocket } from '../../../client/tls.ts';
import { MEMBER_STATES, type ConnectedSession } from '../../../common/admin-api.ts';
import { treeBytes } from '../../../state/replay/znode-size.ts';
import type { MemberView } from '../api.ts';
import type { Endpoint } from '../deployment.ts';
import { Outage, Refusal } from '../failures.ts';

// The four-letter words, for Apache ZooKeeper and for members whose admin port the console may not use.

/** @throws Refusal if the word is not allowed, Outage if the server has no quorum, and the errors of the socket */
export async function askWord(
  { address, tls, socketPath }: Endpoint,
  word: string,
  signal: AbortSignal,
): Promise<string> {
  const socket = openSocket(parseConnectString(address).servers[0], tls, socketPath);
  addAbortSignal(signal, socket).write(word);
  const answer = await text(socket);
  const restriction = restrictionIn(answer);
  if (restriction !== undefined)
    throw new Refusal(`${restriction}, so the console needs the admin port, and the super user in --auth`);
  if (answer.startsWith(`${word} is not executed`)) throw new Refusal(`add ${word} to 4lw.commands.whitelist`);
  if (answer.startsWith('This ZooKeeper instance is not currently serving')) throw new Outage('it has no quorum');
  if (answer === '') throw new Error('the connection was closed without an answer');
  return answer;
}

/** Reads the answers to `srvr` and `mntr`. */
export function parseStatus(answers: string): Omit<MemberView, 'name'> {
  const field = (label: string): string | undefined => new RegExp(`^${label}\\s(.+)$`, 'm').exec(answers)?.[1];
  const number = (label: string): number | undefined => (field(label) === undefined ? undefined : Number(field(label)));
  const version = field('Zookeeper version:');
  if (version === undefined) throw new Error('it is not the client port of a ZooKeeper server');
  const [bytes, znodes] = [number('zk_approximate_data_size'), number('Node count:')];
  return {
    role: MEMBER_STATES.find((state) => state === field('Mode:')) ?? 'looking',
    version: /zabkeeper-([^,\s]+)/.exec(version)?.[1] ?? `Apache ZooKeeper ${version.split('-', 1).join()}`,
    zxid: field('Zxid:'),
    clients: number('Connections:'),
    znodes,
    uptimeMs: number('zk_uptime'),
    data: bytes === undefined ? undefined : { bytes: treeBytes(znodes ?? 0, bytes) },
  };
}

/** Reads the answer to `cons`. */
export function parseConnections(answer: string): ConnectedSession[] {
  const lines = answer.matchAll(
    /^ [^/\n]*\/\[?(.+?)\]?:(\d+)\[\d+\]\(.*recved=(\d+),.*sid=(\w+),.*est=(\d+),to=(\d+)/gm,
  );
  return Array.from(lines, ([, address = '', port, received, id = '', connectedAtMs, timeoutMs]) => ({
    id,
    address,
    port: Number(port),
    received: Number(received),
    connectedAtMs: Number(connectedAtMs),
    timeoutMs: Number(timeoutMs),
  }));
}

/** Reads the answer to `wchc`, or the ephemeral znodes in that to `dump`. */
export function parsePathsBySession(answer: string): Map<string, string[]> {
  const sessions = new Map<string, string[]>();
  let paths: string[] | undefined;
  for (const line of answer.split('\n')) {
    if (line.startsWith('\t/')) paths?.push(line.slice(1));
    else if (/^0x[\da-f]+:?$/.test(line)) sessions.set(line.replace(':', ''), (paths = []));
    else paths = undefined;
  }
  return sessions;
}
