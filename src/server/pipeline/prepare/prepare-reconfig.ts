import { CodedError, UnsupportedConfigError } from '../../../common/errors.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import type { Zxid } from '../../../common/zxid.ts';
import { CONFIG_PATH, CONFIG_VERSION } from '../../../state/database/state.ts';
import type { ReconfigRequest } from '../../../protocol/client/requests.ts';
import { OpCode, Perm, ReplyCode } from '../../../protocol/opcodes.ts';
import type { Txn } from '../../../protocol/transactions.ts';
import type { Membership } from '../../zab/types.ts';
import type { Access } from '../auth/access.ts';
import type { OutstandingChanges } from './outstanding-changes.ts';
import type { PrepareContext, ReconfigContext } from './prepare-context.ts';

type ReconfigTxn = Extract<Txn, { readonly data: Uint8Array | null; readonly version: number }>;

/**
 * Prepares a reconfiguration. The checks have the same order as in ZooKeeper, which checks permissions last. The limits
 * that only this server has come after that, so that a client without permission gets the same error from both servers.
 */
export function prepareReconfig(
  request: ReconfigRequest,
  context: PrepareContext,
  reconfig: ReconfigContext | undefined,
  isReconfigPending: boolean,
  changes: OutstandingChanges,
  access: Access,
): ReconfigTxn | number {
  if (reconfig === undefined) return ReplyCode.reconfigDisabled;
  if (context.sessionCode !== ReplyCode.ok) return context.sessionCode;
  const current = reconfig.membership();
  if (current.text === '') return ReplyCode.unimplemented;
  if (isReconfigPending) return ReplyCode.reconfigInProgress;
  if (request.configVersion !== -1 && request.configVersion !== current.version) return ReplyCode.badVersion;
  const membership = newMembership(request, current.text, context.zxid, reconfig);
  if (membership === 'invalid') return ReplyCode.badArguments;
  if (membership !== 'unsupported' && !reconfig.isQuorumSynced(membership)) return ReplyCode.newConfigNoQuorum;
  const record = changes.get(CONFIG_PATH);
  if (record === undefined) return ReplyCode.noNode;
  if (!access.allows(record.acl, Perm.write, context.identities)) return ReplyCode.noAuth;
  if (membership === 'unsupported') return ReplyCode.badArguments;
  changes.recordChange(record, context.zxid);
  record.version = CONFIG_VERSION;
  return { type: OpCode.reconfig, path: CONFIG_PATH, data: encodeUtf8(membership.text), version: CONFIG_VERSION };
}

function newMembership(
  request: ReconfigRequest,
  current: string,
  version: Zxid,
  reconfig: ReconfigContext,
): Membership | 'invalid' | 'unsupported' {
  try {
    return reconfig.changeMembership(current, request, version);
  } catch (error) {
    if (!(error instanceof CodedError) || error.code !== 'ZK_CONFIG_INVALID') throw error;
    return error instanceof UnsupportedConfigError ? 'unsupported' : 'invalid';
  }
}
