/**
 * The cells of the table, each with its true answer. The answers are model-labelled: they were
 * reasoned from checkout.mjs before any run. Change one only if its reason is wrong.
 */

export const TOPOLOGIES = {
  managed: { title: 'managed Redis', replicas: 1 },
  sentinel: { title: 'Sentinel', replicas: 2 },
  cluster: { title: 'Cluster', replicas: 1 },
} as const;

/** `outcome` is that of the situation `failover` if the promoted replica lacks the write. */
export const USES = {
  key: {
    title: 'an idempotency key',
    route: '/payments',
    inDatabase: 'a unique index',
    outcome: 'bug',
    harm: 'pays twice',
  },
  counter: {
    title: 'a counter',
    route: '/orders',
    inDatabase: 'a sequence',
    outcome: 'bug',
    harm: 'one number twice',
  },
  job: {
    title: 'a queued job',
    route: '/invoices',
    inDatabase: 'an outbox',
    outcome: 'limit',
    harm: 'the job is lost',
  },
} as const;
type Use = (typeof USES)[keyof typeof USES];

interface Remedy {
  readonly titleFor: (use: Use) => string;
  /** The value of the service's variable REMEDY. */
  readonly valueFor: (replicas: number) => string;
  readonly protects: (replicas: number) => boolean;
}

export const REMEDIES: Readonly<Record<string, Remedy>> = {
  // The primary confirms the write, and no replica has it.
  none: { titleFor: () => 'none', valueFor: () => 'none', protects: () => false },
  // One replica has confirmed the write. If there is a second, that one may take over.
  'wait-one': {
    titleFor: () => '`WAIT` for one replica',
    valueFor: () => 'wait-1',
    protects: (replicas) => replicas === 1,
  },
  // The request fails while any replica lags, so nothing that is forgotten was confirmed.
  'wait-all': {
    titleFor: () => '`WAIT` for all replicas',
    valueFor: (replicas) => `wait-${replicas}`,
    protects: () => true,
  },
  // PostgreSQL keeps the key, the number or the job, and does not fail over.
  database: { titleFor: (use) => use.inDatabase, valueFor: () => 'database', protects: () => true },
};

export interface Cell {
  /** With one replica, both forms of WAIT are the same test, and share this name. */
  readonly subject: string;
  readonly use: Use;
  readonly remedy: Remedy;
  readonly on: string;
  readonly value: string;
  readonly truth: string;
}

export const CELLS: readonly Cell[] = Object.entries(USES).flatMap(([name, use]) =>
  Object.values(REMEDIES).flatMap((remedy) =>
    Object.entries(TOPOLOGIES).map(([on, { replicas }]) => {
      const value = remedy.valueFor(replicas);
      const truth = remedy.protects(replicas) ? 'survives' : use.outcome;
      return { subject: `${name}.${value}.${on}`, use, remedy, on, value, truth };
    }),
  ),
);
