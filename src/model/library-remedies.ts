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
  /** The bugs that come with it, which its note must explain. */
  readonly brings?: readonly string[];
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

const ONE_ATTEMPT = {
  language: 'js',
  lines: [
    'new Redis(url, { commandTimeout: 200 })',
    'new Redlock(clients, { retryCount: 0, driftFactor: 0.1 })',
  ],
  note: 'A Redis that needs more than 200 ms then counts as down, and a holder that cannot renew stops a tenth of its lease early. A taken lock is refused at once, so try again in a loop of your own.',
  mends: [
    'continuity:ignored-refusal',
    'continuity:minority-renewal',
    'liveness:unused-majority',
    'no-lost-signal',
    'no-validity-check',
  ],
};

export const KNOWN_LIBRARIES: readonly KnownLibrary[] = [
  {
    name: 'redlock',
    title: 'redlock 5.0.0-beta.2',
    scripts: ['96da70', 'aed6f3', 'e46122'],
    remedies: [
      {
        ...ONE_ATTEMPT,
        name: 'redlock-one-attempt',
        mends: [...ONE_ATTEMPT.mends, 'continuity:needless-loss'],
      },
    ],
  },
  {
    name: 'sesamecare-redlock',
    title: '@sesamecare-oss/redlock 1.4.0',
    scripts: ['1b77b9', '820e97', 'df51f6'],
    remedies: [{ ...ONE_ATTEMPT, name: 'sesamecare-one-attempt' }],
  },
  {
    name: 'redsync',
    title: 'redsync v4.18.1',
    scripts: ['d75bb8', 'e95083'],
    remedies: [
      {
        name: 'redsync-timeout',
        language: 'go',
        lines: ['options.ContextTimeoutEnabled = true', 'redsync.WithTimeoutFactor(0.25)'],
        note: 'The first is an option of go-redis. A Redis that needs more than a quarter of the lease then counts as down.',
        mends: ['liveness:unused-majority'],
      },
      {
        name: 'redsync-restore',
        language: 'go',
        lines: ['redsync.WithSetNXOnExtend()'],
        note: 'A renewal then also takes back a lock that was lost, without telling its holder, and a late one can leave a key behind. The test reports both as bugs.',
        mends: ['limit:server-restart'],
        onlyIn: 'rolling-restart',
        brings: ['continuity:silent-retake', 'residue:revived-key'],
      },
    ],
  },
  {
    name: 'rueidislock',
    title: 'rueidislock v1.0.80',
    scripts: ['3875d2', '852ba6', '9eb622'],
    remedies: [
      {
        name: 'rueidislock-no-cache',
        language: 'go',
        lines: ['options.DisableCache = true', 'TryNextAfter: 500 * time.Millisecond'],
        note: 'The first is an option of the client. A waiter then polls in place of being notified, so it can take up to 500 ms longer to get a free lock.',
        mends: ['liveness:hung-instance', 'liveness:lost-wake-up'],
      },
    ],
  },
  {
    name: 'python-redis-lock',
    title: 'python-redis-lock 4.0.1',
    scripts: ['90da91', 'fed161'],
    remedies: [],
  },
  {
    name: 'redisson',
    title: 'Redisson 4.8.0',
    scripts: ['149c5a', '686645', '6a3d31'],
    remedies: [],
  },
];

/** Undefined unless a run has sent a script of a known library. */
export const libraryWith = (scripts: readonly string[]): KnownLibrary | undefined =>
  KNOWN_LIBRARIES.find((library) => library.scripts.some((script) => scripts.includes(script)));
