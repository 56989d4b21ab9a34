import {
  cutFromAll,
  cutFromOne,
  hangingDisk,
  onlyOneReachesAll,
  packetLoss,
  starvedCpu,
  vanishedNode,
  type Fault,
} from '../support/lab/faults.ts';

/** A row of `make bench-faults`. No session may expire in any row. */
export interface FaultRow {
  readonly name: string;
  readonly fault: Fault | 'greedy client';
  /** Default: the leader. */
  readonly victim?: 'follower';
  /** Default: 3. */
  readonly voters?: number;
  /** Whether the members have the operator's settings, above all TLS between them. */
  readonly hasTls?: boolean;
  readonly target: {
    /** Of the usual writes, those that succeed within 250 ms. */
    readonly share: number;
    readonly pauseMs?: number;
    /** For the sessions that did not begin on the victim. */
    readonly othersPauseMs?: number;
  };
}

const DISK = { fault: hangingDisk, target: { share: 0.99, pauseMs: 500 } };
const NODE = { fault: vanishedNode, target: { share: 0.85, othersPauseMs: 2000 } };
const LOSS = { fault: packetLoss(0.3), target: { share: 0.8 } };
const CPU = { fault: starvedCpu, target: { share: 0.85 } };

export const FAULT_ROWS: readonly FaultRow[] = [
  { name: "the leader's disk hangs", ...DISK },
  { name: "the leader's node vanishes", ...NODE },
  { name: 'the leader is cut from both followers', fault: cutFromAll, target: { share: 0.92, pauseMs: 2500 } },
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
  // Last, because its gigabytes keep the machine's disk busy for a while, also after a sync.
  { name: 'a client keeps 100 writes of 500 kB outstanding', fault: 'greedy client', target: { share: 0.95 } },
];
