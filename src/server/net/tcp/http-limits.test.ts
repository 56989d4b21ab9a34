import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { adminRequest } from '../../../client/admin-request.ts';
import { RejectionLog } from '../rejection-log.ts';
import { freePorts } from '../../../common/testing/free-ports.ts';
import { startSecuredServer } from '../testing/secured-server.ts';
import { until } from '../../../common/testing/until.ts';
import { limitHttp } from './http-limits.ts';
import { listen, portOf } from './listen.ts';

const HOST = '127.0.0.1';

test('pipelined requests for metrics end their connection, and consecutive ones are answered', async (t) => {
  const [port = 0] = await freePorts(1);
  await startSecuredServer(
    t,
    'metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    `metricsProvider.httpPort=${port}`,
  );
  const { mock: scrapes } = t.mock.method(Registry.prototype, 'metrics');
  const attacker = connect(port, HOST).on('error', () => undefined);
  attacker.resume().write('GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(200));
  await until('the end of the connection', () => attacker.closed);
  assert.equal(scrapes.callCount(), 2);
  for (let scrape = 0; scrape < 4; scrape++) {
    assert.match(await text(await adminRequest(`${HOST}:${port}`, '/metrics')), /znode_count/);
  }
});

test('at the limit of connections, the oldest one makes room for a probe', async (t) => {
  const server = createServer((_, response) => void response.end('alive'));
  const log = t.mock.fn();
  limitHttp(server, 'admin', new RejectionLog({ debug: log, info: log, warn: log, error: log }), 1);
  await listen(server, { host: HOST, port: 0 }, 'the test');
  t.after(() => server.close().closeAllConnections());
  const idle = connect(portOf(server), HOST).resume();
  await once(server, 'connection');
  assert.equal(await text(await adminRequest(`${HOST}:${portOf(server)}`, '/livez')), 'alive');
  await until('the end of the idle connection', () => idle.closed);
  assert.equal(log.mock.callCount(), 1);
});
