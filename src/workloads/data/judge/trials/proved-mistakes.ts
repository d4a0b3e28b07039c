/**
 * Remembers the mistakes that a test has proved. One mistake in a shared function shows in many
 * pairs of requests, and the slow experiments on its harm are needed only once for each request.
 */

import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { RaceCause } from '../../../../model/stored/data-trial.ts';
import type { RaceTrace } from '../../play/rounds/trace.ts';

interface Mistake {
  /** The shapes of the stale read, and of the write that depends on it. */
  readonly read: string;
  readonly write: string;
}

const mistakeIn = ({ queries }: RaceTrace, cause: RaceCause): Mistake | undefined => {
  if (cause.write === undefined) return undefined;
  const read = queries.get(cause.read ?? cause.opensWith)?.shape;
  const write = queries.get(cause.write)?.shape;
  return read && write ? { read, write } : undefined;
};

/** Whether the held call has made the read before the rival came, and has gone on to the write. */
const isMadeIn = ({ own, meanwhile, waiting }: RaceTrace, { read, write }: Mistake): boolean => {
  const firstRivalQuery = meanwhile[0] ?? waiting[0];
  if (!firstRivalQuery) return false;
  const staleRead = own.find(({ shape, line }) => shape === read && line < firstRivalQuery.line);
  return (
    staleRead !== undefined &&
    own.some(({ shape, line }) => shape === write && line > staleRead.line)
  );
};

/** A race that has been played, with the names of its two requests. */
interface PlayedRace {
  readonly trace?: RaceTrace | undefined;
  readonly race?: Pick<RaceLine, 'names'> | undefined;
}

interface Proof extends Mistake {
  readonly harm: readonly string[];
  readonly requests: readonly string[];
}

export class ProvedMistakes {
  readonly #proofs: Proof[] = [];

  add({ trace, race }: PlayedRace, cause: RaceCause | undefined, harm: readonly string[]): void {
    if (!trace || !cause) return;
    const mistake = mistakeIn(trace, cause);
    if (mistake) this.#proofs.push({ ...mistake, harm, requests: race?.names ?? [] });
  }

  /**
   * The known harm of the proved mistakes that this race has made again. Each of its requests must
   * have had a part in such a proof, since a new one may put a random value into the same statement.
   * @param cause if the race is to prove a cause, only the mistake with that cause counts
   */
  harmShownBy({ trace, race }: PlayedRace, cause: RaceCause | undefined): string[] {
    if (!trace || !race?.names) return [];
    const candidates = cause ? this.#proofsOfCause(trace, cause) : this.#proofs;
    const repeated = candidates.filter((proof) => isMadeIn(trace, proof));
    const knownRequests = repeated.flatMap(({ requests }) => requests);
    const hasNewRequest = race.names.some((name) => !knownRequests.includes(name));
    return hasNewRequest ? [] : repeated.flatMap(({ harm }) => harm);
  }

  #proofsOfCause(trace: RaceTrace, cause: RaceCause): Proof[] {
    const blamed = mistakeIn(trace, cause);
    if (!blamed) return [];
    return this.#proofs.filter(({ read, write }) => read === blamed.read && write === blamed.write);
  }
}
