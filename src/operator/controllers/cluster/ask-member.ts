import { AdminClient } from '../../../client/admin-client.ts';
import type { ClientTls } from '../../../client/tls.ts';
import type { WriteHooks } from '../../kube/client/kube-client.ts';
import type { MemberRequest } from '../../plan/model/result.ts';
import type { Pod } from '../../resources/kubernetes.ts';
import { PORTS } from '../../resources/names.ts';
import type { SuperUser } from '../../resources/operator-secret.ts';
import { ANSWER_TIMEOUT_MS, hostOf } from '../observe/member-reader.ts';

/** Sends a request to the admin port of a member. Returns why it has failed, if it has. */
export type AskMember = (
  step: MemberRequest,
  access: { readonly pod: Pod; readonly superUser: SuperUser; readonly tls: ClientTls | undefined },
) => Promise<string | undefined>;

/** Only the operator that holds the lease may ask. */
export function askMemberWithHooks({ beforeWrite }: WriteHooks): AskMember {
  return async ({ request }, { pod, superUser, tls }) => {
    beforeWrite();
    const member = new AdminClient(`${hostOf(pod)}:${PORTS.admin}`, {
      auth: `digest:${superUser.username}:${superUser.password}`,
      signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
      tls,
    });
    return await send(request, member).then(() => undefined, String);
  };
}

function send(request: MemberRequest['request'], member: AdminClient): Promise<unknown> {
  if ('moveClients' in request) return member.moveClients(request.moveClients);
  if ('peerAddresses' in request) return member.setPeerAddresses(request.peerAddresses);
  return member.transferLeadership(request.transferLeadershipTo);
}
