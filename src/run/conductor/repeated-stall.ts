/**
 * Ends a run that has stalled in a way that another run has already proved to be a bug. Proving a
 * stall takes up to three minutes of waiting, and one bug may stall a dozen scenarios. A scenario's
 * faults do not show whether it will stall, so every scenario starts, and its history decides.
 */

import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { takeoverTimeOf } from '../../history/roll-call.ts';
import type { RunState } from '../../history/run-state.ts';
import { checkHistory } from '../../judge/check-history.ts';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import type { Body } from '../../model/event.ts';
import {
  type BreachName,
  checkOf,
  isSafetyCheck,
  ROLL_CALL_BREACHES,
} from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { bugOfRepeatedStall, repeatedStallInWords } from '../../model/repeated-stall.ts';
import { type Clock, type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { RunHistory } from './run-history.ts';

const LOOK_INTERVAL: Millis = 1_000;

interface KnownBug {
  readonly name: string;
  /** The history of this run shows it. Otherwise the run has only stalled as that bug would make it. */
  readonly isShown: boolean;
}

const skipErrorFor = ({ name, isShown }: KnownBug): UsageError =>
  new UsageError(
    repeatedStallInWords(name),
    isShown ? {} : { hint: 'This run stalled too, and was ended before it could show why' },
  );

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
  /** The roll call is waiting for an instance. */
  readonly hasIdleInstance: boolean;
}

/**
 * Forecasts the verdict, by judging the history as if the run had given up now.
 * @returns the known bug that this stall would prove again. It is undefined if the stall would
 * prove no bug, or if the history shows a new one, for which the run must go on.
 */
export const knownBugBehind = async (
  { history, from, to, hasIdleInstance }: Stall,
  knownBugs: ReadonlySet<string>,
): Promise<KnownBug | undefined> => {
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
  const bugDuringStall = bugs.find(({ end }) => end >= from);
  if (bugDuringStall) return { name: bugDuringStall.name, isShown: true };
  // Only the roll call's experiment could prove these bugs, so no forecast shows them.
  const name = hasIdleInstance ? ROLL_CALL_BREACHES.find((one) => knownBugs.has(one)) : undefined;
  return name && { name, isShown: false };
};

const NEEDS_EVERY_SERVER: BreachName = 'liveness:needs-every-server';

const hasUnreachableServer = ({ faults }: RunState): boolean =>
  faults.lasting.some(({ kind }) => effectsOf(kind).silencesNode || effectsOf(kind).losesQueries);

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
  // Some stories give a contender one attempt while servers are out of its reach. If that fails,
  // the rest of the run only waits for its keys to expire, which is pointless once the lock is
  // known to need every server.
  let hasFailedInOutage = false;
  watch.onEvent((event) => {
    if (event.type === 'milestone' && event.what === 'missed') {
      hasFailedInOutage ||= hasUnreachableServer(run) && run.turns.inside.length === 0;
    }
    if (!['enter', 'exit', 'fault', 'roll-call'].includes(event.type)) return;
    lastActivityAt = event.at;
    quietTimeBeforeLook = takeoverTimeOf(run);
  });
  for (;;) {
    await pause(LOOK_INTERVAL, signal);
    if (hasFailedInOutage && knownBugs.has(NEEDS_EVERY_SERVER))
      return skipErrorFor({ name: NEEDS_EVERY_SERVER, isShown: false });
    const now = clock.now();
    const quietTime = nanosToMillis(now - lastActivityAt);
    const knowsStallingBug = [...knownBugs].some((name) => !isSafetyCheck(checkOf(name)));
    const isStalled = run.turns.inside.length === 0 && quietTime >= quietTimeBeforeLook;
    if (!knowsStallingBug || !isStalled) continue;
    // Each look judges the whole history, so the looks get rarer.
    quietTimeBeforeLook = 1.5 * quietTime;
    const history = readFileSync(file, 'utf8');
    const bug = await knownBugBehind(
      { history, from: lastActivityAt, to: now, hasIdleInstance: run.rollCall.idle.size > 0 },
      knownBugs,
    );
    if (bug !== undefined) return skipErrorFor(bug);
  }
};
