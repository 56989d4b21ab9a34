import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findOwnServer, withEnsembleEntry } from './own-server.ts';
import { changeMembership, readEnsemble } from './reconfiguration.ts';
import { parseZooCfg } from './zoo-cfg.ts';

const LINE = 'server.1=a:2888:3888';

test('with clientPortFromServerLine=false, no server line opens or moves the client port', () => {
  const { config } = parseZooCfg(
    `dataDir=/data\nclientPort=2281\nclientPortFromServerLine=false\n${LINE};2181`,
    'zoo.cfg',
    () => '',
  );
  const own = findOwnServer(config, 1, 'zoo.cfg');
  assert.equal(withEnsembleEntry(own, readEnsemble(`${LINE};zk.example.com:443`), config).client.port, 2281);
});

test('a reconfiguration can then withdraw the client address', () => {
  const change = { joiningServers: LINE, leavingServers: null, newMembers: null };
  const rules = { votersMin: 1, allowsMultipleAddresses: false, allowsNoClientAddress: true };
  assert.doesNotMatch(changeMembership(`${LINE};2181`, change, 1, rules).text, /2181/);
});
