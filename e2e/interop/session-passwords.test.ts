import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { handshake } from '../../src/server/net/testing/handshake.ts';
import { directoryWith } from '../../src/server/net/testing/secured-server.ts';
import { apachePassword } from '../../src/server/pipeline/sessions/session-password.ts';
import { Ensemble } from '../support/ensemble.ts';
import { waitFor } from '../support/wait-for.ts';

it('sessions survive from an ensemble with Apache ZooKeeper to secret passwords', { timeout: 120_000 }, async (t) => {
  const secretFile = `${directoryWith(t, { secret: 'the secret of the ensemble' })}/secret`;
  const settings = { 'sessionPassword.secretFile': secretFile, 'sessionPassword.apache': 'issue' };
  const ensemble = await Ensemble.start({ kind: ['apache', 'zabkeeper', 'zabkeeper'], settings });
  const clients = [...ensemble.members.map(({ clientPort }) => `127.0.0.1:${clientPort}`), ensemble.connectString].map(
    (servers) => new ZooKeeper(servers, { sessionTimeoutMs: 40_000 }),
  );
  t.after(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await ensemble.stop();
  });
  for (const client of clients) await client.create('/lock-', null, { mode: 'ephemeralSequential' });

  const roaming = await handshake(ensemble.member(2).clientPort);
  assert.equal((await handshake(ensemble.member(1).clientPort, roaming)).sessionId, roaming.sessionId);

  for (const [apache, ids] of [
    ['issue', [1]],
    ['accept', [1, 2, 3]],
    ['reject', [1, 2, 3]],
  ] as const) {
    for (const id of ids) {
      await ensemble.member(id).stop();
      await ensemble.replace(id, 'zabkeeper', { 'sessionPassword.apache': apache }).start();
      await ensemble.untilServing();
    }
    await waitFor('all clients have continued their sessions', async () =>
      clients.every(({ state }) => state === 'connected'),
    );
  }
  for (const { clientPort } of ensemble.members) {
    for (const { sessionId } of clients) {
      assert.equal(
        (await handshake(clientPort, { sessionId, password: apachePassword(sessionId, false) })).timeoutMs,
        0,
      );
    }
  }
});
