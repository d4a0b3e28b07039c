/** Compares what a service has confirmed during a stall with what its server has stored. */

/** What the requests of a service have left behind. */
export interface Stock {
  /** Increments of the counter, whole transactions, or runs of jobs. */
  readonly stored: number;
  /** The different jobs among those runs. Absent for other writes, which all look alike. */
  readonly distinct?: number;
  /** Transactions of which only the first write is there. Absent if there are no transactions. */
  readonly halves?: number;
}

export const growthOf = (before: Stock, after: Stock): Stock => ({
  stored: after.stored - before.stored,
  ...(after.distinct !== undefined && { distinct: after.distinct - (before.distinct ?? 0) }),
  ...(after.halves !== undefined && { halves: after.halves - (before.halves ?? 0) }),
});

/** The requests of one stall, each of which should store one write. */
export interface Tally extends Stock {
  readonly sent: number;
  /** Those that were answered with success. */
  readonly confirmed: number;
  /** Those that still had no answer long after the stall. */
  readonly unanswered: number;
}

/**
 * - `repeated`: a write was stored more than once.
 * - `lost`: a confirmed write is missing.
 * - `half`: only a part of a transaction was committed.
 * - `unconfirmed`: a write was stored although its request did not succeed.
 * - `hung`: a request never learnt what became of its write.
 */
export const HARMS = ['repeated', 'lost', 'half', 'unconfirmed', 'hung'] as const;
export type Harm = (typeof HARMS)[number];

/** A counter does not show which request has moved it, so these are the least numbers that fit. */
export const harmsIn = (tally: Tally): Record<Harm, number> => {
  const { sent, confirmed, unanswered, stored, halves = 0 } = tally;
  const distinct = tally.distinct ?? Math.min(stored, sent);
  return {
    repeated: stored - distinct,
    lost: Math.max(0, confirmed - distinct),
    half: halves,
    unconfirmed: Math.max(0, distinct - confirmed),
    hung: unanswered,
  };
};

/** The harms of which the settings have done more than the defaults. */
export const addedHarms = (defaults: Tally, settings: Tally): Harm[] =>
  HARMS.filter((harm) => harmsIn(settings)[harm] > harmsIn(defaults)[harm]);
