import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inferRecipes, labelOf } from './recipe-layouts.ts';

/** Each recipe with its sessions in order. A star marks the active ones. */
function infer(owned: Record<string, string[]>): string[] {
  return inferRecipes(new Map(Object.entries(owned))).map(({ kind, layout, path, contenders }) => {
    const sessions = contenders.map(({ session, isActive }) => (isActive ? `${session}*` : session));
    return `${kind}, ${layout}, ${path}: ${sessions.join(' ')}`;
  });
}

test('a queue is ordered by number, also after the counter has overflowed', () => {
  const owned = { c: ['/l/_c_a-lock--2147483648'], b: ['/l/_c_b-lock-2147483647'], a: ['/l/_c_c-lock-0000000009'] };
  assert.deepEqual(infer(owned), ['lock, Curator, /l: a* b c']);
});

test('readers hold a lock together, up to the first writer', () => {
  const names = ['a__rlock__0000000001', 'b__rlock__0000000002', 'c__lock__0000000003', 'd__rlock__0000000004'];
  const owned = Object.fromEntries(names.map((name) => [name.charAt(0), [`/l/${name}`]]));
  assert.deepEqual(infer(owned), ['lock, kazoo read-write lock, /l: a* b* c d']);
});

test("the newest lease of Curator's semaphore waits while its session holds the inner lock", () => {
  const owned = {
    a: ['/s/leases/_c_1-lease-0000000000'],
    b: ['/s/leases/_c_2-lease-0000000001', '/s/locks/_c_3-lock-0000000001'],
    c: ['/s/locks/_c_4-lock-0000000002'],
  };
  assert.deepEqual(infer(owned), ['lock, Curator semaphore, /s/leases: a* b c']);
});

test("the clients at the inner lock of kazoo's semaphore wait, also in the moment without a lease", () => {
  const waiters = { c: ['/s-__lock__/1__lock__0000000003'], b: ['/s-__lock__/2__lock__0000000002'] };
  assert.deepEqual(infer({ ...waiters, a: [`/s/${'f'.repeat(32)}`] }), ['lock, kazoo Semaphore, /s: a* b c']);
  assert.deepEqual(infer(waiters), ['lock, kazoo Semaphore, /s: b c']);
});

test('Kafka, below a chroot', () => {
  assert.deepEqual(
    infer({ a: ['/k/brokers/ids/10'], b: ['/k/brokers/ids/2'], c: ['/k/brokers/ids/3', '/k/controller'] }),
    ['election, Kafka controller, /k/controller: c* b a', 'service, Kafka brokers, /k/brokers/ids: b* c* a*'],
  );
});

test('Solr', () => {
  const owned = {
    a: [
      '/live_nodes/a:8983_solr',
      '/overseer_elect/election/72057-a:8983_solr-n_0000000004',
      '/collections/c/leaders/shard1/leader',
      '/collections/c/leader_elect/shard1/election/72057-core_node2-n_0000000000',
    ],
    b: ['/live_nodes/b:8983_solr', '/overseer_elect/election/-9912-b:8983_solr-n_0000000003', '/overseer_elect/leader'],
  };
  assert.deepEqual(infer(owned), [
    'election, Solr, /collections/c/leader_elect/shard1/election: a*',
    'election, Solr, /overseer_elect/election: b* a',
    'service, Solr live nodes, /live_nodes: a* b*',
  ]);
});

test('HBase', () => {
  assert.deepEqual(
    infer({ a: ['/hbase/master'], b: ['/hbase/backup-masters/m2,16000,17'], c: ['/hbase/rs/r1,16020,17'] }),
    ['election, HBase master, /hbase/master: a* b', 'service, HBase region servers, /hbase/rs: c*'],
  );
});

test('words that only contain lock or elect make no recipe', () => {
  assert.deepEqual(infer({ a: ['/blocks/n0000000001', '/selected/n0000000001'] }), [
    'service, Ephemeral znodes, /blocks: a*',
    'service, Ephemeral znodes, /selected: a*',
  ]);
});

test('a participant is named by its data, or by its name without the random parts', () => {
  for (const [name, data, label] of [
    ['2', '{"host":null,"port":-1,"endpoints":["SSL://k2:9093"]}', '2 · SSL://k2:9093'],
    ['id', '{"name":"pay","address":"10.0.0.7","port":8443}', '10.0.0.7:8443'],
    ['master', '\0\0PBUF\n\u0008\n\u0002m1\u0010', 'm1'],
    ['72057-a-0:8983_solr-n_0000000004', '', 'a-0:8983_solr'],
    [`${'f'.repeat(32)}__lock__0000000001`, '\0', '__lock__0000000001'],
  ] as const) {
    assert.equal(labelOf(name, Buffer.from(data)), label);
  }
});
