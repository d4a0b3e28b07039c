/** The input and the result of each part of the soak. */
import { drawOne } from '../../src/model/random.ts';

export interface Soak {
  /** The same seed gives the same draws. */
  readonly random: () => number;
  /** Runs a little of every part, in about a minute. */
  readonly short: boolean;
  /** Time is up: the current round finishes, and no other starts. */
  readonly isOver: () => boolean;
  /** Records the current action, for the message of a failure. */
  readonly doing: (what: string) => void;
}

/**
 * Resolves with a summary.
 * @throws after a leftover or an unclear error message.
 */
export type Part = (soak: Soak) => Promise<string>;

/** The share of all rounds that the short form runs. */
const SHORT = 0.02;

/** A fixed number of rounds in the short form, otherwise as many as fit into the time. */
export const rounds = async (
  { isOver, short }: Soak,
  full: number,
  one: (round: number) => Promise<void>,
): Promise<number> => {
  const wanted = short ? Math.ceil(full * SHORT) : full;
  let round = 0;
  while (round < wanted && !isOver()) {
    round += 1;
    await one(round);
  }
  return round;
};

export const oneOf = <T>({ random }: Soak, ...all: readonly T[]): T => drawOne(random, all);
