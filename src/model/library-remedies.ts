/**
 * What the user of a lock library can change, since the library's own code is out of their reach.
 * A test of `bench/libraries` compares each entry with the measurements that are stored there.
 */

import type { Settings } from './clients/remedy.ts';

export interface LibraryRemedy extends Required<Pick<Settings, 'lines' | 'language' | 'note'>> {
  /** Its name in `bench/libraries/remedies.yaml`. */
  readonly name: string;
  /** The ids of the problems that are gone with it. */
  readonly mends: readonly string[];
  /** Present if it mends them only in this scenario. */
  readonly onlyIn?: string;
}

export interface KnownLibrary {
  /** Its name in `bench/libraries/libraries.yaml`. */
  readonly name: string;
  /** With the version that was measured. */
  readonly title: string;
  /** The hashes of its Lua scripts. A run shows them, whereas a list of dependencies only guesses. */
  readonly scripts: readonly string[];
  readonly remedies: readonly LibraryRemedy[];
}

const IOREDIS_TIMEOUT = 'new Redis(url, { commandTimeout: 200 })';
const COST_OF_TIMEOUT = 'A Redis that needs more than 200 ms for a reply then counts as down.';

export const KNOWN_LIBRARIES: readonly KnownLibrary[] = [
  {
    name: 'redlock',
    title: 'redlock 5.0.0-beta.2',
    scripts: [],
    remedies: [
      {
        name: 'redlock-one-attempt',
        language: 'js',
        lines: [IOREDIS_TIMEOUT, 'new Redlock(clients, { retryCount: 0 })'],
        note: `${COST_OF_TIMEOUT} A taken lock is refused at once, so try again in a loop of your own.`,
        mends: [],
      },
    ],
  },
];

/** Undefined unless a run has sent a script of a known library. */
export const libraryWith = (scripts: readonly string[]): KnownLibrary | undefined =>
  KNOWN_LIBRARIES.find((library) => library.scripts.some((script) => scripts.includes(script)));
