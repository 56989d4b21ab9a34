import {
  briefly,
  cutFromAll,
  cutFromOne,
  hangingDisk,
  onlyOneReachesAll,
  ownPacketLoss,
  packetLoss,
  pausedProcess,
  starvedCpu,
  vanishedNode,
  type Fault,
} from '../support/lab/faults.ts';
import type { SteadySpec } from './steady-load.ts';

/** An application that writes to a follower as fast as it can, from the same address as all other clients. */
export type Flood = Pick<SteadySpec, 'sessions' | 'outstanding' | 'payloadBytes'>;

/** A row of `make bench-faults`. No session may expire in any row. */
export interface FaultRow {
  readonly name: string;
  readonly fault: Fault | Flood;
  /** Default: the leader. */
  readonly victim?: 'follower';
  /** Whether a follower is killed before the warm-up. */
  readonly hasDeadMember?: boolean;
  /** Default: 3. */
  readonly voters?: number;
  /** Whether the members have the operator's settings, above all TLS between them. */
  readonly hasTls?: boolean;
  readonly target: {
    /** Of the usual writes, those that succeed within 250 ms. */
    readonly share: number;
    /** Whether the share must also reach that of Apache ZooKeeper. */
    readonly matchesApache?: true;
    readonly reconnects?: number;
    readonly pauseMs?: number;
    /** For the sessions that did not begin on the victim. */
    readonly othersPauseMs?: number;
  };
}

const DISK = { fault: hangingDisk, target: { share: 0.99, pauseMs: 500 } };
const NODE = { fault: vanishedNode, target: { share: 0.85, othersPauseMs: 2000 } };
const LOSS = { fault: packetLoss(0.3), target: { share: 0.8 } };
const CPU = { fault: starvedCpu, target: { share: 0.85 } };
const HARMLESS = { share: 0.89, matchesApache: true, reconnects: 0 } as const;
const PAUSE = { fault: briefly(pausedProcess, 2500), target: HARMLESS };
const GAP = { fault: briefly(vanishedNode, 1500), target: HARMLESS };

export const FAULT_ROWS: readonly FaultRow[] = [
  { name: "the leader's disk hangs", ...DISK },
  { name: "the leader's node vanishes", ...NODE },
  // That leader cannot know that the cut will last, so it keeps its clients for a third of their timeout of 10 s.
  { name: 'the leader is cut from both followers', fault: cutFromAll, target: { share: 0.92, pauseMs: 3600 } },
  { name: 'the leader is cut from one follower', fault: cutFromOne, target: { share: 0.97, pauseMs: 2000 } },
  { name: 'the leader loses 30 % of its packets', ...LOSS },
  { name: 'the leader runs for 0.1 s of each second', ...CPU },
  { name: "a follower's disk hangs", ...DISK, victim: 'follower' },
  { name: 'a follower loses 30 % of its packets', ...LOSS, victim: 'follower' },
  { name: 'a follower runs for 0.1 s of each second', ...CPU, victim: 'follower' },
  { name: "five voters: the leader's node vanishes", ...NODE, voters: 5 },
  { name: 'five voters: only one reaches all others', fault: onlyOneReachesAll, voters: 5, target: { share: 0.8 } },
  { name: "TLS: the leader's disk hangs", ...DISK, hasTls: true },
  { name: "TLS: the leader's node vanishes", ...NODE, hasTls: true },
  { name: "the leader's own host drops 30 % of its packets", ...LOSS, fault: ownPacketLoss(0.3) },
  {
    name: 'one member is dead, and the leader pauses for 2 s every 10 s',
    fault: briefly(pausedProcess, 2000, 10_000),
    hasDeadMember: true,
    target: { ...HARMLESS, share: 0.8 },
  },
  {
    name: 'the leader pauses for 1 s, three times',
    fault: briefly(pausedProcess, 1000, 10_000),
    target: { share: 0.95, reconnects: 0 },
  },
  { name: 'the leader pauses once for 2.5 s', ...PAUSE },
  { name: 'a follower pauses once for 2.5 s', ...PAUSE, victim: 'follower' },
  { name: 'the leader loses its network for 1.5 s', ...GAP },
  { name: 'a follower loses its network for 1.5 s', ...GAP, victim: 'follower' },
  {
    name: '100 connections keep 100 small writes outstanding each',
    fault: { sessions: 100, outstanding: 100, payloadBytes: 100 },
    target: { share: 0.95 },
  },
  // Last, because their gigabytes keep the machine's disk busy for a while, also after a sync.
  {
    name: 'a client keeps 100 writes of 500 kB outstanding',
    fault: { sessions: 1, outstanding: 100, payloadBytes: 500_000 },
    target: { share: 0.95 },
  },
  {
    name: '100 connections keep a write of 500 kB outstanding each',
    fault: { sessions: 100, outstanding: 1, payloadBytes: 500_000 },
    target: { share: 0.95 },
  },
];
