/** Property tests try a few seeds in the default check, and many in the full one. */
import { it } from 'vitest';

const firstSeeds = (length: number): number[] => Array.from({ length }, (_, seed) => seed);

/** Declares two tests: one for the first `quick` seeds, and one for the first `full`. */
export const itForSeeds = (
  title: string,
  { quick, full }: { readonly quick: number; readonly full: number },
  test: (seeds: readonly number[]) => void | Promise<void>,
): void => {
  it(title, () => test(firstSeeds(quick)));
  it(`${title}, for more seeds`, { tags: ['full'] }, () => test(firstSeeds(full)));
};
