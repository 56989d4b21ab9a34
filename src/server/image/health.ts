import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { ADMIN_PATHS } from '../../common/admin-api.ts';
import { formatHostPort, localAddress, type HostPort } from '../config/servers.ts';
import { readServerId } from '../net/data-directory.ts';
import { applyDynamicConfiguration } from '../net/dynamic-configuration.ts';
import { readImageConfiguration } from './configuration.ts';

// `zabkeeper health [--live]`, the HEALTHCHECK of the image. It finds the ports as the server does. Exit code 0 means that the server
// serves clients; with --live, that it listens.

const TIMEOUT_MS = 4000;

/** The same image runs the operator, zabctl, and servers whose zoo.cfg is an argument. Docker must not call those unhealthy. */
function runsOtherCommand(): boolean {
  const words = readFileSync('/proc/1/cmdline', 'utf8').split('\0').filter(Boolean);
  const start = words.findIndex((word) => /(^|\/)(zabkeeper|zabctl)(\.mjs)?$/.test(word));
  if (start === -1) return false;
  const args = words.slice(start + 1).filter((word) => !word.startsWith('--'));
  return (
    words[start]?.includes('zabctl') === true ||
    !['', 'server', 'zkServer.sh start-foreground'].includes(args.join(' '))
  );
}

async function ask(address: HostPort, word?: string): Promise<string> {
  const socket = connect({ ...localAddress(address), signal: AbortSignal.timeout(TIMEOUT_MS) });
  await once(socket, 'connect');
  if (word === undefined) {
    socket.destroy();
    return '';
  }
  socket.write(word);
  return text(socket);
}

/** Returns what it found. @throws Error if the server is not healthy */
async function check(needsQuorum: boolean): Promise<string> {
  const { config: configured, file } = readImageConfiguration(process.env);
  const { config, own } = applyDynamicConfiguration(configured, readServerId(configured.dataDir, false), file);
  const { listeners, defaultPolicy } = config.clientPorts;
  const isListener = listeners.some(({ port }) => port === own.client.port);
  const ports = [...(isListener ? [] : [{ ...own.client, ...defaultPolicy }]), ...listeners];
  const plain = ports.find(({ tls }) => tls?.allowsPlaintext !== false);
  if (needsQuorum && plain !== undefined) {
    const answer = await ask(plain, 'srvr');
    const mode = /^Mode: .*/m.exec(answer)?.[0];
    if (mode === undefined) throw new Error('the server has no quorum: check the other members');
    return mode;
  }
  if (needsQuorum && config.admin.enabled) {
    const url = `http://${formatHostPort(localAddress(config.admin))}${ADMIN_PATHS.ready}`;
    const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) throw new Error(await response.text());
    return 'ready';
  }
  await ask(own.client);
  return 'listening';
}

try {
  const found = runsOtherCommand()
    ? 'not checked: the container runs another command'
    : await check(!process.argv.includes('--live'));
  process.stdout.write(`${found}\n`);
} catch (error) {
  process.stderr.write(`not healthy: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
