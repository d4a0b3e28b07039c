/**
 * What the command `test` knows about its trials of the user's data. A trial has an answer if it
 * clearly passed or failed.
 */

import { z } from 'zod';
import { WITNESS_NAMES } from '../witness.ts';
import { occurrence } from './occurrence.ts';
import { recheck } from './recheck.ts';
import { recordingFacts } from './recording.ts';
import { count, millis, names, type Stored } from './stored.ts';

/** The patterns of the forgotten keys that no check has judged. */
export interface ForgottenKeys extends Stored<typeof forgottenKeys> {}
const forgottenKeys = z.object({
  families: names('the patterns of the keys that a failover forgot, and that no check judged'),
  counters: names('those of them that hold a number which each request moves'),
});

/** The trials of the user's data under one kind of fault. */
export interface DataFaultFacts extends Stored<typeof dataFaultFacts> {}
const dataFaultFacts = z.object({
  trials: count,
  held: count.describe('the trials after which every invariant held'),
  warned: z.exactOptional(count.describe('those of them in which the serial check gave a warning')),
  lost: z.exactOptional(
    count.describe('those with a warning in which a failover lost confirmed work'),
  ),
  late: z.exactOptional(
    z
      .object({ trials: count, after: millis })
      .describe('those in which confirmed work was not done, and the longest wait for it in ms'),
  ),
  witnesses: z.exactOptional(
    z.array(z.enum(WITNESS_NAMES)).describe('what shows that the trials could have failed'),
  ),
  forgottenKeys: z.exactOptional(forgottenKeys),
  repeated: z.exactOptional(
    count.describe('those with a warning that a call to the mock API took effect again'),
  ),
  unjudged: z.exactOptional(
    count.describe('those of the held trials whose results could not be compared'),
  ),
  isBroken: z.exactOptional(
    z.literal(true).describe('a trial has broken an invariant, and again in its repeat'),
  ),
  provedBy: z.exactOptional(
    names('the scenarios of the runs that prove its bugs; such a run may have had another fault'),
  ),
  left: z.exactOptional(
    count.describe('the trials without an answer; present only if trials went on after a bug'),
  ),
  skipped: z.exactOptional(
    z
      .string()
      .describe(
        'why this fault was not tried; trials is 0 if it does not apply, and the planned number if the test failed to prepare it',
      ),
  ),
  isMoot: z.exactOptional(
    z.literal(true).describe('the skipped fault has nothing to test, and so leaves no gap'),
  ),
  untried: z.exactOptional(z.string().describe('why it was left out on one of the servers')),
  unfinishedJob: z.exactOptional(
    z
      .string()
      .describe(
        'why it has no answer: a job was still waiting to be done again; that trial is not counted in trials',
      ),
  ),
});

/** What the trials that have passed leave to tell, besides lost work. */
export interface FailoverFacts
  extends Pick<DataFaultFacts, 'late' | 'forgottenKeys' | 'witnesses'> {}

const dataFaults = z.record(z.string(), dataFaultFacts);

export interface RoleFacts extends Stored<typeof roleFacts> {}
const roleFacts = z.object({
  name: z.string(),
  isWorker: z.exactOptional(z.literal(true).describe('absent for the role that gets the requests')),
  faults: dataFaults,
});

export interface PairFacts extends Stored<typeof pairFacts> {}
const pairFacts = z.object({
  requests: count,
  raced: count.describe('pairs whose races have an answer'),
  unfinished: z.exactOptional(names('pairs whose races lack an answer')),
  skipped: count.describe('pairs that share no table or key that one of them changes'),
});

/** What the serial check has left out, or could not judge. */
export interface SerialFacts extends Stored<typeof serialFacts> {}
const serialFacts = z.object({
  columns: names('their values differ even between equal serial orders'),
  tablesOfJobs: names('the rows that background jobs write to them were left out'),
  servers: names('their data was not compared'),
  unjudged: names(
    'a sentence for each pair of requests that could not be judged, which keeps the test from passing',
  ),
  keys: z.exactOptional(names('the patterns of the changed keys that were left out')),
  databases: z.exactOptional(names('the further databases that could not be read')),
  uncompared: z.exactOptional(names('the requests of which no write was compared')),
  changed: recheck.shape.changed,
  changedTwice: recheck.shape.changedTwice,
  withoutData: z.exactOptional(
    names(
      'those in uncompared that were not seen to change any data; a test with only such requests cannot pass',
    ),
  ),
});

/** A failure of a check that was seen, but not confirmed. It keeps the test from passing. */
export interface SeenOnce extends Stored<typeof seenOnce> {}
const seenOnce = z.object({
  trial: z.string(),
  output: z.string().describe('what the invariant printed, such as false, orders = 2'),
  isSerial: z.exactOptional(
    z.literal(true).describe('only the serial check has failed, and no invariant'),
  ),
  requests: z.exactOptional(
    z.array(z.string()).describe('the names of its requests; absent with a single --load'),
  ),
  why: z.string().describe('why it is not confirmed, as a clause'),
  folder: z.string(),
});

export interface DataFacts extends Stored<typeof dataFacts> {}
export const dataFacts = z.object({
  requests: count.describe(
    'the queries of one request; 0 if the invariants were only checked after each scenario',
  ),
  faults: dataFaults.describe('by the name of the fault, such as race or pause'),
  roles: z.exactOptional(
    z
      .array(roleFacts)
      .describe(
        'the trials that aim at each role that got work, with all races under the first; present if the application has workers',
      ),
  ),
  pairs: z.exactOptional(pairFacts.describe('present with several requests')),
  serial: z.exactOptional(serialFacts.describe('present if the serial check is on')),
  hasInvariant: z.exactOptional(
    z.literal(true).describe('the user has given --verify or --verify-sql'),
  ),
  showsNoLock: z.exactOptional(
    z.literal(true).describe('the requests show neither a lock nor jobs'),
  ),
  leftOut: z.exactOptional(
    count.describe('trials that were not planned, since a request has too many queries'),
  ),
  heldFor: z.exactOptional(
    z.number().describe("ms for which requests were delayed, to pass the application's timeouts"),
  ),
  occurrences: z.exactOptional(z.array(occurrence).describe('each finding in each of its pairs')),
  searched: z.exactOptional(
    z.object({
      race: names('the pairs whose races were all tried'),
      fault: names('those whose faults were too'),
    }),
  ),
  seenOnce: z.exactOptional(
    z
      .array(seenOnce)
      .describe(
        'failures of an invariant that no repeat has confirmed, each with the run folder of its evidence',
      ),
  ),
  warnings: z.exactOptional(
    names('remarks on the invariants or the application, which fail nothing'),
  ),
  doubt: z.exactOptional(z.string().describe('why the last trial without an answer has none')),
  recording: z.exactOptional(recordingFacts),
  claimKeptFor: z.exactOptional(
    z.number().describe("ms for which no other instance took over a killed one's claim"),
  ),
  withoutLock: z.exactOptional(z.string().describe('why no scenario ran')),
  lockError: z.exactOptional(z.string().describe('why the test could not follow the lock')),
});
