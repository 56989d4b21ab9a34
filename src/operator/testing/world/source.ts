import type { KubeObject } from '../../../api/objects.ts';
import { parseSourceConfiguration, type ServerProbe } from '../../../client/take-over/source-ensemble.ts';
import type { ObservedSource } from '../../plan/model/observed.ts';
import { podNames } from '../../plan/state/stateful-sets.ts';
import { isOfSource } from './kubernetes.ts';
import type { FakeCluster } from '../../plan/testing/fake-cluster.ts';
import { configurationIn, type FakeServer } from '../../plan/testing/fake-ensemble.ts';
import { SOURCE_PODS, sourceService, sourceSet } from '../../plan/testing/sources.ts';
import { superUser } from '../../resources/operator-secret.ts';
import type { SourceSet } from '../../resources/take-over/source-objects.ts';

// The source of a take-over: three servers outside Kubernetes, or the StatefulSet `zk`.

const serverLines = (pods = SOURCE_PODS): string =>
  pods.map((pod, index) => `server.${index + 1}=${pod}.zk-headless:2888:3888:participant;2181`).join('\n');

/** For `takeOver.servers`. */
export const SOURCE_ADDRESSES = SOURCE_PODS.map((pod) => `${pod}.zk-headless:2181`);

/** The servers of a source outside Kubernetes. They have data, and allow reconfiguration. */
export function sourceServers(): FakeServer[] {
  const initialConfiguration = configurationIn(serverLines());
  return SOURCE_ADDRESSES.map((name, index) => ({
    name,
    id: index + 1,
    podUid: '',
    disk: { lastWrite: 1, configuration: undefined, isCorrupt: false },
    initialConfiguration,
  }));
}

/** What a chart has installed. */
export function sourceObjects(reconfigEnabled: boolean, set = sourceSet()): KubeObject[] {
  const { template } = set.spec;
  const containers = template.spec.containers.map((one) =>
    Object.assign({}, one, { image: 'zookeeper', args: [], resources: {} }),
  );
  const volumes = [{ name: 'config', configMap: { name: 'zk' } }];
  const spec = {
    ...set.spec,
    template: { ...template, spec: { ...template.spec, containers, volumes } },
    volumeClaimTemplates: set.spec.volumeClaimTemplates?.map(({ metadata }) => ({
      metadata,
      spec: { resources: { requests: { storage: '1Gi' } } },
    })),
  };
  const data = { 'zoo.cfg': `reconfigEnabled=${reconfigEnabled}\n${serverLines(podNames(set))}` };
  const objects = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'zk' }, data },
    { ...set, spec },
  ];
  return [...objects, sourceService('zk'), sourceService('zk-headless')];
}

/** What the operator reads of the source, and learns from the client ports of these servers. */
export function observeSource(world: FakeCluster, reachable: readonly FakeServer[]): ObservedSource {
  const probes = new Map(reachable.map((server) => [server.name, probe(server, world, reachable)]));
  if (world.resource.spec.bootstrap?.takeOver?.statefulSet === undefined)
    return { pods: [], services: [], configMaps: [], files: {}, probes, credentials: superUser('of the source') };
  const list = <T extends KubeObject>(prefix: string): T[] =>
    [...world.objects].flatMap(([key, object]) => (key.startsWith(prefix) ? [object as T] : []));
  return {
    set: list<SourceSet>('StatefulSet/zk')[0],
    pods: [...world.pods.values()]
      .filter(isOfSource)
      .toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name)),
    services: list('Service/'),
    configMaps: list('ConfigMap/test-take-over'),
    files: {},
    probes,
  };
}

function probe(server: FakeServer, { ensemble }: FakeCluster, all: readonly FakeServer[]): ServerProbe {
  const { state, configuration, leaderId } = ensemble.report(server);
  if (state !== 'leader' && state !== 'follower' && state !== 'observer') return {};
  const lines = configuration.servers.map(({ id, address }) => `server.${id}=${address}`);
  const isStatic = all.some(
    ({ id, initialConfiguration }) => id === leaderId && initialConfiguration.isStatic === true,
  );
  const parsed = { ...parseSourceConfiguration(lines.join('\n')), version: isStatic ? '0' : configuration.version };
  return { version: '3.9.5', mode: state, zxid: 2 ** 33, configuration: parsed, acceptsCredentials: true };
}
