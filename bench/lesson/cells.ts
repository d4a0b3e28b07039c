/**
 * The cells of the three tables, each with its true answer. The answers are model-labelled: they were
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

/** The defences that run on Redis, by their values of the variable `DEFENCE`. */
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

const trueAnswer = (
  broke: readonly Situation[],
  unplayed: readonly Situation[],
  reason: string,
): TrueAnswer => {
  // After a race, the test leaves out the faults that could only show that race again.
  const survived: Situation[] = broke.includes('race')
    ? ['holder-dies']
    : SITUATION_IDS.filter((id) => !unplayed.includes(id) && !broke.includes(id));
  return { exitCode: broke.length > 0 ? 1 : 0, broke, survived, reason };
};

const trueAnswerOf = ({ breaksIn, reason }: Defence, lock: Lock): TrueAnswer => {
  const unplayed = TOPOLOGIES[lock.on].dataLoss === 'failover' ? 'server-restart' : 'failover';
  return trueAnswer(breaksIn(lock), [unplayed], reason);
};

/** The defences that make the locks of other servers safe, each with the reason. */
const REMEDIES = {
  'token-fence':
    'The token grows with each grant, and neither a restart nor a failover sets it back. So a write succeeds only if no later holder has read the row.',
  'xact-lock':
    'The lock and the write share a transaction. Whatever ends the lock rolls the write back, and PgBouncer lends one connection for all of it.',
} as const;

interface OtherServers {
  readonly title: string;
  /** Where the lock alone does not protect the balance, and why. */
  readonly breaksIn: readonly Situation[];
  readonly reason: string;
  readonly remedy: keyof typeof REMEDIES;
  /** The remedy, as the page words it. */
  readonly remedyTitle: string;
  readonly unplayed: readonly Situation[];
}

const CONSENSUS = {
  breaksIn: ['holder-paused', 'holder-cut-off'],
  reason:
    'A holder that is paused or cut off cannot renew its lease. The lock is on the disks of a majority, and gets its whole lease again after a restart or an election. A clock that jumps ends no lease early.',
  remedy: 'token-fence',
  unplayed: [],
} as const;

const ADVISORY = {
  remedy: 'xact-lock',
  remedyTitle: '`pg_advisory_xact_lock`',
} as const;

/** The servers other than Redis, by their values of `--on`. */
export const OTHER_SERVERS = {
  etcd: { ...CONSENSUS, title: 'etcd', remedyTitle: 'a fence with the create revision' },
  zookeeper: { ...CONSENSUS, title: 'ZooKeeper', remedyTitle: 'a fence with the `czxid`' },
  consul: { ...CONSENSUS, title: 'Consul', remedyTitle: 'a fence with the `ModifyIndex`' },
  postgresql: {
    ...ADVISORY,
    title: 'PostgreSQL with a standby',
    // The cut was added after the first run. The reasoning had assumed that its connections last.
    breaksIn: ['holder-cut-off', 'server-restart', 'failover'],
    reason:
      'The lock has no lease, so a paused holder keeps it. It ends with its connection: in a restart, in a failover, or when the server gives up on a holder that is cut off. The holder writes on another connection.',
    unplayed: [],
  },
  'postgresql-pooled': {
    ...ADVISORY,
    title: 'PostgreSQL behind PgBouncer',
    breaksIn: ['race'],
    reason:
      'PgBouncer lends the session that has the lock to the other request too, and a session can take its own lock again.',
    unplayed: ['failover'],
  },
} as const satisfies Record<string, OtherServers>;

export interface Cell {
  /** The defence, and then the servers or the library: `fence.cluster` or `lock.redsync`. */
  readonly name: string;
  readonly table: 'defences' | 'servers' | 'libraries';
  readonly wallet: Wallet;
  readonly defence: DefenceName | keyof typeof REMEDIES;
  readonly on: Topology | keyof typeof OTHER_SERVERS;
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

const serverCells = (on: keyof typeof OTHER_SERVERS): Cell[] => {
  const { breaksIn, reason, remedy, unplayed } = OTHER_SERVERS[on];
  const cell = (defence: Cell['defence'], truth: TrueAnswer): Cell => ({
    name: `${defence}.${on}`,
    table: 'servers',
    wallet: STARTER,
    defence,
    on,
    truth,
  });
  return [
    cell('lock', trueAnswer(breaksIn, unplayed, reason)),
    cell(remedy, trueAnswer([], unplayed, REMEDIES[remedy])),
  ];
};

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
  ...(Object.keys(OTHER_SERVERS) as (keyof typeof OTHER_SERVERS)[]).flatMap(serverCells),
  ...LIBRARIES.flatMap(libraryCells),
];
