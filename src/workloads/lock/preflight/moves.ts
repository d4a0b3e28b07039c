/**
 * The moves by which a preflight directs the instances of a lock that takes orders: let one ask for
 * the lock and keep it inside, and let it release the lock.
 */

import { UsageError } from '../../../model/errors.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import { RELEASE_LIMIT } from './observed-keys.ts';
import { FIRST_INSTANCE, type PreflightBed, SECOND_INSTANCE } from './preflight-bed.ts';
import type { Keys } from './server-inspector.ts';

/** A closed exit gate keeps a holder in its critical section for at most this long. */
const HOLD_LIMIT: Millis = 300_000;
/** The longest wait for a lock that its holder has released, or has left to expire. */
export const HANDOVER_LIMIT: Millis = 120_000;

/** Keeps the instance in its critical section once it has the lock. */
export const keepInside = (bed: PreflightBed, instance: string): Promise<void> =>
  bed.contenders.gate(instance, 'exit', 'closed', HOLD_LIMIT);

/** Lets the instance ask for the lock, and makes `next` ignore its earlier holds. */
export const letAsk = async (bed: PreflightBed, instance: string): Promise<void> => {
  await keepInside(bed, instance);
  bed.mark();
  await bed.contenders.gate(instance, 'acquire', 'open');
};

/** Lets the instance leave, and keeps it from another attempt, so that the servers show a free lock. */
const letLeave = async ({ contenders }: PreflightBed, instance: string): Promise<void> => {
  await contenders.gate(instance, 'acquire', 'closed');
  await contenders.gate(instance, 'exit', 'open');
};

/**
 * Lets the instance ask for the lock, and waits until it is inside.
 * @param what completes the progress message "waiting for"
 * @returns when it entered, or undefined if it did not within the limit
 */
export const awaitEntry = async (
  bed: PreflightBed,
  what: string,
  instance: string,
  limit: Millis,
): Promise<Nanos | undefined> => {
  await letAsk(bed, instance);
  return (
    bed.run.turns.inside.find(({ asker }) => asker === instance)?.entered?.at ??
    (await bed.next(what, ({ writer, type }) => writer === instance && type === 'enter', limit))?.at
  );
};

/** Whether the second instance stays out for this long, while the first one has the lock. */
export const keepsRivalOut = async (bed: PreflightBed, time: Millis): Promise<boolean> =>
  (await awaitEntry(bed, 'its second instance to be refused', SECOND_INSTANCE, time)) === undefined;

/**
 * Lets the first instance take the lock again and stay inside.
 * @returns the keys on the servers then
 */
export const holdAgain = async (bed: PreflightBed, limit = RELEASE_LIMIT): Promise<Keys> => {
  await awaitEntry(bed, 'its first instance to get the lock again', FIRST_INSTANCE, limit);
  return bed.servers.keys();
};

/** Lets the instance release the lock, if it has it, and waits until that is over. */
export const release = async (bed: PreflightBed, instance: string): Promise<void> => {
  // A successful turn stays open until its release is over.
  const hasReleased = (): boolean =>
    !bed.run.turns.open.some(({ asker, entered }) => asker === instance && entered);
  await letLeave(bed, instance);
  bed.mark();
  if (!hasReleased()) {
    await bed.next('its holder to release the lock', hasReleased, 3 * RELEASE_LIMIT);
  }
};

/**
 * Lets the other instance release the lock, and this one take it.
 * @returns when it entered, or undefined if it did not within the limit
 */
export const handTo = async (
  bed: PreflightBed,
  instance: string,
  limit: Millis,
): Promise<Nanos | undefined> => {
  await release(bed, instance === FIRST_INSTANCE ? SECOND_INSTANCE : FIRST_INSTANCE);
  return awaitEntry(bed, 'an instance to get the released lock', instance, limit);
};

/**
 * Lets the first instance leave. It does not wait for the release, which a leader never finishes.
 * @throws UsageError if it has left its critical section without waiting for the order
 */
export const endHold = async (
  bed: PreflightBed,
  name: string,
  printedName: string,
): Promise<void> => {
  await letLeave(bed, FIRST_INSTANCE);
  await bed.next('its holder to leave', ({ type }) => type === 'exit', RELEASE_LIMIT);
  const hadLeftByItself = bed.events.some((event) => event.type === 'exit' && event.left);
  if (hadLeftByItself) throw didNotWait(name, printedName);
};

export const didNotWait = (name: string, printedName: string): UsageError =>
  new UsageError(`${name} did not wait after \`enter ${printedName}\``, {
    hint: 'Read a line from standard input before the release: it ends the critical section.',
  });
