import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { Ensemble } from '../support/ensemble.ts';
import { serverUnderTest, testJvmFlags } from '../support/server-programs.ts';
import { compare, describeDifference, shrink, type TargetPorts } from './differential/compare.ts';
import { Generator } from './differential/generator.ts';

/**
 * Sends the same random operations to Apache ZooKeeper 3.9 and to the server under test, and compares every reply, error, Stat and
 * watch event except for timestamps. SEED=n runs one seed, SEEDS=n the first n seeds, and STEPS=n sets the number of steps.
 */
const sessions = 4;
const firstSeed = Number(process.env['SEED'] ?? 1);
const shrinkLimitMs = 20_000;

/** The deletion of empty containers would come at a different step on each side. Apache reads the key only as a property of the JVM. */
const containerCheckMs = 2 ** 31 - 1;
const jvm = [...testJvmFlags, `-Dznode.container.checkIntervalMs=${containerCheckMs}`];

const setups = [
  { members: 1, seeds: 4, steps: 500, extendedTypesEnabled: false },
  { members: 1, seeds: 4, steps: 500, extendedTypesEnabled: true },
  { members: 3, seeds: 3, steps: 250, extendedTypesEnabled: true },
] as const;

for (const { members, seeds, steps, extendedTypesEnabled } of setups) {
  describe(`${members} member(s) of ${serverUnderTest()} compared with Apache ZooKeeper, ${extendedTypesEnabled ? 'with' : 'without'} TTLs`, () => {
    let oracle: Ensemble;
    let subject: Ensemble;
    before(async () => {
      const settings = { extendedTypesEnabled, 'znode.container.checkIntervalMs': containerCheckMs };
      [oracle, subject] = await Promise.all([
        Ensemble.start({ kind: 'apache', size: members, settings, jvm }),
        Ensemble.start({ kind: serverUnderTest(), size: members, settings, jvm }),
      ]);
    });
    after(() => Promise.all([oracle.stop(), subject.stop()]));

    const seedCount = Number(process.env['SEEDS'] ?? (process.env['SEED'] === undefined ? seeds : 1));
    for (let seed = firstSeed; seed < firstSeed + seedCount; seed++) {
      it(`sends the same replies and events, seed ${seed}`, { timeout: 120_000 }, async (t) => {
        const count = Number(process.env['STEPS'] ?? steps);
        const generated = new Generator({ seed, steps: count, sessions }).steps();
        const ports: TargetPorts = {
          oracle: portsOf(oracle),
          subject: portsOf(subject),
          subjectClaimsSessions: members > 1 && serverUnderTest() === 'zabkeeper',
        };
        const difference = await compare(ports, generated, sessions);
        if (difference === undefined) {
          t.diagnostic(`${count} steps`);
          return;
        }
        const smallest = await shrink(ports, difference, sessions, shrinkLimitMs);
        assert.fail(
          `SEED=${seed} differs in step ${difference.steps.length}; shortest steps that reproduce it:\n${describeDifference(smallest)}`,
        );
      });
    }
  });
}

function portsOf(ensemble: Ensemble): number[] {
  return ensemble.members.map((member) => member.clientPort);
}
