import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts } from '../../../../src/common/testing/free-ports.ts';
import { killOnExit } from '../../../support/kill-on-exit.ts';
import { runProgram } from '../../../support/run-program.ts';
import { testJvmFlags } from '../../../support/server-programs.ts';
import { installedClassPath } from '../install.ts';
import type { SuiteFolders } from '../suite.ts';
import type { Application } from './application.ts';

const CLIENT_TIMEOUT_MS = 600_000;

/** The processes of an application on the loopback interface. Call `stop()` at the end, also after a failure. */
export class Deployment {
  readonly #application: Application;
  readonly #scratch: string;
  readonly #connectString: string;
  readonly #jvm: readonly string[];
  readonly #nodes = new Map<number, { port: number; processes: ChildProcess[] }>();

  constructor(application: Application, { cache, scratch }: SuiteFolders, connectString: string) {
    this.#application = application;
    this.#scratch = scratch;
    this.#connectString = connectString;
    this.#jvm = [
      ...testJvmFlags,
      ...application.jvmFlags,
      `-Djava.io.tmpdir=${scratch}`,
      '-cp',
      installedClassPath(cache),
    ];
  }

  /** Does not wait until the node is ready. */
  async startNode(id: number): Promise<void> {
    const [port] = (await freePorts(1)) as [number];
    const directory = join(this.#scratch, `node-${id}`);
    const sharedDirectory = join(this.#scratch, 'shared');
    await mkdir(directory);
    const programs = await this.#application.configureNode({
      id,
      port,
      directory,
      sharedDirectory,
      connectString: this.#connectString,
    });
    const processes: ChildProcess[] = [];
    this.#nodes.set(id, { port, processes });
    for (const [name, args] of Object.entries(programs)) {
      const log = await open(join(directory, `${name}.log`), 'a');
      const child = spawn('java', [...this.#jvm, ...args], { cwd: directory, stdio: ['ignore', log.fd, log.fd] });
      killOnExit(child);
      processes.push(child);
      await log.close();
    }
  }

  /** Sends SIGKILL, so that the node cannot close its sessions. */
  async killNode(id: number): Promise<void> {
    for (const child of this.#nodes.get(id)?.processes ?? []) {
      if (child.kill('SIGKILL')) await once(child, 'exit');
    }
    this.#nodes.delete(id);
  }

  /** Runs a command of `ApplicationClient.java`. @throws Error if it fails */
  async runClient(command: 'create' | 'write' | 'verify', table: string, ...numbers: readonly number[]): Promise<void> {
    const nodes = [...this.#nodes.values()].map(({ port }) => `127.0.0.1:${port}`).join(',');
    const addresses = [`-Densemble=${this.#connectString}`, `-Dnodes=${nodes}`];
    const { exitCode, output } = await runProgram({
      program: 'java',
      args: [...this.#jvm, ...addresses, this.#application.clientClass, command, table, ...numbers.map(String)],
      directory: this.#scratch,
      timeoutMs: CLIENT_TIMEOUT_MS,
    });
    await appendFile(join(this.#scratch, 'client.log'), output);
    assert.equal(exitCode, 0, output.slice(-5000));
  }

  async stop(): Promise<void> {
    for (const id of this.#nodes.keys()) await this.killNode(id);
  }
}
