import { z } from 'zod';
import { AdminClient } from '../../../client/admin-client.ts';
import { describeSocketError, type ClientTls } from '../../../client/tls.ts';
import { MEMBER_STATES } from '../../../common/admin-api.ts';
import type { MemberReport, ReportedStore, ReportedTls, ReportedTlsFailure } from '../../plan/model/member-report.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import { PORTS } from '../../resources/names.ts';
import type { Fields } from './schema-fields.ts';

/** How long a member may take to answer, in milliseconds: one that hangs must not delay the reconcile. */
export const ANSWER_TIMEOUT_MS = 1_500;

/** Codes of OpenSSL and of `node:tls`. */
const TLS_ERROR_CODE = /^(ERR_SSL_|ERR_TLS_|EPROTO$|CERT_|UNABLE_TO_|INVALID_)|SELF_SIGNED/;

const loadedCertificate = z.object({ fingerprint: z.string() });

const tlsStore = z.object({
  certificate: loadedCertificate,
  trusted: z.array(loadedCertificate),
  reloadError: z.string().optional(),
} satisfies Fields<ReportedStore>);

const tlsStores = z.object({ quorum: tlsStore.optional(), client: tlsStore.optional() } satisfies Fields<
  ReportedTls['stores']
>);

const tlsFailure = z.object({
  port: z.string(),
  direction: z.enum(['in', 'out']),
  address: z.string(),
  reason: z.string(),
  certificate: z.object({ names: z.array(z.string()), notBefore: z.string(), notAfter: z.string() }).optional(),
  lastAt: z.string(),
} satisfies Fields<ReportedTlsFailure>);

/** Validates only what the plan uses, and drops the rest, so that it reads members of earlier and later releases. */
export const memberReport: z.ZodType<MemberReport> = z.object({
  serverId: z.int(),
  state: z.enum(MEMBER_STATES),
  serving: z.boolean(),
  epoch: z.int(),
  currentEpoch: z.int().optional(),
  timelineEpoch: z.int().optional(),
  lastZxid: z.string(),
  timeline: z.object({ id: z.string() }).optional(),
  leaderId: z
    .int()
    .nullish()
    .transform((id) => id ?? undefined),
  version: z.string(),
  podUid: z.string(),
  configuration: z.object({
    version: z.string().regex(/^[0-9a-f]+$/),
    servers: z.array(z.object({ id: z.int(), role: z.enum(['participant', 'observer']), address: z.string() })),
  }),
  volume: z.object({ bytes: z.number().positive(), freeBytes: z.number() }).optional(),
  clients: z.int().optional(),
  peerAddresses: z.record(z.string(), z.string()).optional(),
  voting: z.boolean().optional(),
  enforcesTenants: z.boolean().optional(),
  hasTenants: z.boolean().optional(),
  dataSize: z
    .object({ bytes: z.number(), bytesMax: z.number().optional() } satisfies Fields<MemberReport['dataSize']>)
    .optional(),
  learners: z.array(z.object({ id: z.int(), lag: z.int(), sick: z.literal(true).optional() })).optional(),
  tls: z.object({ stores: tlsStores, failures: z.array(tlsFailure) }).optional(),
  treeComparison: z.object({ outcome: z.string() }).optional(),
  divergence: z.object({ atMs: z.number(), zxid: z.string(), hashes: z.record(z.string(), z.string()) }).optional(),
  sickness: z.object({ cause: z.string() }).optional(),
  greedyClients: z.array(z.object({ address: z.string(), cause: z.string() })).optional(),
} satisfies Fields<MemberReport>);

/** How to connect to the admin ports. */
export interface AdminAccess {
  readonly tls: (pod: Pod) => ClientTls | undefined;
  readonly onTlsError: (podName: string, error: string) => void;
}

/** Reads the reports of members. */
export type MemberReader = (pods: readonly Pod[], access: AdminAccess) => Promise<ReadonlyMap<string, MemberReport>>;

/** Asks all pods that have an address at the same time, on their admin port. Members that do not answer in time are missing in the result. */
export const readMembers: MemberReader = async (pods, access) => {
  const reports = await Promise.all(
    pods.map(async (pod) => [pod.metadata.name, await readMember(pod, access)] as const),
  );
  return new Map(reports.flatMap(([name, report]) => (report === undefined ? [] : [[name, report]])));
};

/** The address of a pod as the host of a URL; undefined while it has none. */
export function hostOf({ status }: Pod): string | undefined {
  const address = status?.podIP;
  if (address === undefined || address === '') return undefined;
  return address.includes(':') ? `[${address}]` : address;
}

async function readMember(pod: Pod, access: AdminAccess): Promise<MemberReport | undefined> {
  const host = hostOf(pod);
  if (host === undefined) return undefined;
  try {
    const member = new AdminClient(`${host}:${PORTS.admin}`, {
      signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
      tls: access.tls(pod),
    });
    return memberReport.parse(await member.status());
  } catch (error) {
    if (error instanceof Error && 'code' in error && TLS_ERROR_CODE.test(String(error.code))) {
      access.onTlsError(pod.metadata.name, describeSocketError(error));
    }
    // Otherwise it is starting, stopping, unreachable, or no server of this project.
    return undefined;
  }
}
