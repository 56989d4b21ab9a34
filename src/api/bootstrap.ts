import { z } from 'zod';
import { exactlyOneOf, rule, validated } from './cel.ts';
import { restoreRequest, restoreRules } from './restore.ts';
import { takeOver } from './take-over.ts';

const serverLine = z
  .string()
  .max(280)
  .meta(
    validated(
      rule(
        "self.matches('^server[.][0-9]{1,3}=[-a-z0-9.]+:[0-9]{1,5}:[0-9]{1,5}$')",
        'bootstrap.join.servers must have lines such as server.1=zk-0.east.example.com:2888:3888, without role and client port',
      ),
    ),
  );

const join = z
  .object({
    servers: z
      .array(serverLine)
      .min(1)
      .max(16)
      .describe('Its voters, each as server.1=zk-0.east.example.com:2888:3888.'),
  })
  .describe(
    'A running ensemble that the members join instead of forming one. serverIdOffset must keep their ids apart from its ids.',
  );

/** What a new ensemble begins with. */
export const bootstrap = z
  .object({
    restore: restoreRequest('bootstrap.restore')
      .meta(validated(...restoreRules('bootstrap.restore')))
      .describe(
        'What the ensemble is restored from. It can be removed once the ensemble is formed. Sessions and ephemeral znodes are left out.',
      )
      .optional(),
    join: join.optional(),
    takeOver: takeOver.optional(),
  })
  .meta(
    validated(
      exactlyOneOf('bootstrap', { restore: 'a snapshot', join: 'a running ensemble', takeOver: 'one to replace' }),
    ),
  )
  .describe('What a new ensemble begins with. Default: an empty tree. Has no effect once the ensemble is formed.');
