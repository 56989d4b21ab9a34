import assert from 'node:assert/strict';
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { until } from '../../../common/testing/until.ts';
import { directoryWith, startSecuredServer } from '../testing/secured-server.ts';

/** Starts a server on which `fault` precedes each measurement of `dataLogDir`. Returns a function that scrapes it. */
async function startWithFault(t: TestContext, fault: () => Promise<void>): Promise<() => Promise<string>> {
  const dataLogDir = join(directoryWith(t, {}), 'log');
  const { statfs } = fs;
  const mocked = t.mock.method(fs, 'statfs', async (path: string) => {
    if (path === dataLogDir) await fault();
    return await statfs(path);
  });
  syncBuiltinESMExports();
  t.after(() => {
    mocked.mock.restore();
    syncBuiltinESMExports();
  });
  const [port] = await freePorts(1);
  await startSecuredServer(
    t,
    `dataLogDir=${dataLogDir}`,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost=127.0.0.1',
    `metricsProvider.httpPort=${port}`,
  );
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`, { signal: AbortSignal.timeout(10_000) });
  await until('the metrics port is open', () => get('/').catch(() => undefined));
  return async () => await (await get('/metrics')).text();
}

test('a volume that cannot be measured lacks only its own gauges', async (t) => {
  const scrape = await startWithFault(t, () => Promise.reject(new Error('EIO')));
  assert.match(await scrape(), /^zabkeeper_serving 1$/m);
  await until('dataDir is measured', async () => /^zabkeeper_data_dir_free_bytes \d/m.test(await scrape()));
  assert.doesNotMatch(await scrape(), /zabkeeper_data_log_dir_/);
});

test('a scrape does not wait for a volume that hangs', async (t) => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const scrape = await startWithFault(t, () => promise);
  assert.match(await scrape().finally(resolve), /^zabkeeper_serving 1$/m);
  await until('dataLogDir is measured', async () => /^zabkeeper_data_log_dir_free_bytes \d/m.test(await scrape()));
});
