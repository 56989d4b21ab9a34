import { parseArguments } from './arguments.ts';
import { detectClusterDomain } from './cluster-domain.ts';
import { ZabkeeperOperator } from './controllers/zabkeeper-operator.ts';
import { crash, failpoints, FAILPOINTS_VARIABLE } from './failpoints.ts';
import { HttpEndpoints } from './kube/http-endpoints.ts';
import { Metrics } from './kube/metrics.ts';
import { jsonLogger } from './logger.ts';

/** After a signal, the process ends within this time, in milliseconds, even if it could not release the lease. */
const STOP_TIMEOUT_MS = 20_000;

const options = parseArguments(process.argv.slice(2));
const logger = jsonLogger(options.logLevel);
const metrics = new Metrics();

try {
  const setting = process.env[FAILPOINTS_VARIABLE];
  const onWrite = failpoints(setting, crash);
  if (onWrite !== undefined) {
    logger.error('failpoints are active: this operator will crash on purpose; unset the variable except in tests', {
      [FAILPOINTS_VARIABLE]: setting,
    });
  }
  const operator = new ZabkeeperOperator({
    logger,
    metrics,
    context: options.context,
    watchNamespaces: options.watchNamespace,
    ignoreNamespaces: options.ignoreNamespaces,
    leaseNamespace: options.namespace,
    identity: options.identity,
    settings: {
      defaultImage: options.serverImage,
      operatorNamespace: options.namespace,
      clusterDomain: detectClusterDomain(),
      restrictions: options.restrictions,
    },
    concurrentUpdates: options.concurrentUpdates,
    onWrite,
  });
  const endpoints = new HttpEndpoints({ registry: metrics.registry, notReadyReason: () => operator.notSyncedReason });
  const port = await endpoints.listen(options.httpPort);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => {
      logger.info('stopping', { signal });
      setTimeout(() => process.exit(1), STOP_TIMEOUT_MS).unref();
      operator.stop();
    });
  }
  logger.info('started', { identity: options.identity, namespace: options.namespace, port });
  await operator.run();
  await endpoints.close();
  logger.info('stopped');
} catch (error) {
  logger.error('the operator stops because of an error', {
    error: error instanceof Error ? error.stack : String(error),
  });
  process.exitCode = 1;
}
