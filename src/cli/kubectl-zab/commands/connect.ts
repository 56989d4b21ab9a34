import { LOCAL_CLIENT_PORT } from '../../../api/ports.ts';
import { invalidArgument } from '../../command-line/arguments.ts';
import { runShell } from '../../zabctl/commands/shell.ts';
import { isFenced } from '../../../operator/resources/names.ts';
import { membersOf, nameOf, rejected, type Target } from '../clusters.ts';
import { readSuperUser } from '../member-admin.ts';

/** The options of `kubectl zab connect`. */
export interface ConnectOptions {
  readonly member?: string;
  readonly auth?: string;
  readonly superUser?: boolean;
  readonly timeoutMs: number;
}

/** `kubectl zab connect`. */
export async function connect(target: Target, options: ConnectOptions): Promise<void> {
  const name = chooseMember(target, options.member);
  const auth = options.superUser === true ? `digest:${await readSuperUser(target)}` : options.auth;
  const forward = await target.kubectl.forward(name, LOCAL_CLIENT_PORT);
  try {
    await runShell(name, { server: forward.address, auth, timeoutMs: options.timeoutMs }, forward.ended);
  } finally {
    forward.close();
  }
}

function chooseMember({ cluster }: Target, wanted: string | undefined): string {
  const members = membersOf(cluster);
  if (wanted !== undefined) {
    if (members.some(({ name }) => name === wanted)) return wanted;
    throw invalidArgument(`${nameOf(cluster)} has no member ${wanted}; kubectl zab status lists them`);
  }
  const ready = members.filter((member) => member.ready);
  const chosen = ready.find(({ name }) => !isFenced(cluster, name)) ?? ready[0];
  if (chosen === undefined) throw rejected(`no member of ${nameOf(cluster)} is ready; kubectl zab status shows why`);
  return chosen.name;
}
