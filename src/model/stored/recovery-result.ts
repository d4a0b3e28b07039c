/** The result of one run of `recovery`. */

import { z } from 'zod';
import { FAILOVER_IDS, type FailoverId } from '../failovers.ts';
import { HEALTH_RESULTS } from '../health-check.ts';
import { RECOVERY_OUTCOMES } from '../recovery.ts';
import { PRODUCTS, type TopologyKind } from '../topology.ts';
import { recoveryActivity } from './recovery-activity.ts';
import { recoveryAdvice } from './recovery-advice.ts';
import { millis, nameOf, names, type Stored } from './stored.ts';
import { workCount } from './work-count.ts';

export interface HealthWhileStuck extends Stored<typeof healthWhileStuck> {}
const healthWhileStuck = z.object({
  result: z.enum(HEALTH_RESULTS),
  path: z.exactOptional(z.string().describe('absent for the check of a container')),
  failure: z.exactOptional(z.string().describe('a clause, such as "answers 503"')),
  afterMillis: z.exactOptional(
    millis.describe('when the test ran it, after the new primary was ready'),
  ),
});

export interface InstanceRecovery extends Stored<typeof instanceRecovery> {}
const instanceRecovery = z.object({
  name: z.string(),
  afterMillis: z.exactOptional(
    millis.describe('when it worked again, after the new primary was ready; absent if it did not'),
  ),
  isStandby: z.exactOptional(
    z
      .literal(true)
      .describe(
        'it had reconnected, but had nothing to do until the test stopped the other instance',
      ),
  ),
  failedRequests: z.exactOptional(z.number().describe('absent unless it is a web service')),
  crashes: z.number().describe('how often it exited after the fault'),
  crashError: z.exactOptional(
    z.string().describe('the last error that it printed before its first crash'),
  ),
  stoppedParts: z.exactOptional(names('the parts of its work that did not come back')),
  stoppedWork: z.exactOptional(z.string().describe('the one that matters most, as a clause')),
  harm: z.exactOptional(
    z.enum(['partly-stuck', 'hanging']).describe('it is stuck, but still does some work'),
  ),
  health: z.exactOptional(
    healthWhileStuck.describe('what its health check said while it was stuck'),
  ),
  lastError: z.exactOptional(z.string().describe('the last error that it printed after the fault')),
});

const OVERLAP_VERDICTS = ['bug', 'cause-unknown', 'precaution', 'limit'] as const;

export interface RecoveryOverlap extends Stored<typeof recoveryOverlap> {}
const recoveryOverlap = z
  .object({
    class: z.enum(OVERLAP_VERDICTS).describe('only a bug fails the test'),
    text: z.string(),
    advice: z.exactOptional(z.string()),
  })
  .describe('two holders were at work at once');

/** Something that the check mark of a failover does not cover. */
export interface Remark extends Stored<typeof remark> {}
const remark = z.object({
  kind: z
    .string()
    .describe('such as crash; remarks of one kind differ only in figures and instances'),
  text: z.string(),
});

const failoverId = nameOf<FailoverId>(FAILOVER_IDS.join(', '));

export interface RecoveryResult extends Stored<typeof recoveryResult> {}
export const recoveryResult = z.object({
  failover: failoverId,
  server: z.exactOptional(z.string().describe('the failing server, if the program has several')),
  failingTopology: z.exactOptional(
    nameOf<TopologyKind>('its topology, if the servers of both --on and --data can fail over'),
  ),
  product: z.exactOptional(
    z.enum(PRODUCTS).describe('the kind of server that has failed, if it is one of these'),
  ),
  limitMillis: z.exactOptional(millis.describe('--recover-within')),
  isUnused: z.exactOptional(
    z.literal(true).describe('no fault was injected, since the work does not use this server'),
  ),
  outcome: z
    .enum(RECOVERY_OUTCOMES)
    .describe('stuck is a bug, unprepared a missing precaution, and late a missed limit'),
  waitedMillis: z.exactOptional(millis.describe('how long the test has waited for an instance')),
  isSlow: z.exactOptional(z.literal(true)),
  remarks: z.exactOptional(z.array(remark).describe('the clauses of text that are no figures')),
  usesFormerPrimary: z.exactOptional(
    z
      .literal(true)
      .describe('an instance works, but its next write would go to the former primary'),
  ),
  isProvisional: z.exactOptional(
    z.literal(true).describe('some work still hung, or a refusal could not be checked'),
  ),
  leftLocks: z.exactOptional(
    z
      .array(
        z.object({
          key: z.string(),
          holder: z.exactOptional(
            z.string().describe('the instance that took it, if the history shows that'),
          ),
          millisLeft: z.exactOptional(
            millis.describe(
              'the rest of its lease when the wait ended; absent if it never expires',
            ),
          ),
        }),
      )
      .describe('the locks that the failover left behind, and that kept the requests out'),
  ),
  text: z
    .string()
    .describe('the outcome as a clause, such as: works again after 400 ms; 31 requests failed'),
  instances: z.array(instanceRecovery),
  work: z.exactOptional(workCount),
  keepsInvariants: z.exactOptional(z.literal(true).describe('your invariants held afterwards')),
  falseInvariant: z.exactOptional(
    z.object({
      invariant: z.string(),
      output: z.string(),
      source: z.exactOptional(
        z
          .enum(['count', 'confirmation'])
          .describe('it is that of --count, or that confirmed work is stored'),
      ),
      requests: z.number().describe('how many requests had been sent by then'),
      isUnconfirmed: z.exactOptional(z.literal(true).describe('it proves no bug')),
    }),
  ),
  overlap: z.exactOptional(recoveryOverlap),
  activity: z.exactOptional(recoveryActivity),
  clientAdvice: z.exactOptional(
    z
      .array(recoveryAdvice)
      .describe('present if an instance had trouble that the settings of its client are about'),
  ),
});
