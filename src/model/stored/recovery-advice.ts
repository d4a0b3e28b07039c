/** What a client must change to come through a failover, and how the test has recognised it. */

import { z } from 'zod';
import { CLIENT_NEEDS, type ClientNeed } from '../clients/client-needs.ts';
import { FORMS, MISFITS } from '../clients/remedy.ts';
import type { Stored } from './stored.ts';

const version = z.string().describe('the version that the benchmark has measured');

const versions = z.record(z.string(), z.string());

const since = z.exactOptional(versions.describe('the oldest releases that the settings fit'));

/** What the benchmark has seen of a client, as far as it applies to one project. */
export interface FittedRemedy extends Stored<typeof fittedRemedy> {}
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

export interface RecognisedClient extends Stored<typeof recognisedClient> {}
const recognisedClient = z.object({
  name: z.string(),
  evidence: z.string().describe('how it was recognised'),
  isUncertain: z.exactOptional(z.literal(true).describe('the evidence also fits another client')),
});

export interface RecoveryAdvice extends Stored<typeof recoveryAdvice> {}
export const recoveryAdvice = z.object({
  need: z.enum(Object.keys(CLIENT_NEEDS) as ClientNeed[]).describe('what any client must do'),
  instances: z.exactOptional(z.array(z.string()).describe('the instances whose client it is')),
  client: z.exactOptional(recognisedClient.describe('absent if the test has not recognised it')),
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
