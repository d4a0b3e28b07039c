/** The schemas of a failover's count, drawing and advice in the JSON document. */

import { z } from 'zod';
import { CLIENT_NEEDS, type ClientNeed } from '../../model/clients/client-needs.ts';
import { FORMS, MISFITS } from '../../model/clients/remedy.ts';
import { OVERLAP_VERDICTS } from '../../model/recovery.ts';
import { ACTIVITY_STATES, type ActivityState, MOST_STEPS } from '../../model/recovery-activity.ts';
import { UNCOUNTED_REASONS } from '../../model/work-count.ts';

const sentAndConfirmed = {
  sent: z.number().describe('the requests or jobs that the test has sent'),
  confirmed: z.number().describe('how many of them were accepted'),
};

const measure = z.object({
  name: z.string().describe('such as "rows of orders"'),
  stored: z.number().describe('how many pieces of work it shows'),
  missing: z.exactOptional(z.number().describe('how many confirmed requests lack it')),
  repeated: z.exactOptional(z.number().describe('how often it was repeated')),
  of: z.exactOptional(
    z
      .object({ request: z.string(), ...sentAndConfirmed })
      .describe('present if only one of several requests moves it'),
  ),
  isOnlySum: z.exactOptional(z.literal(true).describe("a sum beside the request's own rows")),
});

const requestAccount = z
  .object({
    request: z.string(),
    instance: z.exactOptional(z.string()),
    number: z.exactOptional(z.number().describe('its place among the requests to that instance')),
    parts: z.array(
      z.object({
        table: z.string(),
        column: z.exactOptional(z.string().describe('only rows with its usual value are counted')),
        stored: z.number(),
        usual: z.number().describe('what each request before the fault has'),
      }),
    ),
  })
  .describe('the rows of one confirmed request for which the first measure is off');

export const workCount = z
  .union([
    z.object({
      kind: z.literal('counted'),
      ...sentAndConfirmed,
      measures: z.array(measure).describe('the furthest from the confirmed work comes first'),
      example: z.exactOptional(requestAccount),
      overlapping: z.exactOptional(
        z.number().describe('the requests that the fault has made overlap'),
      ),
      retried: z.exactOptional(z.number().describe('the confirmed retries of failed requests')),
      waitedMillis: z.exactOptional(z.number().describe('the wait for missing work')),
      tables: z.exactOptional(z.array(z.string()).describe('the tables that were counted')),
      isNamed: z.exactOptional(z.literal(true).describe('--count has named them')),
      isPartlyStored: z.exactOptional(
        z.literal(true).describe('something of the missing work is stored, so it may yet be done'),
      ),
    }),
    z.object({ kind: z.literal('uncounted'), why: z.string(), reason: z.enum(UNCOUNTED_REASONS) }),
  ])
  .describe('how much of the confirmed work is stored after the failover');

const period = z.object({
  state: z.enum(Object.keys(ACTIVITY_STATES) as ActivityState[]),
  steps: z.int().min(1).max(MOST_STEPS),
});

export const recoveryActivity = z
  .object({
    fromMillis: z.number().describe('when the first step begins'),
    stepMillis: z.number().positive(),
    faultsAtMillis: z.array(z.number()),
    promotionsAtMillis: z.array(z.number()).describe('empty for a server without a replica'),
    lanes: z.array(
      z.object({
        instance: z.string(),
        isBackground: z.exactOptional(z.literal(true).describe('the work between its requests')),
        periods: z.array(period),
      }),
    ),
  })
  .describe('the work of each instance over time; at the time 0, the server was ready again');

const version = z.string().describe('the version that the benchmark has measured');

const versions = z.record(z.string(), z.string());

const since = z.exactOptional(versions.describe('the oldest releases that the settings fit'));

const fittedRemedy = z.object({
  remedy: z.union([
    z.object({
      kind: z.literal('settings'),
      version,
      lines: z.array(z.string()),
      language: z.string(),
      note: z.exactOptional(z.string()),
      form: z.exactOptional(
        z
          .enum(FORMS)
          .describe("code, code for Python's asyncio, a URL's parameters, or Django's settings"),
      ),
      since,
    }),
    z.object({
      kind: z.literal('unfit'),
      reason: z.enum(MISFITS).describe("why the benchmark's settings do not fit this project"),
      since,
    }),
    z.object({ kind: z.enum(['defaults-recover', 'none-helps']), version }),
    z.object({ kind: z.literal('unmeasured') }),
  ]),
  places: z.exactOptional(z.array(z.string()).describe('the variables or the file to change')),
  olderVersions: z.exactOptional(
    versions.describe("the project's versions that are older than since, or else than version"),
  ),
  isOutsideCode: z.exactOptional(z.literal(true).describe('no source file uses this client')),
});

export const recoveryAdvice = z.object({
  need: z.enum(Object.keys(CLIENT_NEEDS) as ClientNeed[]).describe('what any client must do'),
  instances: z.exactOptional(z.array(z.string()).describe('the instances whose client it is')),
  client: z.exactOptional(
    z.object({
      name: z.string(),
      evidence: z.string().describe('how it was recognised'),
      isUncertain: z.exactOptional(z.literal(true)),
    }),
  ),
  ...fittedRemedy.shape,
  measuredIn: z.exactOptional(
    z
      .literal('frozen')
      .describe('the failover in which the settings were measured, if not this one'),
  ),
  keepalives: z.exactOptional(
    fittedRemedy.describe('the TCP keepalives that would fix a vanished host'),
  ),
  isUntried: z.exactOptional(
    z.literal(true).describe('it is still connected to the failed server, but has not used it'),
  ),
});

export const recoveryOverlap = z
  .object({
    class: z.enum(OVERLAP_VERDICTS).describe('only a bug fails the test'),
    text: z.string(),
    advice: z.exactOptional(z.string()),
  })
  .describe('two holders were at work at once');
