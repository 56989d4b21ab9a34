import { CodedError } from '../../../common/errors.ts';
import { EPOCH_MAX } from '../../../common/zxid.ts';
import { RESYNC_ADVICE } from '../recovery-errors.ts';

/** The files of a data directory that contain an epoch. Only `zabctl recover` writes the last, for a member without data. */
export type EpochFile = 'currentEpoch' | 'acceptedEpoch' | 'timelineEpoch';

/** Encodes an epoch as ZooKeeper does: the decimal number without a line end. */
export function encodeEpoch(epoch: number): Uint8Array {
  return Uint8Array.from(String(epoch), (digit) => digit.charCodeAt(0));
}

/**
 * Decodes an epoch as ZooKeeper does: from the first line.
 * @throws CodedError ZK_EPOCH_CORRUPT if the line is not an epoch.
 */
export function decodeEpoch(file: string, bytes: Uint8Array): number {
  const line = String.fromCharCode(...bytes.subarray(0, 32)).split('\n', 1)[0] ?? '';
  const epoch = /^\d+$/.test(line.trim()) ? Number(line) : Number.NaN;
  if (epoch <= EPOCH_MAX) return epoch;
  throw new CodedError('ZK_EPOCH_CORRUPT', `${file} contains "${line}" instead of an epoch; ${RESYNC_ADVICE}`);
}
