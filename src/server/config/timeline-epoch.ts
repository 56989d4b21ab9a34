import { TIMELINE_EPOCH_VARIABLE } from '../../common/environment-variables.ts';
import { CodedError } from '../../common/errors.ts';
import { EPOCH_MAX } from '../../common/zxid.ts';

/**
 * Reads {@link TIMELINE_EPOCH_VARIABLE}. It is 0 if the variable is missing or empty.
 * @throws CodedError ZK_CONFIG_INVALID
 */
export function parseTimelineEpoch(text = ''): number {
  if (/^\d*$/.test(text) && Number(text) <= EPOCH_MAX) return Number(text);
  throw new CodedError(
    'ZK_CONFIG_INVALID',
    `${TIMELINE_EPOCH_VARIABLE}='${text}' is not an epoch; set it to the epoch that zabctl restore or zabctl recover printed`,
  );
}
