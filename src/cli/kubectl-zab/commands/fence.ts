import { setTimeout as delay } from 'node:timers/promises';
import { CodedError } from '../../../common/errors.ts';
import { CLIENT_TRAFFIC_LABEL, fenceAnnotation, isFenced } from '../../../operator/resources/names.ts';
import { STOP_DELAY_MS } from '../../../operator/resources/pod-template.ts';
import {
  annotate,
  findMember,
  listClusters,
  membersOf,
  nameOf,
  rejected,
  requireActive,
  type MemberTarget,
  type Target,
} from '../clusters.ts';
import type { Result } from '../format.ts';
import { explainInterruption } from '../interruption.ts';
import type { Kubectl } from '../kubectl.ts';
import { askMember, readLiveStatus, readSuperUser } from '../member-admin.ts';
import { waitUntilDone, type Wait, type WaitOptions } from '../wait.ts';
import { promote } from './promote.ts';

/** `kubectl zab fence`. The operator keeps new clients away; this command then moves the present ones, and the leadership. */
export async function fence(target: MemberTarget, options: WaitOptions): Promise<Result> {
  const { kubectl, cluster, member } = target;
  const { name } = member;
  requireActive(cluster);
  const others = membersOf(cluster).filter((one) => one !== member && one.ready && !isFenced(cluster, one.name));
  if (others.length === 0) {
    throw rejected(`no other member can take the clients of ${name}; wait until one is ready, or unfence one`);
  }
  // Read first, so that a missing permission leaves nothing half done.
  const credentials = await readSuperUser(target);
  await annotate(target, fenceAnnotation(name), 'true');
  if (member.role === 'unknown') {
    process.stderr.write(`${name} does not answer the operator, so its present clients are not disconnected\n`);
  } else {
    const otherwise = `${name} stays fenced, but may keep its present clients; run kubectl zab fence ${name} again, or kubectl zab unfence ${name}`;
    const moveClients = async (): Promise<void> => {
      await waitForTraffic(name, 'false', { ...options, kubectl, otherwise });
      // As before a stop: until kube-proxy has removed the endpoint, clients could return to this member.
      await delay(STOP_DELAY_MS);
      const { state, clients } = await readLiveStatus(target, name);
      const successor = others.find(({ voting }) => voting === true);
      // Clients stay connected through the election. They move after it, so that another member can serve them at once.
      if (state === 'leader' && successor !== undefined) await promote({ ...target, member: successor }, options);
      if (clients > 0) await askMember(target, name, (admin) => admin.disconnectClients(), credentials);
    };
    await explainInterruption(kubectl, () => otherwise, moveClients).catch((error: unknown) => {
      if (!(error instanceof CodedError) || error.message.includes(otherwise)) throw error;
      throw new CodedError(error.code, `${error.message}; ${otherwise}`, { cause: error });
    });
  }
  return {
    text: kubectl.withOptions(`${name} is fenced. Undo it with kubectl zab unfence ${name}`),
    data: { cluster: nameOf(cluster), member: name, fenced: true },
  };
}

interface FenceTarget extends Target {
  readonly name: string;
}

/** Like {@link findMember}, but also finds a fenced member that scaling has removed since. */
export async function findFence(kubectl: Kubectl, name: string): Promise<FenceTarget> {
  const fenced = (await listClusters(kubectl)).find((one) => isFenced(one, name));
  return { kubectl, name, cluster: fenced ?? (await findMember(kubectl, name)).cluster };
}

/** `kubectl zab unfence`. */
export async function unfence({ kubectl, cluster, name }: FenceTarget, options: WaitOptions): Promise<Result> {
  await annotate({ kubectl, cluster }, fenceAnnotation(name), null);
  const isReady = membersOf(cluster).some((member) => member.name === name && member.ready);
  const otherwise = `the fence is removed, and the operator returns ${name} to the client Service`;
  if (isReady && !cluster.spec.paused) await waitForTraffic(name, 'true', { ...options, kubectl, otherwise });
  return { text: `${name} is not fenced`, data: { cluster: nameOf(cluster), member: name, fenced: false } };
}

function waitForTraffic(podName: string, value: string, wait: Wait): Promise<void> {
  return waitUntilDone(wait, async () => {
    const { metadata } = await wait.kubectl.get('pod', podName);
    return metadata.labels?.[CLIENT_TRAFFIC_LABEL] === value ? undefined : 'Waiting for the operator';
  });
}
