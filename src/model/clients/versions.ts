/** Compares and words the versions of libraries, such as `5.2.1`, `v9.1.0` and `7.9.0.RELEASE`. */

import { list } from '../phrases.ts';
import { CLIENTS, type ClientId } from './clients.ts';

const numbersOf = (version: string): number[] =>
  /^v?(\d+(?:\.\d+)*)/.exec(version)?.[1]?.split('.').map(Number) ?? [];

/** False if that is not certain, as for `4` beside `4.1.0`. */
export const isOlder = (version: string, other: string): boolean => {
  const others = numbersOf(other);
  const differences = numbersOf(version).map((number, index) => number - (others[index] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
};

/** @param versions by client */
export const releasesInWords = (versions: Readonly<Record<string, string>>): string =>
  list(
    Object.entries(versions).map(
      ([id, version]) => `${CLIENTS[id as ClientId]?.title ?? id} ${version}`,
    ),
  );
