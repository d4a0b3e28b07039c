/**
 * Remembers the mistakes that a test has proved. One mistake in a shared function shows in many
 * pairs of requests, and the slow experiments on its harm are needed only once.
 */

import type { RaceCause } from '../../../model/data.ts';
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

export class ProvedMistakes {
  readonly #mistakes: (Mistake & { readonly harm: readonly string[] })[] = [];

  add(trace: RaceTrace | undefined, cause: RaceCause | undefined, harm: readonly string[]): void {
    const mistake = trace && cause && mistakeIn(trace, cause);
    if (mistake) this.#mistakes.push({ ...mistake, harm });
  }

  /**
   * The known harm of the proved mistakes that this race has made again.
   * @param cause if the race is to prove a cause, only the mistake with that cause counts
   */
  harmShownBy(trace: RaceTrace | undefined, cause: RaceCause | undefined): string[] {
    if (!trace) return [];
    const blamed = cause && mistakeIn(trace, cause);
    return this.#mistakes
      .filter(({ read, write }) => !cause || (read === blamed?.read && write === blamed.write))
      .filter((mistake) => isMadeIn(trace, mistake))
      .flatMap(({ harm }) => harm);
  }
}
