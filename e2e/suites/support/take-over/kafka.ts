import assert from 'node:assert/strict';
import { apply, kubectl } from '../kubectl.ts';
import { APACHE_IMAGE } from './apache-ensemble.ts';

const JAVA = ['java', '-cp', '/opt/kafka/classes:/opt/kafka/lib/*'];

/** The variables with which the source knows the login of the broker. */
export const KAFKA_LOGIN = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'kafka', ZOO_SERVER_PASSWORDS: 'PASSWORD' };

const JAAS = `Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="${KAFKA_LOGIN.ZOO_SERVER_USERS}" password="${KAFKA_LOGIN.ZOO_SERVER_PASSWORDS}"; };`;

/** Starts a Kafka broker in ZooKeeper mode, whose znodes only its SASL user may change. It is never restarted. */
export async function startKafka(namespace: string, connectString: string): Promise<void> {
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'kafka', namespace }, stringData: { jaas: JAAS } });
  await startKafkaPod(namespace, `${connectString}/kafka`, 'kafka', 'jaas');
}

/** The same with the JAAS file of an existing Secret. @param connectString With a chroot. */
export async function startKafkaPod(
  namespace: string,
  connectString: string,
  secretName: string,
  jaasKey: string,
): Promise<void> {
  const overrides = Object.entries({
    'zookeeper.connect': connectString,
    'broker.id': 1,
    'zookeeper.connection.timeout.ms': 120_000,
    'zookeeper.set.acl': true,
    'advertised.listeners': 'PLAINTEXT://127.0.0.1:9092',
    'auto.create.topics.enable': false,
    'log.cleaner.enable': false,
  }).flatMap((entry) => ['--override', entry.join('=')]);
  const container = {
    name: 'kafka',
    image: APACHE_IMAGE,
    imagePullPolicy: 'Never',
    command: [...JAVA, `-Djava.security.auth.login.config=/login/${jaasKey}`, 'kafka.Kafka', '/dev/null', ...overrides],
    volumeMounts: [{ name: 'login', mountPath: '/login' }],
    resources: { requests: { cpu: '100m' } },
    readinessProbe: { tcpSocket: { port: 9092 } },
  };
  const spec = {
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 0,
    containers: [container],
    volumes: [{ name: 'login', secret: { secretName } }],
  };
  await apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'kafka', namespace }, spec });
  await kubectl(['-n', namespace, 'wait', 'pod/kafka', '--for=condition=Ready', '--timeout=240s'], {
    timeoutMs: 250_000,
  });
}

/** Runs a command of TopicClient for 100 records. */
export async function runKafkaClient(namespace: string, command: string, topic: string): Promise<void> {
  const client = ['-n', namespace, 'exec', 'kafka', '--', ...JAVA, '-Dnodes=127.0.0.1:9092', 'TopicClient'];
  await kubectl([...client, command, topic, '0', '100'], { timeoutMs: 120_000 });
}

/** Creates a topic, which needs writes and watches in ZooKeeper, and asserts that it works and that the broker has its first session. */
export async function verifyKafka(namespace: string, topic: string): Promise<void> {
  for (const command of ['create', 'write', 'verify']) await runKafkaClient(namespace, command, topic);
  const log = await kubectl(['-n', namespace, 'logs', 'kafka']);
  const sessions = new Set(log.match(/session id = 0x\w+/g));
  // The broker creates its chroot in a session of its own.
  assert.equal(sessions.size, 2, [...sessions].join());
}
