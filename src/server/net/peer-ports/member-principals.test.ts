import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseZooCfg } from '../../config/zoo-cfg.ts';
import { PeerDirectory } from '../peer-directory.ts';
import { isMemberPrincipal, servicePrincipalOf } from './member-principals.ts';

test('the principal of another member has its host in lower case, and by default the realm of this member', () => {
  assert.equal(servicePrincipalOf('zk/_HOST', 'ZK1.test', 'zk/zk2.test@A'), 'zk/zk1.test@A');
  assert.equal(servicePrincipalOf('zk/_HOST@B', 'zk1', 'zk/zk2@A'), 'zk/zk1@B');
  assert.equal(servicePrincipalOf('zk/_HOSTS', 'zk1', 'zk/zk2'), 'zk/_HOSTS');
});

test('only a principal with the host of a member is a member', () => {
  assert.ok(isMemberPrincipal('learner/zk1@A', ['zk1', 'zk2']));
  const others = ['zk/zk3@A', 'zk/ZK1@A', 'zk1@A', 'alice@zk1', 'zk/zk1', 'zk/zk1/x@A', 'a\\/zk1@A', 'a\\@zk1@A'];
  for (const principal of others) assert.ok(!isMemberPrincipal(principal, ['zk1', 'zk2']), principal);
});

test('the hosts of members follow a reconfiguration', () => {
  const ensembleOf = (version: number, ...ids: number[]) => {
    const lines = ids.map((id) => `server.${id}=zk${id}:2888:3888\n`).join('');
    const text = `dataDir=/data\nclientPort=2181\ninitLimit=5\nsyncLimit=2\n${lines}`;
    return { ...parseZooCfg(text, 'zoo.cfg', () => '').config.ensemble, version };
  };
  const directory = new PeerDirectory(ensembleOf(1, 1, 2, 3));
  directory.next = ensembleOf(2, 1, 2, 4);
  assert.deepEqual(directory.memberHosts, ['zk1', 'zk2', 'zk3', 'zk4']);
  directory.current = ensembleOf(2, 1, 2, 4);
  assert.deepEqual(directory.memberHosts, ['zk1', 'zk2', 'zk4']);
});
