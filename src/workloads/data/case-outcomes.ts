/**
 * Reads from the history of a finished run what each trial of the data has shown. Such a trial,
 * here called a case, holds back one request while a second instance makes the same call, and then
 * checks the user's invariants. The first run of a test makes no such trials. Its history has the
 * profile of a call instead: the requests that it sends.
 */

import { join } from 'node:path';
import { HistoryReader } from '../../history/read-history.ts';
import type { CallProfile, RaceLine, VerifyLine } from '../../model/data.ts';
import type { Breach } from '../../model/duty.ts';
import type { Milestone } from '../../model/event.ts';
import type { RunResult } from '../../model/verdict.ts';

export interface CaseOutcome {
  /**
   * - `holds`: every invariant was true afterwards.
   * - `broken`: an invariant was false.
   * - `absent`: the request that the trial waited for did not come.
   * - `open`: there is no answer, for example because an invariant could not be checked.
   */
  readonly result: 'holds' | 'broken' | 'absent' | 'open';
  /** What the two calls did. Undefined if the trial ended before the held request was let go. */
  readonly race?: RaceLine | undefined;
  /**
   * The bug, with its proof. Undefined if no invariant failed, or if the trial was not the cause.
   */
  readonly breach?: Breach | undefined;
}

export interface RunOutcomes {
  /** By the name of the trial. A trial that the run did not reach is missing. */
  readonly cases: ReadonlyMap<string, CaseOutcome>;
  /** Undefined unless this run has learned the requests of a call. */
  readonly profile: CallProfile | undefined;
}

/**
 * A milestone is a line of the history that marks a trial's progress. `settled`: its calls have
 * ended. `missed`: the request to hold back did not come. Any other end, such as a timeout, leaves
 * the trial open.
 */
const RESULT_OF_MILESTONE: Partial<Record<Milestone['what'], CaseOutcome['result']>> = {
  settled: 'holds',
  missed: 'absent',
};

export const outcomesIn = async ({ folder, checks }: RunResult): Promise<RunOutcomes> => {
  const cases = new Map<string, CaseOutcome>();
  const findings = checks.flatMap((check) => check.findings);
  // A trial also settles after a failed check, and that must not count as a pass.
  const stepsWithFailedCheck = new Set<string>();
  let profile: CallProfile | undefined;
  /** Adds to the outcome of a trial. In the history, the name of a trial is called its `step`. */
  const note = (step: string, more: Partial<CaseOutcome>) =>
    cases.set(step, { result: 'open', ...cases.get(step), ...more });
  const noteCheck = ({ step, result }: VerifyLine, line: number): void => {
    if (result === 'holds') return;
    stepsWithFailedCheck.add(step);
    if (result !== 'broken') return;
    // A finding of the judge lists the lines of the history that prove it. The last of those is the
    // failed check.
    note(step, { result, breach: findings.find(({ lines }) => lines.at(-1) === line)?.breach });
  };
  const noteMilestone = ({ step, what }: Milestone): void => {
    // `triggered` marks the start of a trial.
    if (what === 'triggered' || stepsWithFailedCheck.has(step)) return;
    note(step, { result: RESULT_OF_MILESTONE[what] ?? 'open' });
  };
  await new HistoryReader(join(folder, 'history.jsonl')).read((event, line) => {
    if (event.type === 'call-profile') profile = event.profile;
    else if (event.type === 'race') note(event.step, { race: event });
    else if (event.type === 'verify') noteCheck(event, line);
    else if (event.type === 'milestone') noteMilestone(event);
  });
  return { cases, profile };
};
