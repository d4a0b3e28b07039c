/**
 * Remembers the mistakes that a test has proved. One mistake in a shared function shows in many
 * pairs of requests, and the slow experiments on its harm are needed only once for each request.
 */

import type { RaceCause, RaceLine } from '../../../model/data.ts';
import type { RaceTrace } from './trace.ts';

interface Mistake {
  /** The shapes of the stale read, and of the write that depends on it. */
  readonly read: string;
  readonly write: string;
}

const mistakeIn = ({ queries }: RaceTrace, cause: RaceCause): Mistake | undefined => {
  const read = queries.get(cause.read ?? cause.opensWith)?.shape;
  const write = queries.get(cause.write ?? -1)?.shape;
  return read && write ? { read, write } : undefined;
};

/** Whether the held call has made the read before the rival came, and has gone on to the write. */
const isMadeIn = ({ own, meanwhile, waiting }: RaceTrace, { read, write }: Mistake): boolean => {
  const rivalBegins = (meanwhile[0] ?? waiting[0])?.line ?? 0;
  const staleRead = own.find(({ shape, line }) => shape === read && line < rivalBegins);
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
    const mistake = trace && cause && mistakeIn(trace, cause);
    if (mistake) this.#proofs.push({ ...mistake, harm, requests: race?.names ?? [] });
  }

  /**
   * The known harm of the proved mistakes that this race has made again. Each of its requests must
   * have had a part in such a proof, since a new one may put a random value into the same statement.
   * @param cause if the race is to prove a cause, only the mistake with that cause counts
   */
  harmShownBy({ trace, race }: PlayedRace, cause: RaceCause | undefined): string[] {
    if (!trace) return [];
    const blamed = cause && mistakeIn(trace, cause);
    const proofs = this.#proofs
      .filter(({ read, write }) => !cause || (read === blamed?.read && write === blamed.write))
      .filter((mistake) => isMadeIn(trace, mistake));
    const known = proofs.flatMap(({ requests }) => requests);
    return race?.names?.every((name) => known.includes(name))
      ? proofs.flatMap(({ harm }) => harm)
      : [];
  }
}
