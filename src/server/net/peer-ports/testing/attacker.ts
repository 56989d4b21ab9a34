import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { HostPort } from '../../../config/servers.ts';
import { encodeElectionHandshake, encodeNotification } from '../../../../protocol/quorum/election-codec.ts';
import {
  PacketType,
  PeerState,
  QUORUM_PROTOCOL_VERSION,
  type Notification,
  type QuorumPacket,
} from '../../../../protocol/quorum/messages.ts';
import { encodeQuorumPacket } from '../../../../protocol/quorum/packet-codec.ts';
import { QuorumPacketStream } from '../../../../protocol/quorum/packet-stream.ts';
import { learnerInfoPacket } from '../../../zab/packets.ts';
import { packets } from '../../../zab/testing/peer-harness.ts';
import { onBytes } from '../../tcp/sockets.ts';
import type { Credentials } from '../../../../security/testing/certificates.ts';
import { until } from '../../../../common/testing/until.ts';
import { hostOf } from './local-ensemble.ts';

/** How an attacker connects: without TLS, without a certificate, or with one. */
export type Identity = 'plaintext' | 'anonymous' | Credentials;

/** Connects to a port of a member, and sends messages. */
export function send(member: number, port: number, identity: Identity, ...messages: readonly Uint8Array[]): Socket {
  const address = { host: hostOf(member), port };
  const own = typeof identity === 'string' ? {} : { cert: identity.certificate, key: identity.key };
  const socket: Socket =
    identity === 'plaintext' ? connect(address) : connectTls({ ...address, ...own, rejectUnauthorized: false });
  socket.write(Buffer.concat(messages));
  return socket.on('error', () => undefined).resume();
}

/** Whether the member sends anything before it closes the connection. */
export async function isAnswered(socket: Socket): Promise<boolean> {
  await until('an answer or the end of the connection', () => socket.bytesRead > 0 || socket.destroyed);
  socket.destroy();
  return socket.bytesRead > 0;
}

/** The first message at the quorum port. */
export function followerInfo(serverId: number, acceptedEpoch = 0): Uint8Array {
  const info = { serverId, protocolVersion: QUORUM_PROTOCOL_VERSION, configVersion: 0 };
  return encodeQuorumPacket(learnerInfoPacket(false, acceptedEpoch, info));
}

/** The first message at the election port. */
export function handshake(
  serverId: number,
  addresses: readonly HostPort[] = [{ host: hostOf(serverId), port: 1 }],
): Uint8Array {
  return encodeElectionHandshake({ serverId, addresses });
}

/** A vote of server 3 for itself. */
export function vote(fields: Partial<Notification> = {}): Uint8Array {
  const own = { state: PeerState.looking, leader: 3, zxid: 0, peerEpoch: 0, electionEpoch: 1 };
  return encodeNotification({ ...own, config: '', nextConfig: '', ...fields });
}

/** After FOLLOWERINFO: synchronizes by snapshot, and forwards requests. Returns as much of the snapshot as arrived. */
export async function stealAndForward(socket: Socket, requests: readonly QuorumPacket[]): Promise<string> {
  let snapshot = '';
  let commits = 0;
  const packet = ({ type, zxid }: QuorumPacket): void => {
    if (type === PacketType.leaderInfo) socket.write(encodeQuorumPacket(packets.ackEpoch(-1, 0)));
    if (type === PacketType.newLeader) socket.write(encodeQuorumPacket(packets.ack(zxid)));
    if (type === PacketType.upToDate) socket.write(Buffer.concat(requests.map(encodeQuorumPacket)));
    if (type === PacketType.commit && ++commits === requests.length) socket.destroy();
  };
  const snapshotBytes = (bytes: Uint8Array): void => void (snapshot += Buffer.from(bytes).toString());
  const stream = new QuorumPacketStream({ packet, snapshotBytes, snapshotEnd: () => undefined }, true);
  onBytes(socket, (chunk) => stream.push(chunk));
  await until('the attack has ended', () => socket.destroyed);
  return snapshot;
}
