/**
 * Checks that a parsed line of a history is a valid event. The file may be damaged or come from
 * another tool, so every field that the judge relies on must have its type. Unknown fields are
 * allowed. model/event.ts explains what the fields mean.
 *
 * The checks run for every line, so they are small predicates that combine, as in
 * `fields({ key: text })`. Only rare and large values, such as the `begin` line, use zod.
 */

import { z } from 'zod';
import { LAYER_IDS } from '../model/clients/layers.ts';
import { contractSchema } from '../model/contract-schema.ts';
import { CHANGES, ERROR_KINDS, TOPICS } from '../model/conversation.ts';
import { DATA_FAULT_NAMES, KEPT_OUT, VERIFY_MOMENTS, VERIFY_RESULTS } from '../model/data.ts';
import { callProfileSchema, raceCauseSchema } from '../model/data-schema.ts';
import { DELIVERIES } from '../model/delivery.ts';
import {
  type Body,
  HISTORY_VERSION,
  type HistoryEvent,
  MILESTONES,
  ROLL_CALL_ASPECTS,
  ROLL_CALL_STEPS,
  SIGNS_OF_WORK,
} from '../model/event.ts';
import { expectationSchema, referenceSchema } from '../model/expectation-schema.ts';
import { FAILOVER_IDS } from '../model/failovers.ts';
import { foundLockSchema } from '../model/found-lock-schema.ts';
import { INTERRUPTION_HARMS } from '../model/interrupted-writes.ts';
import { JOB_TRIALS } from '../model/job-trials.ts';
import { LOST_WRITE_HARMS } from '../model/lost-writes.ts';
import { LOCKING_METHODS, QUERY_USES } from '../model/query-traits.ts';
import { QUESTION_IDS } from '../model/question.ts';
import { CONTROL_RESULTS } from '../model/recovery.ts';
import { WITNESSES } from '../model/service.ts';
import { codeLocation } from '../model/stored/code-location.ts';
import { difference } from '../model/stored/difference.ts';
import { UNCOUNTED_REASONS } from '../model/stored/work-count.ts';
import { isThreshold } from '../model/threshold.ts';
import { FAILING_TOPOLOGIES, PRODUCTS } from '../model/topology.ts';
import { WITNESS_NAMES } from '../model/witness.ts';

type FieldTest = (value: unknown) => boolean;
type FieldTests = Readonly<Record<string, FieldTest>>;

const text: FieldTest = (value) => typeof value === 'string';
const number: FieldTest = (value) => typeof value === 'number' && Number.isFinite(value);
const count: FieldTest = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isTrue: FieldTest = (value) => value === true;
const object: FieldTest = (value) =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const list =
  (each: FieldTest): FieldTest =>
  (value) =>
    Array.isArray(value) && value.every(each);
const optional =
  (test: FieldTest): FieldTest =>
  (value) =>
    value === undefined || test(value);
const oneOf =
  (...words: readonly string[]): FieldTest =>
  (value) =>
    words.includes(value as string);
const fields =
  (tests: FieldTests): FieldTest =>
  (value) => {
    if (!object(value)) return false;
    for (const name in tests) {
      if (!tests[name]?.((value as Record<string, unknown>)[name])) return false;
    }
    return true;
  };
/** An object with any keys, all of whose values pass the test. */
const values =
  (each: FieldTest): FieldTest =>
  (value) =>
    object(value) && Object.values(value as object).every(each);
const matches =
  (schema: z.ZodType): FieldTest =>
  (value) =>
    schema.safeParse(value).success;

const answers = optional(
  list(
    fields({
      node: text,
      said: oneOf('granted', 'refused', '1', '0', 'timeout', 'error', 'unsent'),
      at: number,
    }),
  ),
);
const fencing = optional((value) => typeof value === 'string' && /^\d+$/.test(value));
const operation = {
  op: count,
  f: oneOf('acquire', 'extend', 'release', 'read', 'write'),
  key: text,
};

const onConnection = { by: text, node: text, connection: count };

const begin = z.object({
  version: z.literal(HISTORY_VERSION),
  scenario: z.string(),
  lock: z.string(),
  topology: z.string(),
  deciding: z.object({
    grants: z.enum(['one', 'majority']),
    needs: z.enum(['one', 'primary', 'majority']),
  }),
  infra: z.string(),
  seed: z.string(),
  asked: z
    .object({
      question: z.enum(QUESTION_IDS),
      mild: z.literal(true).optional(),
      worker: z.string().optional(),
    })
    .optional(),
  failover: z.enum(FAILOVER_IDS).optional(),
  failingServer: z.string().optional(),
  failingTopology: z.enum(FAILING_TOPOLOGIES).optional(),
  recoverWithin: z.number().optional(),
  keys: z.array(z.string()),
  otherKeys: z.array(z.string()).optional(),
  contract: contractSchema.optional(),
  ttl: z.number().positive().optional(),
  session: z.number().positive().optional(),
  lockDelay: z.number().nonnegative().optional(),
  notFound: z.literal(true).optional(),
  endsWithConnection: z.literal(true).optional(),
  unseen: z.literal(true).optional(),
  renewed: z.literal(true).optional(),
  fenced: z.literal(true).optional(),
  stores: z.enum(['commit', 'compare']).optional(),
  staysWhenFree: z.literal(true).optional(),
  contenders: z.array(z.string()),
  work: z.literal(true).optional(),
  lockPer: z.enum(['key', 'job']).optional(),
  witness: z.enum(WITNESSES).optional(),
  application: z
    .object({
      interval: z.number().nonnegative(),
      backOff: z.number().nonnegative().optional(),
      isLeaseSeen: z.literal(true).optional(),
      hangsUpAfter: z.number().optional(),
      leads: z.literal(true).optional(),
      unkept: z.literal(true).optional(),
    })
    .optional(),
  jobs: z
    .object({
      promise: z.enum(DELIVERIES).optional(),
      deadline: z.number().positive(),
      trial: z.enum(JOB_TRIALS).optional(),
    })
    .optional(),
  foundLock: foundLockSchema.optional(),
  data: z
    .object({
      trials: z.literal(true).optional(),
      isApart: z.literal(true).optional(),
      roles: z.array(z.string()).optional(),
    })
    .optional(),
  unwatched: z.literal(true).optional(),
  isOwnScenario: z.literal(true).optional(),
  allGaps: z.literal(true).optional(),
  longWork: z.literal(true).optional(),
  overtime: z.number().optional(),
  askedTtl: z.number().positive().optional(),
  nodes: z.array(z.string()),
  expectation: expectationSchema(z.object),
  reference: referenceSchema.optional(),
  thresholds: z.array(z.string().refine(isThreshold)),
  coverage: z.object({ faultsMeetLiveLock: z.union([z.boolean(), z.array(z.string())]) }),
});

const BODIES: Readonly<Record<Body['type'], FieldTest>> = {
  begin: matches(begin),
  invoke: fields({
    ...operation,
    token: optional(text),
    shared: optional(isTrue),
    seen: optional(isTrue),
    reported: optional(isTrue),
    value: optional(text),
    basis: optional(text),
  }),
  ok: fields({
    ...operation,
    token: optional(text),
    start: optional(number),
    until: optional(number),
    fencing,
    answers,
    value: optional(text),
    replaced: optional(text),
  }),
  fail: fields({ ...operation, reason: text, answers, waits: optional(isTrue) }),
  info: fields({
    ...operation,
    reason: text,
    since: optional(number),
    cancelled: optional(isTrue),
    answers,
  }),
  enter: fields({
    op: count,
    key: text,
    program: optional(isTrue),
    shared: optional(isTrue),
    permits: optional(count),
    idempotency: optional(text),
    fencing,
    since: optional(number),
  }),
  exit: fields({
    op: count,
    key: text,
    left: optional(isTrue),
    lost: optional(isTrue),
    rejected: optional(oneOf('failed', 'fenced')),
    unanswered: optional(isTrue),
    leaseEnd: optional(number),
    since: optional(number),
  }),
  inside: fields({ op: count, key: text }),
  kept: fields({ op: count, key: text }),
  'late-report': fields({ key: text, said: oneOf('lost', 'renewed') }),
  discovery: fields({}),
  launch: fields({}),
  submit: fields({ job: text }),
  offer: fields({ job: text, state: oneOf('begun', 'failed') }),
  rerun: fields({ code: optional(count) }),
  printed: fields({ instance: text, text }),
  standstill: fields({
    from: number,
    sign: oneOf(...SIGNS_OF_WORK),
    printed: optional(fields({ line: text, times: count })),
  }),
  cancel: fields({ f: oneOf('acquire', 'release'), key: text }),
  gate: fields({
    gate: oneOf('acquire', 'exit'),
    state: oneOf('waiting', 'passed'),
    early: optional(isTrue),
  }),
  gap: fields({ from: number, to: number, cpu: number, program: optional(isTrue) }),
  started: fields({ pid: count }),
  stopped: fields({ pid: count }),
  error: fields({ message: text, programEnd: optional(fields({ code: optional(count) })) }),
  kill: fields({ contender: text, of: count, reason: text }),
  death: fields({ contender: text, of: count }),
  fault: fields({
    step: text,
    phase: oneOf('inject', 'proved', 'unproved', 'heal', 'healed', 'unhealed'),
    fault: text,
    targets: list(text),
    nodes: list(text),
    detail: text,
    meantFor: optional(number),
    direction: optional(oneOf('upstream', 'downstream', 'both')),
  }),
  milestone: fields({
    step: text,
    what: oneOf(...MILESTONES),
    replaces: optional(text),
    node: optional(text),
    detail: text,
  }),
  overtime: fields({}),
  'roll-call': fields({
    step: oneOf(...ROLL_CALL_STEPS),
    instances: list(text),
    why: optional(text),
    isUnused: optional(isTrue),
    afterFailover: optional(isTrue),
    partPeriod: optional(number),
    unwatched: optional(list(oneOf(...ROLL_CALL_ASPECTS))),
    control: optional(
      fields({
        request: text,
        reply: text,
        result: oneOf(...CONTROL_RESULTS),
        needsServer: optional(isTrue),
      }),
    ),
    locks: optional(list(fields({ key: text, millisLeft: optional(number) }))),
  }),
  load: fields({
    instance: text,
    number: count,
    request: text,
    from: number,
    outcome: oneOf('accepted', 'refused', 'unknown'),
    reply: text,
    isIndirect: optional(isTrue),
    isCutOff: optional(isTrue),
  }),
  health: fields({
    instance: text,
    path: optional(text),
    failure: optional(text),
    isRetry: optional(isTrue),
  }),
  count: fields({
    work: (value) =>
      fields({
        kind: oneOf('uncounted'),
        why: text,
        reason: optional(oneOf(...UNCOUNTED_REASONS)),
      })(value) ||
      fields({
        kind: oneOf('counted'),
        sent: count,
        confirmed: count,
        measures: (measures) =>
          list(fields({ name: text, stored: number }))(measures) && (measures as []).length > 0,
        tables: optional(list(text)),
        example: optional(
          fields({
            request: text,
            parts: list(fields({ table: text, stored: count, usual: count })),
          }),
        ),
      })(value),
    requests: count,
    falseInvariant: optional(
      fields({ invariant: text, output: text, source: optional(oneOf('count', 'confirmation')) }),
    ),
    waited: optional(number),
  }),
  dependencies: fields({
    instance: text,
    clients: list(fields({ name: text, product: text, file: text })),
    project: optional(
      fields({
        clientsInCode: list(text),
        usesAsyncio: optional(isTrue),
        versions: values(text),
        urlVariables: list(fields({ name: text, product: text })),
        cacheSettings: optional(text),
        databaseSettings: optional(text),
        celerySettings: optional(text),
      }),
    ),
  }),
  ephemeral: fields({ keys: list(fields({ family: text, session: text, since: number })) }),
  observed: fields({
    on: text,
    key: text,
    from: number,
    nodes: values(
      (value) =>
        value === null ||
        fields({ value: text, pttl: optional(number) })(value) ||
        fields({ error: text })(value),
    ),
    deadInQueue: optional(list(fields({ contender: text, node: text, entry: text }))),
  }),
  clock: fields({ by: number }),
  connection: fields({ ...onConnection, state: oneOf('open', 'closed') }),
  request: fields({
    ...onConnection,
    id: count,
    topic: oneOf(...TOPICS),
    text,
    shape: text,
    keys: optional(list(text)),
    tables: optional(list(text)),
    families: optional(list(number)),
    product: optional(oneOf(...PRODUCTS)),
    traits: optional(
      fields({
        use: oneOf(...QUERY_USES),
        verb: text,
        target: optional(text),
        reads: optional(list(text)),
        writes: optional(list(text)),
        hasUnknownEffects: optional(isTrue),
        rowLock: optional(oneOf('update', 'share')),
        skipsLocked: optional(isTrue),
        takesLock: optional(oneOf(...LOCKING_METHODS)),
        releasesLock: optional(isTrue),
        isOnPaths: optional(isTrue),
        deletesPaths: optional(isTrue),
        transaction: optional(oneOf('begin', 'rollback')),
        aggregates: optional(isTrue),
        hasSubquery: optional(isTrue),
        updatesOnConflict: optional(isTrue),
        sets: optional(list(text)),
        isOnDocuments: optional(isTrue),
        isRelative: optional(isTrue),
        addsToSets: optional(list(text)),
        unreadDatabase: optional(text),
        returnsRows: optional(isTrue),
      }),
    ),
    replicas: optional(count),
    commits: optional(isTrue),
    transactionId: optional(count),
    unlocks: optional(isTrue),
    listens: optional(isTrue),
    setsExpiry: optional(isTrue),
    isEffect: optional(isTrue),
    errors: optional(list(text)),
    omitted: optional(count),
    client: optional(
      fields({
        library: optional(text),
        version: optional(text),
        statements: optional(oneOf('asyncpg', 'pgx')),
        layer: optional(oneOf(...LAYER_IDS)),
      }),
    ),
  }),
  reply: fields({
    ...onConnection,
    request: optional(count),
    text,
    error: optional(isTrue),
    errorKind: optional(oneOf(...ERROR_KINDS)),
    refused: optional(isTrue),
    deferred: optional(isTrue),
    mayBeNoOp: optional(isTrue),
    answer: optional(count),
    replicas: optional(count),
    session: optional(fields({ id: text, timeout: optional(number) })),
    injected: optional(isTrue),
  }),
  change: fields({
    node: optional(text),
    db: optional(count),
    key: text,
    entry: optional(text),
    what: oneOf(...CHANGES),
    by: optional(text),
    request: optional(count),
    command: optional(text),
    adds: optional(isTrue),
    resumes: optional(isTrue),
    scored: optional(isTrue),
    score: optional(number),
    value: optional(text),
    ttl: optional(number),
    ephemeral: optional(isTrue),
    queued: optional(isTrue),
    replicated: optional(isTrue),
  }),
  watch: fields({ node: optional(text), state: oneOf('on', 'off') }),
  unreadable: fields(onConnection),
  'tap-overloaded': fields({ from: number, rate: number }),
  call: fields({ step: text, copy: text, state: oneOf('begins', 'ends'), request: optional(text) }),
  race: fields({
    step: text,
    fault: oneOf(...DATA_FAULT_NAMES),
    request: optional(count),
    first: optional(text),
    home: optional(text),
    rival: text,
    job: optional(fields({ doneAfter: optional(number), storedIn: optional(list(text)) })),
    from: number,
    releasedAt: number,
    barrier: optional(text),
    keptOut: optional(oneOf(...KEPT_OUT)),
    enteredAfter: optional(number),
    rivalHeld: optional(fields({ request: count, releasedAt: number })),
    lostWrites: optional(
      fields({
        writes: list(count),
        deciding: optional(count),
        promotedAt: number,
        harm: optional(oneOf(...LOST_WRITE_HARMS)),
        tables: optional(list(text)),
        waited: optional(number),
        followedUpAt: optional(number),
        witness: optional(fields({ kind: oneOf(...WITNESS_NAMES), query: optional(count) })),
      }),
    ),
    interruption: optional(
      fields({
        promotedAt: optional(number),
        harm: optional(oneOf(...INTERRUPTION_HARMS)),
        names: optional(list(text)),
        waited: optional(number),
        unblockedAt: optional(number),
      }),
    ),
    leaderChange: optional(
      fields({ promotedAt: number, grant: optional(count), twin: optional(count) }),
    ),
    pair: optional(list(count)),
    names: optional(list(text)),
    cause: optional((value) => value === 'unknown' || raceCauseSchema.safeParse(value).success),
  }),
  verify: fields({
    step: text,
    after: oneOf(...VERIFY_MOMENTS),
    invariant: text,
    result: oneOf(...VERIFY_RESULTS),
    output: text,
    betweenRounds: optional(list(fields({ result: oneOf(...VERIFY_RESULTS), output: text }))),
    atWork: optional(list(text)),
    warning: optional(
      fields({
        id: text,
        alias: optional(text),
        title: text,
        harm: optional(oneOf('lost', 'not-done')),
        query: optional(count),
      }),
    ),
    repeat: optional(fields({ route: text, effects: list(fields({ copy: text, at: number })) })),
    difference: optional(matches(difference)),
  }),
  'call-profile': fields({ profile: matches(callProfileSchema) }),
  'tap-full': () => true,
  end: fields({
    counts: values(count),
    about: optional(list(text)),
    omitted: optional(values(count)),
    code: optional(matches(codeLocation)),
  }),
};

/** The fields that every line has. */
const stamp = fields({ writer: text, incarnation: count, seq: count, at: number });

export const isHistoryEvent = (value: unknown): value is HistoryEvent => {
  if (!stamp(value)) return false;
  const { type } = value as { type: unknown };
  return (
    typeof type === 'string' && Object.hasOwn(BODIES, type) && BODIES[type as Body['type']](value)
  );
};
