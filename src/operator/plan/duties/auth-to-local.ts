import { parseRules } from '../../../common/auth-to-local.ts';
import { CodedError } from '../../../common/errors.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hold, NOTHING_TO_DO, type DutyResult } from './duty.ts';

/** Stops everything while the server would reject a rule of `authToLocal` at its start. The CRD checks only the outline of a rule. */
export function checkAuthToLocal({ cluster: { spec }, stage }: ClusterState): DutyResult {
  // A hibernation starts no member.
  if (spec.hibernated && stage === 'Running') return NOTHING_TO_DO;
  try {
    for (const [index, rule] of spec.clientAuthentication.kerberos?.authToLocal.entries() ?? [])
      parseRules(rule, `spec.clientAuthentication.kerberos.authToLocal[${index}]`);
    return NOTHING_TO_DO;
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const message = `${error.message}. A member cannot start with this rule, so the operator changes nothing until the rule is corrected`;
    return hold('AuthToLocalInvalid', message);
  }
}
