import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectNodeVersion } from './node-versions.ts';
import { ARCHITECTURE_NAMES, pinnedNodeVersion } from './runtime.ts';

const VERSION = projectNodeVersion();
const MAJOR = Number.parseInt(VERSION, 10);

/** Runs the check with an index that a server of this test provides. Returns the exit code and the output. */
async function check(answer: RequestListener): Promise<string> {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const env = { NODE_INDEX: `http://127.0.0.1:${(server.address() as AddressInfo).port}/index.json` };
  return await new Promise((resolve) => {
    execFile(process.execPath, [join(import.meta.dirname, 'main.ts'), 'node-security'], { env }, (error, ...output) => {
      server.close();
      resolve(`${error?.code ?? 0} ${output.join('')}`);
    });
  });
}

function indexOf(releases: Record<string, boolean | undefined>): RequestListener {
  const entries = Object.entries(releases).map(([version, security]) => ({
    version: `v${version}`,
    lts: false,
    security,
  }));
  return (_, response) => response.end(JSON.stringify(entries));
}

test('passes unless a later release of the same major fixes a vulnerability, and reports the pins for macOS that lag', async () => {
  const harmless = {
    [`${MAJOR + 1}.0.1`]: true,
    [`${MAJOR}.101.0`]: false,
    [VERSION]: true,
    [`${MAJOR - 1}.200.0`]: true,
  };
  const output = await check(indexOf(harmless));
  assert.match(output, /^0 [^]*has all security releases/);
  for (const architecture of ARCHITECTURE_NAMES) {
    const pinned = pinnedNodeVersion('darwin', architecture);
    assert.equal(output.includes(`macOS on ${architecture} have Node ${pinned}`), pinned !== VERSION);
  }
  assert.match(
    await check(indexOf({ ...harmless, [`${MAJOR}.100.0`]: true })),
    new RegExp(`^1 [^]*Node ${VERSION} lacks these security releases: ${MAJOR}.100.0\\. `),
  );
});

test('fails if the index proves nothing', async () => {
  const answers: [RequestListener, RegExp][] = [
    [(request) => request.destroy(), /cannot read/],
    [(_, response) => response.writeHead(503).end('[]'), /HTTP status 503/],
    [(_, response) => response.end('<html>'), /not valid JSON/],
    [indexOf({ [VERSION]: false, [`${MAJOR}.100.0`]: undefined }), /not a list of versions/],
    [indexOf({}), /does not list Node/],
  ];
  for (const [answer, cause] of answers) {
    const output = await check(answer);
    assert.match(output, /^1 ZK_RELEASE_FAILED: NOT CHECKED/);
    assert.match(output, cause);
  }
});
