import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { CertificateAuthority } from '../../support/certificates.ts';
import { waitFor } from '../../support/wait-for.ts';
import type { PodObject } from './cluster.ts';
import { apply, get, kubectl } from './kubectl.ts';

const NAME = 's3';
const DATA = '/data';
const BUCKET = 'backups';
const PORT = 7070;
const PROXY_PORT = 7071;
const TLS = '/tls';
const STALL_FILE = `${DATA}/stall`;

/** The proxy stalls after this many bytes: two parts of 5 MiB are uploaded at the same time, and one of them is complete by then. */
const STALL_AFTER_BYTES = 11_000_000;

/** A stored object. */
export interface StoredObject {
  /** Its path below the bucket. */
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
}

/** `spec.destination.s3` of a CoordinationBackup. */
export interface S3Destination {
  readonly bucket: string;
  readonly prefix: string;
  readonly endpoint: string;
  readonly forcePathStyle: boolean;
  readonly credentialsSecretRef: { readonly name: string };
  readonly caBundle?: string;
}

/**
 * An S3 server (versitygw) in a pod, which stores objects as files. It is also reachable through a proxy, on which a test can stall an
 * upload halfway.
 */
export class S3Server {
  readonly namespace: string;
  /** The authority that signed the certificate of the server; undefined without TLS. */
  private readonly authority: CertificateAuthority | undefined;

  private constructor(namespace: string, authority: CertificateAuthority | undefined) {
    this.namespace = namespace;
    this.authority = authority;
  }

  /** Starts the server. @param options `tls`: with a certificate of a private authority, which {@link destination} includes. */
  static async start(namespace: string, options: { tls?: boolean } = {}): Promise<S3Server> {
    const authority = options.tls === true ? new CertificateAuthority('private authority') : undefined;
    const client = {
      image: 'zabkeeper-e2e-client:dev',
      imagePullPolicy: 'Never',
      volumeMounts: [{ name: 'data', mountPath: DATA }],
    };
    const proxy = await readFile(new URL('../python/stalling_proxy.py', import.meta.url), 'utf8');
    await S3Server.createCredentials(namespace);
    const tls = await createCertificate(namespace, authority);
    await apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: NAME, namespace, labels: { app: NAME } },
      spec: {
        terminationGracePeriodSeconds: 0,
        automountServiceAccountToken: false,
        securityContext: { fsGroup: 65532 },
        volumes: [{ name: 'data', emptyDir: {} }, ...tls.volumes],
        initContainers: [
          { name: 'bucket', ...client, command: ['python3', '-c', `import os; os.makedirs('${DATA}/${BUCKET}')`] },
        ],
        containers: [
          {
            name: 'server',
            image: 'zabkeeper-e2e-s3:dev',
            imagePullPolicy: 'Never',
            resources: { requests: { cpu: '200m' } },
            args: ['--port', `:${PORT}`, ...tls.args, 'posix', DATA],
            env: [
              { name: 'ROOT_ACCESS_KEY', value: 'me' },
              { name: 'ROOT_SECRET_KEY', value: 'a-secret-key' },
            ],
            volumeMounts: [{ name: 'data', mountPath: DATA }, ...tls.volumeMounts],
          },
          {
            name: 'proxy',
            ...client,
            command: ['python3', '-u', '-c', proxy, ...[PROXY_PORT, PORT, STALL_AFTER_BYTES, STALL_FILE].map(String)],
          },
        ],
      },
    });
    await apply({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: NAME, namespace },
      spec: { selector: { app: NAME }, ports: [PORT, PROXY_PORT].map((port) => ({ name: `port-${port}`, port })) },
    });
    const server = new S3Server(namespace, authority);
    await waitFor('the S3 server is ready', () => server.isReady(), { timeoutMs: 90_000, intervalMs: 300 });
    return server;
  }

  /** Creates a Secret with the credentials for the server. */
  static async createCredentials(namespace: string, name = NAME): Promise<void> {
    const stringData = { accessKeyId: 'me', secretAccessKey: 'a-secret-key' };
    await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, stringData });
  }

  /** `spec.destination` of a CoordinationBackup. @param options `canStall`: through the proxy, see {@link stallUploads}. */
  destination({ canStall = false }: { canStall?: boolean } = {}): { readonly s3: S3Destination } {
    const { authority, namespace } = this;
    const scheme = authority === undefined ? 'http' : 'https';
    return {
      s3: {
        bucket: BUCKET,
        prefix: 'e2e',
        endpoint: `${scheme}://${NAME}.${namespace}:${canStall ? PROXY_PORT : PORT}`,
        forcePathStyle: true,
        credentialsSecretRef: { name: NAME },
        ...(authority === undefined ? {} : { caBundle: authority.certificate }),
      },
    };
  }

  /** The objects in the bucket, without the parts of incomplete uploads. */
  async objects(): Promise<StoredObject[]> {
    return (await this.files()).filter(({ path }) => !path.startsWith('.'));
  }

  /** The number of stored bytes of incomplete uploads to this path. */
  async incompleteUploadBytes(path: string): Promise<number> {
    const hash = createHash('sha256').update(path).digest('hex');
    const script = `
import os, sys
print(sum(os.path.getsize(os.path.join(directory, name)) for directory, _, names in os.walk(sys.argv[1]) for name in names))`;
    return Number(await this.python(script, `${DATA}/${BUCKET}/.sgwtmp/multipart/${hash}`));
  }

  /** Uploads through the proxy stall halfway until {@link resumeUploads}. */
  async stallUploads(): Promise<void> {
    await this.python(`open('${STALL_FILE}', 'w').close()`);
  }

  async resumeUploads(): Promise<void> {
    await this.python(`import os; os.path.exists('${STALL_FILE}') and os.remove('${STALL_FILE}')`);
  }

  async pod(): Promise<PodObject | undefined> {
    return get<PodObject>(this.namespace, 'pod', NAME);
  }

  async isReady(): Promise<boolean> {
    const states = (await this.pod())?.status.containerStatuses ?? [];
    return states.length === 2 && states.every(({ ready }) => ready);
  }

  private async files(): Promise<StoredObject[]> {
    const script = await readFile(new URL('../python/list_files.py', import.meta.url), 'utf8');
    const lines = (await this.python(script, `${DATA}/${BUCKET}`)).split('\n').filter((line) => line !== '');
    return lines.map((line) => {
      const [path = '', bytes = '', sha256 = ''] = line.split(' ');
      return { path, bytes: Number(bytes), sha256 };
    });
  }

  private async python(script: string, ...args: string[]): Promise<string> {
    const inPod = ['-n', this.namespace, 'exec', NAME, '-c', 'proxy', '--'];
    return kubectl([...inPod, 'python3', '-c', script, ...args], { timeoutMs: 60_000 });
  }
}

/** Creates a Secret with a certificate. Returns what the pod needs for TLS: nothing without an authority. */
async function createCertificate(namespace: string, authority: CertificateAuthority | undefined) {
  if (authority === undefined) return { args: [], volumes: [], volumeMounts: [] };
  const { certificate, key } = authority.serverCertificate(`${NAME}.${namespace}`);
  const name = `${NAME}-tls`;
  await apply({
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { name, namespace },
    stringData: { 'tls.crt': certificate, 'tls.key': key },
  });
  return {
    args: ['--cert', `${TLS}/tls.crt`, '--key', `${TLS}/tls.key`],
    volumes: [{ name: 'tls', secret: { secretName: name } }],
    volumeMounts: [{ name: 'tls', mountPath: TLS, readOnly: true }],
  };
}
