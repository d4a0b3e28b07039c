/** The last experiments on a race whose cause is proved. They change no verdict. */

import type { CallProfile } from '../../../model/data.ts';
import type { CodeLocation } from '../../../model/duty.ts';
import { locateCode } from '../code-lines/locate-code.ts';
import { type DataCase, probeOf } from '../plan/plan-data.ts';
import type { PlayedBatch } from './played-batch.ts';

const ONLY_ACROSS_INSTANCES =
  'This race occurs only across two instances. Within one, the same trial passes, as it would with a lock in memory, or with a server that handles one request at a time.';

export interface RaceDetails {
  readonly code?: CodeLocation | undefined;
  readonly notes?: readonly string[];
}

const inOneInstance = ({ name, trial, ...servers }: DataCase): DataCase =>
  probeOf({
    ...servers,
    name: `${name}-within-one`,
    trial: { ...trial, data: { ...trial.data, oneInstance: true } },
  });

export const detailsOf = async (
  race: DataCase,
  batch: PlayedBatch,
  options: { readonly calls: CallProfile; readonly signal: AbortSignal },
): Promise<RaceDetails> => {
  const { cause, at, heldSide: side = 1 } = race.trial.data;
  if (!cause) return {};
  const query = { side, position: cause.read ?? cause.opensWith };
  const code = await locateCode(race, query, options, () => batch.runFor(race));
  // The test cannot choose which instance gets a job.
  if (at?.worker || options.calls.loop || options.signal.aborted) return { code };
  const { result } = await batch.playAgain(inOneInstance(race));
  return { code, notes: result === 'holds' ? [ONLY_ACROSS_INSTANCES] : [] };
};
