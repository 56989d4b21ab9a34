import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';
import type { Acl, Identity, Stat, StatPersisted } from './records.ts';
import { RepeatedField } from './repeated-field.ts';

/** The size of a Stat in replies. */
export const STAT_BYTES = 68;

/** The size of a StatPersisted in snapshots and in znode digests. */
export const STAT_PERSISTED_BYTES = 60;

export function writeStat(writer: JuteWriter, stat: Stat): void {
  writer.writeExactLong(stat.czxid);
  writer.writeExactLong(stat.mzxid);
  writer.writeExactLong(stat.ctimeMs);
  writer.writeExactLong(stat.mtimeMs);
  writer.writeInt(stat.version);
  writer.writeInt(stat.cversion);
  writer.writeInt(stat.aversion);
  writer.writeLong(stat.ephemeralOwner);
  writer.writeInt(stat.dataLength);
  writer.writeInt(stat.numChildren);
  writer.writeExactLong(stat.pzxid);
}

export function readStat(reader: JuteReader): Stat {
  return {
    czxid: reader.readExactLong(),
    mzxid: reader.readExactLong(),
    ctimeMs: reader.readExactLong(),
    mtimeMs: reader.readExactLong(),
    version: reader.readInt(),
    cversion: reader.readInt(),
    aversion: reader.readInt(),
    ephemeralOwner: reader.readLong(),
    dataLength: reader.readInt(),
    numChildren: reader.readInt(),
    pzxid: reader.readExactLong(),
  };
}

export function writeStatPersisted(writer: JuteWriter, stat: StatPersisted): void {
  writer.writeExactLong(stat.czxid);
  writer.writeExactLong(stat.mzxid);
  writer.writeExactLong(stat.ctimeMs);
  writer.writeExactLong(stat.mtimeMs);
  writer.writeInt(stat.version);
  writer.writeInt(stat.cversion);
  writer.writeInt(stat.aversion);
  writer.writeLong(stat.ephemeralOwner);
  writer.writeExactLong(stat.pzxid);
}

export function readStatPersisted(reader: JuteReader): StatPersisted {
  return {
    czxid: reader.readExactLong(),
    mzxid: reader.readExactLong(),
    ctimeMs: reader.readExactLong(),
    mtimeMs: reader.readExactLong(),
    version: reader.readInt(),
    cversion: reader.readInt(),
    aversion: reader.readInt(),
    ephemeralOwner: reader.readLong(),
    pzxid: reader.readExactLong(),
  };
}

export function writeAcl(writer: JuteWriter, acl: readonly Acl[]): void {
  writer.writeInt(acl.length);
  for (const entry of acl) {
    writer.writeInt(entry.perms);
    writer.writeString(entry.scheme);
    writer.writeString(entry.id);
  }
}

const ACL = new RepeatedField(decodeAcl);

/** A null list becomes an empty one. Requests with an empty list are invalid. */
export function readAcl(reader: JuteReader): readonly Acl[] {
  return ACL.read(reader);
}

function decodeAcl(reader: JuteReader): readonly Acl[] {
  const count = reader.readVectorLength(12);
  const acl: Acl[] = [];
  for (let i = 0; i < count; i++) {
    acl.push({ perms: reader.readInt(), scheme: reader.readString(), id: reader.readString() });
  }
  return acl;
}

/** Each forwarded write carries the identities of its connection. A login replaces their array, and nothing modifies one. */
const ENCODED_IDENTITIES = new WeakMap<readonly Identity[], Uint8Array>();

export function writeIdentities(writer: JuteWriter, identities: readonly Identity[] | null): void {
  if (identities === null) {
    writer.writeInt(-1);
    return;
  }
  const encoded = identities.length > 1 ? ENCODED_IDENTITIES.get(identities) : undefined;
  if (encoded !== undefined) {
    writer.writeRaw(encoded);
    return;
  }
  const start = writer.length;
  writer.writeInt(identities.length);
  for (const identity of identities) {
    writer.writeString(identity.scheme);
    writer.writeString(identity.id);
  }
  // One identity is only an address, which is encoded faster than it is looked up.
  if (identities.length > 1) ENCODED_IDENTITIES.set(identities, new Uint8Array(writer.view(start)));
}

const IDENTITIES = new RepeatedField(decodeIdentities);

export function readIdentities(reader: JuteReader): readonly Identity[] | null {
  // Most packets have none, and must not displace the identities of the last request.
  return reader.skipIfNext(NULL_VECTOR, NULL_VECTOR.length) ? null : IDENTITIES.read(reader);
}

const NULL_VECTOR = Uint8Array.of(0xff, 0xff, 0xff, 0xff);

function decodeIdentities(reader: JuteReader): readonly Identity[] {
  const count = reader.readVectorLength(8);
  const identities: Identity[] = [];
  for (let i = 0; i < count; i++) identities.push({ scheme: reader.readString(), id: reader.readString() });
  return identities;
}
