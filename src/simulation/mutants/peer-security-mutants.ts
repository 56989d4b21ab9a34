import { replace } from './mutant.ts';
import type { Mutant } from './mutant.ts';

const ATTACKS = 'server/net/peer-ports/attacks.test.ts';
const BOUNDS = 'server/zab/epoch-bounds.test.ts';
const SECURITY = 'server/net/peer-ports/peer-security.ts';

/** Missing defenses of the quorum and election ports. Tests detect them, because the simulator has no hostile servers. */
export const PEER_SECURITY_MUTANTS: readonly Mutant[] = [
  {
    name: 'peer security: a port with TLS also accepts plaintext',
    killedBy: { file: ATTACKS, name: 'a stranger cannot announce a configuration during an election' },
    replacements: [replace(SECURITY, 'allowsPlaintext = this.#config.portUnification', 'allowsPlaintext = true')],
  },
  {
    name: 'peer security: any certificate of the CA may join',
    killedBy: { file: ATTACKS, name: 'a stranger cannot join as a learner, read the tree and write as super' },
    replacements: [replace(SECURITY, 'this.#mayJoin(name)', 'true')],
  },
  {
    name: 'peer security: a member connects to any advertised host',
    killedBy: { file: ATTACKS, name: 'plain: a peer cannot make a member connect to another host' },
    replacements: [replace(SECURITY, 'this.#mayJoin(host) ? host : address', 'host')],
  },
  {
    name: 'peer security: a non-voter raises the epoch',
    killedBy: { file: BOUNDS, name: 'a non-voter cannot raise the epoch' },
    replacements: [
      replace('server/zab/leader/leader.ts', 'if (handler.isVoter) this.#maxAcceptedEpoch', 'this.#maxAcceptedEpoch'),
    ],
  },
  {
    name: 'peer security: a leader accepts any epoch of a voter',
    killedBy: { file: BOUNDS, name: 'a voter cannot make the epoch jump' },
    replacements: [
      replace('server/zab/leader/learner-handshake.ts', '!isPlausibleEpoch(context, acceptedEpoch)', 'false'),
    ],
  },
  {
    name: 'peer security: every later accepted epoch deposes the leader',
    killedBy: {
      file: BOUNDS,
      name: 'a later accepted epoch deposes a leader only after a vote, and not twice in a row',
    },
    replacements: [replace('server/zab/leader/leader.ts', '!this.#mayStepDownFor(serverId)', 'false')],
  },
];
