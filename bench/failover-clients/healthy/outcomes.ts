/** The checks that every remedy must pass on a healthy server, and what can go wrong in them. */

/**
 * - `quiet`: the program idles, with a subscription if its client has any, and then gets a message.
 * - `blocking`: a blocking read, or a wait for a lock, gets its answer late.
 * - `options`: what the project had set before it pasted the lines is still in effect.
 * - `slow`: one write takes longer than the shortest of our timeouts, and one than the longest.
 * - `burst`: more slow writes come at once than any pool has connections.
 *
 * They run in this order. The first needs a client that has sent nothing yet, and the last two
 * leave writes behind that may still run.
 */
export const CHECK_IDS = ['quiet', 'blocking', 'options', 'slow', 'burst'] as const;
export type CheckId = (typeof CHECK_IDS)[number];

/**
 * - `failed`: calls that have ended with an error.
 * - `dropped`: connections that the client has closed while it waited.
 * - `repeated`: writes that were stored once more.
 * - `lost`: confirmed writes that are missing or half stored, and messages that never arrived.
 * - `discarded`: options of the project that are no longer in effect.
 * - `crashed`: the program has exited, or has not worked again.
 */
export const TROUBLES = ['failed', 'dropped', 'repeated', 'lost', 'discarded', 'crashed'] as const;
export type Trouble = (typeof TROUBLES)[number];

/** No note makes up for these. */
export const INEXCUSABLE: readonly Trouble[] = ['lost', 'discarded', 'crashed'];

export interface Outcome extends Partial<Record<Trouble, number>> {
  /** The first error, or the names of the discarded options. */
  readonly detail?: string;
}

/** It lacks the checks that do not apply to the client, and those after a crash. */
export type Outcomes = Partial<Record<CheckId, Outcome>>;

/** The troubles of which the settings have had more than the defaults. */
export const addedTroubles = (defaults: Outcome = {}, settings: Outcome = {}): Trouble[] =>
  TROUBLES.filter((trouble) => (settings[trouble] ?? 0) > (defaults[trouble] ?? 0));
