import { decodeUtf8 } from '../common/utf8.ts';

/** The quota of `/a` is in two children of `/zookeeper/quota/a`: its limits, which clients write, and its usage. */
export const QUOTA_ROOT = '/zookeeper/quota';
export const LIMITS_NAME = 'zookeeper_limits';
export const STATS_NAME = 'zookeeper_stats';

/**
 * Parses the data of a `zookeeper_limits` or `zookeeper_stats` znode (ZooKeeper's StatsTrack), for example
 * `count=5,bytes=10=;byteHardLimit=20`. An invalid value becomes -1, which means no limit.
 */
export function parseQuota(data: Uint8Array | null): Map<string, number> {
  const pairs = new Map<string, number>();
  if (data === null) return pairs;
  for (const pair of decodeUtf8(data).split(/[,;]+/)) {
    const [key = '', value = ''] = pair.split('=');
    if (key !== '') pairs.set(key, /^[+-]?\d+$/.test(value) ? Number(value) : -1);
  }
  return pairs;
}

/** The inverse of {@link parseQuota}. ZooKeeper 3.4 can only read it with the `=` before the third pair. */
export function formatQuota(pairs: ReadonlyMap<string, number>): string {
  let text = `count=${pairs.get('count') ?? -1},bytes=${pairs.get('bytes') ?? -1}`;
  const others = [...pairs.keys()].filter((key) => key !== 'count' && key !== 'bytes').toSorted();
  if (others.length > 0) text += '=';
  for (const key of others) text += `;${key}=${pairs.get(key) ?? -1}`;
  return text;
}
