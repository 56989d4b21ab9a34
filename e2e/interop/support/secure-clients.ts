import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { serverMode } from '../../support/four-letter.ts';
import { freePorts } from '../../../src/common/testing/free-ports.ts';
import { killOnExit } from '../../support/kill-on-exit.ts';
import type { ProgramRun } from '../../support/run-program.ts';
import { interopPaths, javaCommand, nodeCommand, testJvmFlags } from '../../support/server-programs.ts';
import { waitFor } from '../../support/wait-for.ts';
import { RawConnection } from '../raw/connection.ts';

/** How to read a znode. The programs in other languages get these as environment variables. */
export interface Read {
  readonly SERVER: string;
  readonly ZNODE: string;
  /** Turns TLS on. */
  readonly TLS_CA?: string;
  /** A file with the client's key and certificate. */
  readonly TLS_KEY_STORE?: string;
  /** `user:password` */
  readonly DIGEST?: string;
  readonly SASL_USER?: string;
  readonly SASL_PASSWORD_FILE?: string;
}

/** A client library, set up as docs/guide/client-libraries.md says. */
export interface Library {
  readonly hasSasl: boolean;
  /** Without TLS of its own, it needs {@link throughTunnel}. */
  readonly hasTls: (read: Read) => boolean;
  /** Prints the data of the znode, or an error. */
  readonly program: (read: Read) => ProgramRun;
}

const { python, sources, goPrograms, cClient } = interopPaths;

export const LIBRARIES: Readonly<Record<string, Library>> = {
  'Java with Netty': { hasSasl: true, hasTls: () => true, program: (read) => zkCli(read, 'Netty') },
  'Java with NIO': { hasSasl: true, hasTls: () => false, program: (read) => zkCli(read, 'NIO') },
  kazoo: {
    hasSasl: true,
    hasTls: () => true,
    program: withEnvironment(python, join(sources, 'python', 'secure_client.py')),
  },
  C: { hasSasl: true, hasTls: (read) => read.SASL_USER === undefined, program: withEnvironment(cClient) },
  'go-zookeeper': { hasSasl: false, hasTls: () => true, program: withEnvironment(join(goPrograms, 'secure')) },
  'node-zookeeper-client': {
    hasSasl: false,
    hasTls: () => false,
    program: withEnvironment(process.execPath, join(sources, 'node', 'secure-client.mjs')),
  },
  zabctl: { hasSasl: true, hasTls: () => true, program: zabctlGet },
};

/** Starts a TLS tunnel for the duration of a test, and returns the same read in plaintext through it. */
export async function throughTunnel(t: TestContext, { TLS_CA, TLS_KEY_STORE, ...read }: Read): Promise<Read> {
  const [port = 0] = await freePorts(1);
  const remote = `OPENSSL:${read.SERVER},cafile=${TLS_CA},cert=${TLS_KEY_STORE}`;
  const tunnel = spawn('socat', [`TCP-LISTEN:${port},bind=127.0.0.1,reuseaddr,fork`, remote], { stdio: 'ignore' });
  killOnExit(tunnel);
  t.after(() => tunnel.kill());
  await waitFor('the tunnel is open', () => serverMode(port));
  return { ...read, SERVER: `127.0.0.1:${port}` };
}

function withEnvironment(program: string, ...args: string[]): Library['program'] {
  return (read) => ({ program, args, environment: { ...read } });
}

function zabctlGet({
  SERVER,
  ZNODE,
  TLS_CA,
  TLS_KEY_STORE = '',
  DIGEST,
  SASL_USER,
  SASL_PASSWORD_FILE,
}: Read): ProgramRun {
  const tls = TLS_CA === undefined ? [] : ['--tls-ca', TLS_CA, '--tls-cert', TLS_KEY_STORE];
  const auth = DIGEST === undefined ? [] : ['--auth', `digest:${DIGEST}`];
  const sasl =
    SASL_PASSWORD_FILE === undefined ? [] : ['--auth', `sasl:${SASL_USER}:${readFileSync(SASL_PASSWORD_FILE, 'utf8')}`];
  return nodeCommand('zabctl', ['get', ZNODE, '--server', SERVER, ...tls, ...auth, ...sasl]);
}

/** @param classPath That of another version than the installed one. */
export function zkCli(read: Read, socket: 'Netty' | 'NIO', classPath?: string): ProgramRun {
  const flags = [...testJvmFlags, `-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocket${socket}`];
  if (read.TLS_CA !== undefined) {
    flags.push(
      '-Dzookeeper.client.secure=true',
      `-Dzookeeper.ssl.trustStore.location=${read.TLS_CA}`,
      `-Dzookeeper.ssl.keyStore.location=${read.TLS_KEY_STORE}`,
    );
  }
  if (read.SASL_PASSWORD_FILE !== undefined) {
    const jaas = `${read.SASL_PASSWORD_FILE}.jaas`;
    const options = `username="${read.SASL_USER}" password="${readFileSync(read.SASL_PASSWORD_FILE, 'utf8')}"`;
    writeFileSync(jaas, `Client { org.apache.zookeeper.server.auth.DigestLoginModule required ${options}; };`);
    flags.push(`-Djava.security.auth.login.config=${jaas}`, '-Dzookeeper.fips-mode=false');
  }
  const login = read.DIGEST === undefined ? '' : `addauth digest ${read.DIGEST}\n`;
  return {
    ...javaCommand('org.apache.zookeeper.ZooKeeperMain', ['-server', read.SERVER], flags, classPath),
    input: `${login}get ${read.ZNODE}\nquit\n`,
  };
}

/** Creates `/SCHEME` for each scheme, which only the given identity can read. */
export async function createProtectedZnodes(port: number, readers: Readonly<Record<string, string>>): Promise<void> {
  const client = await RawConnection.open({ port });
  for (const [scheme, id] of Object.entries(readers)) {
    const acl = [{ perms: 1, scheme, id }];
    await client.do({ op: 'create', path: `/${scheme}`, data: Buffer.from(`only for ${scheme}`), acl, flags: 0 });
  }
  await client.close();
}
