import type { Zxid } from '../../common/zxid.ts';
import type { JuteReader } from '../jute-reader.ts';
import type { JuteWriter } from '../jute-writer.ts';

/** The header of every request except ConnectRequest. */
export interface RequestHeader {
  /** The request's number, which the reply repeats. See also SpecialXid. */
  readonly xid: number;
  /** An OpCode. */
  readonly type: number;
}

/** The header of every reply and watch event. */
export interface ReplyHeader {
  readonly xid: number;
  /** The server's last zxid when it answered; -1 in watch events of old servers. */
  readonly zxid: Zxid;
  /** A ReplyCode. */
  readonly error: number;
}

export function writeRequestHeader(writer: JuteWriter, xid: number, type: number): void {
  writer.writeInt(xid);
  writer.writeInt(type);
}

export function readRequestHeader(reader: JuteReader): RequestHeader {
  return { xid: reader.readInt(), type: reader.readInt() };
}

export function writeReplyHeader(writer: JuteWriter, xid: number, zxid: Zxid, error: number): void {
  writer.writeInt(xid);
  writer.writeExactLong(zxid);
  writer.writeInt(error);
}

export function readReplyHeader(reader: JuteReader): ReplyHeader {
  return { xid: reader.readInt(), zxid: reader.readExactLong(), error: reader.readInt() };
}

/** The header of each operation or result in a multi. A header with `done` ends the list. */
export interface MultiHeader {
  /** An OpCode; `error` (-1) for all results of a failed multi, and in the last header. */
  readonly type: number;
  readonly done: boolean;
  /** The ReplyCode of a result of type `error`; -1 in requests. */
  readonly error: number;
}

export function writeMultiHeader(writer: JuteWriter, type: number, done: boolean, error: number): void {
  writer.writeInt(type);
  writer.writeBoolean(done);
  writer.writeInt(error);
}

/** Writes the header that ends the list of operations or results. */
export function writeMultiEnd(writer: JuteWriter): void {
  writeMultiHeader(writer, -1, true, -1);
}

export function readMultiHeader(reader: JuteReader): MultiHeader {
  return { type: reader.readInt(), done: reader.readBoolean(), error: reader.readInt() };
}
