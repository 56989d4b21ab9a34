import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { GssapiClient } from '../sasl/gssapi.ts';
import type { SaslStep } from '../sasl/mechanism.ts';
import { Initiator } from './contexts.ts';
import type { KeytabFiles, StepAnswer, StepRequest } from './keytab-client.ts';
import { loadFfi } from './library.ts';

// The process that keytab-client.ts starts. Its first message has the files, each further one a step of a login.

assert(process.connected, 'only the operator starts this program');

const logins = new Map<number, GssapiClient>();
/** They are written at the first login, whose answer can report a failure. */
let unwritten: KeytabFiles | undefined;

/** The path of a file in memory, which ends with this process and needs no writable file system. */
function memoryFile(content: Uint8Array | string): string {
  const { DynamicLibrary } = loadFfi();
  const create = new DynamicLibrary('libc.so.6').getFunction('memfd_create', {
    arguments: ['pointer', 'u32'],
    return: 'i32',
  });
  const descriptor = create(Buffer.from('kerberos\0'), 0);
  writeFileSync(descriptor, content);
  return `/proc/self/fd/${descriptor}`;
}

function writeFiles({ krb5Conf, keytab }: KeytabFiles): void {
  process.env['KRB5_CONFIG'] = memoryFile(krb5Conf);
  process.env['KRB5_CLIENT_KTNAME'] = `FILE:${memoryFile(keytab)}`;
  process.env['KRB5CCNAME'] = 'MEMORY:tickets';
}

function begin(login: number, [server = '', ...others]: readonly string[]): SaslStep {
  const mechanism = new GssapiClient(new Initiator(server));
  logins.set(login, mechanism);
  const step = mechanism.step(new Uint8Array(0));
  const isUnknown = step.state === 'failed' && step.code === 'kerberosUnknownPrincipal';
  return isUnknown && others.length > 0 ? begin(login, others) : step;
}

function advance(request: StepRequest): SaslStep {
  try {
    if (unwritten !== undefined) writeFiles(unwritten);
    unwritten = undefined;
    if ('servers' in request) return begin(request.login, request.servers);
    return logins.get(request.login)?.step(request.token) ?? { state: 'failed', reason: 'the login has not begun' };
  } catch (error) {
    // The library or node:ffi is missing.
    return { state: 'failed', reason: error instanceof Error ? error.message : String(error) };
  }
}

process.on('message', (message: KeytabFiles | StepRequest) => {
  if ('login' in message) process.send?.({ login: message.login, step: advance(message) } satisfies StepAnswer);
  else unwritten = message;
});
