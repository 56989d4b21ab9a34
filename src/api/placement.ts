import { z } from 'zod';
import { timestamp } from './common-schemas.ts';

/** Where the leader and the clients should be. */
export const placementSpec = z
  .object({
    leaderZones: z
      .array(z.string().min(1).max(63))
      .max(16)
      .optional()
      .describe(
        'Values of the node label topology.kubernetes.io/zone, the best first. The operator moves the leadership to a healthy voter in the best zone that has one.',
      ),
    keepClientsInZone: z
      .boolean()
      .optional()
      .describe('The client Service prefers the members in the zone of the client. Needs Kubernetes 1.31 or newer.'),
    balanceSessions: z
      .boolean()
      .optional()
      .describe(
        'After a member has started, members with too many clients disconnect a few at a time. The sessions continue. Default: true.',
      ),
  })
  .optional()
  .describe('Where the leader and the clients should be.');

/** The progress of spreading the clients. */
export const balancingStatus = z.object({
  since: timestamp.describe('When the member became ready for which clients are moved.'),
  movedAt: timestamp.describe('When clients were last disconnected.'),
  missingClients: z.int().describe('The lowest number of clients so far that members lacked to their mean.'),
  futileMoves: z.int().describe('How many clients were disconnected since that number last fell.'),
});
