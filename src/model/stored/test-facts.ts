/**
 * What the command `test` knows beside the results of its runs: the user's rules, and how much of
 * the planned work has an answer. The exit code follows from these facts and the runs alone, so
 * `merge` and `report` come to the same answer later.
 */

import { z } from 'zod';
import { dataFacts } from './data-facts.ts';
import { recheck } from './recheck.ts';
import { recoveryFacts } from './recovery-facts.ts';
import { count, elapsed, millis, names, type Stored } from './stored.ts';

export type TimeSpent = Stored<typeof timeSpent>;
const timeSpent = z.object({
  firstRun: z.exactOptional(elapsed.describe('stands for start and learning if no race began')),
  start: z.exactOptional(elapsed.describe('until the instances were ready, with --setup')),
  learning: z.exactOptional(elapsed.describe('the requests, sent one after the other')),
  lostWrites: z.exactOptional(elapsed.describe('if their trials came before the races')),
  races: z.exactOptional(elapsed),
  faults: z.exactOptional(elapsed),
});

export interface TimeNeeded extends Stored<typeof timeNeeded> {}
const timeNeeded = z.object({
  millis: elapsed.describe('for the whole test at the measured pace, including the time so far'),
  isAtLeast: z.exactOptional(z.literal(true).describe('some faults were not planned yet')),
});

export interface RefusedAddress extends Stored<typeof refusedAddress> {}
const refusedAddress = z.object({
  address: z.string().describe('a host with or without its port, or a Unix socket'),
  by: z.string().describe('the command that tried it first, such as `--setup`'),
  variables: z.array(z.string()).describe("the project's variables that hold it"),
});

export interface ChangedFiles extends Stored<typeof changedFiles> {}
const changedFiles = z.object({
  folder: z.string().describe('where their changed versions are saved'),
  count: z.number(),
  examples: z
    .array(z.string())
    .describe('the paths of the first few, from the working folder if they are in it'),
});

export interface SlowestRecovery extends Stored<typeof slowestRecovery> {}
const slowestRecovery = z.object({
  millis: z.number(),
  text: z.string().describe('what was slow, and after which fault'),
});

/** What the command `test` records in addition to its runs. */
export interface TestFacts extends Stored<typeof testFacts> {}
export const testFacts = z.object({
  required: names('--require: the full names of what must be tested'),
  ignored: names('the names of known bugs, which do not fail the test'),
  isRacesOnly: z.exactOptional(z.literal(true).describe('--races-only: no fault was to be tried')),
  only: z.exactOptional(names('--only: the groups and scenarios that were to be tested')),
  namedKinds: z.exactOptional(
    names('the failovers in --only and --require, such as recovery/demoted'),
  ),
  skippedSituations: z.exactOptional(
    names('--skip: the whole groups that were left out; single failovers are in recovery.untried'),
  ),
  recovery: z.exactOptional(
    recoveryFacts.describe('absent if the test does not ask for the recovery from failovers'),
  ),
  recoverWithin: z.exactOptional(millis.describe('--recover-within, in milliseconds')),
  recheck: z.exactOptional(recheck),
  failsOnWarnings: z.exactOptional(z.literal(true).describe('a warning fails the test')),
  unfinished: names('the scenarios that have no result, since the test ended early'),
  isOutOfTime: z.boolean(),
  seenAtEnd: z.exactOptional(names('what the unfinished scenarios had seen when the time ran out')),
  timeLimit: z.exactOptional(z.number().describe('the ms of --for; present if they ran out')),
  timeSpent: z.exactOptional(
    timeSpent.describe('the ms of each phase that has begun; present if the time ran out'),
  ),
  timeNeeded: z.exactOptional(
    timeNeeded.describe('present if the time ran out after the test had measured its pace'),
  ),
  refusedCommands: z.exactOptional(
    z.string().describe('a warning, if Redis has kept refusing commands of the program'),
  ),
  refusedAddresses: z.exactOptional(
    z.array(refusedAddress).describe('the first 20 addresses outside the test that were refused'),
  ),
  changedFiles: z.exactOptional(
    changedFiles.describe("the existing files that the commands have changed in the test's copy"),
  ),
  endedBy: z.exactOptional(
    z.string().describe('the scenario of the first run, if its failure has ended the test'),
  ),
  data: z.exactOptional(dataFacts.describe('present with an invariant or the serial check')),
  sweep: z.object({
    requests: count.describe('how many queries of the lock get faults'),
    leftOut: z.exactOptional(
      count.describe('further requests, which got no faults since a phase has at most eight'),
    ),
    trials: count,
    tried: count.describe('the planned trials that clearly passed or failed'),
    slowest: z.exactOptional(
      slowestRecovery.describe(
        'the slowest recovery, if the lock missed a deadline and then came back',
      ),
    ),
    doubt: z.exactOptional(
      z
        .string()
        .describe(
          'why the faults at each query did not begin, or why their last trial without an answer has none',
        ),
    ),
    skipped: z.exactOptional(
      z.string().describe('why no fault is injected at each query of this lock'),
    ),
  }),
});
