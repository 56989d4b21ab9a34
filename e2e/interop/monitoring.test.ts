import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { digestIdentity } from '../../src/common/digest-hashes.ts';
import { Ensemble } from '../support/ensemble.ts';
import { fourLetterWord, type ServerMode } from '../support/four-letter.ts';
import type { Member } from '../support/member.ts';
import type { ServerKind } from '../support/server-programs.ts';
import { RawConnection } from './raw/connection.ts';
import { worldAll } from './raw/records.ts';
import { differences, type Difference } from './support/monitoring-differences.ts';
import { shapeOfJson, shapeOfText, type Json } from './support/reply-shape.ts';

const MODES: readonly ServerMode[] = ['standalone', 'leader', 'follower', 'observer'];

/** The resets come last, because they change the other replies. */
const WORDS = 'ruok isro envi gtmk stmk srvr stat mntr conf cons wchs wchc wchp dump dirs hash crst srst'.split(' ');

/** `snapshot` and `restore` are tested in `backup.test.ts`. */
const ADMIN_COMMANDS =
  'configuration connections dirs dump environment get_trace_mask hash initial_configuration is_read_only last_snapshot leader monitor observers ruok server_stats set_trace_mask stats system_properties voting_view watch_summary watches watches_by_path zabstate connection_stat_reset observer_connection_stat_reset stat_reset'.split(
    ' ',
  );

/** `check_zookeeper.py`, which Apache ZooKeeper ships for Nagios, Cacti and Ganglia, reads no more of a reply. */
const CHECK_ZOOKEEPER_BYTES = 2048;

/** Longer than the test, which sends no pings. */
const SESSION_TIMEOUT_MS = 600_000;

type MembersByMode = ReadonlyMap<ServerMode, Member>;

describe('replies to monitoring tools, compared with Apache ZooKeeper in the same role', () => {
  const ensembles: Ensemble[] = [];
  const connections: RawConnection[] = [];
  const members = new Map<ServerKind, MembersByMode>();
  const used = new Set<Difference>();

  before(async () => {
    for (const kind of ['apache', 'zabkeeper'] as const) {
      const settings = {
        'DigestAuthenticationProvider.superDigest': digestIdentity('super:secret', 'SHA-1'),
        'digest.enabled': true,
        'admin.enableServer': true,
        maxSessionTimeout: SESSION_TIMEOUT_MS,
      };
      const byMode = new Map<ServerMode, Member>();
      for (const [size, observers] of [
        [1, 0],
        [3, 1],
      ] as const) {
        const ensemble = await Ensemble.start({ kind, size, observers, settings });
        ensembles.push(ensemble);
        for (const member of ensemble.members) {
          byMode.set(await member.untilServing(), member);
          connections.push(await useServer(member));
        }
      }
      members.set(kind, byMode);
    }
  });
  after(async () => {
    await Promise.all(connections.map((connection) => connection.drop()));
    await Promise.all(ensembles.map((ensemble) => ensemble.stop()));
  });

  const memberOf = (kind: ServerKind, mode: ServerMode): Member => {
    const member = members.get(kind)?.get(mode);
    assert.ok(member, `${kind} has a ${mode}`);
    return member;
  };

  /** Asserts that the replies to all commands have the same shape, except for the listed differences. */
  const compare = async (
    mode: ServerMode,
    commands: readonly string[],
    shapeOf: (member: Member, command: string) => Promise<readonly string[]>,
  ): Promise<void> => {
    const comparable = async (kind: ServerKind, command: string): Promise<readonly string[]> => {
      const expected = differences.filter((one) => one.commands.includes(command) && (one.mode ?? mode) === mode);
      return (await shapeOf(memberOf(kind, mode), command)).filter((line) => {
        const difference = expected.find((one) => one[kind]?.test(line));
        if (difference !== undefined) used.add(difference);
        return difference === undefined;
      });
    };
    const own: Record<string, readonly string[]> = {};
    const apache: Record<string, readonly string[]> = {};
    for (const command of commands) {
      own[command] = await comparable('zabkeeper', command);
      apache[command] = await comparable('apache', command);
    }
    assert.deepEqual(own, apache);
  };

  for (const mode of MODES) {
    it(`${mode}: four-letter words have the same fields, types and order`, () =>
      compare(mode, WORDS, async ({ clientPort }, word) => shapeOfText(await fourLetterWord(clientPort, word))));

    it(`${mode}: admin commands have the same fields and types`, () =>
      compare(mode, ADMIN_COMMANDS, async ({ spec }, command) => {
        const response = await fetch(`http://127.0.0.1:${spec.ports.admin}/commands/${command}`, {
          headers: { authorization: 'digest super:secret' },
        });
        return shapeOfJson((await response.json()) as Json);
      }));

    it(`${mode}: check_zookeeper.py finds the gauges in the part of mntr that it reads`, async () => {
      const names = async (kind: ServerKind, bytes?: number) => {
        const reply = await fourLetterWord(memberOf(kind, mode).clientPort, 'mntr');
        return [...reply.slice(0, bytes).matchAll(/^(\w+)\t.*\n/gm)].map(([, name]) => name);
      };
      const own = new Set(await names('zabkeeper'));
      const expected = (await names('apache', CHECK_ZOOKEEPER_BYTES)).filter((name) => own.has(name));
      const found = new Set(await names('zabkeeper', CHECK_ZOOKEEPER_BYTES));
      assert.ok(expected.includes('zk_znode_count'));
      assert.deepEqual(
        expected.filter((name) => !found.has(name)),
        [],
      );
    });
  }

  it('every listed difference still exists', () => {
    assert.deepEqual(
      differences.filter((difference) => !used.has(difference) && difference.isMomentary !== true),
      [],
    );
  });
});

/** Opens a session with an ephemeral znode, a watch and a quota, so that the replies have all fields. */
async function useServer({ clientPort, spec }: Member): Promise<RawConnection> {
  const client = await RawConnection.open({ port: clientPort, timeoutMs: SESSION_TIMEOUT_MS });
  const data = Buffer.from('x');
  const path = `/${spec.id}`;
  await client.do({ op: 'create', path, data, acl: worldAll, flags: 1 });
  // The digest log has an entry for every 128th transaction.
  for (let i = 0; i < 130; i++) await client.do({ op: 'setData', path, data, version: -1 });
  await client.do({ op: 'getData', path, watch: true });
  const quota = `/zookeeper/quota${path}`;
  const limits = Buffer.from('count=5,bytes=100');
  await client.do({ op: 'create', path: quota, data: null, acl: worldAll, flags: 0 });
  await client.do({ op: 'create', path: `${quota}/zookeeper_limits`, data: limits, acl: worldAll, flags: 0 });
  await client.do({ op: 'create', path: `${quota}/zookeeper_stats`, data: limits, acl: worldAll, flags: 0 });
  return client;
}
