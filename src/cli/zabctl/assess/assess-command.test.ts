import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTenant } from '../../../client/tenants.ts';
import { directoryWith } from '../../../server/net/testing/secured-server.ts';
import { serverForTests } from '../commands/testing.ts';

const withMntr = await serverForTests('4lw.commands.whitelist=mntr');
const withoutMntr = await serverForTests('4lw.commands.whitelist=srvr');

async function reportOf({ address, zabctl }: typeof withMntr): Promise<string> {
  return (await zabctl(['assess', address])).stdout;
}

test('the report says if the figure for memory leaves out the data', async () => {
  assert.match(await reportOf(withoutMntr), /128 MiB of memory for the znodes alone.*8 MiB for each MiB.*zabctl du/s);
  assert.match(await reportOf(withMntr), /128 MiB of memory or more for this tree/);
});

test('the report does not blame the whitelist if tenants are the reason for unknown clients', async (t) => {
  const secretFile = `${directoryWith(t, { secret: 's'.repeat(32) })}/secret`;
  const server = await serverForTests(`sessionPassword.secretFile=${secretFile}`);
  assert.match(await reportOf(server), /^Clients: unknown \(the servers do not allow cons\)$/m);
  await createTenant(server.zk, 'shop', { root: '/shop', passwordHashes: [], limits: {} }, false);
  assert.match(await reportOf(server), /^Clients: unknown .*has tenants.*zabctl sessions/m);
});
