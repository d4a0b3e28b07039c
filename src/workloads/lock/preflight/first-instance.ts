/**
 * The first step of a lock's preflight: waits for the first grant, and reads what the instance
 * reports. A step that fails tells the user what the program did wrong.
 */

import { isMutex } from '../../../model/contract.ts';
import type { ReportedTraits, Source } from '../../../model/custom-lock.ts';
import { InfrastructureError, ProgramError, UsageError } from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import type { Contract } from '../../../model/stored/contract.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import type { Contenders } from '../../../testbed/contenders.ts';
import { checkLinksAreUsed } from './bypass-checks.ts';
import {
  APPLICATION,
  APPLICATION_WITH_EVENTS,
  type ApplicationFound,
  type LockPreflightOptions,
  unreadableWorkLog,
  WAYS_TO_SHOW_WORK,
} from './outcome.ts';
import { FIRST_INSTANCE, type PreflightBed } from './preflight-bed.ts';
import { isRefusedAcquire } from './second-instance.ts';

/** A program that does not wait for the order to release ends its hold within this time. */
export const UNGATED_HOLD: Millis = 200;

/** After this time without a grant, the preflight shows the user the program's last line. */
export const SILENT_WAIT: Millis = 5_000;
/** Completes the progress message "waiting for". */
export const FIRST_GRANT = 'its first instance to get the lock, and to print `enter`';

/** The lock has undone its first attempt, and has neither failed nor tried again. */
export class AbandonedAttemptError extends InfrastructureError {}

export const isEnter = ({ type }: HistoryEvent): boolean => type === 'enter';

/**
 * What the program and the user state about the lock, without the fields that only show mistakes.
 */
export type StatedTraits = Omit<ReportedTraits, 'asks' | 'unreadable'>;

/**
 * Reads what the lock says about itself. It must be called during the first hold.
 * @param stated what the user says that the lock promises
 * @throws UsageError for a mistake in what the program prints
 */
export const reportedTraits = async (
  contenders: Contenders,
  name: string,
  stated?: Contract,
): Promise<StatedTraits> => {
  const { asks: printsTry, unreadable, ...reported } = await contenders.traits(FIRST_INSTANCE);
  const { word: printedName } = reported;
  // `unreadable` is a malformed detail of the `enter` line, such as `fencing=none`.
  if (unreadable !== undefined) {
    throw new UsageError(
      `${name} entered ${printedName} with ${unreadable}, and that is no whole number`,
      {
        hint: 'A fencing token is a whole number, such as fencing=12, and a validity is in milliseconds, such as validity=5800.',
      },
    );
  }
  if (!printsTry) {
    throw new UsageError(
      `${name} printed \`enter ${printedName}\` without \`try ${printedName}\` before it`,
      {
        hint: 'Print `try` before each attempt, and then read a line from standard input.',
      },
    );
  }
  // The user's promises take precedence, and a plain mutex needs no contract.
  const contract = { ...reported.contract, ...stated };
  return { ...reported, ...(!isMutex(contract) && { contract }) };
};

interface FirstGrant {
  readonly kind: 'granted';
  readonly enter: EventOf<'enter'>;
}

/**
 * Waits until the first instance has the lock, or shows that it takes no orders.
 * @throws UsageError or ProgramError that says why it did not get the lock
 */
export const firstEnter = async (
  bed: PreflightBed,
  name: string,
  source: Source,
  { say, actsAsApplication }: LockPreflightOptions,
): Promise<FirstGrant | ApplicationFound> => {
  const mayBeApplication = source.kind === 'program';
  let hasWarned = false;
  const warnIfRefused = (): void => {
    const refusal = bed.events.find(isRefusedAcquire);
    if (hasWarned || !refusal || nanosToMillis(bed.now - refusal.at) < SILENT_WAIT) return;
    hasWarned = true;
    const lastLine = bed.lastLineOf(FIRST_INSTANCE);
    say(
      `${name} is refused its lock, although no other instance has it.${lastLine ? ` Its last line: ${lastLine}` : ''}`,
    );
  };
  let isApplication = false;
  const enter = await bed.nextWhileActive(FIRST_GRANT, FIRST_INSTANCE, isEnter, async () => {
    await checkConfined(bed, name);
    if (bed.unreadableWorkLine !== undefined) throw unreadableWorkLog(name, bed.unreadableWorkLine);
    isApplication = mayBeApplication && (await actsAsApplication(bed)) && !bed.events.some(isEnter);
    if (!isApplication) warnIfRefused();
    return isApplication;
  });
  if (isApplication) return APPLICATION;
  if (enter?.type !== 'enter') throw noGrantError(bed, name, mayBeApplication);
  await checkLinksAreUsed(bed, name, say);
  // Only a program that writes the events file names its holds after jobs, as in `c1/job-7`.
  const isFromEventsFile = processOf(enter.writer) !== enter.writer;
  return isFromEventsFile ? APPLICATION_WITH_EVENTS : { kind: 'granted', enter };
};

/**
 * Explains why the first instance never entered, with the most specific reason that the events
 * show.
 */
const noGrantError = (
  bed: PreflightBed,
  name: string,
  mayBeApplication: boolean,
): InfrastructureError => {
  const refusal = bed.events.findLast(isRefusedAcquire);
  if (refusal?.type === 'fail') {
    return new ProgramError(
      `${name} never got the lock, though nobody else had it. The reason of the last refusal: ${refusal.reason}`,
      {
        hint: 'Try it by itself first, on a server of its own.',
      },
    );
  }
  const lastKeyChange = bed.events.findLast((event) => event.type === 'change');
  const hasAskedForLock = bed.events.some(({ type }) => type === 'invoke');
  if (hasAskedForLock && lastKeyChange?.type === 'change' && lastKeyChange.what === 'deleted') {
    return new AbandonedAttemptError(
      `${name} set ${lastKeyChange.key}, deleted it again, and did not report that it has the lock`,
      {
        hint: 'Print `enter KEY` after each grant. If it does, its lock gave up the attempt and hangs: a short time limit may have run out on a busy machine.',
      },
    );
  }
  const lastLine = bed.lastLineOf(FIRST_INSTANCE);
  const outputHint = lastLine === undefined ? '' : ` Its output is in ${bed.keepLogs()}.`;
  const lastLineInWords =
    lastLine === undefined ? 'It printed nothing' : `Its last line: ${lastLine}`;
  if (hasAskedForLock && bed.usedServers.size === 0) {
    return new ProgramError(
      `${name} asked for its lock, but sent nothing to the test's servers. ${lastLineInWords}`,
      {
        hint: `Does it read ${list(bed.variableNames) || 'their addresses'}? If it reads another variable, set that under \`env\`.${outputHint}`,
      },
    );
  }
  if (hasAskedForLock || !mayBeApplication) {
    return new ProgramError(`${name} did not report that it has the lock. ${lastLineInWords}`, {
      hint: `Print \`enter KEY\` after each grant, and flush the output.${outputHint}`,
    });
  }
  // Nothing has shown a lock, so this is most likely a service or a worker that waits for work.
  return new ProgramError(
    `${name} started, but showed no work that the test could follow, so nothing was tested`,
    {
      hint: `${lastLineInWords}.${outputHint} What the test needs depends on your program:`,
      choices: WAYS_TO_SHOW_WORK,
    },
  );
};

/** @throws UsageError if a confined lock has tried to use any other key than its own */
export const checkConfined = async (bed: PreflightBed, name: string): Promise<void> => {
  const refused = await bed.refusedAccess();
  if (refused.length === 0) return;
  throw new UsageError(
    `${name} uses ${list(refused)}, but on your own servers it may only use the key that LOCK_KEY names`,
    {
      hint: 'Give the lock exactly that name, without a prefix.',
    },
  );
};
