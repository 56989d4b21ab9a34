import type { Storage } from '../../state/storage/types.ts';
import type { ZooConfig } from '../config/zoo-cfg.ts';
import type { Member } from '../pipeline/types.ts';
import { StatBaselines } from './admin/stat-baselines.ts';
import { DEFAULT_TRACE_MASK } from './admin/trace-mask.ts';
import type { ClientListener } from './client-port/client-listener.ts';
import { readRetention } from './data-directory.ts';
import { readDivergence } from './divergence.ts';
import type { Driver } from './driver.ts';
import type { ListenAddresses } from './listen-addresses.ts';
import type { PeerDirectory } from './peer-directory.ts';
import type { LearnerListener } from './peer-ports/learner-listener.ts';
import type { ServerView, StatsKind } from './server-view.ts';

/** What the view shows as it is. */
type ShownParts = Pick<
  ServerView,
  'podUid' | 'adminPort' | 'meter' | 'stateMeter' | 'recoveryMeter' | 'recorder' | 'election' | 'tls' | 'logger'
>;

/** The parts of a running server from which the view derives the rest. */
interface ViewSources {
  readonly config: ZooConfig;
  readonly member: Member;
  readonly driver: Driver;
  readonly storage: Storage;
  readonly clients: ClientListener;
  readonly learners: LearnerListener;
  readonly peers: PeerDirectory;
  readonly listenAddresses: ListenAddresses;
}

/** The {@link ServerView} of a running server. It reads from the member, and changes it only through inputs of the driver. */
export function createLiveView(sources: ViewSources, shown: ShownParts): ServerView {
  const { config, member, driver, storage, clients, learners, peers, listenAddresses } = sources;
  const baselines = new StatBaselines();
  const resets: Readonly<Record<StatsKind, () => void>> = {
    learners: () => learners.resetCounts(),
    clients: () => {
      baselines.resetClients(member.clients());
      clients.resetLatencies();
    },
    server: () => {
      baselines.resetServer(member.status());
      clients.latencies.reset();
      shown.stateMeter.replyBytes.reset();
    },
  };
  return {
    ...shown,
    get config() {
      return { ...config, ensemble: peers.current };
    },
    get own() {
      return listenAddresses.own;
    },
    startedAtMs: Date.now(),
    retention: readRetention(config),
    divergence: readDivergence(config.dataDir),
    status: () => baselines.status(member.status()),
    ensemble: () => member.ensemble(),
    treeComparison: () => member.treeComparison(),
    clients: () => baselines.clients(member.clients()),
    inspect: () => member.inspect(),
    traceMask: DEFAULT_TRACE_MASK,
    resetStats: (of) => resets[of](),
    storage: () => storage.metrics(),
    learners: () => member.learners(),
    learnerConnection: (connection) => learners.get(connection),
    snapshotRequests: { rateLimited: 0, streaming: false },
    connections: clients,
    snapshot: () => member.snapshot(),
    sync: () => driver.sync(),
    flushLog: () => new Promise((resolve) => storage.persist([], resolve)),
    digests: () => member.digests(),
    transferLeadership: (to) => driver.push({ type: 'transferLeadership', to }),
    disconnectClients: () => driver.push({ type: 'disconnectClients' }),
    moveClients: (count) => driver.push({ type: 'moveClients', count }),
    checkAdminAccess: (authorization, origin) => member.checkAdminAccess(authorization, origin),
  };
}
