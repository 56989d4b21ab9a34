import { Option } from 'commander';
import { parseCursor } from '../../history/timeline/cursor.ts';
import { fixedPoint } from './points.ts';

// The commands that `zabctl` and `kubectl zab` have in common. The plugin passes these options on as they are.

/** A command without the options that name its source. */
export interface LookBackCommand {
  readonly summary: string;
  readonly description: string;
  readonly options: () => Option[];
}

/** The first line of stdin replaces `--auth`. Arguments of `kubectl exec` would be in the audit log of Kubernetes. */
export const LOGIN_ON_STDIN = '--login-on-stdin';

/** The plugin reads a point on the user's machine, whose clock and time zone are not those of the pod. */
function pointOption(flag: string, description: string): Option {
  return new Option(`${flag} <time|zxid>`, description).argParser(fixedPoint);
}

export function atOption(): Option {
  return pointOption(
    '--at',
    'read the state at this point: a time with its zone, a relative time such as -10m, a zxid, or latest',
  );
}

export function depthOption(): Option {
  return new Option('-d, --depth <levels>', 'how many levels to print (default: all)');
}

export function tenantOption(): Option {
  return new Option('--tenant <name>', 'the path is relative to the root of this tenant');
}

/** How a plan of writes treats differences, and whether it is carried out. */
export function planOptions(): Option[] {
  return [
    new Option('--overwrite', 'also replace data and ACLs that differ'),
    new Option('--prune', 'also delete the znodes that are not in the source'),
    new Option('--skip-counters', 'do not raise the counters of sequential names'),
    new Option('--release', 'also write znodes of a tenant to where its boundary does not protect them'),
    new Option('--dry-run', 'only show the plan'),
  ];
}

export function changesOptions(): Option[] {
  return [
    new Option(
      '--from <cursor>',
      'start after this cursor or zxid; with a location also a time (default: now, or the start of the newest range)',
    ).argParser((text) => (text === 'now' || parseCursor(text) !== undefined ? text : fixedPoint(text))),
    new Option('--no-follow', 'stop after what is committed now'),
    new Option('--heartbeat', 'print a line of the type progress every second while there is no transaction'),
  ];
}

export const DIFF: LookBackCommand = {
  summary: 'compare a subtree at two points, or with now',
  description:
    'Print the znodes of a subtree that were created (+), deleted (-) or changed (~) between two points, or between a point and now.',
  options: () => [
    pointOption('--since', 'the earlier point: a time with its zone, -10m, a zxid, or latest').makeOptionMandatory(),
    pointOption('--until', 'the later point (default: the running ensemble)'),
  ],
};

export const HISTORY: LookBackCommand = {
  summary: 'print who changed a znode, and when',
  description:
    'Print each change of a znode with its time, zxid and session, and with the user and the address if an archive has recorded them.',
  options: () => [
    new Option('-R, --recursive', 'also the changes of its descendants'),
    pointOption('--since', 'only changes after this point'),
    pointOption('--until', 'only changes up to this point'),
  ],
};

export const UNDO: LookBackCommand = {
  summary: 'bring a subtree back as it was',
  description:
    'Create the znodes of a subtree that existed at a point and are missing now, with their ACLs and sequence counters. Znodes that differ are reported and kept, unless an option says otherwise. The plan is shown first. After an interruption, run the same command again, with the options that it has printed in place of a relative time.',
  options: () => [
    pointOption(
      '--to',
      'the last good point: a time with its zone, a relative time such as -10m, a zxid, or latest',
    ).makeOptionMandatory(),
    pointOption('--until', 'revert only the changes between --to and this point, including changes of data and ACLs'),
    tenantOption(),
    ...planOptions(),
    new Option('-y, --yes', 'do not ask for confirmation'),
  ],
};
