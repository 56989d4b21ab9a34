import assert from 'node:assert/strict';
import { hash } from 'node:crypto';

// The layouts are in loader.h and cs_blobs.h of Apple's kernel, XNU.

const HEADER_BYTES = 32;
const LC_CODE_SIGNATURE = 0x1d;
const CSMAGIC_CODEDIRECTORY = 0xfade0c02;
const CS_ADHOC = 2;
const HASH_BYTES = 32;

/** Checks the hash of each page of a Mach-O executable, as macOS does when it loads the page. Returns the signed part. */
export function verifyAdHocSignature(executable: Buffer): Buffer {
  let command = executable.subarray(HEADER_BYTES, HEADER_BYTES + executable.readUInt32LE(20));
  while (command.readUInt32LE() !== LC_CODE_SIGNATURE) command = command.subarray(command.readUInt32LE(4));
  const signed = executable.subarray(0, command.readUInt32LE(8));
  const signature = executable.subarray(signed.length);
  const directory = signature.subarray(signature.readUInt32BE(16));
  assert.equal(directory.readUInt32BE(), CSMAGIC_CODEDIRECTORY);
  // With the flag of the hardened runtime, V8 could not compile code.
  assert.equal(directory.readUInt32BE(12), CS_ADHOC);
  assert.equal(directory.readUInt32BE(32), signed.length);

  const hashes = directory.subarray(directory.readUInt32BE(16));
  const pageBytes = 2 ** directory.readUInt8(39);
  for (let page = 0; page * pageBytes < signed.length; page++) {
    const actual = hash('sha256', signed.subarray(page * pageBytes, (page + 1) * pageBytes));
    assert.equal(actual, hashes.toString('hex', page * HASH_BYTES, (page + 1) * HASH_BYTES), `page ${page}`);
  }
  return signed;
}
