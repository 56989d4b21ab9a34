import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { FakeS3 } from '../testing/fake-s3.ts';
import { startHttpServer } from '../testing/http-server.ts';
import { temporaryDirectory } from '../../common/testing/temporary-directory.ts';
import { setVariables } from '../testing/variables.ts';
import { mayReceiveToken } from './s3-credentials.ts';

/** The error of a request that has no other source of credentials than these variables. */
async function errorWith(t: TestContext, variables: Readonly<Record<string, string>>): Promise<string> {
  const s3 = await FakeS3.start(t);
  const inherited = Object.keys(process.env).filter((name) => name.startsWith('AWS_'));
  setVariables(t, {
    ...Object.fromEntries(inherited.map((name) => [name, ''])),
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_EC2_METADATA_DISABLED: 'true',
    ...variables,
  });
  return await s3
    .store('k')
    .exists()
    .then(() => assert.fail('the request was sent'), String);
}

test('without any source of credentials, the error says how to give some', async (t) => {
  assert.match(await errorWith(t, {}), /no credentials found .*; set AWS_ACCESS_KEY_ID/);
});

test('a failure of EKS Pod Identity names its agent', async (t) => {
  const url = `http://${await startHttpServer(t, (_, response) => response.writeHead(500).end())}/v1/credentials`;
  const error = await errorWith(t, { AWS_CONTAINER_CREDENTIALS_FULL_URI: url });
  assert.ok(error.includes(`the agent of EKS Pod Identity or ECS at ${url} returned no credentials`), error);
});

test("the error has the agent's answer, without the token", async (t) => {
  const agent = await startHttpServer(t, ({ headers }, response) =>
    response.writeHead(400).end(`AccessDeniedException: no role for\n${headers.authorization}\n`),
  );
  const tokenFile = join(await temporaryDirectory(t), 'token');
  await writeFile(tokenFile, 'hunter2');
  const error = await errorWith(t, {
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://${agent}/v1/credentials`,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: tokenFile,
  });
  assert.ok(error.includes('no credentials (status 400: AccessDeniedException: no role for ***);'), error);
});

test('a successful answer of the agent is never shown', async (t) => {
  const agent = await startHttpServer(t, (_, response) => response.end('{"SecretAccessKey":"hunter2"}'));
  const error = await errorWith(t, { AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://${agent}/` });
  assert.match(error, /status 200/);
  assert.doesNotMatch(error, /hunter2/);
});

test('the token is sent in plaintext only to a local agent', () => {
  const urls = ['http://127.0.0.1:80/', 'https://a.example/', 'http://a.example/', 'http://127.0.0.1.example/', 'a'];
  assert.deepEqual(urls.map(mayReceiveToken), [true, true, false, false, false]);
});

test('a role that cannot be assumed is named with the answer of STS, and without the token', async (t) => {
  const answer =
    '<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized</Message></Error></ErrorResponse>';
  const sts = await startHttpServer(t, (_, response) => response.writeHead(403).end(answer));
  const tokenFile = join(await temporaryDirectory(t), 'token');
  await writeFile(tokenFile, 'hunter2');
  const error = await errorWith(t, {
    AWS_ENDPOINT_URL_STS: `http://${sts}`,
    AWS_ROLE_ARN: 'arn:aws:iam::1:role/backups',
    AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile,
  });
  assert.match(error, /cannot assume the role \S+role\/backups .*AccessDenied: Not authorized.*trust policy/);
  assert.doesNotMatch(error, /hunter2/);
});

test('a key that is rotated in a directory signs the next request', async (t) => {
  const [s3, directory] = [await FakeS3.start(t), await temporaryDirectory(t)];
  const store = s3.store('k', undefined, directory);
  const signer = async () => {
    await store.exists();
    return /Credential=(\w+)/.exec(s3.requests.at(-1)?.request.headers.authorization ?? '')?.[1];
  };
  await writeFile(join(directory, 'secretAccessKey'), 'secret');
  for (const id of ['first', 'second']) {
    await writeFile(join(directory, 'accessKeyId'), id);
    assert.equal(await signer(), id);
  }
  await rm(join(directory, 'accessKeyId'));
  assert.equal(await signer(), process.env['AWS_ACCESS_KEY_ID']);
});
