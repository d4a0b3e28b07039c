/**
 * The zod schemas of our JSON output: the document that `--report json` writes, and the
 * `result.json` of a single run. `merge`, `diff` and `report` validate their input with them, and
 * docs/runs.schema.json is generated from them, so the `describe` texts are public documentation.
 * Most objects allow unknown fields, so that documents of later versions can be read.
 */

import { z } from 'zod';
import { FAILURE_CLASSES, type FailureClass } from '../../judge/verdict/failure-class.ts';
import { type DataFault, STANDALONE_DATABASES } from '../../model/data.ts';
import { codeFrames, codeLocation, difference } from '../../model/duty-schema.ts';
import { FAILOVER_IDS, type FailoverId, type FailoverName } from '../../model/failovers.ts';
import type { BreachName, CheckName, OverlapClass, PrecautionName } from '../../model/failures.ts';
import { HARM_NAMES } from '../../model/harm.ts';
import { HEALTH_RESULTS } from '../../model/health-check.ts';
import { FINDING_LEVELS } from '../../model/occurrence.ts';
import { PROBLEM_STATES } from '../../model/problem.ts';
import { QUESTION_IDS, type QuestionId, SITUATION_IDS } from '../../model/question.ts';
import { RECHECK_OUTCOMES } from '../../model/recheck.ts';
import { RECOVERY_OUTCOMES, UNTRIED_REASONS } from '../../model/recovery.ts';
import type { Witness } from '../../model/service.ts';
import { SUBJECTS, type Subject } from '../../model/subject.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { PRODUCTS, type TopologyKind } from '../../model/topology.ts';
import type { FaultTiming, Onset, RunResult } from '../../model/verdict.ts';
import { WITNESS_NAMES } from '../../model/witness.ts';
import { DOCUMENT_VERSION, type Runs } from '../report.ts';
import { recheckSchema } from './recheck-schema.ts';
import { recordingSchema } from './recording-schema.ts';
import { recoveryActivity, recoveryAdvice, recoveryOverlap, workCount } from './recovery-schema.ts';

/**
 * The schema of a name from a fixed list. It accepts any string, because later versions may add
 * names.
 */
const nameOf = <T extends string>(description: string): z.ZodType<T> =>
  z.string().describe(description) as unknown as z.ZodType<T>;

const verdict = z.enum(['violated', 'unknown', 'inconclusive', 'unavailable', 'holds']);
const count = z.int().nonnegative();
const millis = z.number().nonnegative();
const nanos = z.number().describe('nanoseconds since the run began');
const sentences = z.array(z.string());
const texts = z.record(z.string(), z.string());
const names = (description: string) => z.array(z.string()).readonly().describe(description);

const dataFaults = z.record(
  z.string(),
  z.object({
    trials: count,
    held: count.describe('the trials after which every invariant held'),
    warned: z.exactOptional(
      count.describe('those of them in which the serial check gave a warning'),
    ),
    lost: z.exactOptional(count.describe('those in which a failover lost confirmed work')),
    late: z.exactOptional(
      z
        .object({ trials: count, after: z.number() })
        .describe('those in which confirmed work was not done, and the longest wait for it in ms'),
    ),
    witnesses: z.exactOptional(
      z.array(z.enum(WITNESS_NAMES)).describe('what shows that the trials could have failed'),
    ),
    forgottenKeys: z.exactOptional(
      z.object({
        families: names(
          'the patterns of the keys that a failover forgot, and that no check judged',
        ),
        counters: names('those of them that hold a number which each request moves'),
      }),
    ),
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
    skipped: z.exactOptional(z.string().describe('why this fault was not tried')),
    isMoot: z.exactOptional(z.literal(true).describe('the skipped fault has nothing to test')),
    untried: z.exactOptional(z.string().describe('why it was left out on one of the servers')),
    unfinishedJob: z.exactOptional(
      z.string().describe('why it has no answer: a job was still waiting to be done again'),
    ),
  }),
);

const findingId = z.string().describe('such as race-7f3a; it stays the same from test to test');

const proofLine = z.looseObject({
  at: nanos,
  line: count.describe('its line in history.jsonl'),
  actor: z.string().describe('a contender, a server, or test'),
  node: z.exactOptional(z.string().describe('the server to which a request was sent')),
  text: z.string().describe('the request, or the event'),
  outcome: z.exactOptional(z.string().describe('the reply, and what the request did')),
  decides: z.exactOptional(
    z
      .enum(['read', 'write'])
      .describe('marks the write that does the harm, and the read that led to it'),
  ),
  arrivedAt: z.exactOptional(nanos),
  answeredAt: z.exactOptional(nanos),
});

const alias = z.exactOptional(
  z.string().describe('a second id that also names it, and which other findings may share'),
);

const breach = z.looseObject({
  title: z.exactOptional(
    z.string().describe('the mistake, where the proof names it more closely than `name`'),
  ),
  name: nameOf<BreachName>('such as release:foreign-delete'),
  summary: z.exactOptional(z.string().describe('what happened, in a sentence')),
  advice: z.string().describe('what to change, or empty if no remedy is known to fit'),
  recursUntil: z.exactOptional(
    z.number().describe('the last line of the history that shows the same breach again'),
  ),
  difference: z.exactOptional(difference),
  label: z.exactOptional(
    z.looseObject({
      id: findingId,
      alias,
      title: z.string().describe('what happens to the data'),
      harm: z.exactOptional(
        z.enum(['lost', 'not-done']).describe('of a warning on confirmed work'),
      ),
      isGrave: z.exactOptional(z.literal(true).describe('an effect is lost or doubled')),
      isOnlyTimestamp: z.exactOptional(z.literal(true).describe('only a timestamp goes wrong')),
    }),
  ),
  code: z.exactOptional(codeLocation),
  proof: z.array(proofLine).describe('in the order of time'),
  zero: z.exactOptional(
    z
      .number()
      .describe('the start of the workload in nanoseconds, from which reports count the times'),
  ),
});

const occurrence = z.object({
  id: findingId,
  alias,
  level: z.enum(FINDING_LEVELS),
  pair: z.string().describe('such as "cancel with pay"'),
  fault: z.exactOptional(nameOf<DataFault>('the fault that has shown it; absent for a race')),
  columns: names('the columns, tables and keys that differ, and the invariant that has failed'),
  folder: z.string().describe('the name of the run folder with its evidence'),
  breach,
  notes: names('further sentences, such as why it is only a warning'),
  accepted: z.exactOptional(z.string().describe('the reason, if the baseline accepts it')),
});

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

const failoverId = nameOf<FailoverId>(FAILOVER_IDS.join(', '));

const failoverName = nameOf<FailoverName>('a failover, and perhaps its server: closed-db');

const recoveryResult = z.object({
  failover: failoverId,
  server: z.exactOptional(z.string().describe('the failing server, if the program has several')),
  failingTopology: z.exactOptional(
    nameOf<TopologyKind>('its topology, if the servers of both --on and --data can fail over'),
  ),
  product: z.exactOptional(z.enum(PRODUCTS)),
  limitMillis: z.exactOptional(z.number().describe('--recover-within')),
  isUnused: z.exactOptional(z.literal(true).describe('the work does not use this server')),
  outcome: z
    .enum(RECOVERY_OUTCOMES)
    .describe('stuck is a bug, unprepared a missing precaution, and late a missed limit'),
  waitedMillis: z.exactOptional(
    z.number().describe('how long the test has waited for an instance'),
  ),
  isSlow: z.exactOptional(z.literal(true)),
  remarks: z.exactOptional(
    z
      .array(z.object({ kind: z.string().describe('such as crash'), text: z.string() }))
      .describe('the clauses of text that are no figures'),
  ),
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
          holder: z.exactOptional(z.string()),
          millisLeft: z.exactOptional(z.number().describe('absent if it never expires')),
        }),
      )
      .describe('the locks that the failover left behind, and that kept the requests out'),
  ),
  text: z.string(),
  instances: z.array(
    z.object({
      name: z.string(),
      afterMillis: z.exactOptional(
        z.number().describe('when it worked again, after the new primary was ready'),
      ),
      isStandby: z.exactOptional(z.literal(true)),
      failedRequests: z.exactOptional(z.number()),
      crashes: z.number(),
      crashError: z.exactOptional(z.string()),
      stoppedParts: z.exactOptional(names('the parts of its work that did not come back')),
      stoppedWork: z.exactOptional(z.string().describe('the one that matters most, as a clause')),
      harm: z.exactOptional(
        z.enum(['partly-stuck', 'hanging']).describe('it still does some work'),
      ),
      health: z.exactOptional(
        z
          .object({
            result: z.enum(HEALTH_RESULTS),
            path: z.exactOptional(z.string().describe('absent for the check of a container')),
            failure: z.exactOptional(z.string().describe('a clause, such as "answers 503"')),
            afterMillis: z.exactOptional(z.number().describe('when the test ran it')),
          })
          .describe('what its health check said while it was stuck'),
      ),
      lastError: z.exactOptional(z.string()),
    }),
  ),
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
  clientAdvice: z.exactOptional(z.array(recoveryAdvice)),
});

/** What the command `test` records in addition to its runs. */
const testFactsSchema = z.object({
  required: names('--require: the full names of what must be tested'),
  ignored: names('the names of known bugs, which do not fail the test'),
  isRacesOnly: z.exactOptional(z.literal(true).describe('--races-only: no fault was to be tried')),
  only: z.exactOptional(names('--only: the groups and scenarios that were to be tested')),
  namedKinds: z.exactOptional(
    names('the failovers in --only and --require, such as recovery/demoted'),
  ),
  skippedSituations: z.exactOptional(names('--skip: the groups that were left out')),
  recovery: z.exactOptional(
    z.object({
      planned: z
        .array(failoverName)
        .describe('the failovers to run; one without a run is unfinished'),
      ofAllParts: z.exactOptional(
        z.array(failoverName).describe('the failovers of all parts of --shard'),
      ),
      vanishing: z.exactOptional(
        z.array(failoverName).describe('the failovers that can let the host of a server vanish'),
      ),
      unconfirmed: z.exactOptional(
        z
          .array(
            z.object({
              failover: failoverName,
              why: z.string(),
              isOutOfTime: z.exactOptional(z.literal(true)),
            }),
          )
          .describe('why an invariant that was false after a failover proves no bug'),
      ),
      troubleInChains: z.exactOptional(
        z
          .array(
            z.object({
              failover: failoverName,
              text: z.string(),
              isOnlySlow: z.exactOptional(z.literal(true)),
              folder: z.exactOptional(z.string()),
            }),
          )
          .describe('what went wrong after other failovers on the same processes, but not alone'),
      ),
      recorded: z.exactOptional(
        z.object({
          routes: names('the routes of a recorded client that were repeated during the failovers'),
          leftOut: z.array(z.object({ route: z.string(), why: z.string() })),
        }),
      ),
      untried: z.array(
        z.object({
          failover: failoverName,
          why: z.string(),
          reason: z.enum(UNTRIED_REASONS).describe('failed and out-of-time leave a question open'),
        }),
      ),
    }),
  ),
  recoverWithin: z.exactOptional(z.number().describe('--recover-within, in milliseconds')),
  recheck: z.exactOptional(recheckSchema),
  failsOnWarnings: z.exactOptional(z.literal(true)),
  unfinished: names('the scenarios that have no result, since the test ended early'),
  isOutOfTime: z.boolean(),
  seenAtEnd: z.exactOptional(names('what the unfinished scenarios had seen when the time ran out')),
  timeLimit: z.exactOptional(z.number().describe('the ms of --for; present if they ran out')),
  timeSpent: z.exactOptional(
    z
      .object({
        firstRun: z.exactOptional(
          millis.describe('stands for start and learning if no race began'),
        ),
        start: z.exactOptional(millis.describe('until the instances were ready, with --setup')),
        learning: z.exactOptional(millis.describe('the requests, sent one after the other')),
        lostWrites: z.exactOptional(millis.describe('if their trials came before the races')),
        races: z.exactOptional(millis),
        faults: z.exactOptional(millis),
      })
      .describe('the ms of each phase that has begun; present if the time ran out'),
  ),
  timeNeeded: z.exactOptional(
    z
      .object({
        millis: millis.describe('for the whole test, at the measured pace'),
        isAtLeast: z.exactOptional(z.literal(true).describe('some faults were not planned yet')),
      })
      .describe('present if the time ran out after the test had measured its pace'),
  ),
  refusedCommands: z.exactOptional(
    z.string().describe('a warning, if Redis has kept refusing commands of the program'),
  ),
  refusedAddresses: z.exactOptional(
    z
      .array(
        z.object({
          address: z.string().describe('a host with or without its port, or a Unix socket'),
          by: z.string().describe('the command that tried it first, such as `--setup`'),
          variables: z.array(z.string()).describe("the project's variables that hold it"),
        }),
      )
      .describe('the first 20 addresses outside the test that were refused'),
  ),
  changedFiles: z.exactOptional(
    z
      .object({
        folder: z.string().describe('where their changed versions are saved'),
        count: z.number(),
        examples: z.array(z.string()).describe('the paths of the first few'),
      })
      .describe("the existing files that the commands have changed in the test's copy"),
  ),
  endedBy: z.exactOptional(z.string().describe('the first run, if its failure has ended the test')),
  data: z.exactOptional(
    z
      .object({
        requests: count.describe(
          'the queries of one request; 0 if the invariants were only checked after each scenario',
        ),
        faults: dataFaults,
        roles: z.exactOptional(
          z
            .array(
              z.object({
                name: z.string(),
                isWorker: z.exactOptional(z.literal(true)),
                faults: dataFaults,
              }),
            )
            .describe('the trials that aim at each role; present if the application has workers'),
        ),
        pairs: z.exactOptional(
          z
            .object({
              requests: count,
              raced: count.describe('pairs whose races have an answer'),
              unfinished: z.exactOptional(names('pairs whose races lack an answer')),
              skipped: count.describe('pairs that share no table or key that one of them changes'),
            })
            .describe('present with several requests'),
        ),
        serial: z.exactOptional(
          z
            .object({
              columns: names('their values differ even between equal serial orders'),
              tablesOfJobs: names('the rows that background jobs write to them were left out'),
              servers: names('their data was not compared'),
              unjudged: names('a sentence for each pair of requests that could not be judged'),
              keys: z.exactOptional(names('the patterns of the changed keys that were left out')),
              databases: z.exactOptional(names('the further databases that could not be read')),
              uncompared: z.exactOptional(names('the requests of which no write was compared')),
              changed: recheckSchema.shape.changed,
              changedTwice: recheckSchema.shape.changedTwice,
              withoutData: z.exactOptional(
                names('those of them that were not seen to change any data'),
              ),
            })
            .describe('present if the serial check is on'),
        ),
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
          z
            .number()
            .describe("ms for which requests were delayed, to pass the application's timeouts"),
        ),
        occurrences: z.exactOptional(
          z.array(occurrence).describe('each finding in each of its pairs'),
        ),
        searched: z.exactOptional(
          z.object({
            race: names('the pairs whose races were all tried'),
            fault: names('those whose faults were too'),
          }),
        ),
        seenOnce: z.exactOptional(
          z
            .array(
              z.object({
                trial: z.string(),
                output: z.string(),
                isSerial: z.exactOptional(z.literal(true)),
                requests: z.exactOptional(z.array(z.string())),
                why: z.string(),
                folder: z.string(),
              }),
            )
            .describe(
              'failures of an invariant that no repeat has confirmed, each with the run folder of its evidence',
            ),
        ),
        warnings: z.exactOptional(
          names('remarks on the invariants or the application, which fail nothing'),
        ),
        doubt: z.exactOptional(
          z.string().describe('why the last trial without an answer has none'),
        ),
        recording: z.exactOptional(recordingSchema),
        claimKeptFor: z.exactOptional(
          z.number().describe("ms for which no other instance took over a killed one's claim"),
        ),
        withoutLock: z.exactOptional(z.string().describe('why no scenario ran')),
        lockError: z.exactOptional(z.string().describe('why the test could not follow the lock')),
      })
      .describe('present with an invariant or the serial check'),
  ),
  sweep: z.object({
    requests: count,
    leftOut: z.exactOptional(
      count.describe('further requests, which got no faults since a phase has at most eight'),
    ),
    trials: count,
    tried: count,
    slowest: z.exactOptional(
      z
        .object({ millis: z.number(), text: z.string() })
        .describe('the slowest recovery, if the lock missed a deadline and then came back'),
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
}) satisfies z.ZodType<TestFacts>;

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
  took: millis.describe('milliseconds'),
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
  took: millis.describe('milliseconds, the median'),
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
    testFactsSchema
      .extend({ sweep: testFactsSchema.shape.sweep.loose() })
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

/** Makes a parsed type readonly, and removes the unknown fields that its loose objects allow. */
type Known<T> = T extends readonly unknown[]
  ? { readonly [Index in keyof T]: Known<T[Index]> }
  : { readonly [Key in keyof T as string extends Key ? never : Key]: Known<T[Key]> };

export type DerivedFields = Known<z.output<typeof derivedFields>> & { readonly schema: number };

const documentSchema = resultsSchema
  .extend(derivedFields.shape)
  .meta({ title: 'The JSON document of redlock-chaos' });

/** The document's schema as JSON Schema, which is the content of docs/runs.schema.json. */
export const documentJsonSchema = (): object => z.toJSONSchema(documentSchema);
