/**
 * The cells of both tables, each with its true answer. The answers are model-labelled: they were
 * reasoned from the code before any run. Change one only if its reason is wrong.
 */
import { LIBRARIES, type Library, STARTER, type Wallet } from './wallets.ts';

/** The situations of the JSON report, and `race` for two requests at once, as the page words them. */
export const SITUATIONS = {
  race: 'two requests at once',
  'long-work': 'long work',
  'holder-dies': 'crash',
  'holder-paused': 'pause',
  'holder-cut-off': 'cut',
  'slow-request': 'slow query',
  'server-restart': 'restart',
  failover: 'failover',
  'clock-jump': 'clock jump',
} as const;
export type Situation = keyof typeof SITUATIONS;
export const SITUATION_IDS = Object.keys(SITUATIONS) as Situation[];

/**
 * `dataLoss` is the situation in which these servers lose their keys. The test plays only that one:
 * with a replica, a restart of the primary is a failover, and without one, nothing can fail over.
 */
export const TOPOLOGIES = {
  single: { title: 'one Redis', dataLoss: 'server-restart' },
  managed: { title: 'managed Redis', dataLoss: 'failover' },
  sentinel: { title: 'Sentinel', dataLoss: 'failover' },
  cluster: { title: 'Cluster', dataLoss: 'failover' },
  independent: { title: 'Redlock', dataLoss: 'server-restart' },
} as const;
type Topology = keyof typeof TOPOLOGIES;

type Lock = Pick<Library, 'renews'> & { readonly on: Topology };

/**
 * The situations in which a second request gets the lock while the first can still write.
 *
 * - A holder that is paused or cut off cannot renew its lease.
 * - A restart, a failover or a jump of the clock removes the key. That is so for Redlock too, since
 *   the test hits all of its servers.
 * - A slow query outlasts only a lease that is not renewed.
 * - A dead holder writes nothing more, and the wallet never repeats a write whose reply was lost.
 */
const lockLosses = ({ on, renews }: Lock): Situation[] => [
  'holder-paused',
  'holder-cut-off',
  TOPOLOGIES[on].dataLoss,
  'clock-jump',
  ...(renews ? [] : (['long-work', 'slow-request'] as const)),
];

interface Defence {
  readonly title: string;
  readonly breaksIn: (lock: Lock) => readonly Situation[];
  readonly reason: string;
}

/** By their values of the variable `DEFENCE`. */
export const DEFENCES = {
  none: {
    title: 'no lock',
    breaksIn: () => ['race'],
    reason: 'Both requests read the same balance, and the second write replaces the first.',
  },
  lock: {
    title: 'the lock alone',
    breaksIn: lockLosses,
    reason:
      'PostgreSQL knows nothing of the lock, so it accepts the write of a former holder. No check in the client stops a write that is on its way.',
  },
  'write-fence': {
    title: 'a fence on the write',
    breaksIn: lockLosses,
    reason:
      'Both holders read, the old one writes first, and the higher token of the new one is accepted too.',
  },
  fence: {
    title: 'a fence on the read and the write',
    breaksIn: () => [],
    reason:
      'A sequence never repeats a token, so a write succeeds only if nobody has read or written since its own read.',
  },
  'incr-fence': {
    title: 'the same, with a token from `INCR`',
    breaksIn: ({ on }) => [TOPOLOGIES[on].dataLoss],
    reason:
      'Servers that lose the lock lose the last INCR too, so both holders get the same token. A lease that merely ends leaves the counter alone.',
  },
  version: {
    title: 'a version column',
    breaksIn: () => [],
    reason: 'Of two requests that have read one version, the second changes no row and is refused.',
  },
  'for-update': {
    title: '`FOR UPDATE`',
    breaksIn: () => [],
    reason: 'The new holder cannot read until the old one has committed or rolled back.',
  },
} as const satisfies Record<string, Defence>;
type DefenceName = keyof typeof DEFENCES;

export interface TrueAnswer {
  readonly exitCode: 0 | 1;
  readonly broke: readonly Situation[];
  readonly survived: readonly Situation[];
  readonly reason: string;
}

const trueAnswerOf = ({ breaksIn, reason }: Defence, lock: Lock): TrueAnswer => {
  const broke = breaksIn(lock);
  const unplayed = TOPOLOGIES[lock.on].dataLoss === 'failover' ? 'server-restart' : 'failover';
  // After a race, the test leaves out the faults that could only show that race again.
  const survived: Situation[] = broke.includes('race')
    ? ['holder-dies']
    : SITUATION_IDS.filter((id) => id !== unplayed && !broke.includes(id));
  return { exitCode: broke.length > 0 ? 1 : 0, broke, survived, reason };
};

export interface Cell {
  /** The defence, and then the servers or the library: `fence.cluster` or `lock.redsync`. */
  readonly name: string;
  readonly table: 'defences' | 'libraries';
  readonly wallet: Wallet;
  readonly defence: DefenceName;
  readonly on: Topology;
  readonly truth: TrueAnswer;
}

export const DEFENCES_OF_LIBRARIES = ['lock', 'version'] as const;

const starterCells = (defence: DefenceName): Cell[] =>
  (Object.keys(TOPOLOGIES) as Topology[]).map((on) => ({
    name: `${defence}.${on}`,
    table: 'defences',
    wallet: STARTER,
    defence,
    on,
    truth: trueAnswerOf(DEFENCES[defence], { on, renews: true }),
  }));

const libraryCells = (library: Library): Cell[] =>
  DEFENCES_OF_LIBRARIES.map((defence) => ({
    name: `${defence}.${library.name}`,
    table: 'libraries',
    wallet: library,
    defence,
    on: library.on,
    truth: trueAnswerOf(DEFENCES[defence], library),
  }));

export const CELLS: readonly Cell[] = [
  ...(Object.keys(DEFENCES) as DefenceName[]).flatMap(starterCells),
  ...LIBRARIES.flatMap(libraryCells),
];
