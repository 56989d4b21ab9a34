import type { SessionId } from '../../common/types.ts';
import { encodeUtf8 } from '../../common/utf8.ts';
import type { Zxid } from '../../common/zxid.ts';
import { Perm } from '../../protocol/opcodes.ts';
import { Quotas } from './quotas.ts';
import { TenantTable } from './tenant-table.ts';
import { OPEN_ACL_UNSAFE } from './tree/acl-table.ts';
import { DataTree, type TreeOptions } from './tree/data-tree.ts';
import { NO_NODE } from './tree/node-records.ts';

/** The replicated state. It is one object, so that loading a snapshot can replace all of it at once. */
export interface State {
  readonly tree: DataTree;
  readonly quotas: Quotas;
  readonly tenants: TenantTable;
  /** Session id -> timeout in milliseconds. */
  readonly sessions: Map<SessionId, number>;
  /** The zxid of the last applied transaction. */
  lastZxid: Zxid;
}

/** The znode with the ensemble's configuration. */
export const CONFIG_PATH = '/zookeeper/config';

/**
 * The data version of {@link CONFIG_PATH} while it contains the ensemble's configuration, as in ZooKeeper. The version of
 * the configuration is the zxid in its text.
 */
export const CONFIG_VERSION = -1;

const NO_DATA = new Uint8Array(0);
const READ_ACL_UNSAFE = [{ perms: Perm.read, scheme: 'world', id: 'anyone' }];

/** The state of a server that has never applied a transaction: only the system znodes. */
export function initialState(options: TreeOptions): State {
  const state = emptyState(options);
  createSystemNode(state.tree, '/zookeeper');
  createSystemNode(state.tree, '/zookeeper/quota');
  createConfigNode(state.tree);
  return state;
}

/** A state without system znodes, to load a snapshot into. */
export function emptyState(options: TreeOptions): State {
  const tree = new DataTree(options);
  return { tree, quotas: new Quotas(tree), tenants: new TenantTable(tree), sessions: new Map(), lastZxid: 0 };
}

/**
 * See `Database.setConfig`. Creates the znode if needed, because snapshots from before ZooKeeper 3.5 do not contain it.
 */
export function setConfig({ tree }: State, text: string, version: Zxid, timeMs: number): void {
  const key = tree.paths.newKey();
  key.set(CONFIG_PATH);
  if (tree.paths.find(key) === NO_NODE) createConfigNode(tree);
  tree.setData(tree.paths.find(key), key, encodeUtf8(text), CONFIG_VERSION, version, timeMs);
}

function createConfigNode(tree: DataTree): void {
  createSystemNode(tree, CONFIG_PATH);
  const key = tree.paths.newKey();
  key.set(CONFIG_PATH);
  // Read-only, because only administrators may reconfigure (ZOOKEEPER-2014). ZooKeeper, too, sets aversion -1.
  tree.setAcl(tree.paths.find(key), READ_ACL_UNSAFE, -1);
}

function createSystemNode(tree: DataTree, path: string): void {
  const key = tree.paths.newKey();
  key.set(path);
  const node = { data: NO_DATA, acl: OPEN_ACL_UNSAFE, ownerHigh: 0, ownerLow: 0, parentCversion: 0 };
  tree.create(key, node, 0, 0);
}
