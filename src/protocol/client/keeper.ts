import { throwMalformed, type JuteReader } from '../jute-reader.ts';
import { OpCode } from '../opcodes.ts';
import { readMultiOperation, readOperations, type MultiOperation } from './multi.ts';
import * as requests from './requests.ts';

/*
 * ClickHouse Keeper's extensions of the client protocol, as defined in src/Common/ZooKeeper of ClickHouse. Only
 * ClickHouse sends them, so there are no encoders.
 */

/** ClickHouse reads this znode after it has connected. Its data has a bit for each {@link KeeperFeature}. */
export const FEATURE_FLAGS_PATH = '/keeper/feature_flags';

/** Older versions of ClickHouse read this znode instead. Its data is a decimal number. */
export const API_VERSION_PATH = '/keeper/api_version';

/** The bits of the first byte of the feature flags. */
export const KeeperFeature = {
  filteredList: 0x80,
  multiRead: 0x40,
  checkNotExists: 0x20,
  createIfNotExists: 0x10,
  removeRecursive: 0x08,
} as const;

/** In the order of their numbers. */
const CHILD_FILTERS = ['all', 'persistent', 'ephemeral'] as const;

/** Which children a filteredList returns. */
export type ChildFilter = (typeof CHILD_FILTERS)[number];

/** A read that Keeper allows in a multiRead. ZooKeeper allows only getData and getChildren. */
export type KeeperRead = requests.PathWatchRequest &
  (
    | { readonly type: (typeof OpCode)['exists' | 'getData' | 'getChildren' | 'getChildren2'] }
    | { readonly type: typeof OpCode.filteredList; readonly filter: ChildFilter }
  );

/** removeRecursive: deletes a znode and all below it. */
export interface RemoveRecursiveRequest {
  readonly path: string;
  /** The request fails if there are more, including the znode itself. */
  readonly znodesMax: number;
}

/** A write that only Keeper has. */
export type KeeperWrite =
  | ({ readonly type: typeof OpCode.checkNotExists } & requests.PathVersionRequest)
  | ({ readonly type: typeof OpCode.createIfNotExists } & requests.CreateRequest)
  | ({ readonly type: typeof OpCode.removeRecursive } & RemoveRecursiveRequest);

/** One operation of a keeperMulti. */
export type KeeperOperation = KeeperWrite | MultiOperation;

/** Whether this is the type of a {@link KeeperWrite} or of a keeperMulti. Their transaction is a multi. */
export function isKeeperWrite(type: number): boolean {
  return (type >= OpCode.checkNotExists && type <= OpCode.removeRecursive) || type === OpCode.keeperMulti;
}

/** Reads the operations of a keeperMulti, or a {@link KeeperWrite} as the only operation. */
export function readKeeperOperations(reader: JuteReader, type: number): KeeperOperation[] {
  return type === OpCode.keeperMulti
    ? readOperations(reader, readKeeperOperation)
    : [readKeeperOperation(reader, type)];
}

/** Reads the body of one operation of a keeperMulti. */
export function readKeeperOperation(reader: JuteReader, type: number): KeeperOperation {
  switch (type) {
    case OpCode.checkNotExists:
      return { type, ...requests.readPathVersionRequest(reader) };
    case OpCode.createIfNotExists:
      return { type, ...requests.readCreateRequest(reader) };
    case OpCode.removeRecursive:
      // The limit is unsigned, unlike all numbers of ZooKeeper.
      return { type, path: reader.readString(), znodesMax: reader.readInt() >>> 0 };
    default:
      return readMultiOperation(reader, type);
  }
}

/** @throws CodedError ZK_FRAME_MALFORMED also if the type is not that of a {@link KeeperRead}. */
export function readKeeperRead(reader: JuteReader, type: number): KeeperRead {
  switch (type) {
    case OpCode.exists:
    case OpCode.getData:
    case OpCode.getChildren:
    case OpCode.getChildren2:
      return { type, ...requests.readPathWatchRequest(reader) };
    case OpCode.filteredList:
      return { type, ...requests.readPathWatchRequest(reader), filter: readChildFilter(reader) };
    default:
      return throwMalformed(`a multiRead contains an operation of type ${type}, which is not allowed`);
  }
}

function readChildFilter(reader: JuteReader): ChildFilter {
  const [code = 0] = reader.readRaw(1);
  return CHILD_FILTERS[code] ?? throwMalformed(`a filteredList has the unknown filter ${code}`);
}
