import { invalidArgument } from '../../command-line/arguments.ts';
import type { MemberTarget } from '../clusters.ts';
import type { Result } from '../format.ts';
import { askMember, readSuperUser } from '../member-admin.ts';

/** `kubectl zab admin`. The proxy of the API server cannot do this, because it has no certificate of the ensemble. */
export async function admin(target: MemberTarget, command: string): Promise<Result> {
  if (/^snap(shot)?\b/.test(command)) throw invalidArgument('a snapshot is not JSON; take it with kubectl zab backup');
  const credentials = await readSuperUser(target);
  const data = await askMember(target, target.member.name, (member) => member.command(command), credentials);
  return { data, text: JSON.stringify(data, undefined, 2) };
}
