import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePorts } from '../../common/testing/free-ports.ts';

test('a server without TLS and Kerberos does not load their libraries', async (t) => {
  const imported = new Set<string>();
  registerHooks({
    resolve: (specifier, context, next) => {
      imported.add(specifier);
      return next(specifier, context);
    },
  });
  const directory = mkdtempSync(join(tmpdir(), 'lazy-modules-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [client, admin] = await freePorts(2);
  const { startServer } = await import('./testing/start-server.ts');
  const server = await startServer(`dataDir=${directory}\nclientPort=${client}\nadmin.serverPort=${admin}`);
  await server.stop();
  assert.ok(imported.has('./admin/admin-server.ts'));
  assert.ok(!imported.has('asn1js'));
  assert.doesNotMatch(JSON.stringify(process.report.getReport()), /libgssapi/);
});
