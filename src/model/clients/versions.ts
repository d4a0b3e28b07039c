/** Compares and words the versions of libraries, such as `5.2.1`, `v9.1.0` and `7.9.0.RELEASE`. */

import coerce from 'semver/functions/coerce.js';
import isAboveRange from 'semver/ranges/gtr.js';
import { list } from '../phrases.ts';
import { CLIENTS, type ClientId } from './clients.ts';

/** False if that is not certain, as for `4` beside `4.1.0`. What follows the numbers is ignored. */
export const isOlder = (version: string, other: string): boolean => {
  // As a range, `4` stands for every 4.x.y. `coerce` would make 4.0.0 of it.
  const [range] = /^v?\d+(\.\d+){0,2}/.exec(version) ?? [];
  const least = coerce(other, { loose: true });
  return range !== undefined && least !== null && isAboveRange(least, range, { loose: true });
};

/** @param versions by client */
export const releasesInWords = (versions: Readonly<Record<string, string>>): string =>
  list(
    Object.entries(versions).map(
      ([id, version]) => `${CLIENTS[id as ClientId]?.title ?? id} ${version}`,
    ),
  );
