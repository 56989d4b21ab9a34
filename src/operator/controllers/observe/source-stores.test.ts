import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { storeAsPem } from './source-stores.ts';

test('a process that does not start is not reported as a wrong password', async (t) => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const store = Buffer.from(
    privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'right' }),
  );
  await assert.rejects(storeAsPem(store, 'wrong', 'keyStore'), { message: 'it cannot be decrypted' });
  t.mock.property(process, 'execPath', '/missing/node');
  await assert.rejects(storeAsPem(store, 'right', 'keyStore'), /process for decrypting it failed with ENOENT/);
});
