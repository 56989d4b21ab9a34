import { invalidArgument } from '../../command-line/arguments.ts';
import { chooseSurvivor } from '../../../common/survivor.ts';
import { membersOf, nameOf, rejected, type Target } from '../clusters.ts';
import { table, withPrintableTexts, type Result } from '../format.ts';
import { readLiveStatus } from '../member-admin.ts';
import { submitRequest } from '../recovery-request.ts';
import type { WaitOptions } from '../wait.ts';
import { formatArchive } from './status.ts';

/** The options of `kubectl zab recover`. */
export interface RecoverOptions extends WaitOptions {
  readonly survivor?: string;
  readonly zxid?: string;
  readonly foreignServersAreOff?: boolean;
}

type RecoveryPlan = Awaited<ReturnType<typeof readPlan>>;

/** `kubectl zab recover`. Without a confirmation it only reads. The operator checks a confirmation against what it observes itself. */
export async function recover(target: Target, options: RecoverOptions): Promise<Result> {
  const { survivor, zxid, foreignServersAreOff } = options;
  if (survivor !== undefined && zxid !== undefined) {
    return await submitRequest(target, { recover: { survivor, zxid, foreignServersAreOff } }, options);
  }
  if ((survivor ?? zxid ?? foreignServersAreOff) !== undefined) {
    throw invalidArgument('a confirmation needs both --survivor and --zxid; without options, the command shows them');
  }
  const plan = await readPlan(target);
  return { data: plan, text: formatPlan(withPrintableTexts(plan)) };
}

async function readPlan(target: Target) {
  const { cluster } = target;
  const members = await Promise.all(
    membersOf(cluster).map(async ({ name, voting = false }) => {
      // A member that does not answer is part of the result.
      const live = await readLiveStatus(target, name).catch(() => undefined);
      return { name, voting, live };
    }),
  );
  const serving = members.find(({ live }) => live?.serving === true);
  if (serving !== undefined)
    throw rejected(`${serving.name} serves, so ${nameOf(cluster)} has a quorum; nothing needs to be recovered`);
  const best = chooseSurvivor(members.flatMap(({ name, voting, live }) => (voting && live ? [{ ...live, name }] : [])));
  return {
    name: nameOf(cluster),
    members: members.map(({ name, voting, live }) => ({ name, voting, epoch: live?.epoch, zxid: live?.lastZxid })),
    foreignServers: (cluster.status?.membership?.foreignServers ?? []).map(({ id }) => `server.${id}`),
    archive: cluster.status?.archive,
    survivor: best && { name: best.name, zxid: best.lastZxid },
  };
}

function formatPlan(plan: RecoveryPlan): string {
  const rows = plan.members.map(({ name, voting, epoch, zxid }) => {
    const volume = zxid === undefined ? 'unknown: no answer' : Number(zxid) === 0 ? 'empty' : 'has data';
    return [name, voting ? 'voter' : 'observer', volume, String(epoch ?? '-'), zxid ?? '-'];
  });
  const sections = [
    table(['MEMBER', 'ROLE', 'VOLUME', 'EPOCH', 'ZXID'], rows),
    formatArchive(plan.archive).join('\n'),
    advice(plan).join('\n'),
  ];
  return sections.filter((section) => section !== '').join('\n\n');
}

function advice({ name, members, foreignServers, archive, survivor }: RecoveryPlan): string[] {
  const fromArchive = `  kubectl zab restore ${name} --to latest`;
  const archived = archive?.ranges.at(-1)?.toZxid;
  if (survivor === undefined) {
    const command = archived === undefined ? `  kubectl zab restore ${name} --backup NAME` : fromArchive;
    return ['No voter that answers has data. Bring a volume back, or restore:', command];
  }
  const isAhead = (zxid = '0'): boolean => Number(zxid) > Number(survivor.zxid);
  if (isAhead(archived))
    return [`The archive has more than ${survivor.name}, the voter with the newest data. Restore it:`, fromArchive];
  const silent = members.filter(({ zxid }) => zxid === undefined).map((one) => one.name);
  const observers = members.filter(({ voting, zxid }) => !voting && isAhead(zxid)).map((one) => one.name);
  const hasForeign = foreignServers.length > 0;
  return [
    `${survivor.name} is the voter with the newest data. Writes after ${survivor.zxid} are lost, even if they were acknowledged,`,
    'and writes that were never acknowledged may appear. All sessions expire.',
    ...(silent.length === 0
      ? []
      : [`If ${silent.join(', ')} can return with data, wait: a quorum of volumes loses nothing.`]),
    ...(observers.length === 0
      ? []
      : [
          `${observers.join(', ')} has newer data. To keep it, save it with zabctl backup --from-dir, and restore that.`,
        ]),
    ...(hasForeign
      ? [`First stop ${foreignServers.join(', ')} for good: they could form a quorum with the old data.`]
      : []),
    'To continue:',
    `  kubectl zab recover ${name} --survivor ${survivor.name} --zxid ${survivor.zxid}${hasForeign ? ' --foreign-servers-are-off' : ''}`,
  ];
}
