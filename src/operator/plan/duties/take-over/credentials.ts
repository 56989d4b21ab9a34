import { memberSlots, type MemberSlot } from '../../../resources/names.ts';
import { allFiles, locate, sourceCredentials } from '../../../resources/take-over/source-files.ts';
import { identities } from '../../../resources/tls/identities.ts';
import type { ClusterState } from '../../state/cluster-state.ts';
import { sourcePodNames } from '../../state/take-over.ts';
import { hasValidCertificates } from '../../state/tls-mode.ts';
import { publishedKeyPairs } from '../../tls/publication.ts';
import { provideCertificates } from '../certificates.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from '../duty.ts';
import { proceed } from './action.ts';
import { keytabProblem } from './kerberos.ts';

/** Why pods could not start with the credentials of the source, or the operator cannot connect with them. */
export function sourceSecretProblem(state: ClusterState): string | undefined {
  return missingSourceFile(state, state.wanted) ?? state.source?.storeProblem ?? keytabProblem(state);
}

/** Names a file of the source that these members of a running ensemble would need and lack. */
export function missingSourceFile(state: ClusterState, wanted: readonly MemberSlot[]): string | undefined {
  const { cluster, observed } = state;
  const needed = allFiles(sourceCredentials(cluster)).flatMap((file) =>
    podsWithFiles(state, wanted).map((pod) => locate(file, pod)),
  );
  const missing = needed.find(({ secret, key }) => observed.sourceSecrets?.files.has(`${secret}/${key}`) !== true);
  if (missing === undefined) return undefined;
  return `Secret ${missing.secret} of spec.bootstrap.takeOver is missing or has no key ${missing.key}. Create the Secret with that key, or correct the manifest`;
}

/** The pods whose names replace `{pod}`. */
function podsWithFiles({ cluster, source, stage }: ClusterState, wanted: readonly MemberSlot[]): string[] {
  const { bootstrap, replicas, observers } = cluster.spec;
  if (bootstrap?.takeOver?.statefulSet === undefined) {
    const sizes = { participant: replicas, observer: source === undefined ? observers.replicas : 0 };
    return (stage === 'Running' ? wanted : memberSlots(cluster, sizes)).map(({ podName }) => podName);
  }
  const oldPods = sourcePodNames(cluster, source?.set);
  // The members use only the files of the first one.
  return source === undefined ? oldPods.slice(0, 1) : oldPods;
}

/** Beside a source with TLS, pods mount the certificates of the cluster from the start. None is created without them. */
export function awaitOwnCertificates(state: ClusterState): DutyResult {
  if (!state.needsCertificates) return NOTHING_TO_DO;
  const published = publishedKeyPairs(state.observed.tls);
  const isComplete = identities(state.cluster).every(({ file }) => published.has(file));
  if (isComplete && hasValidCertificates(state.observed)) return NOTHING_TO_DO;
  const { report } = state.certificates.source;
  const waiting =
    report === undefined ? proceed('Issuing the certificates of the members') : hold(report.reason, report.message);
  return { ...provideCertificates(state), report: waiting.report };
}

/** Keeps these certificates valid during a trial or an attachment. */
export function renewOwnCertificates(state: ClusterState): DutyResult {
  return state.needsCertificates ? provideCertificates(state) : NOTHING_TO_DO;
}
