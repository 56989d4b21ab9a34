import type { ServerId } from '../../common/types.ts';
import { writePathRequest, writePathWatchRequest } from '../../protocol/client/requests.ts';
import { readGetDataResponse, readStringsResponse } from '../../protocol/client/responses.ts';
import { OpCode, ReplyCode } from '../../protocol/opcodes.ts';
import type { JuteWriter } from '../../protocol/jute-writer.ts';
import type { FinalState, FinalZnode } from '../history/history.ts';
import type { SimulatedClient } from './client.ts';
import { textOf, type Reply } from './client-frames.ts';
import { CONFIG_PATH, QUOTA_USAGE_PATH } from './znodes.ts';

/**
 * Connects, and reads the whole tree of a server after a `sync`; below `/zookeeper` only the configuration and the usage of the quota.
 *
 * If the connection breaks, it starts again: the transaction that creates this client's session can exhaust the zxids of the
 * epoch, and then the leader steps down.
 */
export function readFinalState(client: SimulatedClient, server: ServerId, done: (state: FinalState) => void): void {
  client.onReady = () => {
    readTree(client, server, (state) => {
      client.onReady = () => {};
      done(state);
    });
  };
  client.connect();
}

function readTree(client: SimulatedClient, server: ServerId, done: (state: FinalState) => void): void {
  const znodes = new Map<string, FinalZnode>();
  let pendingReplies = 0;
  const finishReply = (): void => {
    pendingReplies--;
    if (pendingReplies === 0) done({ server, zxid, znodes });
  };
  let zxid = 0;
  const read = (path: string): void => {
    pendingReplies += 2;
    const body = (writer: JuteWriter): void => writePathWatchRequest(writer, { path, watch: false });
    sendUntilServed(client, OpCode.getData, body, (reply) => {
      if (reply.header.error === ReplyCode.ok) {
        const { data, stat } = readGetDataResponse(reply.body);
        znodes.set(path, { ...stat, value: textOf(data) });
      }
      finishReply();
    });
    sendUntilServed(client, OpCode.getChildren, body, (reply) => {
      const children = reply.header.error === ReplyCode.ok ? readStringsResponse(reply.body) : [];
      for (const child of children) {
        const childPath = path === '/' ? `/${child}` : `${path}/${child}`;
        if (childPath !== '/zookeeper') read(childPath);
      }
      finishReply();
    });
  };
  const sync = (writer: JuteWriter): void => writePathRequest(writer, { path: '/' });
  sendUntilServed(client, OpCode.sync, sync, (reply) => {
    zxid = reply.header.zxid;
    read('/');
    read(CONFIG_PATH);
    read(QUOTA_USAGE_PATH);
  });
}

/** Repeats a request as long as the server is too busy for it. Such an error says nothing about the state. */
function sendUntilServed(
  client: SimulatedClient,
  type: number,
  body: (writer: JuteWriter) => void,
  served: (reply: Reply) => void,
): void {
  client.send({
    type,
    body,
    onReply: (reply) => {
      if (reply === undefined) return;
      if (reply.header.error === ReplyCode.throttledOp) sendUntilServed(client, type, body, served);
      else served(reply);
    },
  });
}
