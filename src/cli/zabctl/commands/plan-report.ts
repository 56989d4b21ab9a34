import { formatZxid } from '../../../common/zxid.ts';
import { formatTime } from '../../../history/timeline/target.ts';
import type { Conflict, WritePlan, WriteStep } from '../../../history/changes/write-plan.ts';
import { formatCount } from '../../command-line/progress.ts';

/** Text shows this many paths of each kind. JSON has all. */
const PATHS_SHOWN = 10;

const STEP_TITLES: Readonly<Record<WriteStep['type'], string>> = {
  create: 'Create',
  setData: 'Replace the data',
  setAcl: 'Replace the ACL',
  delete: 'Delete',
  raiseCounter: 'Raise the sequence counter',
};

const CONFLICT_TITLES: Readonly<Record<Conflict['reason'], string>> = {
  data: 'the data differs, and stays without --overwrite',
  acl: 'the ACL differs, and stays without --overwrite',
  ephemeral: 'an ephemeral znode has the path',
  lifetime:
    'it is now a container or TTL znode, which the server will delete; --overwrite replaces it once it has no children',
  hidden: 'not compared, because this login may not read it',
  noParent: 'the parent was deleted later, or is ephemeral',
  notEmpty: 'not deleted, because a child stays',
  concurrent: 'another client wrote meanwhile; run the command again to see what differs',
};

/** The plan for a person. */
export function planLines(plan: WritePlan): string[] {
  const paths = pathsByType(plan);
  return [
    ...[...paths].flatMap(([type, all]) => section(STEP_TITLES[type], all)),
    ...conflictLines(plan.conflicts),
    ...(plan.ephemerals === 0 ? [] : [`Ephemeral znodes that are left out: ${formatCount(plan.ephemerals)}`]),
    ...(plan.extras === 0 ? [] : [`Znodes that are not in the source, and stay: ${formatCount(plan.extras)}`]),
    ...(plan.steps.length === 0 ? ['Nothing to write'] : []),
  ];
}

export function conflictLines(conflicts: readonly Conflict[]): string[] {
  const describe = ({ path, write }: Conflict): string =>
    write === undefined ? path : `${path} (written at ${formatTime(write.timeMs)}, ${formatZxid(write.zxid)})`;
  return [...Map.groupBy(conflicts, ({ reason }) => reason)].flatMap(([reason, all]) =>
    section(`Conflict, ${CONFLICT_TITLES[reason]}`, all.map(describe)),
  );
}

/** The plan for programs: never rename or remove a field. @param concurrent What was not written after all. */
export function planFields(plan: WritePlan, concurrent: readonly Conflict[]): object {
  const paths = pathsByType(plan);
  return {
    ...Object.fromEntries(Object.keys(STEP_TITLES).map((type) => [type, paths.get(type as WriteStep['type']) ?? []])),
    conflicts: [...plan.conflicts, ...concurrent].map(({ path, reason, write }) => ({
      path,
      reason,
      zxid: write && formatZxid(write.zxid),
      time: write && formatTime(write.timeMs),
    })),
    ephemerals: plan.ephemerals,
    extras: plan.extras,
  };
}

/** Without the steps that only complete a creation. */
function pathsByType({ steps }: WritePlan): Map<WriteStep['type'], string[]> {
  const own = steps.filter((step) => !('seen' in step) || step.seen !== undefined);
  return new Map([...Map.groupBy(own, ({ type }) => type)].map(([type, all]) => [type, all.map(({ path }) => path)]));
}

function section(title: string, items: readonly string[]): string[] {
  const rest = items.length - PATHS_SHOWN;
  return [
    `${title}: ${formatCount(items.length)}`,
    ...items.slice(0, PATHS_SHOWN).map((item) => `  ${item}`),
    ...(rest > 0 ? [`  and ${formatCount(rest)} more; -o json lists all`] : []),
  ];
}
