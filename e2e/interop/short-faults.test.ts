import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { killOnExit } from '../support/kill-on-exit.ts';
import { pausedProcess, sceneOf, vanishedNode } from '../support/lab/faults.ts';
import { buildLab, startInLab } from '../support/lab/lab.ts';
import { isolateThisProgram } from '../support/lab/network.ts';
import { javaCommand, testJvmFlags } from '../support/server-programs.ts';
import { assertNothingLost, Writer } from './support/writer.ts';

isolateThisProgram();

/** Returns a function that writes through each port, and then tells which latches were lost. */
function holdLatches(ports: readonly number[], cleanUp: AsyncDisposableStack): () => Promise<string> {
  const { program, args } = javaCommand(
    'LatchHolder',
    ports.map((port) => `127.0.0.1:${port}`),
    testJvmFlags,
  );
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  killOnExit(child);
  cleanUp.defer(() => void child.kill('SIGKILL'));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async () => {
    child.stdin.write('\n');
    for (let line = await lines.next(); line.done !== true; line = await lines.next()) {
      if (line.value.startsWith('lost: ')) return line.value;
    }
    throw new Error('the application has ended');
  };
}

const CASES = [
  { name: 'one member is dead, and the leader pauses for 2 s', durationMs: 2000, times: 3, hasDeadMember: true },
  { name: 'the leader pauses for 1 s', durationMs: 1000, times: 3 },
  { name: 'the leader pauses for 2.5 s', durationMs: 2500 },
  { name: 'a follower pauses for 2.5 s', durationMs: 2500, isFollower: true },
  { name: 'the leader loses its network for 1.5 s', durationMs: 1500, fault: vanishedNode },
  { name: 'a follower loses its network for 1.5 s', durationMs: 1500, fault: vanishedNode, isFollower: true },
];

/** Pauses that follow each other closely are a sickness. */
const PERIOD_MS = 10_000;

describe("on every member, Curator's LeaderLatch with default settings keeps its leadership", () => {
  for (const {
    name,
    durationMs,
    fault = pausedProcess,
    times = 1,
    isFollower = false,
    hasDeadMember = false,
  } of CASES) {
    it(name, { timeout: 180_000 }, async (t) => {
      const cleanUp = new AsyncDisposableStack();
      t.after(() => cleanUp.disposeAsync());
      const lab = await buildLab(3, cleanUp);
      const ensemble = await startInLab(
        lab,
        { kind: 'zabkeeper', settings: { tickTime: 2000, syncLimit: 5 } },
        cleanUp,
      );
      const { members } = ensemble;
      const leader = members.indexOf(await ensemble.leader());
      const follower = (leader + 1) % members.length;
      const scene = sceneOf(
        lab,
        members.map(({ pid }) => pid),
        isFollower ? follower : leader,
      );
      const dead = hasDeadMember ? members[follower] : undefined;
      await dead?.kill();
      const ports = members.filter((member) => member !== dead).map(({ clientPort }) => clientPort);
      const lostLatches = holdLatches(ports, cleanUp);
      await lostLatches();
      const writer = new Writer(ports);
      writer.start();
      for (let time = 0; time < times; time++) {
        if (time > 0) await delay(PERIOD_MS - durationMs);
        const cure = await fault(scene);
        await Promise.all([lostLatches(), delay(durationMs).then(cure)]);
      }
      await writer.untilAcknowledged(200);
      await writer.stop();
      assert.equal(await lostLatches(), 'lost: []');
      await assertNothingLost([writer], ports);
    });
  }
});
