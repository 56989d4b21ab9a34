import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import type { Member } from '../support/member.ts';
import type { ServerKind } from '../support/server-programs.ts';
import { participantLine, reconfigJvmFlags, reconfigSettings, reconfigure } from './support/reconfiguration.ts';
import { assertNothingLost, untilAllAcknowledged, Writer } from './support/writer.ts';

const idsIn = (text: string): number[] => [...text.matchAll(/^server\.(\d+)=/gm)].map((match) => Number(match[1]));

const kinds: readonly (readonly ServerKind[])[] = [
  ['zabkeeper', 'zabkeeper', 'zabkeeper', 'zabkeeper', 'zabkeeper'],
  ['zabkeeper', 'apache', 'zabkeeper', 'apache', 'zabkeeper'],
];

for (const kind of kinds) {
  describe(`reconfiguration (${kind.join(', ')})`, () => {
    it(
      'an ensemble grows, removes its leader and shrinks under load, and restarts with the new configuration',
      { timeout: 300_000 },
      async (t) => {
        const options = { settings: reconfigSettings, jvm: reconfigJvmFlags };
        const ensemble = await Ensemble.start({ kind, size: 5, spares: 2, ...options });
        try {
          const ports = ensemble.members.map((member) => member.clientPort);
          const writers = [new Writer(ports, { name: 'first' }), new Writer(ports, { name: 'second', firstPort: 2 })];
          for (const writer of writers) writer.start();
          const measurePause = async (change: string, action: () => Promise<void>): Promise<void> => {
            for (const writer of writers) writer.longestPauseMs = 0;
            await action();
            await untilAllAcknowledged(writers, 20);
            const pauseMs = Math.max(...writers.map(({ longestPauseMs }) => longestPauseMs));
            t.diagnostic(`${change}: writes paused for at most ${Math.round(pauseMs)} ms`);
          };
          const voters = ensemble.members.slice(0, 3);
          const spares = ensemble.members.slice(3);
          assert.match(await reconfigure(voters, { leaving: '1', anonymous: true }), /NoAuth/);
          assert.match(await reconfigure(voters, { leaving: '1', version: 'ff' }), /BadVersion/);
          assert.match(await reconfigure(voters, { joining: 'nonsense' }), /BadArguments/);
          assert.match(
            await reconfigure(voters, { joining: participantLine(spares[0] as Member), leaving: '1,2' }),
            /NewConfigNoQuorum/,
          );

          await Promise.all(spares.map((spare) => spare.start()));
          await Promise.all(spares.map((spare) => spare.untilServing()));
          await measurePause('two members join', async () => {
            const text = await reconfigure(voters, { joining: spares.map(participantLine).join(',') });
            assert.deepEqual(idsIn(text), [1, 2, 3, 4, 5], text);
          });
          const leader = await ensemble.leader();
          const rest = ensemble.members.filter((member) => member !== leader);
          await measurePause('the leader leaves', async () => {
            const text = await reconfigure(rest, { leaving: String(leader.spec.id) });
            assert.deepEqual(
              idsIn(text),
              rest.map(({ spec }) => spec.id),
              text,
            );
            await leader.stop();
          });
          const [first, ...kept] = rest;
          await measurePause('the whole configuration is replaced', async () => {
            const text = await reconfigure(kept, { newMembers: kept.map(participantLine).join(',') });
            assert.deepEqual(
              idsIn(text),
              kept.map(({ spec }) => spec.id),
              text,
            );
          });
          await first?.stop();

          // The members restart with the configuration from their disks. zoo.cfg still contains the first one.
          await Promise.all(kept.map((member) => member.kill()));
          await Promise.all(kept.map((member) => member.start()));
          await Promise.all(kept.map((member) => member.untilServing()));
          await untilAllAcknowledged(writers, 20);
          for (const writer of writers) await writer.stop();
          await assertNothingLost(
            writers,
            kept.map((member) => member.clientPort),
          );
        } finally {
          await ensemble.stop();
        }
      },
    );
  });
}
