import assert from 'node:assert/strict';
import type { BackgroundScript, ClientPod } from './client-pod.ts';

interface AcknowledgedWrite {
  /** The name of the znode. */
  readonly name: string;
  /** When the client received the response, in milliseconds of its monotonic clock. */
  readonly atMs: number;
}

/** A client that creates znodes continuously and records which writes were acknowledged. */
export class Writer {
  private readonly script: BackgroundScript;
  private readonly pod: ClientPod;
  private readonly address: string;
  private readonly path: string;
  private readonly writes: AcknowledgedWrite[] = [];
  private parsedLines = 0;

  private constructor(script: BackgroundScript, pod: ClientPod, address: string, path: string) {
    this.script = script;
    this.pod = pod;
    this.address = address;
    this.path = path;
  }

  /**
   * Starts a writer, and waits for its first acknowledged writes.
   *
   * @param path The parent of the znodes. No other client may write there.
   * @param via `node`: the writer also runs while the API server is down.
   */
  static async start(
    pod: ClientPod,
    address: string,
    path: string,
    via: 'kubectl' | 'node' = 'kubectl',
  ): Promise<Writer> {
    const script =
      via === 'node'
        ? await pod.backgroundOnNode('writer', address, path)
        : await pod.background('writer', address, path);
    const writer = new Writer(script, pod, address, path);
    await writer.waitForWrites(10);
    return writer;
  }

  /** Waits until this many further writes are acknowledged. */
  async waitForWrites(count = 40, timeoutMs = 180_000): Promise<void> {
    const before = this.acknowledged().length;
    const isEnough = (): boolean => this.acknowledged().length >= before + count;
    await this.script.waitForLines(`${count} more writes are acknowledged`, isEnough, timeoutMs);
  }

  /**
   * Injects a fault and returns the longest time between two acknowledged writes, in milliseconds, from before the fault until some
   * writes after it.
   *
   * @param fault Must resolve only after the effect of the fault is visible, because acknowledgements arrive here with a delay.
   */
  async measurePause(fault: () => Promise<void>): Promise<number> {
    const before = this.acknowledged().length;
    await fault();
    await this.waitForWrites(80);
    const times = this.acknowledged()
      .slice(Math.max(0, before - 1))
      .map(({ atMs }) => atMs);
    return Math.max(...times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs)));
  }

  /**
   * Stops the writer, and checks that no acknowledged write is lost and that its session did not expire. Returns the number of
   * acknowledged writes.
   *
   * @param options `mayExpire`: the ensemble was down for longer than the session timeout.
   */
  async stopAndVerify({ mayExpire = false } = {}): Promise<number> {
    await this.stop();
    assert.deepEqual(await this.lostWrites(), [], 'acknowledged writes are lost');
    const rejected = this.script.lines.filter((line) => line.startsWith('rejected'));
    assert.deepEqual(rejected, [], 'writes were rejected');
    if (!mayExpire) this.assertSameSession();
    return this.acknowledged().length;
  }

  async stop(): Promise<void> {
    await this.script.finish();
  }

  /** After a restore: the time from the first acknowledged write that is lost to the last one. No write in between may be there. */
  async missingMs(): Promise<number> {
    const lost = await this.lostWrites();
    const [first, last] = [lost[0], lost.at(-1)];
    if (first === undefined || last === undefined) return 0;
    assert.equal(
      this.writes.indexOf(last) - this.writes.indexOf(first) + 1,
      lost.length,
      'the lost writes are consecutive',
    );
    return last.atMs - first.atMs;
  }

  /** @throws AssertionError if the session of the writer has expired */
  assertSameSession(): void {
    const sessions = new Set(this.script.lines.filter((line) => line.startsWith('session ')));
    assert.equal(sessions.size, 1, `a session expired: ${[...sessions].join(', ')}`);
  }

  private async lostWrites(): Promise<AcknowledgedWrite[]> {
    const children = new Set((await this.pod.run('list_children', this.address, this.path)).split('\n'));
    return this.acknowledged().filter(({ name }) => !children.has(name));
  }

  /** In the order of the writes. Parses each line once: there are thousands, and waiting calls this often. */
  private acknowledged(): readonly AcknowledgedWrite[] {
    for (const line of this.script.lines.slice(this.parsedLines)) {
      const [outcome, number = '', atMs = ''] = line.split(' ');
      if (outcome === 'acknowledged') this.writes.push({ name: number.padStart(8, '0'), atMs: Number(atMs) });
      this.parsedLines++;
    }
    return this.writes;
  }
}
