import type { Server } from 'node:http';
import type { Registry } from 'prom-client';
import type { ServerView } from '../server-view.ts';
import { DiskSpace } from './disk-space.ts';
import { MetricList, type Metric } from './metric.ts';
import { prometheusText } from './prometheus-text.ts';
import { zabkeeperMetrics, serverMetrics } from './server-metrics.ts';

/** Serves `/metrics` in Prometheus' text format: the metrics of the server and those of the Node process. */
export async function createMetricsServer(view: ServerView): Promise<Server> {
  const space = new DiskSpace(view.config);
  // A server without metrics spends no memory on the library.
  const promClient = await import('prom-client');
  const registry = new promClient.Registry();
  // With the default of 10 ms, prom-client wakes an idle server a hundred times per second.
  promClient.collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 100 });
  // Not imported, for the reason given in admin-server.ts.
  const { createServer } = process.getBuiltinModule('node:http');
  const server = createServer((request, response) => {
    if (request.method !== 'GET' || request.url?.split('?')[0] !== '/metrics') {
      response.writeHead(404).end('try /metrics\n');
      return;
    }
    exposition(view, registry, space).then(
      (text) => response.writeHead(200, { 'content-type': registry.contentType }).end(text),
      (error: unknown) => response.writeHead(500).end(`${String(error)}\n`),
    );
  });
  server.headersTimeout = 5000;
  server.requestTimeout = 5000;
  return server;
}

async function exposition(view: ServerView, registry: Registry, space: DiskSpace): Promise<string> {
  const process = await registry.metrics();
  return prometheusText([...serverMetrics(view), ...zabkeeperMetrics(view), ...volumeMetrics(view, space)]) + process;
}

/** The size and free space of the volumes. A volume without a measurement is left out. */
function volumeMetrics({ config }: ServerView, space: DiskSpace): readonly Metric[] {
  const list = new MetricList();
  const directories = { data_dir: 'dataDir', data_log_dir: 'dataLogDir' } as const;
  for (const [name, key] of Object.entries(directories)) {
    if (key === 'dataLogDir' && config.dataLogDir === config.dataDir) continue;
    const volume = space.of(config[key]);
    if (volume === undefined) continue;
    const { bytes, freeBytes } = volume;
    list.gauge(`zabkeeper_${name}_volume_bytes`, bytes, `Size of the volume of ${key}, in bytes`);
    list.gauge(`zabkeeper_${name}_free_bytes`, freeBytes, `Free space on the volume of ${key}, in bytes`);
  }
  return list.metrics;
}
