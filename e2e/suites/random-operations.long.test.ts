import { randomInt } from 'node:crypto';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { SeededRandom } from '../../src/common/testing/seeded-random.ts';
import { startNode, stopNode, uncordon } from './support/alone/nodes.ts';
import { ProductionCluster } from './support/alone/production-cluster.ts';
import { docker } from './support/faults.ts';
import { apply, kubectl } from './support/kubectl.ts';

// Operations and node faults overlap at random, with the manifest for production. SEED repeats the choices, and MINUTES
// changes the duration.

const seed = Number(process.env['SEED'] ?? randomInt(2 ** 31));
const durationMs = Number(process.env['MINUTES'] ?? 45) * 60_000;
const random = new SeededRandom(seed);
const cluster = new ProductionCluster('e2e-random-operations');
const inNamespace = (...args: string[]) => kubectl(['-n', cluster.namespace, ...args]);
const annotate = (entry: string) => inNamespace('annotate', '--overwrite', 'cc', cluster.name, entry);
const log = (text: string) => process.stdout.write(`${new Date().toISOString()} ${text}\n`);
let appliedChanges = {};

function applyWith(changes: object): Promise<string> {
  appliedChanges = changes;
  return apply(cluster.manifest(changes));
}

/** Each returns the repair. */
const FAULTS = Object.entries({
  dies: async (node: string) => {
    await stopNode(node);
    return () => startNode(node);
  },
  freezes: async (node: string) => {
    await docker('pause', node);
    return () => docker('unpause', node);
  },
  'is drained': async (node: string) => {
    await kubectl(['cordon', node]);
    await inNamespace('delete', 'pods', `--field-selector=spec.nodeName=${node}`, '--wait=false');
    return () => uncordon([node]);
  },
});

const OPERATIONS = Object.entries({
  'rolling restart': () => annotate(`zabkeeper.dev/restarted-at=${random.uint32()}`),
  'five voters': () => applyWith({ replicas: 5 }),
  'one voter': () => applyWith({ replicas: 1 }),
  'an observer': () => applyWith({ observers: { replicas: 1 } }),
  // The API server refuses another size together with hibernation.
  hibernation: () => applyWith({ ...appliedChanges, hibernated: true }),
  'an image that the restrictions refuse': () => applyWith({ image: 'zabkeeper:none', imagePullPolicy: 'Never' }),
  'an update that fits on no node': () => applyWith({ resources: { requests: { cpu: '1000' } } }),
  'a pod restarts': () =>
    inNamespace('delete', 'pod', `example-${random.between(0, 2)}`, '--wait=false', '--ignore-not-found'),
  'a replacement': async () => {
    const name = `example-${random.between(0, 2)}`;
    await annotate(`replace.zabkeeper.dev/${name}=${(await cluster.claims()).get(`data-${name}`) ?? ''}`);
  },
  'deleted and applied again': async () => {
    await inNamespace('delete', 'cc', cluster.name);
    await applyWith({});
  },
});

/**
 * After a scale-down, a new volume may get the node of a retained one. Only a person may give up the retained volume, and its successor
 * may then get the node of the next one.
 */
async function settle(givenUp: readonly string[] = []): Promise<void> {
  let claim: string | undefined;
  await cluster.waitForStatus(
    'it is Ready, or has advice',
    ({ phase, message = '' }) => {
      const [, named] = /cannot run both.*kubectl delete pvc ([\w-]+)/.exec(message) ?? [];
      claim = givenUp.some((name) => name === named) ? undefined : named;
      return phase === 'Ready' || claim !== undefined;
    },
    600_000,
  );
  if (claim === undefined) {
    await cluster.waitUntilReady(600_000);
    return;
  }
  log(`  following the advice: kubectl delete pvc ${claim}`);
  await inNamespace('delete', 'pvc', claim);
  await settle([...givenUp, claim]);
}

before(() => cluster.start());
after(() => cluster.remove());

test(`random operations and node faults lose no acknowledged write, and leave a Ready cluster (seed ${seed})`, async () => {
  const endMs = performance.now() + durationMs;
  for (let round = 1; performance.now() < endMs; round++) {
    const written = await cluster.whileWriting(`/round-${round}`, async () => {
      const [[fault, inject], node] = [random.pick(FAULTS), random.pick(cluster.workers)];
      const hasFourthNode = random.chance(0.5);
      log(`round ${round}, ${hasFourthNode ? 'four' : 'three'} nodes: ${node} ${fault}`);
      await kubectl([hasFourthNode ? 'uncordon' : 'cordon', cluster.controlPlane]);
      const repair = await inject(node);
      try {
        for (let count = 0; count < 3; count++) {
          const [name, operate] = random.pick(OPERATIONS);
          await operate();
          // The next operation comes at any moment of this one.
          await delay(random.between(1000, 70_000));
          const { phase, message = '' } = await cluster.status();
          log(`  ${name}: ${phase} ${message}`);
        }
      } finally {
        await repair();
      }
      await uncordon([cluster.controlPlane]);
      await applyWith({});
      await settle();
    });
    log(`  none of ${written} acknowledged writes is lost`);
  }
});
