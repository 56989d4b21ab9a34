import type { ServerId } from '../../common/types.ts';
import { readConnectResponse } from '../../protocol/client/connect.ts';
import { JuteReader } from '../../protocol/jute-reader.ts';
import { OpCode } from '../../protocol/opcodes.ts';
import type { ClientFlow, ClientId } from '../../server/pipeline/client-connection.ts';
import { ReplyFlow, type FlowEvent, type UnsentReplies } from '../../server/pipeline/reply-flow.ts';
import type { MemberInput } from '../../server/pipeline/types.ts';
import type { UnsentMemory } from '../../server/pipeline/unsent-memory.ts';
import type { ConnectionRecord } from '../history/history.ts';
import type { Environment } from './environment.ts';
import type { Stream, StreamHandler } from './network.ts';

/** Stands for the window of TCP: how many further outputs the client accepts. At first it accepts all. */
export interface WindowUpdate {
  readonly outputs: number;
}

const INPUTS = { behind: 'clientBehind', progress: 'clientProgress', drained: 'clientDrained' } as const;

/** Of the length before a frame, and of the xid before the type of a request. */
const INT_BYTES = 4;

/** The server's end of a client's connection, with flow control. It records what passes in the history. */
export class ClientSocket implements StreamHandler {
  readonly #client: ClientId;
  readonly #stream: Stream;
  readonly #environment: Environment;
  readonly #enqueue: (input: MemberInput) => void;
  readonly #memory: UnsentMemory;
  readonly #record: ConnectionRecord;
  readonly #replyFlow = new ReplyFlow();
  readonly #unread: MemberInput[] = [];
  readonly #unsent: Uint8Array[] = [];
  #isReading = true;
  #window = Infinity;
  #hasClientLeft = false;

  constructor(
    server: ServerId,
    client: ClientId,
    stream: Stream,
    environment: Environment,
    memory: UnsentMemory,
    enqueue: (input: MemberInput) => void,
  ) {
    this.#client = client;
    this.#stream = stream;
    this.#environment = environment;
    this.#memory = memory;
    this.#enqueue = enqueue;
    const { nowMs } = environment.scheduler;
    this.#record = {
      server,
      openedMs: nowMs,
      sessionId: 0n,
      timeoutMs: 0,
      heardMs: nowMs,
      answeredMs: -Infinity,
      answeredWhileHeardMs: -Infinity,
      hasCloseSession: false,
      isClosedByServer: false,
    };
  }

  message(message: unknown): void {
    if (!(message instanceof Uint8Array)) {
      const wasBlocked = this.#unsent.length > 0;
      this.#window = (message as WindowUpdate).outputs;
      if (wasBlocked && this.#window > 0) this.#drain();
      return;
    }
    this.#record.heardMs = this.#environment.scheduler.nowMs;
    this.#record.hasCloseSession ||= new JuteReader(message, INT_BYTES).readInt() === OpCode.closeSession;
    this.#read({ type: 'clientFrame', client: this.#client, frame: message });
  }

  closed(): void {
    this.#hasClientLeft = true;
    this.#memory.remove(this);
    this.#read({ type: 'clientClosed', client: this.#client });
    // The kernel reports the end to a server that waits to write.
    if (this.#window !== Infinity) this.setFlow('open');
  }

  setFlow(flow: ClientFlow): void {
    this.#replyFlow.isPaused = flow !== 'open';
    this.#isReading = flow !== 'paused';
    for (const input of this.#unread.splice(0)) this.#read(input);
  }

  send(bytes: Uint8Array): void {
    if (this.#record.isClosedByServer || (this.#hasClientLeft && this.#unread.length === 0)) return;
    this.#recordAnswer(bytes);
    this.#unsent.push(bytes);
    const unsent = this.#write();
    this.#report(this.#replyFlow.afterWrite(unsent));
    this.#memory.noteWrite(this, unsent);
  }

  destroy(): void {
    this.close();
    this.#enqueue({ type: 'clientClosed', client: this.#client });
  }

  close(): void {
    this.#record.isClosedByServer = true;
    this.#memory.remove(this);
    this.#stream.close();
  }

  #drain(): void {
    const unsent = this.#write();
    this.#memory.noteDrain(this, unsent);
    this.#report(this.#replyFlow.afterDrain(unsent));
  }

  #read(input: MemberInput): void {
    if (this.#isReading) this.#enqueue(input);
    else this.#unread.push(input);
  }

  #write(): UnsentReplies {
    const unsent = this.#unsent;
    for (; unsent.length > 0 && this.#window > 0; this.#window--) this.#stream.send(unsent.shift());
    const unsentBytes = unsent.reduce((sum, { length }) => sum + length, 0);
    return { isBlocked: unsent.length > 0, unsentBytes, longestWriteBytes: 0 };
  }

  #report(event: FlowEvent | undefined): void {
    if (event !== undefined) this.#enqueue({ type: INPUTS[event], client: this.#client });
  }

  #recordAnswer(bytes: Uint8Array): void {
    const { history, scheduler } = this.#environment;
    const record = this.#record;
    if (record.answeredMs === -Infinity) {
      const { sessionId, timeoutMs, readOnly } = readConnectResponse(new JuteReader(bytes, INT_BYTES));
      Object.assign(record, { sessionId, timeoutMs });
      if (sessionId !== 0n && readOnly !== true) history.connections.push(record);
    }
    if (record.hasCloseSession) return;
    record.answeredMs = scheduler.nowMs;
    if (scheduler.nowMs - record.heardMs <= record.timeoutMs / 3) record.answeredWhileHeardMs = scheduler.nowMs;
  }
}
