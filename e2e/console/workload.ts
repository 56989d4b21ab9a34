import { spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { ZooKeeper } from '../../src/client/zookeeper.ts';
import { BackgroundScript } from '../suites/support/client-pod.ts';
import { programOf } from '../suites/support/guide.ts';
import { killOnExit } from '../support/kill-on-exit.ts';
import { interopPaths, javaCommand, type Command } from '../support/server-programs.ts';
import { waitFor } from '../support/wait-for.ts';

/** A heading of docs/guide/recipes.md. */
type Example = 'Election' | 'Locks' | 'Configuration' | 'Discovery';

/** Real clients of an ensemble on this machine. */
export class Workload {
  readonly zk: ZooKeeper;
  readonly #hosts: string;
  readonly #children = new Map<BackgroundScript, ChildProcess>();

  constructor(hosts: string) {
    this.#hosts = hosts;
    this.zk = new ZooKeeper(hosts, { sessionTimeoutMs: 40_000 });
  }

  async example(heading: Example, ...args: string[]): Promise<BackgroundScript> {
    const program = await programOf('recipes.md', heading);
    return this.#start({ program: interopPaths.python, args: ['-c', program, this.#hosts, ...args] });
  }

  /** Starts an example once for each name. They join in this order. */
  async queue(heading: Example, path: string, ...names: string[]): Promise<BackgroundScript[]> {
    const scripts: BackgroundScript[] = [];
    for (const name of names) {
      const count = scripts.push(await this.example(heading, path, name));
      await waitFor(`${name} has joined ${path}`, async () => (await this.zk.exists(path))?.numChildren === count);
    }
    return scripts;
  }

  async curator(): Promise<void> {
    const script = this.#start(javaCommand(join(import.meta.dirname, 'CuratorRecipes.java'), [this.#hosts]));
    await script.waitForLines('Curator has its locks', (lines) => lines.includes('ready'), 120_000);
  }

  /** The process keeps its connection, and sends nothing more. */
  freeze(script: BackgroundScript): void {
    this.#children.get(script)?.kill('SIGSTOP');
  }

  async stop(): Promise<void> {
    for (const child of this.#children.values()) child.kill('SIGKILL');
    await this.zk.close();
  }

  #start({ program, args }: Command): BackgroundScript {
    const child = spawn(program, args);
    killOnExit(child);
    const script = new BackgroundScript(child);
    this.#children.set(script, child);
    return script;
  }
}
