import { execFileSync, spawn } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Kdc } from '../../../support/kdc.ts';
import { interopPaths } from '../../../support/server-programs.ts';
import { BackgroundScript, type ClientPod } from '../client-pod.ts';
import { runKindScript } from '../kind.ts';
import { apply, kubectl, kubectlCommand } from '../kubectl.ts';
import { APACHE_IMAGE } from './apache-ensemble.ts';

/** The flags of a JVM that has the Secret `source` at /secret. */
export const JVM_FLAGS =
  '-Djava.security.auth.login.config=/secret/jaas.conf -Djava.security.krb5.conf=/secret/krb5.conf';

async function startPod(namespace: string, name: string, container: object, volumes: object[] = []): Promise<void> {
  const containers = [{ name, imagePullPolicy: 'Never', ...container }];
  const spec = { terminationGracePeriodSeconds: 0, containers, volumes };
  await apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace, labels: { app: name } }, spec });
  await kubectl(['-n', namespace, 'wait', `pod/${name}`, '--for=condition=Ready', '--timeout=120s'], {
    timeoutMs: 130_000,
  });
}

/** Serves the principals that a KDC has now at port 88 of the Service `kdc`. Pods have no route to this machine. */
export async function startKdcPod(kdc: Kdc, namespace: string): Promise<void> {
  const profile = join(kdc.directory, 'pod.conf');
  writeFileSync(profile, readFileSync(kdc.krb5Conf, 'utf8').replaceAll(/(?<=listen = ).*/g, '88'));
  appendFileSync(profile, '[logging]\nkdc = STDERR\n');
  await runKindScript('build-kdc-image.sh', kdc.directory);
  const spec = { selector: { app: 'kdc' }, ports: [{ port: 88 }] };
  await apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'kdc', namespace }, spec });
  await startPod(namespace, 'kdc', {
    image: 'zabkeeper-e2e-kdc:dev',
    command: ['/usr/sbin/krb5kdc', '-n'],
    env: ['KRB5_CONFIG', 'KRB5_KDC_PROFILE'].map((name) => ({ name, value: profile })),
    readinessProbe: { tcpSocket: { port: 88 }, periodSeconds: 2 },
  });
}

/** Starts a pod that runs java/SessionsWorkload.java with the Secret `source`. Its clients log in to this principal. */
export async function startJavaClients(
  namespace: string,
  server: string,
  workDirectory: string,
): Promise<Pick<ClientPod, 'background'>> {
  const source = join(import.meta.dirname, '../../java/SessionsWorkload.java');
  execFileSync('javac', [
    '--release=25',
    '-proc:none',
    '-cp',
    `${interopPaths.javaLibraries}/*`,
    '-d',
    workDirectory,
    source,
  ]);
  await kubectl([
    '-n',
    namespace,
    'create',
    'secret',
    'generic',
    'classes',
    `--from-file=${workDirectory}/SessionsWorkload.class`,
  ]);
  const mounts = Object.entries({ source: '/secret', classes: '/classes' });
  await startPod(
    namespace,
    'java',
    {
      image: APACHE_IMAGE,
      command: ['sleep', 'infinity'],
      volumeMounts: mounts.map(([name, mountPath]) => ({ name, mountPath })),
    },
    mounts.map(([name]) => ({ name, secret: { secretName: name } })),
  );
  const flags = [...JVM_FLAGS.split(' '), '-Dpod=unused', `-Dzookeeper.server.principal=${server}`];
  // Without the logging library, the output has only the lines of the workload.
  const silent = '-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider';
  const java = ['java', ...flags, silent, '-cp', '/classes:/opt/zookeeper/lib/*', 'SessionsWorkload'];
  return {
    background: async (_script, ...args) => {
      const command = kubectlCommand(['-n', namespace, 'exec', '-i', 'java', '--', ...java, ...args]);
      return new BackgroundScript(spawn(command.program, command.args));
    },
  };
}
