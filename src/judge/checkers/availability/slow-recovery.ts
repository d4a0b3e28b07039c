/**
 * Finds the slowest recovery of a run. When a lock or an instance misses its deadline, the test may
 * go on waiting, which is called overtime. A recovery in that time fails nothing. It is reported as
 * a caveat with its duration, so that the user can decide whether it is fast enough.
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
import { undecidedVoteIn } from './undecided-vote.ts';

const RECOVERS = 'it is slow, but it recovers';

/**
 * A wait that was too long, and has ended by itself. Its `text` will follow words such as "Without
 * any fault,".
 */
export interface SlowWait extends Pick<Finding, 'text' | 'why' | 'contenders' | 'lines'> {
  readonly from: Nanos;
  readonly to: Nanos;
}

/**
 * The instances that took too long to work again, after the roll call had killed all others (its
 * step `alone`).
 */
const slowInstances = (run: RunState): SlowWait[] => {
  const { steps, work, killedIdle } = run.rollCall;
  return steps.flatMap(({ step, instances, at: from, line }) => {
    const firstWork = work.find((seen) => seen.line > line && instances.includes(seen.instance));
    if (step !== 'alone' || !firstWork || killedIdle.has(firstWork.instance)) return [];
    if (firstWork.at - from <= millisToNanos(takeoverTimeOf(run))) return [];
    const neededHelp = steps.some((other) => other.step === 'fresh' && other.line < firstWork.line);
    const help = neededHelp ? ', when a fresh instance had been started' : '';
    const why = neededHelp ? 'it may have needed what that instance set up at its start' : RECOVERS;
    const text = `${firstWork.instance} worked again only ${span(from, firstWork.at)} after the other instances were killed${help}.`;
    const lines = [line, firstWork.line];
    return { text, why, contenders: [firstWork.instance], from, to: firstWork.at, lines };
  });
};

export class SlowRecovery {
  readonly #run: RunState;
  readonly #blockingKeys: BlockingKeys;
  readonly #waitsEndedInOvertime: SlowWait[] = [];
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
      // The test has given up waiting, so there is no recovery to report.
      if (what === 'missed' || what === 'stuck') this.#overdue = undefined;
    },
    enter: ({ writer, at: to }, line) => {
      if (!this.#overdue) return;
      const { at: from, line: firstLine } = this.#overdue;
      const text = `nobody worked for ${span(from, to)}, until ${writer} took the lock.`;
      // After a short idle time, the lock was in use. The step then missed its deadline only
      // because the lock never went to the contender that it waited for.
      if (to - from > BACKOFF) {
        this.#waitsEndedInOvertime.push({
          text,
          contenders: [writer],
          from,
          to,
          lines: [firstLine, line],
        });
      }
      this.#overdue = undefined;
    },
  };

  /**
   * Call it after the last line.
   * @param stalls the slow waits that the lock's own attempts show. They are more exact than the
   * waits that this class has measured, and replace them
   */
  conclude(stalls: readonly SlowWait[]): Finding | undefined {
    const waits = [
      ...(stalls.length > 0 ? stalls : this.#waitsEndedInOvertime),
      ...slowInstances(this.#run),
    ];
    const [slowest] = waits.toSorted((one, other) => other.to - other.from - (one.to - one.from));
    if (!slowest) return undefined;
    const fault = this.#run.faults.all.findLast(({ injectAt }) => injectAt <= slowest.from);
    const when = fault ? `After the fault "${fault.words}",` : 'Without any fault,';
    return {
      check: 'liveness',
      ...slowest,
      text: [when, slowest.text, undecidedVoteIn(slowest, this.#run)].filter(Boolean).join(' '),
      counts: false,
      why: slowest.why ?? RECOVERS,
      caveat: SLOW,
    };
  }
}
