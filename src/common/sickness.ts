import type { Sickness } from './admin-api.ts';

/** What a cause means, without the measured numbers, so that the text stays the same while the member is sick. */
interface SicknessText {
  readonly symptom: string;
  readonly reaction: string;
  readonly remedy: string;
}

const TEXTS: Readonly<Record<Sickness['cause'], SicknessText>> = {
  slowDisk: {
    symptom: 'its disk does not complete writes in time',
    reaction: 'The member has disconnected its clients and left the ensemble, and returns when its disk has caught up',
    remedy: 'If this lasts, check its volume and its node',
  },
  slowReplies: {
    symptom: 'it replies late while a quorum replies in time',
    reaction: 'The member has disconnected its clients, and accepts clients again when it replies in time',
    remedy: 'If this lasts, check its CPU limit and the network of its node',
  },
  noContact: {
    symptom: 'it hears no leader, or as the leader no quorum',
    reaction: 'The member takes no new client, and disconnects each client after a third of its session timeout',
    remedy: 'If this repeats, check the network of its node, and the other members',
  },
};

const UNKNOWN: SicknessText = {
  symptom: 'it cannot do its work in time',
  reaction: 'The member has disconnected its clients, and returns by itself',
  remedy: 'If this lasts, read its log',
};

/** A newer member may report a cause that this release does not know. */
export function explainSickness(cause: string): SicknessText {
  return Object.hasOwn(TEXTS, cause) ? TEXTS[cause as Sickness['cause']] : UNKNOWN;
}
