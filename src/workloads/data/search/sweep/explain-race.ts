/**
 * Plays the experiments that find the causes of a confirmed race. They complete the walks of its
 * pair, narrow each window down to single queries, and then prove each mistake. ../races/README.md
 * explains these terms by an example.
 */

import type { TrialOutcome } from '../../judge/trials/trial-outcome.ts';
import { type DataCase, probeOf } from '../plan/plan-data.ts';
import type { RaceMistake } from '../races/mistakes.ts';
import type { PairRaces } from '../races/pair-races.ts';
import { harmIn } from '../races/windows.ts';

/** A race that carries its cause, and how it has failed. */
export interface RaceProof<Played> {
  readonly race: DataCase;
  readonly played: Played;
  /** The part of its harm that this cause accounts for. */
  readonly harm: readonly string[];
}

interface Experiments<Played> {
  readonly play: (race: DataCase) => Promise<Played>;
  /** Keeps the outcome of a probe for the walks. */
  readonly record: (race: DataCase, outcome: Played) => void;
  /**
   * Whether the baseline accepts this harm of a race, or another pair has proved its mistake. It
   * then needs no further proof.
   */
  readonly isKnown?: (played: Played, harm: readonly string[], race: DataCase) => boolean;
  readonly signal: AbortSignal;
}

/**
 * Proves a mistake, or returns an empty list. The race just after its cause must do the harm again,
 * and the control just before it must again do none. Otherwise the timing of a job may have decided
 * them. If the harm is not among `confirmedHarm`, only probes have shown it before, so the race
 * must do it a second time.
 */
const proveMistake = async <Played extends TrialOutcome>(
  { proof: race, control, harm }: RaceMistake,
  confirmedHarm: readonly string[],
  { play, isKnown, signal }: Experiments<Played>,
): Promise<RaceProof<Played>[]> => {
  const harmShownBy = (played: Played): string[] =>
    harm.filter((name) => harmIn(played)?.includes(name));
  if (signal.aborted) return [];
  const firstOutcome = await play(race);
  if (harmShownBy(firstOutcome).length === 0) return [];
  if (isKnown?.(firstOutcome, harmShownBy(firstOutcome), race))
    return [{ race, played: firstOutcome, harm: harmShownBy(firstOutcome) }];
  const controlOutcome = await play(probeOf(control));
  if (signal.aborted || !harmIn(controlOutcome) || harmShownBy(controlOutcome).length > 0)
    return [];
  const isConfirmed = harmShownBy(firstOutcome).some((name) => confirmedHarm.includes(name));
  const played = isConfirmed ? firstOutcome : await play(race);
  return harmShownBy(played).length > 0 ? [{ race, played, harm: harmShownBy(played) }] : [];
};

/** It yields nothing if the experiments name no cause, or the time runs out. */
export async function* explainRace<Played extends TrialOutcome>(
  races: PairRaces,
  confirmedHarm: readonly string[],
  experiments: Experiments<Played>,
): AsyncGenerator<RaceProof<Played>> {
  const { play, record, signal } = experiments;
  const probeWhile = async (isDue: (race: DataCase) => boolean): Promise<void> => {
    for (
      let race = races.nextProbe;
      race && isDue(race) && !signal.aborted;
      race = races.nextProbe
    ) {
      record(race, await play(probeOf(race)));
    }
  };
  // The walks of jobs take long, and a mistake of the request itself need not wait for them.
  await probeWhile(({ trial }) => trial.data.at?.worker === undefined);
  for (const mistake of races.mistakes.filter(({ isFinal }) => isFinal)) {
    yield* await proveMistake(mistake, confirmedHarm, experiments);
  }
  await probeWhile(() => true);
  for (const mistake of races.mistakes.filter(({ isFinal }) => !isFinal)) {
    yield* await proveMistake(mistake, confirmedHarm, experiments);
  }
}
