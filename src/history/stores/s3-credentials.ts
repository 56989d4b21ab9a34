import { readFile, realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { S3Client } from '@aws-sdk/client-s3';
import { withoutLogin } from '../../common/text.ts';

/** Loopback, and the agents of ECS and EKS. */
const AGENT_HOST = /^(localhost|127(\.\d+){3}|\[::1\]|169\.254\.170\.(2|23)|\[fd00:ec2::23\])$/;

const AGENT_TIMEOUT_MS = 2_000;
const ANSWER_LENGTH_MAX = 400;

/** The SDK got no credentials, so no request was sent to the S3 server. The message has the remedy. */
export class CredentialsError extends Error {}

type Credentials = Awaited<ReturnType<S3Client['config']['credentials']>>;

/** The current key in a mounted Secret. Once the Secret is deleted, the variables still have the key with which the pod started. */
export async function readCredentials(directory: string): Promise<Credentials> {
  // The kubelet replaces all files together, by a link to another directory. So id and secret belong to the same key.
  const current = await realpath(join(directory, 'accessKeyId')).then(dirname, () => undefined);
  const read = async (file: string, variable: string): Promise<string | undefined> =>
    current === undefined
      ? process.env[variable]
      : await readFile(join(current, file), 'utf8').then(
          (text) => text.trim(),
          () => undefined,
        );
  const accessKeyId = await read('accessKeyId', 'AWS_ACCESS_KEY_ID');
  const secretAccessKey = await read('secretAccessKey', 'AWS_SECRET_ACCESS_KEY');
  const sessionToken = await read('sessionToken', 'AWS_SESSION_TOKEN');
  if (accessKeyId === undefined || secretAccessKey === undefined) {
    throw new Error(`${directory} lacks the file accessKeyId or secretAccessKey`);
  }
  // The SDK keeps credentials for ever, unless they are about to expire.
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }), expiration: new Date() };
}

/** Gets the credentials before each request, so that an error of their source is not taken for one of the S3 server. The SDK caches them. */
export function addCredentialsMiddleware({ middlewareStack, config }: S3Client): void {
  middlewareStack.add(
    (next) => async (args) => {
      await config.credentials().catch(async (error: unknown) => {
        throw new CredentialsError(await explainCredentialsError(error), { cause: error });
      });
      return await next(args);
    },
    { step: 'initialize', name: 'explainCredentials' },
  );
}

/** The errors of the SDK do not name their source. The variables do, in the order in which it tries them. */
async function explainCredentialsError(error: unknown): Promise<string> {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile = '', AWS_ROLE_ARN: role = '' } = process.env;
  const { AWS_CONTAINER_CREDENTIALS_FULL_URI: url = '', AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: path = '' } =
    process.env;
  if (tokenFile !== '' && role !== '') {
    return `cannot assume the role ${role} with the token in ${tokenFile} (${String(error)}); check the trust policy of the role, and that STS is reachable`;
  }
  if (url !== '' || path !== '') {
    const answer = path === '' && mayReceiveToken(url) ? ` (${await askAgent(url)})` : '';
    return `the agent of EKS Pod Identity or ECS at ${withoutLogin(path || url)} returned no credentials${answer}; check that it runs and is reachable, its log, and the role that is associated with the ServiceAccount or task`;
  }
  return `no credentials found (${String(error)}); set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or in a manifest credentialsSecretRef or serviceAccountName`;
}

/** Whether the SDK sends the token of the pod to this URL. */
export function mayReceiveToken(url: string): boolean {
  const { protocol, hostname = '', username, password } = URL.parse(url) ?? {};
  const isTrusted = protocol === 'https:' || (protocol === 'http:' && AGENT_HOST.test(hostname));
  return isTrusted && username === '' && password === '';
}

/** Repeats the request of the SDK, which discards the agent's answer and reports the error of the next source. */
async function askAgent(url: string): Promise<string> {
  const { AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file = '', AWS_CONTAINER_AUTHORIZATION_TOKEN: given = '' } =
    process.env;
  let token = '';
  const withoutToken = (text: string): string => (token === '' ? text : text.replaceAll(token, '***'));
  try {
    token = (file === '' ? given : await readFile(file, 'utf8')).trim();
    const headers = token === '' ? {} : { authorization: token };
    const response = await fetch(url, { headers, redirect: 'manual', signal: AbortSignal.timeout(AGENT_TIMEOUT_MS) });
    const body = await response.text();
    // Only such an answer may contain credentials.
    if (response.ok) return `status ${response.status} when it was asked again`;
    return `status ${response.status}: ${withoutToken(body).replaceAll(/\s+/g, ' ').trim().slice(0, ANSWER_LENGTH_MAX)}`;
  } catch (error) {
    return withoutToken(String(error instanceof Error ? (error.cause ?? error) : error));
  }
}
