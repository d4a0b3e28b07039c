/**
 * Plays the experiments that find the causes of a confirmed race. They complete the walks of its
 * pair, narrow each window down to single queries, and then prove each mistake.
 */

import type { DataCase } from '../plan/plan-data.ts';
import type { RaceMistake } from '../races/causes.ts';
import type { PairRaces } from '../races/pair-races.ts';
import { harmIn } from '../races/windows.ts';
import type { TrialOutcome } from '../trials/trial-outcome.ts';

/** A race that carries its cause, and how it has failed. */
export interface RaceProof<Played> {
  readonly race: DataCase;
  readonly played: Played;
}

interface Experiments<Played> {
  /** Plays a race, and records its outcome for the walks. */
  readonly probe: (race: DataCase) => Promise<unknown>;
  readonly play: (race: DataCase) => Promise<Played>;
  readonly signal: AbortSignal;
}

/** Harm that only probes have shown needs what any bug does: to fail twice under the full checks. */
const proofOf = async <Played extends TrialOutcome>(
  { proof: race, harm }: RaceMistake,
  confirmedHarm: readonly string[],
  play: Experiments<Played>['play'],
): Promise<RaceProof<Played>[]> => {
  const harmShownBy = (played: Played): string[] =>
    harm.filter((name) => harmIn(played)?.includes(name));
  const first = await play(race);
  if (harmShownBy(first).length === 0) return [];
  if (harmShownBy(first).some((name) => confirmedHarm.includes(name))) {
    return [{ race, played: first }];
  }
  const repeat = await play(race);
  return harmShownBy(repeat).length > 0 ? [{ race, played: repeat }] : [];
};

/** @returns no proofs if the experiments name no cause, or the time runs out */
export const explainRace = async <Played extends TrialOutcome>(
  races: PairRaces,
  confirmedHarm: readonly string[],
  { probe, play, signal }: Experiments<Played>,
): Promise<RaceProof<Played>[]> => {
  for (let race = races.nextProbe; race && !signal.aborted; race = races.nextProbe) {
    await probe(race);
  }
  const proofs: RaceProof<Played>[] = [];
  for (const mistake of races.mistakes) {
    if (!signal.aborted) proofs.push(...(await proofOf(mistake, confirmedHarm, play)));
  }
  return proofs;
};
