import { z } from 'zod';
import { rule, validated } from './cel.ts';
import { timestamp } from './common-schemas.ts';

/** `spec.replacement`. */
export const replacementSpec = z
  .object({
    afterSeconds: z
      .int()
      .default(300)
      .describe("For how long a member's pod is not ready before the member is replaced.")
      .meta(
        validated(
          rule(
            'self >= 10',
            'replacement.afterSeconds must be 10 or more: an election or a restart takes some seconds',
          ),
        ),
      ),
    perDayMax: z
      .int()
      .default(3)
      .describe('How many replacements the operator starts by itself within 24 hours.')
      .meta(validated(rule('self >= 1 && self <= 24', 'replacement.perDayMax must be between 1 and 24'))),
  })
  .optional()
  .describe(
    'If set, a new member takes the place of one whose node or volume has failed, until that one works again. Default: the operator waits for a person.',
  );

const replacement = z.object({
  member: z.string().describe('The pod of the replaced member.'),
  cause: z
    .enum(['Unresponsive', 'Unschedulable', 'Slow', 'DataDiffers', 'VolumeHangs', 'MountFailed', 'Requested'])
    .describe('Why it is replaced.'),
  phase: z
    .enum(['Replacing', 'SetAside', 'Returning', 'Completed'])
    .describe(
      'Replacing: a stand-in synchronizes and joins. SetAside: the stand-in has the place of the member. Returning: the member gets its place back.',
    ),
  startedAt: timestamp.describe('When the replacement started.'),
  servingSince: timestamp.optional().describe('Since when the member is in sync again, while it is set aside.'),
  faultyClaimUid: z
    .string()
    .optional()
    .describe(
      'The UID of its claim, if the volume hung. The claim is deleted once the stand-in serves, unless the member is in sync again.',
    ),
});

/** `status.replacements`. */
export const replacementsStatus = z
  .array(replacement)
  .optional()
  .describe('The replacements that are not completed, and those of the last 24 hours.');

/** One entry of {@link replacementsStatus}. */
export type Replacement = z.output<typeof replacement>;

/** Whether a stand-in has, or is about to get, the place of the member. */
export function holdsPlace({ phase }: Replacement): boolean {
  return phase === 'Replacing' || phase === 'SetAside';
}
