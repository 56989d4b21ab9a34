import { writeMultiEnd, writeMultiHeader } from '../../../protocol/client/headers.ts';
import * as requests from '../../../protocol/client/requests.ts';
import type { JuteWriter } from '../../../protocol/jute-writer.ts';
import { OpCode } from '../../../protocol/opcodes.ts';
import { OPEN_ACL } from './requests.ts';

/** The arguments of `TestClient.request`. */
export type Request = readonly [type: number, write: (writer: JuteWriter) => void];

/** Requests as ClickHouse sends them. */
export const keeper = {
  read(type: number, path: string, watch = false): Request {
    return [type, (writer) => requests.writePathWatchRequest(writer, { path, watch })];
  },
  filteredList(path: string, filter: number, watch = false): Request {
    const write = (writer: JuteWriter): void => {
      requests.writePathWatchRequest(writer, { path, watch });
      writer.writeRaw(Uint8Array.of(filter));
    };
    return [OpCode.filteredList, write];
  },
  checkNotExists: (path: string, version = -1) => pathAndNumber(OpCode.checkNotExists, path, version),
  removeRecursive: (path: string, znodesMax = 0xffff_ffff) =>
    pathAndNumber(OpCode.removeRecursive, path, znodesMax | 0),
  create: creation(OpCode.create),
  createIfNotExists: creation(OpCode.createIfNotExists),
  multi(operations: readonly Request[], multiType: number = OpCode.multi): Request {
    const writeAll = (writer: JuteWriter): void => {
      for (const [type, write] of operations) {
        writeMultiHeader(writer, type, false, -1);
        write(writer);
      }
      writeMultiEnd(writer);
    };
    return [multiType, writeAll];
  },
};

function pathAndNumber(type: number, path: string, version: number): Request {
  return [type, (writer) => requests.writePathVersionRequest(writer, { path, version })];
}

function creation(type: number): (path: string, flags?: number) => Request {
  return (path, flags = 0) => [
    type,
    (writer) => requests.writeCreateRequest(writer, { path, data: null, acl: OPEN_ACL, flags }),
  ];
}
