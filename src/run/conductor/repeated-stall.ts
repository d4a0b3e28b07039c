/**
 * Ends a run that has stalled in a way that another run has already proved to be a bug. Proving a
 * stall takes up to three minutes of waiting, and one bug may stall a dozen scenarios. A scenario's
 * faults do not show whether it will stall, so every scenario starts, and only its own history
 * can end it.
 */

import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { takeoverTimeOf } from '../../history/roll-call.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import type { Body } from '../../model/event.ts';
import { checkOf, isSafetyCheck } from '../../model/failures.ts';
import { bugOfRepeatedStall, repeatedStallInWords } from '../../model/repeated-stall.ts';
import { type Clock, type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RunHistory } from './run-history.ts';

const LOOK_INTERVAL: Millis = 1_000;

export const hasRepeatedStall = ({ failure }: Pick<RunResult, 'failure'>): boolean =>
  bugOfRepeatedStall(failure) !== undefined;

/** The lines that a run writes when it has waited for the lock in vain. */
const GIVING_UP: readonly Body[] = [
  { type: 'overtime' },
  { type: 'milestone', step: 'stall', what: 'stuck', detail: 'nobody gets the lock' },
];

interface Stall {
  /** The text of the history so far. */
  readonly history: string;
  readonly from: Nanos;
  readonly to: Nanos;
}

/**
 * Forecasts the verdict, by judging the history as if the run had given up now.
 * @returns the known bug that this stall would prove again. It is undefined if the stall would
 * prove no bug, or if the history shows a new one, for which the run must go on.
 */
export const knownBugBehind = async (
  { history, from, to }: Stall,
  knownBugs: ReadonlySet<string>,
): Promise<string | undefined> => {
  const wholeLines = history.slice(0, history.lastIndexOf('\n') + 1);
  const ending = GIVING_UP.map(
    (body, index) =>
      `${JSON.stringify({ writer: 'forecast', incarnation: 1, seq: index + 1, at: to, ...body })}\n`,
  );
  const { checks } = await checkHistory(Readable.from([Buffer.from(wholeLines + ending.join(''))]));
  const bugs = checks
    .flatMap(({ name, findings }) => (isSafetyCheck(name) ? [] : findings))
    .flatMap(({ breach, to: end = to }) => (breach ? { name: breach.name, end } : []));
  if (bugs.some(({ name }) => !knownBugs.has(name))) return undefined;
  return bugs.find(({ end }) => end >= from)?.name;
};

/**
 * Resolves to the error with which the run is to be skipped, and rejects when the signal aborts.
 * @param knownBugs may grow meanwhile
 */
export const awaitRepeatedStall = async (
  { file, watch }: RunHistory,
  knownBugs: ReadonlySet<string>,
  clock: Clock,
  signal: AbortSignal,
): Promise<UsageError> => {
  const { run } = watch;
  let lastActivityAt = clock.now();
  let quietTimeBeforeLook = takeoverTimeOf(run);
  watch.onEvent((event) => {
    if (!['enter', 'exit', 'fault', 'roll-call'].includes(event.type)) return;
    lastActivityAt = event.at;
    quietTimeBeforeLook = takeoverTimeOf(run);
  });
  for (;;) {
    await pause(LOOK_INTERVAL, signal);
    const now = clock.now();
    const quietTime = nanosToMillis(now - lastActivityAt);
    const knowsStallingBug = [...knownBugs].some((name) => !isSafetyCheck(checkOf(name)));
    const isStalled = run.turns.inside.length === 0 && quietTime >= quietTimeBeforeLook;
    if (!knowsStallingBug || !isStalled) continue;
    // Each look judges the whole history, so the looks get rarer.
    quietTimeBeforeLook = 1.5 * quietTime;
    const history = readFileSync(file, 'utf8');
    const bug = await knownBugBehind({ history, from: lastActivityAt, to: now }, knownBugs);
    if (bug !== undefined) return new UsageError(repeatedStallInWords(bug));
  }
};
