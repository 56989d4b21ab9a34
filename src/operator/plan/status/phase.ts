import { CLUSTER_REASONS } from '../../../api/cluster-reasons.ts';
import type { ClusterPhase } from '../../../api/cluster-status.ts';
import { isIn, type ClusterState } from '../state/cluster-state.ts';
import { TAKE_OVER_STAGES } from '../state/stage.ts';
import { available } from './conditions.ts';
import type { Finding } from './findings.ts';

/** Phases that the user has requested. They take precedence over Unavailable. */
const REQUESTED: ReadonlySet<ClusterPhase> = new Set(['Deleting', 'Paused', 'Hibernated', 'Recovering']);

/** The one word that `kubectl get` shows: that of the first finding, unless clients should be served and are not. */
export function clusterPhase(state: ClusterState, [first]: readonly Finding[]): ClusterPhase {
  const phase = first === undefined ? 'Ready' : CLUSTER_REASONS[first.reason].phase;
  // Until the end of a take-over, the source is responsible for the clients.
  if (isIn(state, TAKE_OVER_STAGES)) return phase;
  if (state.stage === 'Recovering' && phase === 'Degraded') return 'Recovering';
  const { status, reason } = available(state);
  if (reason === 'NoQuorum' && !REQUESTED.has(phase)) return 'Unavailable';
  // A degraded ensemble serves clients.
  if (phase !== 'Degraded' || status === 'True') return phase;
  if (status === 'Unknown') return 'Unknown';
  return state.stage === 'Running' ? 'Unavailable' : 'Bootstrapping';
}
