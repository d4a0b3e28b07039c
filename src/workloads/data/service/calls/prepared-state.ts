/**
 * Makes and restores prepared states. Restoring one is much quicker than logging in and filling a
 * cart again.
 */

import type { Pair } from '../../../../model/app-request.ts';
import type { Nanos } from '../../../../model/time.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { Homes, Sessions } from '../clients/clients.ts';
import type { Calls } from './calls.ts';
import type { DataBed } from './data-bed.ts';
import { restoreData } from './restore-data.ts';

export interface PreparedState {
  /** The result of `commandsOf`. Pairs with the same commands can share a state. */
  readonly commands: string;
  readonly data: SavedData;
  readonly sessions: Sessions;
  /** When its preparation began. */
  readonly madeAt: Nanos;
}

/** What puts a run into the state in which a round begins. */
export interface Restoring {
  readonly bed: DataBed;
  readonly calls: Calls;
  /** The data of `--setup`. */
  readonly saved: SavedData;
  /** The tables and keys that a restore must leave alone. */
  readonly remembered: readonly string[];
}

/** The preparation commands of a pair, as a key to compare. Undefined if there are none. */
export const commandsOf = ({ options }: DataBed, pair: Pair): string | undefined => {
  const commands = [options.prepare, ...pair.map((index) => options.requests?.[index]?.prepare)];
  return commands.some((command) => command !== undefined) ? JSON.stringify(commands) : undefined;
};

/** @throws PreparationError, StoreError */
export const prepareAnew = async (
  { bed, calls, saved, remembered }: Restoring,
  pair: Pair,
  homes?: Homes,
): Promise<Sessions> => {
  await restoreData(bed, saved, remembered);
  return calls.prepare(pair, homes);
};

/** @throws PreparationError, StoreError */
export const makeState = async (
  restoring: Restoring,
  pair: Pair,
  homes?: Homes,
): Promise<PreparedState> => {
  const { bed } = restoring;
  const madeAt = bed.now;
  const sessions = await prepareAnew(restoring, pair, homes);
  return { commands: commandsOf(bed, pair) ?? '', data: await bed.stores.save(), sessions, madeAt };
};

/** @throws StoreError */
export const restoreState = async (
  { bed, calls, remembered }: Restoring,
  pair: Pair,
  { data, sessions }: PreparedState,
): Promise<void> => {
  await restoreData(bed, data, remembered);
  calls.assign(pair, sessions);
};
