import { setTimeout as delay } from 'node:timers/promises';
import type { Lab, Machine } from './lab.ts';
import { CLIENT_ADDRESS, type Network } from './network.ts';

/** A machine with the process of its member. */
export interface Victim extends Machine {
  readonly pid: number;
}

export interface Scene {
  readonly network: Network;
  readonly victim: Victim;
  /** The other members. */
  readonly others: readonly Victim[];
}

/** Ends a fault. */
export type Cure = () => void | Promise<void>;

/** Begins a fault, which lasts until it is cured. */
export type Fault = (scene: Scene) => Cure | Promise<Cure>;

type Link = readonly [string, string];

function disturb(network: Network, links: readonly Link[], lostShare = 1): Cure {
  for (const [one, other] of links) {
    network.drop(one, other, lostShare);
    network.drop(other, one, lostShare);
  }
  return () => network.heal();
}

function linksOf({ host }: Victim, peers: readonly Victim[]): Link[] {
  return peers.map((peer) => [host.address, peer.host.address]);
}

export const hangingDisk: Fault = ({ victim }) => victim.disk.freeze();

/** In both directions, and on the links to its clients too. */
export function packetLoss(share: number): Fault {
  return ({ network, victim, others }) =>
    disturb(network, [...linksOf(victim, others), [victim.host.address, CLIENT_ADDRESS]], share);
}

export const vanishedNode: Fault = packetLoss(1);

/** Its clients still reach it. */
export const cutFromAll: Fault = ({ network, victim, others }) => disturb(network, linksOf(victim, others));

export const cutFromOne: Fault = ({ network, victim, others }) => disturb(network, linksOf(victim, others.slice(0, 1)));

/** The first of the other members reaches all. No further link between members works. */
export const onlyOneReachesAll: Fault = ({ network, victim, others }) => {
  const spokes = [victim, ...others.slice(1)];
  return disturb(
    network,
    spokes.flatMap((spoke, index) => linksOf(spoke, spokes.slice(index + 1))),
  );
};

export function ownPacketLoss(share: number): Fault {
  return ({ network, victim }) => {
    victim.host.dropOwnPackets(share);
    return () => network.heal();
  };
}

export const pausedProcess: Fault = ({ victim: { pid } }) => {
  process.kill(pid, 'SIGSTOP');
  return () => void process.kill(pid, 'SIGCONT');
};

/** A fault that ends by itself, and begins again after each period if there is one. */
export function briefly(fault: Fault, durationMs: number, periodMs?: number): Fault {
  return (scene) => {
    const cured = new AbortController();
    const wait = (ms: number): Promise<boolean> => delay(ms, true, { signal: cured.signal }).catch(() => false);
    const done = (async (): Promise<void> => {
      do {
        const cure = await fault(scene);
        await wait(durationMs);
        await cure();
        if (periodMs === undefined) return;
      } while (await wait(periodMs - durationMs));
    })();
    return () => {
      cured.abort();
      return done;
    };
  };
}

/** The process runs for a tenth of each second. */
export const starvedCpu: Fault = briefly(pausedProcess, 900, 1000);

/** @param victim The index of a machine. */
export function sceneOf({ network, machines }: Lab, pids: readonly number[], victim: number): Scene {
  const all = machines.map((machine, index) => ({ ...machine, pid: pids[index] ?? Number.NaN }));
  const [chosen] = all.splice(victim, 1);
  if (chosen === undefined) throw new Error(`the lab has no machine ${victim}`);
  return { network, victim: chosen, others: all };
}
