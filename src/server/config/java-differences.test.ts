import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isWildcard } from './servers.ts';
import { parseZooCfg, type ParsedZooCfg } from './zoo-cfg.ts';

const parse = (lines: string): ParsedZooCfg =>
  parseZooCfg(`${lines}\ndataDir=/data\nclientPort=2181`, 'zoo.cfg', () => '\u00a0server.1=a:2888:3888');

test('a line that Apache ZooKeeper reads differently gets a warning', () => {
  for (const [line, warning] of [
    ['zookeeper.skipACL=yes', /line 1: zookeeper\.skipACL applies here.*remove the prefix/],
    ['\ufeffskipACL=yes', /line 1: skipACL applies here.*byte order mark/],
    [' \u00a0skipACL=yes', /line 1: skipACL applies here.*non-breaking space/],
    ['dynamicConfigFile=dynamic', /dynamic line 1: server\.1 applies here/],
    ['IPAuthenticationProvider.usexforwardedfor=yes', /only this server reads as true: write true/],
    ['admin.enableServer=False', /only this server reads as false: write false/],
    ['clientPortAddress=', /clientPortAddress has an empty host.*127\.0\.0\.1/],
    ['admin.serverAddress=', /admin\.serverAddress has an empty host/],
    ['server.1=a:2888:3888;:2181', /server\.1 has an empty host/],
  ] as const) {
    assert.match(parse(line).warnings.join(), warning);
  }
});

test('a line with the same meaning in both gets none', () => {
  for (const line of [
    '\ufeff# comment',
    ' \tskipACL=yes',
    'enforceQuota=no',
    'enforceQuota=TRUE',
    'admin.enableServer=yes',
  ]) {
    assert.deepEqual(parse(line).warnings, [], line);
  }
});

test('an IPv6 address to listen on may have brackets, or the long form of Java', () => {
  const { config } = parse(
    'clientPortAddress=[::1]\nadmin.serverAddress=[::]\nmetricsProvider.httpHost=[0:0:0:0:0:0:0:0]',
  );
  assert.deepEqual([config.clientAddress?.host, config.admin.host], ['::1', '::']);
  assert.ok(isWildcard(config.metrics.host));
});
