import { TEMPLATE_HASH_ANNOTATION } from '../../resources/names.ts';
import type { Observed } from '../model/observed.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Member } from '../state/members.ts';
import { imageOf } from '../state/observed-member.ts';
import { observedSet } from '../state/stateful-sets.ts';
import { hold, NOTHING_TO_DO, type DutyResult, type StatusFields } from './duty.ts';

/** Stops everything while the manifest asks for a server that rejects the zoo.cfg of this operator, or would expose tenants. */
export function checkImage(state: ClusterState): DutyResult {
  const { image } = state.cluster.spec;
  if (image === undefined) return NOTHING_TO_DO;
  if (image !== unsupportedImage(state)) return checkTenants(state, image);
  const message =
    `spec.image is ${image}, whose server has neither TLS nor secret session passwords and cannot run under this operator. ` +
    'The members keep running as they are. Remove spec.image, or set a newer image with another tag';
  return hold('ImageUnsupported', message);
}

/** The leader rejects a member that does not enforce the boundary of tenants. A majority of such members would serve without it. */
function checkTenants({ members }: ClusterState, image: string): DutyResult {
  // A webhook may have given the image of an updated pod a digest, or another registry.
  const withImage = members.filter(({ pod, isOutdated }) => !isOutdated || imageOf(pod) === image);
  const isTooOld = withImage.some(({ report }) => report !== undefined && report.enforcesTenants === undefined);
  if (!isTooOld || !members.some(({ report }) => report?.hasTenants === true)) return NOTHING_TO_DO;
  const message = `spec.image is ${image}, whose server does not enforce the boundary of this ensemble's tenants. Set the former image again at once, because a pod that restarts gets this one. To go back to this version, remove the tenants first`;
  return hold('ImageUnsupported', message);
}

/** Remembers that image after its last member has gone, so that a rollback to it is refused too. */
export function imageStatus(state: ClusterState): StatusFields {
  return { unsupportedImage: unsupportedImage(state) };
}

/** Only a running server tells what an image is: that of version 0.1 reports no size of its data. A tag may get a newer server. */
function unsupportedImage({ cluster, members, observed }: ClusterState): string | undefined {
  const running = members.filter(({ report }) => report !== undefined);
  const recorded = cluster.status?.unsupportedImage;
  const old = running.find(({ report }) => report?.dataSize === undefined);
  if (old !== undefined) return templateImageOf(old, observed) ?? recorded ?? imageOf(old.pod);
  const isReplaced = running.some((one) => (templateImageOf(one, observed) ?? imageOf(one.pod)) === recorded);
  return isReplaced ? undefined : recorded;
}

/** The image before a webhook has rewritten it in the pod. Undefined once the StatefulSet has another template. */
function templateImageOf({ pod, slot }: Member, observed: Observed): string | undefined {
  const template = observedSet(observed, slot.role)?.spec.template;
  const hash = pod?.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION];
  return hash === template?.metadata.annotations?.[TEMPLATE_HASH_ANNOTATION] ? imageOf(template) : undefined;
}

/** Reports the time between the passes that introduce the session secret, see `state/session-passwords.ts`. */
export function awaitSecretPasswords({ ensemble }: ClusterState): DutyResult {
  if (ensemble.apachePasswords === undefined) return NOTHING_TO_DO;
  const message =
    'Waiting until all clients have reconnected and received a secret session password. Then the members restart again';
  return hold('SecuringSessions', message);
}
