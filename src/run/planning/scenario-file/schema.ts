/**
 * The zod schema of a scenario file. The descriptions here are what editors show to users, because
 * docs/scenario.schema.json is generated from this file.
 */

import { z } from 'zod';
import { FAULTS } from '../../../faults/catalogue.ts';
import { expectationSchema } from '../../../model/expectation-schema.ts';
import { FAILOVER_IDS } from '../../../model/failovers.ts';
import {
  BREACH_NAMES,
  CHECK_NAMES,
  checkOf,
  isSafetyCheck,
  OVERLAP_CLASSES,
} from '../../../model/failures.ts';
import { parseExpect } from '../../../model/parse-expect.ts';
import {
  ASKER_NAME,
  LOCK_FEATURES,
  LOCK_KINDS,
  MOST_ASKERS,
  MOST_CONTENDERS,
  TRIGGER_EVENTS,
} from '../../../model/scenario.ts';
import { contractSchema } from '../../../model/stored/contract.ts';
import { timeSchema } from '../../../model/time-schema.ts';
import {
  ARRANGEMENTS,
  FAILING_TOPOLOGIES,
  TOPOLOGY_KINDS,
  type TopologyKind,
} from '../../../model/topology.ts';
import { trialForm } from './trial-schema.ts';

const time = timeSchema(z.number().nonnegative());
const range = z
  .tuple([time, time])
  .refine(([least, most]) => least <= most, 'the first number is greater than the second')
  .describe('Minimum and maximum. Each duration is drawn from the seed.');
const names = z.array(z.string());
const contender = z.string().regex(ASKER_NAME, 'contenders are called c1, c2, …');
const contenders = z.array(contender);
const setting = z.union([z.string(), z.number(), z.boolean()]);
const lockOptions = z.record(z.string(), setting.transform(String));
/** redis.conf knows `yes` and `no`, and neither `true` nor `false`. */
const redisSettings = z.record(
  z.string(),
  setting.transform((value) => {
    if (typeof value !== 'boolean') return String(value);
    return value ? 'yes' : 'no';
  }),
);

/**
 * The short forms of `expect`. `violated` may be narrowed to a check, to a class of overlap between
 * holders, or to a breach of safety.
 */
const EXPECTATIONS = [
  'holds',
  'violated',
  ...CHECK_NAMES.map((check) => `violated:${check}` as const),
  ...OVERLAP_CLASSES.map((overlap) => `violated:mutual-exclusion:${overlap}` as const),
  ...BREACH_NAMES.filter((name) => isSafetyCheck(checkOf(name))).map(
    (name) => `violated:${name}` as const,
  ),
  'unavailable',
  'any',
] as const;
const expectation = z
  .union([
    z.enum(EXPECTATIONS).transform((text) => parseExpect(text)),
    expectationSchema(z.strictObject),
  ])
  .meta({ id: 'expectation' });

const extend = z.strictObject({
  every: time.describe('The time from one extension to the next.'),
  onRefusal: z
    .enum(['leave', 'stay'])
    .describe('What the holder does when an extension is refused: leave, or keep working.'),
});
const behaviour = z.strictObject({
  hold: range.optional(),
  think: range.optional(),
  retry: range.optional(),
  attempts: z
    .number()
    .int()
    .positive()
    .optional()
    .describe('The number of attempts that it makes before the recovery.'),
  extend: extend.optional(),
  shared: z.literal(true).optional().describe('It is a reader of a read-write lock.'),
  otherName: z.literal(true).optional().describe('It takes a lock of another name.'),
  timer: time
    .optional()
    .describe('With a period: it attempts once in each, this long after its start.'),
  connects: z.literal('late').optional().describe('Its lock connects only when a step lets it in.'),
  onlySubmits: z
    .literal(true)
    .optional()
    .describe('Of an application: only its --load runs, and its program is not started.'),
  askers: z
    .number()
    .int()
    .positive()
    .max(MOST_ASKERS)
    .optional()
    .describe(
      'How many of its threads or tasks ask for the lock. The second of c1 is called c1/2.',
    ),
});
const workload = z.strictObject({
  contenders: z
    .number()
    .int()
    .positive()
    .max(MOST_CONTENDERS)
    .default(3)
    .describe('How many processes compete for the lock. They are called c1, c2, …'),
  cold: z
    .literal(true)
    .optional()
    .describe('Contenders do not take a custom lock once before the run.'),
  resource: z.string().optional().describe('What is locked. Default: orders.'),
  ttl: timeSchema(z.number().int().positive())
    .optional()
    .describe('The requested lease. Default: 2s, or 10s where another server can take over.'),
  fenced: z.literal(true).optional().describe('The resource checks fencing tokens.'),
  hold: range.prefault([20, 40]).describe('The time in the critical section: minimum and maximum.'),
  think: range
    .prefault([5, 20])
    .describe('The time from a release to the next attempt: minimum and maximum.'),
  retry: range
    .prefault([10, 30])
    .describe('The time from a refusal to the next attempt: minimum and maximum.'),
  extend: extend.optional().describe('Holders extend their lease.'),
  roles: z.record(contender, behaviour).optional().describe('Settings of individual contenders.'),
  contract: contractSchema
    .strict()
    .optional()
    .describe('What the lock promises. With it, the story is not adapted to that promise.'),
  companions: contenders
    .optional()
    .describe(
      'Waiting contenders that take the other permits while the holder of a step is inside.',
    ),
  waiting: contenders
    .optional()
    .describe('Contenders that make no attempt until a step lets them.'),
});

const nodes = z.union([z.string(), names]);
const trigger = z
  .discriminatedUnion('on', [
    z
      .strictObject({
        on: z.literal('previous'),
        plus: z
          .union([time, z.enum(['ttl', 'renewal'])])
          .optional()
          .describe('A delay, one lease (ttl), or until a renewal is overdue (renewal).'),
      })
      .describe('When the previous step is proved.'),
    z
      .strictObject({
        on: z.literal('event'),
        type: z.enum(TRIGGER_EVENTS).describe('The type of the line. done: ok, fail or info.'),
        f: z
          .enum(['acquire', 'extend', 'release', 'read', 'write'])
          .optional()
          .describe('The operation of an invoke, ok, fail, info or done line. Default: acquire.'),
        by: contender.optional().describe('Only lines of this contender.'),
        key: z.string().optional().describe('Only lines about this lock.'),
        held: z
          .literal(true)
          .optional()
          .describe("Only lines of other contenders about the holder's lock."),
        count: z
          .number()
          .int()
          .positive()
          .optional()
          .describe('The count-th such line. Default: 1.'),
      })
      .describe(
        'When a contender writes a line into the history, such as enter: it has got the lock.',
      ),
    z
      .strictObject({
        on: z.literal('gate'),
        gate: z.literal('acquire'),
        after: z.number().int().nonnegative().describe('So many exits.'),
      })
      .describe('When the lock is free, and all contenders wait before their next attempt.'),
    z
      .strictObject({ on: z.literal('key'), nodes, state: z.enum(['present', 'absent']) })
      .describe("When the lock's key is on all of these nodes, or on none of them."),
    z
      .strictObject({ on: z.literal('time'), at: time })
      .describe('A fixed time after the contenders began to compete.'),
    z
      .strictObject({ on: z.literal('period'), before: time })
      .describe('A fixed time before the next period of --once-per begins.'),
    z
      .strictObject({
        on: z.literal('session'),
        plus: time.describe('The time beyond the session.'),
        atLeast: time.optional().describe('The shortest wait.'),
      })
      .describe(
        'After the previous step, as long as the longest session on etcd, ZooKeeper or Consul lasts.',
      ),
    z
      .strictObject({ on: z.literal('chance'), between: range })
      .describe('A random time after the previous step, drawn from the seed.'),
  ])
  .meta({ id: 'when' });

const detain = z.strictObject({
  gate: z.literal('exit'),
  until: z
    .union([
      z.enum(['another-exit', 'done', 'end', 'time-up']),
      z
        .string()
        .regex(
          /^exit of c[1-9]\d*(?:\/[2-9])?$/,
          'expected another-exit, exit of c2, done, end or time-up',
        ),
    ])
    .describe(
      'Until another contender has left (another-exit), a certain one has (exit of c2), this step is done, all steps and their `for` are over (end), or all of atMost has passed (time-up).',
    ),
  atMost: time.describe('The longest wait. Keep it below the lease, or the holder overruns it.'),
});

/** A step has exactly one of these keys. */
const ACTIONS = ['inject', 'await', 'heal', 'let', 'keep', 'trial'] as const;

const recovery = z.strictObject({
  grants: z
    .number()
    .int()
    .nonnegative()
    .describe(
      'The number of grants that must follow the healing. 0 for work that does not come again.',
    ),
  within: time.describe('The time in which they must come.'),
  unhealed: z.literal(true).optional().describe('The grants must come while the faults last.'),
  mayBeLate: z
    .literal(true)
    .optional()
    .describe('A lock of your own that misses a time limit gets 30 s more, and is then only slow.'),
  failover: z
    .enum(FAILOVER_IDS)
    .optional()
    .describe('Set by `test` in a run that only asks whether each instance works again.'),
  server: z.string().optional().describe('Set by `test`: the server that `failover` hits.'),
  failingTopology: z
    .enum(FAILING_TOPOLOGIES)
    .optional()
    .describe('Set by `test`: the topology of that server, if the program has two that fail over.'),
  limit: time.optional().describe('Set by `test`: the value of `--recover-within`.'),
  period: time.optional().describe('Set by `test`: the value of `--once-per`.'),
});
const coverage = z.strictObject({
  faultsMeetLiveLock: z
    .union([z.boolean(), names])
    .describe(
      'Which faults must meet a running lease, or the run is inconclusive: all (true), those of some steps, or none (false).',
    ),
});
const servers = z.strictObject({
  independent: z
    .number()
    .int()
    .min(1)
    .max(5)
    .optional()
    .describe('The number of independent Redis servers.'),
  redis: redisSettings
    .optional()
    .describe(
      'Settings of every Redis that keeps the lock, as in redis.conf, such as appendonly: yes.',
    ),
  nodes: z
    .record(z.string(), redisSettings)
    .optional()
    .describe('Settings of individual servers, by their names.'),
  sentinel: z
    .record(z.string(), time)
    .optional()
    .describe('Periods of the sentinels, as SENTINEL DEBUG names them.'),
  synchronous: z
    .literal(true)
    .optional()
    .describe('PostgreSQL confirms a commit only when its standby has it.'),
  promoteAfter: time
    .optional()
    .describe(
      'How long a Redis primary is down before its failover begins. Default: 1s on Sentinel and Cluster, and 2s on a managed Redis.',
    ),
});

export const faultSchema = z.discriminatedUnion(
  'kind',
  FAULTS.map(({ parameters }) => parameters) as unknown as [
    z.ZodObject<{ kind: z.ZodLiteral<string> }>,
  ],
);

/**
 * The schemas of a fault and of a lock's name, which differ between two uses. The JSON Schema for
 * editors has them in full. When a file is loaded they accept anything, since check-scenario.ts and
 * wrong-names.ts give better messages.
 */
interface PluggableSchemas {
  readonly fault: z.ZodType<object>;
  readonly lock: z.ZodType<string, string>;
}

const buildSchemas = ({ fault, lock }: PluggableSchemas) => {
  const step = z
    .strictObject({
      name: z
        .string()
        .optional()
        .describe('What reports and other steps call it. Default: step-1, step-2, …'),
      when: trigger
        .optional()
        .describe(
          'The trigger. Default: for the first step, when a contender enters; for later steps, when the previous step is proved.',
        ),
      detain: detain.optional().describe('Keeps the holder in the critical section.'),
      limit: time
        .optional()
        .describe('How long to wait for the trigger, and again for the proof. Default: 10s.'),
      atLatest: time
        .optional()
        .describe('The step begins after this time, even if its event has not come.'),
      landsWithin: time
        .optional()
        .describe(
          'The fault must land within this time of its event, or after the request that led to an enter. Otherwise the run proves nothing.',
        ),
      losesKey: z
        .literal(true)
        .optional()
        .describe(
          "The servers that this step heals must come back without the lock's key. Otherwise the run proves nothing.",
        ),
      leftOut: z
        .string()
        .optional()
        .describe('The reason to skip the run if the trigger does not come.'),
      refusable: z
        .literal(true)
        .optional()
        .describe('If the lock refuses every contender, the story goes on without a holder.'),
      shard: z
        .number()
        .int()
        .positive()
        .optional()
        .describe(
          'On Redis Cluster, the step is about this one of the shards in use, of which 1 is the busiest. It is skipped if fewer are in use.',
        ),
      inject: fault.optional().describe('Breaks something.'),
      for: z
        .union([time, z.literal('ttl')])
        .optional()
        .describe(
          'Heals the fault after this time, or after one lease (ttl), while later steps go on.',
        ),
      await: z
        .enum(['promotion', 'demotion', 'primary'])
        .optional()
        .describe(
          'Waits until another server is the primary or leader (promotion), until the old one follows it (demotion), or until the old or a new one works (primary).',
        ),
      heal: names.optional().describe('Heals the faults of earlier steps, by their names.'),
      let: contenders
        .optional()
        .describe('Lets contenders make attempts. An empty list only waits for the trigger.'),
      keep: contenders.optional().describe('Keeps contenders from making attempts.'),
      trial: trialForm(fault)
        .optional()
        .describe(
          "Injects a fault at one of c1's requests, and then checks that the lock still works.",
        ),
    })
    .refine(
      (value) => ACTIONS.filter((action) => value[action] !== undefined).length === 1,
      'a step does one thing: inject, await, heal, let, keep or trial',
    )
    .refine(
      ({ landsWithin, inject, when }) =>
        landsWithin === undefined || (inject !== undefined && when?.on === 'event'),
      'landsWithin is for a step that injects a fault at an event: it needs inject, and when: { on: event, … }',
    )
    .refine(
      ({ losesKey, heal }) => losesKey === undefined || heal !== undefined,
      'losesKey is for a step that heals a fault: it needs heal',
    )
    .meta({ id: 'step', oneOf: ACTIONS.map((action) => ({ required: [action] })) });

  const story = z
    .strictObject({
      needs: z
        .array(z.enum(LOCK_FEATURES))
        .optional()
        .describe(
          'Features that not every lock has. The story is skipped for a custom lock that lacks them.',
        ),
      servers: servers.optional().describe('What differs from the usual servers.'),
      options: lockOptions
        .optional()
        .describe('Lock options. A lock ignores the ones that it does not have.'),
      workload: workload.prefault({}).describe('What the contenders do.'),
      steps: z.array(step).prefault([]).describe('What happens, and when.'),
      inTurn: z
        .literal(true)
        .optional()
        .describe(
          'Repeats the steps for each server of your own. In `nodes` it is "this server", and the rest are "the others".',
        ),
      random: z
        .strictObject({
          faults: z.array(fault).min(1),
          times: z.number().int().positive().describe('How many faults.'),
          every: range.describe(
            'The time from the healing of one to the next: minimum and maximum.',
          ),
          for: range.describe('How long each lasts: minimum and maximum.'),
        })
        .optional()
        .describe('Draws faults from the seed, one at a time.'),
      recovery: recovery
        .optional()
        .describe(
          'How the lock must be seen to work again. Default: 3 grants within a lease and 20 s.',
        ),
      coverage: coverage.default({ faultsMeetLiveLock: true }).describe('What makes a run count.'),
      expect: expectation.describe(
        'The expected result: holds, violated:mutual-exclusion, unavailable or any.',
      ),
      expectOf: z
        .partialRecord(z.enum(LOCK_KINDS), expectation)
        .optional()
        .describe('The expected result by kind of lock, where it differs.'),
      thresholds: names
        .optional()
        .describe('Limits on what is measured, such as "wait.p99 < 500 ms" or "success > 20 %".'),
    })
    .meta({ id: 'story' });

  const stories = Object.fromEntries(
    TOPOLOGY_KINDS.map((kind) => [
      kind,
      story.optional().describe(`What happens on ${ARRANGEMENTS[kind].words}.`),
    ]),
  ) as Record<TopologyKind, z.ZodOptional<typeof story>>;

  const scenario = z.strictObject({
    $schema: z.string().optional().describe('The address of this schema, for editors.'),
    name: z
      .string()
      .regex(/^[a-z0-9][a-z0-9-]*$/, 'small letters, digits and dashes')
      .describe('Lower-case letters, digits and dashes.'),
    sentence: z
      .string()
      .default('A scenario of your own.')
      .describe('What happens, in one sentence.'),
    story: z.string().default('').describe('What happens, in a few sentences.'),
    sources: names.default([]).describe('Addresses of papers, articles or issues.'),
    locks: z
      .array(lock)
      .optional()
      .describe(
        'The locks to run where the command names none. Default: one for each kind of servers.',
      ),
    stories: z.strictObject(stories).describe('What happens on each kind of servers.'),
    expect: z
      .partialRecord(lock, expectation)
      .optional()
      .describe("The expected result by name of lock, where it differs from the story's."),
    broken: z
      .array(z.strictObject({ lock, expect: expectation }))
      .default([])
      .describe('Locks with a known bug, which the scenario must catch.'),
  });
  return { scenario, story, step };
};

/**
 * Turns a fault's times into milliseconds, for the code that reads them before the fault is aimed.
 * It adds no defaults, so that a stored scenario has only the keys that were written.
 */
const withTimesInMillis = (fault: Record<string, unknown>): object => {
  const parsed: Record<string, unknown> = faultSchema.safeParse(fault).data ?? fault;
  return Object.fromEntries(Object.keys(fault).map((key) => [key, parsed[key]]));
};

const { scenario, story, step } = buildSchemas({
  fault: z.looseObject({}).transform(withTimesInMillis),
  lock: z.string(),
});
export const scenarioSchema = scenario;
export type ParsedScenario = z.output<typeof scenario>;
export type ParsedStory = z.output<typeof story>;

export const scenarioSchemaWith = (forms: PluggableSchemas): z.ZodType =>
  buildSchemas(forms).scenario;

/**
 * For the hint about a misplaced key. If a key is valid in several places, the first one is named.
 */
const KEY_LOCATIONS: readonly (readonly [where: string, keys: readonly string[]])[] = [
  ['in a step, beside `inject`', ['for']],
  ['in a step, beside `when`', Object.keys(step.shape).filter((key) => key !== 'name')],
  ['in `inject`, beside `kind`', ['nodes', 'from', 'contender', 'direction']],
  ['in `workload`', Object.keys(workload.shape)],
  ['in `recovery`', Object.keys(recovery.shape)],
  ['in `coverage`', Object.keys(coverage.shape)],
  ['under `stories`', TOPOLOGY_KINDS],
  ['in a story, beside `steps`', Object.keys(story.shape)],
  ['at the top of the file', Object.keys(scenario.shape)],
];

/** Where in a scenario such a key is known, in words. */
export const keyLocationOf = (key: string): string | undefined =>
  KEY_LOCATIONS.find(([, keys]) => keys.includes(key))?.[0];
