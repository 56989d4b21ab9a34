import type { RawConnection } from '../raw/connection.ts';
import { requestFrame, type Operation } from '../raw/operations.ts';

/** The offset of the error code in a reply, after its xid and zxid. */
const ERROR_OFFSET = 12;

/**
 * Keeps `outstanding` copies of a request in progress while `act` runs, and then waits for their replies. It decodes no reply, so that the
 * server is the slower side. Afterwards the connection can only be dropped.
 *
 * @throws if a request fails, a reply is out of order, or the connection is closed.
 */
export async function withFlood(
  connection: RawConnection,
  operation: Operation,
  outstanding: number,
  act: () => Promise<void>,
): Promise<void> {
  const frame = requestFrame(0, operation);
  const { promise: drained, resolve, reject } = Promise.withResolvers<void>();
  let [sent, answered, isStopping] = [0, 0, false];
  const refill = (): void => {
    if (isStopping) return;
    const frames = Buffer.alloc((answered + outstanding - sent) * frame.length, frame);
    for (let at = 0; at < frames.length; at += frame.length) frames.writeInt32BE(++sent, at + 4);
    connection.socket.socket.write(frames);
  };
  connection.socket.onFrame = (reply) => {
    if (sent - answered === outstanding) queueMicrotask(refill);
    const [xid, error] = [reply.readInt32BE(0), reply.readInt32BE(ERROR_OFFSET)];
    if (xid !== ++answered || error !== 0) reject(new Error(`reply ${answered} has xid ${xid} and error ${error}`));
    if (isStopping && answered === sent) resolve();
  };
  void connection.closed.then(() => reject(new Error('the connection of the flood was closed')));
  refill();
  await Promise.all([act().finally(() => (isStopping = true)), drained]);
}
