import type { TlsFailureReason } from '../../../common/tls-status.ts';
import { adminSecretName, memberSecretName } from '../../resources/tls/secrets.ts';
import type { ReportedTlsFailure } from '../model/member-report.ts';
import type { Report } from '../model/result.ts';
import { elapsedMs } from '../shared/pod-diagnosis.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Member } from './members.ts';

/** A member without a leader connects again and again, so an older failure is not what keeps it from serving. */
const FAILURE_MAX_AGE_MS = 90_000;

/** The reasons that members report, as clauses. Timeouts and closed connections are left out: every restart causes them. */
const CLAUSES: Readonly<Record<string, string>> = {
  certificateExpired: "the peer's certificate has expired",
  certificateNotYetValid: "the peer's certificate is not valid yet",
  certificateUntrusted: "no trusted CA has signed the peer's certificate",
  certificateMissing: 'the peer sent no certificate',
  wrongName: "the peer's certificate lacks the peer's host name",
  rejectedByPeer: "the peer rejected this member's certificate",
  plaintext: 'the peer does not use TLS',
} satisfies Partial<Record<TlsFailureReason, string>>;

/** The certificate that keeps a member from serving or from answering the operator, if there is one. */
export function diagnoseTls(state: ClusterState): Report | undefined {
  const { cluster, observed, members, now } = state;
  if (!state.needsCertificates) return undefined;
  const [problem] = members
    .filter(({ hasLivePod, isServing }) => hasLivePod && !isServing)
    .flatMap((member) => {
      const { podName } = member.slot;
      const certificate = `certificate ${podName}.crt in Secret ${memberSecretName(cluster)}`;
      const notAfterMs = observed.tls.members?.keyPairs.get(podName)?.notAfterMs ?? Infinity;
      if (Date.parse(now) >= notAfterMs) return `The ${certificate} expired at ${new Date(notAfterMs).toISOString()}`;
      const error = observed.tls.handshakeErrors.get(podName);
      if (error !== undefined) {
        return `TLS between ${podName} (${certificate}) and the operator (Secret ${adminSecretName(cluster)}) fails: ${error}`;
      }
      return peerFailures(member, state).map(
        (failure) => `TLS between ${podName} (${certificate}) and ${failure.address} fails: ${describe(failure)}`,
      );
    });
  if (problem === undefined) return undefined;
  return { reason: 'TlsHandshakeFailed', message: `${problem}. Check the issuer and the clocks of the nodes` };
}

/** A sentence about the kinds of connections that members have rejected lately, such as `plaintext on the admin port`. Any pod can cause them. */
export function describeRejectedConnections({ members }: ClusterState): readonly string[] {
  const failures = members.flatMap(({ report }) => report?.tls?.failures ?? []);
  const incoming = failures.filter(({ direction }) => direction === 'in');
  const kinds = [...new Set(incoming.map(({ reason, port }) => `${reason} on the ${port} port`))].sort().join(', ');
  return kinds === '' ? [] : [`Members recently rejected connections (${kinds}); their logs have the addresses`];
}

/** Only failures with other members count, so that a stranger cannot change the phase of the cluster. */
function peerFailures({ report }: Member, { members, now }: ClusterState): readonly ReportedTlsFailure[] {
  return (report?.tls?.failures ?? []).filter(
    ({ direction, address, reason, lastAt }) =>
      (direction === 'out' || members.some(({ pod }) => pod?.status?.podIP === address)) &&
      reason in CLAUSES &&
      elapsedMs(lastAt, now) < FAILURE_MAX_AGE_MS,
  );
}

function describe({ reason, certificate }: ReportedTlsFailure): string {
  const clause = CLAUSES[reason] ?? reason;
  if (certificate === undefined) return clause;
  const { names, notBefore, notAfter } = certificate;
  return `${clause} (it is for ${names[0] ?? 'no name'}, from ${notBefore} to ${notAfter})`;
}
