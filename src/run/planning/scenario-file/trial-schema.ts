/**
 * The zod schema of a `trial` step in a scenario file. Editors show these descriptions to users.
 */

import { z } from 'zod';
import { CONTENDER_NAME } from '../../../model/scenario.ts';
import { dataTrialSchema } from '../../../model/stored/data-trial.ts';
import { timeSchema } from '../../../model/time-schema.ts';
import { PHASES, PROBES, QUERY_FAULTS, TRIAL_LENGTHS } from '../../../model/trial.ts';

/** `fault`: the schema of an ordinary fault, as a step's `inject` has it. */
export const trialForm = (fault: z.ZodType<object>) =>
  z
    .strictObject({
      phase: z
        .enum(PHASES)
        .describe('What c1 is doing. working: the only phase of a program with work of its own.'),
      victim: z.string().regex(CONTENDER_NAME).optional().describe('It takes the place of c1.'),
      against: z
        .string()
        .regex(CONTENDER_NAME)
        .optional()
        .describe('The rival. Default: c2, or c1 if that is not the victim.'),
      probe: z
        .enum(PROBES)
        .optional()
        .describe("An experiment on the lock's behaviour, in place of the aftermath."),
      race: z
        .literal(true)
        .optional()
        .describe(
          'During the fault, a release overtakes a renewal, or a renewal overtakes a release.',
        ),
      request: z
        .number()
        .int()
        .min(1)
        .max(100)
        .optional()
        .describe('The fault comes at this request of the phase, from 1.'),
      heartbeat: z
        .literal(true)
        .optional()
        .describe("Heartbeats count, in place of the lock's requests."),
      shape: z
        .string()
        .optional()
        .describe('Only requests count whose lines in the history have this shape.'),
      nodes: z
        .array(z.string())
        .min(1)
        .optional()
        .describe('On independent servers: the fault hits that request to each of these.'),
      fault: z
        .union([z.enum(QUERY_FAULTS), fault])
        .optional()
        .describe(
          'What the proxy does to the request, or a fault that comes while its reply is held back.',
        ),
      lasts: z
        .union([z.enum(TRIAL_LENGTHS), timeSchema(z.number().positive())])
        .optional()
        .describe(
          'A moment (the default), until the lease is over, until the call has ended (timeouts), or a length of time.',
        ),
      rival: z
        .enum(['inside', 'gone'])
        .optional()
        .describe('Where c2 is when the fault ends. Default: inside.'),
      siblingFollows: z
        .literal(true)
        .optional()
        .describe('After the trial, c1/2 must get the lock. It does not ask before.'),
      sibling: z
        .literal(true)
        .optional()
        .describe('The rival is c1/2 in place of c2. The role of c1 needs askers: 2.'),
      data: dataTrialSchema
        .optional()
        .describe('A trial of the data, as `test` stores it for a replay.'),
      next: z
        .enum(QUERY_FAULTS)
        .optional()
        .describe("A second fault, for a moment, at c1's next request."),
    })
    .refine(
      // A fault that is a plain word acts on one query, so the trial must say which.
      (trial) =>
        typeof trial.fault !== 'string' || trial.request !== undefined || trial.shape !== undefined,
      'this fault needs a request: add request: 1',
    )
    .meta({ id: 'trial' });
