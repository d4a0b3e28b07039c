/** The lines that tell what the conductor and the nemesis have done and seen. */

import { z } from 'zod';
import type { Millis } from '../time.ts';
import { codeLocation } from './code-location.ts';
import { count, millis, nanos, type Stored, texts, unchecked } from './stored.ts';

/** `--load` has submitted this job, and has ended with code 0. */
const submit = z.object({ type: z.literal('submit'), job: z.string() });

/** `--load` has been started for this job, or has ended with another code than 0. */
const offer = z.object({
  type: z.literal('offer'),
  job: z.string(),
  state: z.enum(['begun', 'failed']),
});

/**
 * What shows that an application has work left.
 * - `locked`: its instances keep asking for a lock that is taken, although nobody works.
 * - `failing`: its command fails at every start.
 * - `unstarted`: it has done nothing on new servers, where it worked before.
 */
export const SIGNS_OF_WORK = ['locked', 'failing', 'unstarted'] as const;

/** An application has work left and has stopped, without any fault. */
export interface Standstill extends Stored<typeof standstill> {}
const standstill = z.object({
  type: z.literal('standstill'),
  from: nanos,
  sign: z.enum(SIGNS_OF_WORK),
  /** The line that its instances printed most often. */
  printed: z.object({ line: z.string(), times: count }).exactOptional(),
});

/** An instance has printed a line that reads like an error. It is evidence, and decides nothing. */
const printed = z.object({ type: z.literal('printed'), instance: z.string(), text: z.string() });

/** Written before a contender is killed on purpose, by the nemesis or by the conductor. */
const kill = z.object({
  type: z.literal('kill'),
  contender: z.string(),
  /** The incarnation that is killed. */
  of: count,
  reason: z.string(),
});

/** The conductor has seen a contender's process end without `stopped`. */
const death = z.object({
  type: z.literal('death'),
  contender: z.string(),
  /** The incarnation that died. */
  of: count,
  code: unchecked<number | null>(),
  signal: unchecked<string | null>(),
});

export type FaultPhase = Stored<typeof faultPhase>;
const faultPhase = z.enum(['inject', 'proved', 'unproved', 'heal', 'healed', 'unhealed']);

/**
 * One phase of a fault. `inject` is written before it acts, and `heal` before it is undone. The
 * other phases say whether a check has shown the fault, or its healing, to have taken effect.
 */
export interface FaultLine extends Stored<typeof faultLine> {}
const faultLine = z.object({
  type: z.literal('fault'),
  step: z.string(),
  phase: faultPhase,
  /** The fault's kind: `cut`, `kill`, … */
  fault: z.string(),
  /** Names of the nodes, links or contenders it acts on. */
  targets: texts,
  /** The nodes whose keys it can affect. The coverage check looks for a running lease on these. */
  nodes: texts,
  /** In words: what was done, or what the proof showed. */
  detail: z.string(),
  /** inject: how long the fault is to last, if the story says so. */
  meantFor: millis.exactOptional(),
  /** inject of a `cut`: it holds back queries (upstream), replies (downstream) or both. */
  direction: z.enum(['upstream', 'downstream', 'both']).exactOptional(),
});

/**
 * What a `milestone` line can report.
 * - `triggered`, `missed`: the event that a step waited for came, or did not come in time.
 * - `refused`: the lock refused all contenders, and the story goes on.
 * - `promoted`, `demoted`: a node became the primary, or the old primary follows the new one.
 * - `recovered`: the lock was granted again after the faults.
 * - A trial has `entered-phase`, then `left-phase` if it has no fault, and ends as `settled`,
 *   `stuck` or `missed`.
 * - `empty`: the servers run, and hold no data yet. Only for work that is due once per period.
 * - `ready`: the instances of an application have started.
 * - `probing`: a round of an experiment begins, and lasts until the next milestone.
 * - `drained`: the test waits for no more jobs.
 */
export const MILESTONES = [
  'triggered',
  'missed',
  'refused',
  'promoted',
  'demoted',
  'recovered',
  'entered-phase',
  'left-phase',
  'settled',
  'stuck',
  'empty',
  'ready',
  'probing',
  'drained',
] as const;

/** The nemesis waited for something. */
export interface Milestone extends Stored<typeof milestone> {}
const milestone = z.object({
  type: z.literal('milestone'),
  step: z.string(),
  what: z.enum(MILESTONES),
  node: z.string().exactOptional(),
  /** For `promoted`: the former primary, if it is known. */
  replaces: z.string().exactOptional(),
  detail: z.string(),
});

/** The lock has missed a deadline, and the test goes on waiting for it. */
const overtimeLine = z.object({ type: z.literal('overtime') });

/** A contender's place in a lock's queue: a key, or a member or field of one. */
export interface QueueEntry extends Stored<typeof queueEntry> {}
const queueEntry = z.object({ contender: z.string(), node: z.string(), entry: z.string() });

/**
 * The lock's key on one node, or `null` if the node has no such key.
 * - `pttl`: the time that is left. It is -1 without expiry, and absent if the node cannot tell now.
 * - `lease`: the full length of the lease, if the node tells it.
 * - `content`: all that a key of several parts stores, if `value` has only the parts that name its
 *   holder.
 * - `error`: the node did not answer.
 */
export type ObservedKey = Stored<typeof observedKey>;
const observedKey = z.union([
  z.object({
    value: z.string(),
    pttl: millis.exactOptional(),
    lease: unchecked<Millis>().exactOptional(),
    content: unchecked<string>().exactOptional(),
  }),
  z.object({ error: z.string() }),
  z.null(),
]);

/** A reading of the lock's key on every node, taken over the test's own connections. */
const observed = z.object({
  type: z.literal('observed'),
  /** What made the conductor look: `enter c1 4`, `cut proved`, `end`. */
  on: z.string(),
  key: z.string(),
  /** When the first query was sent; `at` is when the last answer came. */
  from: nanos,
  nodes: z.record(z.string(), observedKey),
  /** What dead contenders have left in the lock's queue. Only where a run looks for it. */
  deadInQueue: z.array(queueEntry).exactOptional(),
});

/**
 * The wall clock of the conductor moved against its monotonic one by more than 50 ms (suspend,
 * step).
 */
const clockMoved = z.object({ type: z.literal('clock'), by: millis });

/**
 * Last line: how many lines each writer's incarnation wrote, itself included. Keys are
 * `writer#incarnation`.
 */
export interface End extends Stored<typeof end> {}
const end = z.object({
  type: z.literal('end'),
  counts: z.record(z.string(), count),
  /**
   * Set in an excerpt, which is saved from the history of a run that went on. It is kept as the
   * evidence of these steps, and the checks after other steps are not judged.
   */
  about: texts.exactOptional(),
  /**
   * The excerpt lacks this many lines of each writer, which belong to other steps. They are not
   * included in `seq` and `counts`.
   */
  omitted: z.record(z.string(), count).exactOptional(),
  /** An invariant failed in those steps, and no repeat had confirmed that yet. */
  isUnconfirmed: unchecked<true>().exactOptional(),
  /** Where the application sends the marked query of the race in those steps. */
  code: codeLocation.exactOptional(),
});

export type ConductorLine = Stored<(typeof conductorLines)[number]>;
export const conductorLines = [
  submit,
  offer,
  standstill,
  printed,
  kill,
  death,
  faultLine,
  milestone,
  overtimeLine,
  observed,
  clockMoved,
  end,
];
