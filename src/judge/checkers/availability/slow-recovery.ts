/**
 * Finds the slowest recovery of a run with overtime: a lock or an instance that missed its deadline,
 * and came back while the test went on waiting. That fails nothing. It is reported as a caveat with
 * its time, so that the user can decide whether it is fast enough.
 */

import { takeoverTimeOf } from '../../../history/roll-call.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { Moment } from '../../../history/time-span.ts';
import { span } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { BACKOFF } from '../../../model/tolerances.ts';
import { type Finding, SLOW } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';
import type { BlockingKeys } from './blocking-keys.ts';

const RECOVERS = 'it is slow, but it recovers';

/** A wait that was too long, and has ended by itself. Its `text` continues a sentence. */
export interface SlowWait extends Pick<Finding, 'text' | 'why' | 'contenders' | 'lines'> {
  readonly from: Nanos;
  readonly to: Nanos;
}

/** The survivors that answered the roll call only after they had been alone for too long. */
const slowInstances = (run: RunState): SlowWait[] => {
  const { steps, work, killedIdle } = run.rollCall;
  return steps.flatMap(({ step, instances, at: from, line }) => {
    const answer = work.find((seen) => seen.line > line && instances.includes(seen.instance));
    if (step !== 'alone' || !answer || killedIdle.has(answer.instance)) return [];
    if (answer.at - from <= millisToNanos(takeoverTimeOf(run))) return [];
    const neededHelp = steps.some((other) => other.step === 'fresh' && other.line < answer.line);
    const help = neededHelp ? ', when a fresh instance had been started' : '';
    const why = neededHelp ? 'it may have needed what that instance set up at its start' : RECOVERS;
    const text = `${answer.instance} worked again only ${span(from, answer.at)} after the other instances were killed${help}.`;
    const lines = [line, answer.line];
    return { text, why, contenders: [answer.instance], from, to: answer.at, lines };
  });
};

export class SlowRecovery {
  readonly #run: RunState;
  readonly #blockingKeys: BlockingKeys;
  readonly #lateGrants: SlowWait[] = [];
  /** The start of the stall that the test is waiting out, and the line of its missed deadline. */
  #overdue: Moment | undefined;
  #lastExitAt: Nanos = 0;

  constructor(run: RunState, blockingKeys: BlockingKeys) {
    this.#run = run;
    this.#blockingKeys = blockingKeys;
  }

  readonly on: Handlers = {
    overtime: ({ at }, line) => {
      // A lock that the servers still keep for a dead holder, or that is in use, is not slow.
      const isTaken =
        this.#blockingKeys.excuseAt(at) !== undefined || this.#run.turns.inside.length > 0;
      const since = Math.max(this.#lastExitAt, this.#blockingKeys.faultAt);
      this.#overdue = isTaken ? undefined : { at: since, line };
    },
    exit: ({ at }) => {
      this.#lastExitAt = at;
    },
    milestone: ({ what }) => {
      if (what === 'missed' || what === 'stuck') this.#overdue = undefined;
    },
    enter: ({ writer, at: to }, line) => {
      if (!this.#overdue) return;
      const { at: from, line: firstLine } = this.#overdue;
      const text = `nobody worked for ${span(from, to)}, until ${writer} took the lock.`;
      // A step also misses its deadline if the lock is in use, and just never goes to the right one.
      if (to - from > BACKOFF) {
        this.#lateGrants.push({ text, contenders: [writer], from, to, lines: [firstLine, line] });
      }
      this.#overdue = undefined;
    },
  };

  /**
   * Call it after the last line.
   * @param stalls the stalls that the lock's own attempts show, which are the more exact
   */
  conclude(stalls: readonly SlowWait[]): Finding | undefined {
    const waits = [...(stalls.length > 0 ? stalls : this.#lateGrants), ...slowInstances(this.#run)];
    const [slowest] = waits.toSorted((one, other) => other.to - other.from - (one.to - one.from));
    if (!slowest) return undefined;
    const fault = this.#run.faults.all.findLast(({ injectAt }) => injectAt <= slowest.from);
    return {
      check: 'liveness',
      ...slowest,
      text: fault
        ? `After the fault "${fault.words}", ${slowest.text}`
        : `Without any fault, ${slowest.text}`,
      counts: false,
      why: slowest.why ?? RECOVERS,
      caveat: SLOW,
    };
  }
}
