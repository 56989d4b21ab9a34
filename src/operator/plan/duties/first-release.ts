import { SERVER_CONTAINER } from '../../resources/names.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { NOTHING_TO_DO, type DutyResult, type StatusFields } from './duty.ts';

/** Stops everything while the manifest asks for a server that rejects the zoo.cfg of this operator. */
export function checkImage(state: ClusterState): DutyResult {
  const { image } = state.cluster.spec;
  if (image === undefined || image !== unsupportedImage(state)) return NOTHING_TO_DO;
  const message =
    `spec.image is ${image}, whose server has neither TLS nor secret session passwords and cannot run under this operator. ` +
    'The members keep running as they are. Remove spec.image, or set a newer image with another tag';
  return { report: { reason: 'ImageUnsupported', message } };
}

/** Remembers that image after its last member has gone, so that a rollback to it is refused too. */
export function imageStatus(state: ClusterState): StatusFields {
  return { unsupportedImage: unsupportedImage(state) };
}

/** Only a running server tells what an image is: that of version 0.1 reports no size of its data. A tag may get a newer server. */
function unsupportedImage({ cluster, members }: ClusterState): string | undefined {
  const running = members.flatMap(({ pod, report }) => {
    const image = pod?.spec?.containers?.find(({ name }) => name === SERVER_CONTAINER)?.image;
    return report === undefined ? [] : [{ image, isSupported: report.dataSize !== undefined }];
  });
  const recorded = cluster.status?.unsupportedImage;
  const isReplaced = running.some(({ image }) => image === recorded);
  return running.find(({ isSupported }) => !isSupported)?.image ?? (isReplaced ? undefined : recorded);
}

/** Reports the time between the passes that introduce the session secret, see `state/session-passwords.ts`. */
export function awaitSecretPasswords({ apachePasswords }: ClusterState): DutyResult {
  if (apachePasswords === undefined) return NOTHING_TO_DO;
  const message =
    'Waiting until all clients have reconnected and received a secret session password. Then the members restart again';
  return { report: { reason: 'SecuringSessions', message } };
}
