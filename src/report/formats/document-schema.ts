/**
 * The zod schemas of our JSON output: the document that `--report json` writes, and the
 * `result.json` of a single run. `merge`, `diff` and `report` validate their input with them, and
 * docs/runs.schema.json is generated from them, so the `describe` texts are public documentation.
 * The parts whose types are inferred from their schemas are in model/stored/.
 *
 * Most objects allow unknown fields, so that documents of later versions can be read.
 */

import { z } from 'zod';
import { FAILURE_CLASSES, type FailureClass } from '../../judge/verdict/failure-class.ts';
import { STANDALONE_DATABASES } from '../../model/data.ts';
import type { CheckName, OverlapClass, PrecautionName } from '../../model/failures.ts';
import { HARM_NAMES } from '../../model/harm.ts';
import { PROBLEM_STATES } from '../../model/problem.ts';
import { QUESTION_IDS, type QuestionId, SITUATION_IDS } from '../../model/question.ts';
import { RECHECK_OUTCOMES } from '../../model/recheck.ts';
import type { Witness } from '../../model/service.ts';
import { alias, breach, proofLine } from '../../model/stored/breach.ts';
import { codeFrames } from '../../model/stored/code-location.ts';
import { difference } from '../../model/stored/difference.ts';
import { occurrence } from '../../model/stored/occurrence.ts';
import { recoveryResult } from '../../model/stored/recovery-result.ts';
import { count, elapsed, nameOf, names, nanos, type Stored } from '../../model/stored/stored.ts';
import { testFacts } from '../../model/stored/test-facts.ts';
import { SUBJECTS, type Subject } from '../../model/subject.ts';
import type { FaultTiming, Onset, RunResult } from '../../model/verdict.ts';
import { DOCUMENT_VERSION, type Runs } from '../report.ts';

const verdict = z.enum(['violated', 'unknown', 'inconclusive', 'unavailable', 'holds']);
const sentences = z.array(z.string());
const texts = z.record(z.string(), z.string());

const testFinding = occurrence.omit({ pair: true }).extend({
  title: z.string().describe('what happens to the data'),
  pairs: names('the pairs of requests that show it'),
  places: codeFrames.describe('the lines of code that have the mistake'),
  folders: names('the run folders of all its pairs'),
});

const harm = z.enum(HARM_NAMES);

const baselineEntry = z.object({
  problem: z.exactOptional(z.string()),
  alias,
  title: z.exactOptional(z.string()),
  harm: z.exactOptional(harm.describe('the worst harm that it accepts')),
  lock: z.exactOptional(z.string()),
  topology: z.exactOptional(z.string()),
  in: names('where it is accepted'),
  columns: z.exactOptional(names('what may differ')),
  outcomes: z.exactOptional(names('what it accepts if it names no problem')),
  reason: z.string(),
  date: z.string(),
});

const repeatedError = z.looseObject({
  error: z.string().describe('such as NOSCRIPT or 25006 read_only_sql_transaction'),
  count,
  isSample: z.exactOptional(
    z.literal(true).describe('only some of these requests were recorded, so count is too low'),
  ),
  contenders: z.array(z.string()).describe('the instances that received this error'),
  from: nanos,
  to: nanos,
  example: proofLine.describe('the first request of the kind that got it most often'),
});

const finding = z.looseObject({
  check: nameOf<CheckName>('the check that found it'),
  class: z.exactOptional(
    nameOf<OverlapClass>(
      'of an overlap: split-brain, chained, overrun, expired-grant or undetermined',
    ),
  ),
  text: z.string().describe('in words, complete by itself'),
  key: z.exactOptional(z.string().describe('the key of the lock')),
  contenders: z
    .array(z.string())
    .describe('the contenders concerned, in the order of their grants'),
  from: z.exactOptional(nanos),
  to: z.exactOptional(nanos),
  lines: z.array(count).describe('the lines of history.jsonl that show it, from 1'),
  quotes: z.exactOptional(
    z
      .array(
        z.looseObject({
          file: z.string().describe('the name of the log'),
          line: count,
          text: z.string().describe('as it stands there'),
        }),
      )
      .describe('of `check` on logs of other programs: the lines that show it'),
  ),
  counts: z.boolean().describe('whether it counts against the lock'),
  why: z.exactOptional(z.string().describe('why it does not count')),
  ofOverlap: z.exactOptional(z.boolean().describe('it happened between two holds that overlapped')),
  caveat: z.exactOptional(
    z
      .string()
      .describe('a label, such as `job overdue`, if it fails nothing and yet rules out "survives"'),
  ),
  harm: z.exactOptional(harm.describe('what the caveat has done to the work')),
  isSeenOnce: z.exactOptional(z.literal(true).describe('its notice is of an unconfirmed failure')),
  withoutFault: z.exactOptional(z.literal(true).describe('no fault brought it about')),
  onset: z.exactOptional(
    nameOf<Onset>('how the hold ended after which its instance sent no query of the lock'),
  ),
  timing: z.exactOptional(
    nameOf<FaultTiming>('if no fault acted while it came about: before-faults or after-faults'),
  ),
  breach: z.exactOptional(
    breach.describe('the rule that the lock violated, and the lines that prove it'),
  ),
  notice: z.exactOptional(
    breach.describe('the proof of a warning, or of a failure that was seen once'),
  ),
  evidence: z.exactOptional(
    breach
      .pick({ proof: true, zero: true })
      .describe(
        'without a breach: the requests with which instances claimed the job, and the requests that a server kept answering with an error',
      ),
  ),
  repeatedErrors: z.exactOptional(
    z.array(repeatedError).describe('the errors that a server kept returning meanwhile'),
  ),
});

const check = z.looseObject({
  name: nameOf<CheckName>('such as mutual-exclusion'),
  verdict: z
    .enum(['pass', 'fail', 'inconclusive', 'unknown', 'info'])
    .describe('info: it had nothing to judge'),
  decides: z.exactOptional(
    z
      .enum(['safety', 'availability', 'validity', 'nothing'])
      .describe('the consequence if this check fails'),
  ),
  measured: z
    .looseObject({ what: z.string(), value: z.string() })
    .describe('two short phrases for people'),
  values: z
    .record(z.string(), z.union([z.number(), z.string(), z.null()]))
    .describe('what was measured; null: there was nothing to measure'),
  by: z.exactOptional(
    z
      .record(z.string(), z.record(z.string(), z.number().nullable()))
      .describe('the same by contender, or by step'),
  ),
  findings: z
    .array(finding)
    .describe('the first hundred, and the longest of each class and key; values counts all'),
});

const phase = z.looseObject({
  name: z.enum(['topology', 'workload', 'faults', 'checks', 'removal']),
  ok: z.boolean(),
  summary: z.string(),
  took: elapsed.describe('milliseconds'),
});

const questionId = nameOf<QuestionId>(QUESTION_IDS.join(', '));

const asked = z
  .looseObject({
    question: questionId,
    mild: z.exactOptional(
      z.literal(true).describe('its fault is a mild form, so a pass does not cover the group'),
    ),
    worker: z.exactOptional(z.string().describe('the role of the worker that its fault hits')),
  })
  .describe('the group that the scenario tests');

const runSchema: z.ZodType<RunResult> = z.looseObject({
  scenario: z.string(),
  lock: z.string(),
  topology: z.string().describe('the arrangement of servers'),
  infra: z.string().describe('where they ran: docker, local or external'),
  seed: z.string(),
  trial: z.exactOptional(count.describe('1, 2, … where a run is repeated')),
  asked: z.exactOptional(asked),
  witness: z.exactOptional(
    nameOf<Witness>(
      'what showed the holds of a service: log, or requests, which show only the key and not the work',
    ),
  ),
  on: z.exactOptional(
    z
      .enum(STANDALONE_DATABASES)
      .describe('the value of --on, where the topology is other and the server is built in'),
  ),
  dataServer: z.exactOptional(z.string().describe('the server of --data, in words')),
  composeServers: z.exactOptional(names('the servers of the compose file, in words')),
  subject: z.exactOptional(nameOf<Subject>(`what was tested: ${SUBJECTS.join(', ')}`)),
  seenAtEnd: z.exactOptional(
    z.string().describe('for how long no instance had worked when the run broke off'),
  ),
  longestStall: z.exactOptional(
    z.number().describe('the longest time in milliseconds in which the machine held the test up'),
  ),
  stretch: z.exactOptional(
    z.number().describe("the factor for the test's own times on a slow machine"),
  ),
  scripts: z.exactOptional(names("how the hashes of the lock's Lua scripts begin")),
  limitBesideBug: z.exactOptional(
    z.string().describe("how an overlap came about that is a limit, and not due to the run's bug"),
  ),
  preventedBy: z.exactOptional(
    z.string().describe('the bug that this run proves, and that kept its scenario from going on'),
  ),
  redlockNodes: z.exactOptional(
    z.int().describe('how many independent Redis nodes the lock had, if it is a Redlock'),
  ),
  lockNotFound: z.exactOptional(
    z
      .literal(true)
      .describe('the lock was not found on its servers, so only its behaviour was judged'),
  ),
  verdict,
  expected: z
    .string()
    .describe('holds, unavailable, any, or violated with the checks that must find it'),
  asExpected: z.boolean(),
  accepted: z.exactOptional(
    z.string().describe('why the failure is accepted, as the user has written it'),
  ),
  exitCode: count.describe('0: as expected'),
  checks: z.array(check),
  outcome: sentences.describe('why, in plain words'),
  inShort: z.exactOptional(
    z.string().describe('the outcome in a few words, if two holders overlapped'),
  ),
  mistakes: z.exactOptional(
    z
      .array(z.string())
      .describe(
        'if the lock failed: the violations that the built-in lock of its kind avoids, such as mutual-exclusion:overrun; empty if that lock fails too',
      ),
  ),
  recovery: z.exactOptional(recoveryResult),
  precaution: z.exactOptional(
    nameOf<PrecautionName>(
      'if the lock failed without a bug, what it lacks: no-renewal, no-validity-check, no-lost-signal or no-server-clock',
    ),
  ),
  causeUnknown: z.exactOptional(
    z
      .literal(true)
      .describe('the lock failed, and the history proves no bug, missing precaution or limit'),
  ),
  advice: z.exactOptional(
    z.string().describe('what to change, if the cause is known and is no breach'),
  ),
  doubts: sentences.describe('the reasons why the run proves nothing'),
  phases: z.array(phase),
  versions: texts,
  serverVersions: z.exactOptional(
    z.array(z.string()).describe('what the servers under test report, such as PostgreSQL 18.6'),
  ),
  images: texts,
  events: count.describe('lines of the history'),
  folder: z.string(),
  tries: z.exactOptional(
    z
      .array(
        z.looseObject({
          seed: z.string(),
          verdict,
          folder: z.string(),
          overlapped: z.exactOptional(z.literal(true)),
          stretch: z.exactOptional(
            z
              .number()
              .describe(
                'on a slow machine, the factor for the times that the test was free to choose',
              ),
          ),
        }),
      )
      .describe('all runs of it, if it was repeated because one proved nothing'),
  ),
  failure: z.exactOptional(z.string().describe('an error of the run itself')),
  programFailed: z.exactOptional(
    z.literal(true).describe('that error is one of the program or its setup, before any fault'),
  ),
  lastLines: z.exactOptional(
    z.array(z.string()).readonly().describe('the last output of a program that has crashed'),
  ),
});

const totals = z.looseObject({
  runs: count,
  asExpected: count.describe('these alone have passed'),
  judged: count.describe('proved something: neither inconclusive nor unknown'),
  skipped: count,
  verdicts: z.record(verdict, count).describe('how many runs came to each'),
});

/** The repetitions of one scenario on one lock, as `--trials` makes them, summed up. */
const trials = z.looseObject({
  scenario: z.string(),
  lock: z.string(),
  count,
  verdicts: z.array(z.tuple([verdict, count])).describe('the most frequent first'),
  asExpected: count,
  expected: z.string(),
  rate: z.looseObject({
    violated: count,
    counted: count.describe('the repetitions that proved something'),
    below: z.exactOptional(
      z
        .number()
        .describe(
          'where none was violated: the rate of violations is below this, with 95 % confidence',
        ),
    ),
  }),
  took: elapsed.describe('milliseconds, the median'),
});

/** The causes of failures, each with the runs that show it. */
const entries = z.array(
  z.looseObject({
    name: z.string().describe('of its bug, or else the id of its problem'),
    title: z.string(),
    advice: sentences,
    difference: z.exactOptional(difference),
    causeUnknown: z.exactOptional(
      z.literal(true).describe('among bugs: these runs failed, and nothing proves a bug'),
    ),
    scenarios: z.array(z.string()),
    runs: z.array(count).describe('indexes into runs, from 0'),
  }),
);

const groups = z.looseObject({ bugs: entries, precautions: entries, limits: entries });

export type SituationOutcome = FailureClass | 'survives' | 'not-tested';

/** How one lock did in one situation. */
const answer = z.looseObject({
  lock: z.string(),
  id: nameOf<string>(SITUATION_IDS.join(', ')),
  question: z.string().describe('in words, after "what if"'),
  outcome: nameOf<SituationOutcome>(`${FAILURE_CLASSES.join(', ')}, survives or not-tested`),
  accepted: z.exactOptional(z.literal(true).describe('every failure was accepted or expected')),
  text: z.string().describe('the answer for people, with the reason if it was not tested'),
  runs: z.array(count).describe('indexes into runs, from 0'),
  skipped: z.array(z.string()).describe('its scenarios that were skipped'),
  roles: z.exactOptional(
    z
      .array(
        z.looseObject({
          role: z.string(),
          question: z.string(),
          outcome: nameOf<SituationOutcome>('as above'),
          text: z.string(),
        }),
      )
      .describe('the answer for each role of an application with workers'),
  ),
});

const skip = z.looseObject({
  scenario: z.string(),
  lock: z.string(),
  reason: z.string(),
  inShort: z.exactOptional(z.string().describe("the reason without the scenario's name")),
  hint: z.exactOptional(z.string().describe('what would let it run')),
  asked: z.exactOptional(asked),
  hasStalled: z.exactOptional(z.literal(true).describe('it was ended during a known stall')),
});

const shard = z.looseObject({
  index: count.describe('from 1'),
  total: count,
  options: texts.describe('the options that affect the results, as typed'),
  runs: z
    .array(
      z.looseObject({
        scenario: z.string(),
        lock: z.string(),
        trial: z.exactOptional(count),
        shard: count.describe('the part that makes it, from 1'),
      }),
    )
    .describe('all runs of the command, in its order'),
});

const indexes = z.array(count).describe('indexes into runs, from 0');

const commandAnswer = z.looseObject({
  exitCode: count.describe('0 exactly if no problem fails or is open'),
  headline: z.string(),
  problems: z
    .array(
      z.looseObject({
        number: count.describe('`report NUMBER` shows it in full'),
        id: z.string().describe('it stays the same from run to run'),
        state: z.enum(PROBLEM_STATES),
        harm,
        exitCode: count,
        cause: z.exactOptional(z.enum(FAILURE_CLASSES).describe('what would fix it')),
        reason: z.exactOptional(z.string().describe('why it is accepted, wholly or in part')),
        title: z.string(),
        effects: sentences.describe('what a user would notice'),
        in: names('the groups, failovers or pairs of requests that show it'),
        runs: indexes,
      }),
    )
    .describe('the worst first'),
  tried: z.array(
    z.looseObject({
      name: z.string().describe('a group, a failover, race, work or lock'),
      role: z.exactOptional(z.string()),
      result: z.enum(['passed', 'troubled', 'untested', 'left-out', 'cut-short']),
      text: z.string(),
      problems: names('the ids of the problems that show in it'),
    }),
  ),
  notes: sentences.describe('how the command has checked, and what it has left out'),
  recheck: z.exactOptional(z.enum(RECHECK_OUTCOMES).describe('the outcome of --recheck')),
});

const schema = z
  .literal(DOCUMENT_VERSION, `this release reads the versions 1 to ${DOCUMENT_VERSION}`)
  .describe(
    'the number of this schema; it grows when a field goes or changes its meaning, and not when one is added',
  );

export const resultSchema = z.looseObject({ schema }).and(runSchema);

/** What the answer of a command needs beside its runs. `last.json` stores it too. */
export const factsSchema = z.object({
  schema,
  skipped: z.array(skip),
  failure: z.exactOptional(z.string().describe('why the command could not make all runs')),
  failureCode: z.exactOptional(count.describe('the exit code of that failure; 4 if absent')),
  isRepeat: z.exactOptional(z.literal(true).describe('--last-failed')),
  isReplay: z.exactOptional(z.literal(true).describe('--replay')),
  baseline: z.exactOptional(z.object({ file: z.string(), entries: z.array(baselineEntry) })),
  answerId: z.exactOptional(z.string().describe('the value for `accept --answer`')),
  occasional: z.exactOptional(
    names('the scenarios that a correct lock of this kind fails only in some runs'),
  ),
  unmeasured: z.exactOptional(names('the limits of --threshold that no run could measure')),
  test: z.exactOptional(
    testFacts
      .extend({ sweep: testFacts.shape.sweep.loose() })
      .loose()
      .describe('of `test`: what it knows beside its runs'),
  ),
});

/** What is read of a report. Its other fields follow from these. */
export const resultsSchema = z.looseObject({
  ...factsSchema.shape,
  version: z.string().describe('of redlock-chaos'),
  runs: z.array(runSchema),
  shard: z.exactOptional(
    shard.describe('of `run --shard`: which part this is, and what the whole command runs'),
  ),
}) satisfies z.ZodType<Runs>;

/** What a report adds for its readers. */
const derivedFields = z.object({
  answer: commandAnswer,
  totals,
  groups: groups.describe('the problems of custom locks, by what would fix them'),
  questions: z.array(answer).describe('the result of each group, for each custom lock'),
  withoutFault: z.exactOptional(
    z
      .array(answer.pick({ lock: true, outcome: true, text: true, runs: true }))
      .describe('the failures of each custom lock that need no fault'),
  ),
  trials: z.array(trials).describe('all runs of one scenario and lock as one'),
  findings: z.exactOptional(
    z.array(testFinding).describe('of `test`: what it has found in the data, the worst first'),
  ),
});

export type DerivedFields = Stored<typeof derivedFields> & { readonly schema: number };

const documentSchema = resultsSchema
  .extend(derivedFields.shape)
  .meta({ title: 'The JSON document of redlock-chaos' });

/** The document's schema as JSON Schema, which is the content of docs/runs.schema.json. */
export const documentJsonSchema = (): object => z.toJSONSchema(documentSchema);
