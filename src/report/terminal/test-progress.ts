/**
 * Works out how far `redlock-chaos test` is, and how long it will still take, for the live display.
 *
 * The test plans its work in parts, because each part depends on what an earlier one has shown. For
 * example, the faults are planned only after the races. So the bar gives each part a fixed share,
 * and until every part has been planned, the pace says only how long the test needs at least.
 */

import type { PlannedWork } from '../../model/planned-work.ts';
import type { QuestionId } from '../../model/question.ts';
import type { TimeNeeded } from '../../model/stored/test-facts.ts';
import { sum } from '../../model/sum.ts';
import type { Phase } from '../../model/test-facts.ts';
import type { Millis } from '../../model/time.ts';

/**
 * The share of the bar that each part gets. `races` and `faults` are the trials of the data, and
 * `queries` are the trials that inject a fault at each query of a lock.
 */
const WEIGHTS = { races: 2, faults: 5, scenarios: 5, queries: 5, recovery: 3 } as const;
/** The share of the first run, from which the test plans its first part. */
const FIRST_RUN_WEIGHT = 1;

export type PartName = keyof typeof WEIGHTS;

export interface TestWork extends PlannedWork {
  /** The situations that it helps to answer. A race, for example, belongs to none. */
  readonly situations: readonly QuestionId[];
  /** The role of the worker that its fault hits, if it hits one. */
  readonly worker?: string | undefined;
}

export interface TestPart {
  readonly name: PartName;
  /** Without the work that was dropped. */
  readonly work: readonly TestWork[];
  /** Whether `work` is all that this part will do. */
  readonly isPlanned: boolean;
  /** When its first piece of work began. Only the recovery needs it, which runs beside all phases. */
  readonly began?: Millis | undefined;
}

export interface CurrentPhase {
  readonly name: Phase;
  readonly began: Millis;
}

/** Where a test stands. Times count from its start. */
export interface TestState {
  /** The parts of the test that apply, whether finished or not. */
  readonly parts: readonly TestPart[];
  readonly phase: CurrentPhase;
  readonly elapsed: Millis;
}

/** `done` adds up the usual durations of the work that was finished by the time `at`. */
interface Checkpoint {
  readonly at: Millis;
  readonly done: Millis;
}

export interface TestProgress {
  readonly elapsed: Millis;
  /** From 0 to 1. It never shrinks. */
  readonly share: number;
  /** `isBound`: nothing better is known than the time that `--for` still allows. */
  readonly left: { readonly time: Millis; readonly isBound: boolean };
  /** Absent while the pace is unknown. `isTooLong`: `--for` will cut the test short. */
  readonly needed?: (TimeNeeded & { readonly isTooLong: boolean }) | undefined;
  /** The checkpoint when a piece of work was last finished. */
  readonly lastAdvance: Checkpoint;
}

/** The pace is known once this share of a phase's work has been done, or this many pieces of it. */
const SAMPLE_SHARE = 0.15;
const SAMPLE_SIZE = 10;
/** No estimate is shorter, since the servers must still be removed. */
const SHORTEST_ESTIMATE: Millis = 5_000;
/**
 * An estimate is withdrawn if nothing is finished for this long, or for twice the longest remaining
 * piece of work if that is more.
 */
const LONGEST_LULL: Millis = 20_000;

/** Work that is running is half done, on average. */
const timeToDo = ({ usual, state }: PlannedWork): Millis =>
  usual * { waiting: 1, running: 0.5, done: 0, dropped: 0 }[state];

const timeDone = (work: readonly PlannedWork[]): Millis =>
  sum(work.map(({ usual, state }) => (state === 'done' ? usual : 0)));

const shareOfPart = ({ work, isPlanned }: TestPart): number => {
  if (!isPlanned) return 0;
  const total = sum(work.map(({ usual }) => usual));
  return total === 0 ? 1 : timeDone(work) / total;
};

const shareOf = (parts: readonly TestPart[]): number => {
  const firstRun = parts.some(({ isPlanned }) => isPlanned) ? FIRST_RUN_WEIGHT : 0;
  const done = firstRun + sum(parts.map((part) => WEIGHTS[part.name] * shareOfPart(part)));
  return done / (FIRST_RUN_WEIGHT + sum(parts.map(({ name }) => WEIGHTS[name])));
};

const phaseOf = (part: PartName): Phase => (part === 'races' ? 'races' : 'faults');

const longestOf = (work: readonly PlannedWork[]): Millis =>
  work.reduce((longest, piece) => Math.max(longest, timeToDo(piece)), 0);

/**
 * The time that the rest of this work needs at its pace so far. That pace reflects the speed of the
 * machine, the number of runs at once, and the time for confirming bugs. Undefined while it is unknown.
 */
const timeLeftOf = (work: readonly PlannedWork[], spent: Millis): Millis | undefined => {
  const done = timeDone(work);
  const toDo = sum(work.map(timeToDo));
  const hasSample =
    done >= SAMPLE_SHARE * (done + toDo) ||
    work.filter(({ state }) => state === 'done').length >= SAMPLE_SIZE;
  // The time spent has also gone into the runs that are under way, which may be most of them.
  const behind = sum(work.map(({ usual }) => usual)) - toDo;
  return done > 0 && hasSample ? (toDo * spent) / behind : undefined;
};

/**
 * Adds the remaining work to the time so far. Races say nothing about the pace of faults, which mostly
 * wait, so only the current phase counts. The recovery goes on beside it, at a pace of its own.
 * Undefined while neither pace is known.
 */
export const timeNeededIn = ({ parts, phase, elapsed }: TestState): TimeNeeded | undefined => {
  const recovery = parts.find(({ name }) => name === 'recovery');
  const ofPhase = parts.filter((part) => part !== recovery && phaseOf(part.name) === phase.name);
  const estimates = [
    { work: ofPhase.flatMap(({ work }) => work), began: phase.began },
    { work: recovery?.work ?? [], began: recovery?.began ?? elapsed },
  ]
    .filter(({ work }) => work.length > 0)
    .map(({ work, began }) => timeLeftOf(work, elapsed - began));
  const known = estimates.filter((estimate) => estimate !== undefined);
  if (known.length === 0) return undefined;
  // However many runs there are at once, the test cannot end before its longest piece of work.
  const longest = longestOf(parts.flatMap(({ work }) => work));
  const isAtLeast = known.length < estimates.length || parts.some(({ isPlanned }) => !isPlanned);
  return {
    millis: Math.round(elapsed + Math.max(...known, longest, SHORTEST_ESTIMATE)),
    ...(isAtLeast && { isAtLeast }),
  };
};

/**
 * @param limit the time of `--for`
 * @param previous the result of the previous call, if there was one
 */
export const progressOf = (
  state: TestState,
  limit: Millis,
  previous?: TestProgress,
): TestProgress => {
  const { parts, elapsed } = state;
  const work = parts.flatMap((part) => part.work);
  const checkpoint = { at: elapsed, done: timeDone(work) };
  const lastAdvance =
    previous?.lastAdvance.done === checkpoint.done ? previous.lastAdvance : checkpoint;
  const isOverdue = elapsed - lastAdvance.at > Math.max(LONGEST_LULL, 2 * longestOf(work));
  const needed = timeNeededIn(state);
  const isTooLong = needed !== undefined && needed.millis >= limit;
  const knowsEnd = needed !== undefined && !needed.isAtLeast && !isTooLong && !isOverdue;
  return {
    elapsed,
    // The test ends at its time limit, so it is at least as far as the clock says.
    share: Math.min(1, Math.max(previous?.share ?? 0, shareOf(parts), elapsed / limit)),
    left: knowsEnd
      ? { time: needed.millis - elapsed, isBound: false }
      : { time: Math.max(0, limit - elapsed), isBound: true },
    needed: needed && { ...needed, isTooLong },
    lastAdvance,
  };
};
