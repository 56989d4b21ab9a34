import type { InvalidManifests } from './cases.ts';

const destination = { s3: { bucket: 'backups' } };
const confirm = 't1a2b3c4d';
const recover = { survivor: 'zoo-0', zxid: '0x100000005', confirm };

/** CoordinationClusters with an invalid `spec.archive`, `spec.restore` or `spec.recover`. */
export const RECOVERY: InvalidManifests = {
  'a retention in weeks': {
    spec: { archive: { destination, retention: '2w' } },
    message: /archive\.retention must be a number of minutes, hours or days/,
  },
  'a KMS key for a volume': {
    spec: { archive: { destination: { volume: { claimName: 'disk' } }, kmsKeyId: 'key' } },
    message: /archive\.kmsKeyId applies only to a bucket/,
  },
  'a time without a zone': {
    spec: { restore: { archive: { destination, to: '2026-05-04T14:02:00' }, confirm } },
    message: /to must be a time with its zone/,
  },
  'a restore from an archive that is named nowhere': {
    spec: { bootstrap: { restore: { archive: {} } } },
    message: /bootstrap\.restore\.archive needs a destination/,
  },
  'a checksum of an archive': {
    spec: { restore: { archive: { destination }, sha256: 'ab'.repeat(32), confirm } },
    message: /restore\.sha256 is the checksum of one file/,
  },
  'a restore in place that may be empty': {
    spec: { restore: { archive: { destination, allowEmpty: true }, confirm } },
    message: /allowEmpty would empty the ensemble/,
  },
  'a restore without a confirmation': {
    spec: { restore: { backup: { name: 'monday' } } },
    message: /spec\.restore\.confirm: Required value/,
  },
  'a zxid in decimal': {
    spec: { recover: { ...recover, zxid: '4294967301' } },
    message: /recover\.zxid must be a zxid/,
  },
  'both a restore and a recovery': {
    spec: { recover, restore: { backup: { name: 'monday' }, confirm } },
    message: /restore and recover cannot both be set/,
  },
};
