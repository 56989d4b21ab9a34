import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  BOOLEAN_KEYS,
  CHOICE_KEYS,
  CONFIGURABLE_KEYS,
  FRACTION_KEYS,
  KEYS_WITH_A_FIELD,
  NUMERIC_KEYS,
  OWNED_KEYS,
  SUPER_DIGEST_KEY,
} from '../api/zoo-cfg-keys.ts';
import { ACCESS_KEYS, ADMIN_ACCESS_KEYS } from '../server/config/access-keys.ts';
import { knownKeys, ruleOf } from '../server/config/keys.ts';
import { PEER_SECURITY_KEYS } from '../server/config/peer-security-keys.ts';
import { TLS_KEYS } from '../server/config/tls-keys.ts';
import type { UsedKey } from '../server/config/used-keys.ts';
import { parseZooCfg } from '../server/config/zoo-cfg.ts';

test('the API knows exactly the keys of zoo.cfg that the server uses', () => {
  const used = [...knownKeys()].filter((key) => ruleOf(key)?.effect === 'used');
  const withField = Object.keys(KEYS_WITH_A_FIELD) as (keyof typeof KEYS_WITH_A_FIELD)[];
  // With this type, the compiler asks the server for a key that is new in the API.
  const known: UsedKey[] = [...CONFIGURABLE_KEYS, ...withField, ...OWNED_KEYS, SUPER_DIGEST_KEY];
  // The operator derives these from spec.tls and spec.listeners, or leaves them unset. None may be configurable.
  const security = Object.keys({ ...TLS_KEYS, ...PEER_SECURITY_KEYS, ...ACCESS_KEYS, ...ADMIN_ACCESS_KEYS });
  assert.deepEqual([...known, ...security].toSorted(), used.toSorted());
});

test('the server accepts every value that the API lets pass', () => {
  const settings = [
    ...Object.entries(NUMERIC_KEYS).flatMap(([key, range]) => range.map((value) => `${key}=${value}`)),
    ...FRACTION_KEYS.flatMap((key) => [`${key}=0`, `${key}=0.25`, `${key}=1.0`]),
    ...Object.entries({ ...BOOLEAN_KEYS, ...CHOICE_KEYS }).flatMap(([key, words]) =>
      words.map((word) => `${key}=${word}`),
    ),
  ];
  for (const setting of settings) {
    // Set both timeouts, because the minimum must not exceed the maximum.
    const counterparts = {
      minSessionTimeout: 'maxSessionTimeout=2147483647',
      maxSessionTimeout: 'minSessionTimeout=1',
    };
    const other = Object.entries(counterparts).find(([key]) => setting.startsWith(key))?.[1] ?? '';
    const { warnings } = parseZooCfg(`dataDir=/data\nclientPort=2181\n${setting}\n${other}`, 'zoo.cfg', () => '');
    // `yes` is obeyed, with the advice to write what Apache ZooKeeper reads too.
    const advice = /^(?!skipACL|forceSync).*=yes$/.test(setting) ? ['write true'] : [];
    assert.deepEqual(
      warnings.map((warning) => warning.replace(/.*reads as true: /, '')),
      advice,
      setting,
    );
  }
});
