/**
 * The parsed options of `test`, `run` and `hunt`, and the values that are derived from them: the
 * defaults, where the servers run, and how many runs go on at once.
 */

import { availableParallelism } from 'node:os';
import type { ContractFlags } from '../model/contract.ts';
import { standaloneDatabaseIn } from '../model/data.ts';
import { UsageError } from '../model/errors.ts';
import type { ParsedOptions } from '../model/options/table.ts';
import type { SituationChoice } from '../model/situation-names.ts';
import type { Recheck } from '../model/stored/recheck.ts';
import type { StoredOptions } from '../model/stored-options.ts';
import type { TopologyKind } from '../model/topology.ts';
import type { Keep } from '../run/conductor/execute.ts';
import { isServerCommand } from '../servers/kinds/other/server-command.ts';
import type { Deployment } from '../testbed/deployment.ts';
import { serversToStart } from './data-options.ts';
import { checkRedisVersionApplies } from './redis-version-option.ts';
import { asksForDataCheck, type ServiceFlags } from './requests/service-flags.ts';

/** Where the servers run. `external` means servers that the user already runs. */
export type Infra = NonNullable<ParsedOptions['infra']>;

/** The options whose values are not simply what their parsers return. */
interface AdjustedFlags extends ServiceFlags, ContractFlags {
  /** The runs that `--last-failed` makes again. */
  readonly lastFailed?: readonly { readonly scenario: string; readonly lock: string }[];
  /** What the earlier test knew of the finding of `--recheck`. */
  readonly rechecked?: Recheck;
  /** `withChosenSituations` derives this and the next three from `only`, `require` and `skip`. */
  readonly namedKinds?: readonly string[];
  readonly skippedSituations?: readonly string[];
  readonly recoveryKinds?: NonNullable<SituationChoice['recoveryKinds']>;
  /** The three options with their kinds, on which all parts of `--shard` must agree. */
  readonly typedNames?: Pick<ParsedOptions, 'only' | 'require' | 'skip'>;
  readonly infra: Infra;
  readonly lockOption: Readonly<Record<string, string>>;
  /** When to leave the servers running. A bare `--keep` gives `true`, which means always. */
  readonly keep?: Keep | true;
  readonly on?: TopologyKind;
  /** Derived from the others by `withStoredOptions`, for the folder of each run. */
  readonly storedOptions?: StoredOptions;
}

export interface RunFlags extends Omit<ParsedOptions, keyof AdjustedFlags>, AdjustedFlags {}

/** Used if neither the command line nor the configuration sets these options. */
export const DEFAULTS = { infra: 'auto', lockOption: {} } as const satisfies RunFlags;

/** The options that name servers of the user. A command has one of them at most. */
export const SERVER_OPTIONS = [
  'ownRedis',
  'server',
  'stack',
] as const satisfies readonly (keyof RunFlags)[];
export type ServerOption = (typeof SERVER_OPTIONS)[number];

/**
 * Which of `--server` and `--stack` is given, if any. Unlike `--own-redis`, they accept any kind of
 * server.
 */
export const serverOrStackOption = (flags: Partial<RunFlags>): ServerOption | undefined =>
  SERVER_OPTIONS.find((option) => option !== 'ownRedis' && flags[option]);

const infraOfStack = ({ infra = DEFAULTS.infra }: Partial<RunFlags>): Infra => {
  if (infra === 'auto' || infra === 'docker') return 'docker';
  throw new UsageError(`--stack starts its services in Docker, and --infra ${infra} does not`, {
    hint: 'Leave out --infra.',
  });
};

/**
 * `--server` is either the address of a running (external) server, or a command that starts one on
 * this machine.
 * @throws UsageError if `--infra` contradicts that
 */
const infraOfServerOption = ({ infra = DEFAULTS.infra, server = [] }: Partial<RunFlags>): Infra => {
  // We start such a database ourselves, in Docker or locally.
  if (standaloneDatabaseIn(server)) return infra;
  // A start command contradicts `--infra docker`. That value is kept, so that `readServerOption`
  // can report it.
  if (server.some(isServerCommand)) return infra === 'docker' ? infra : 'local';
  if (infra === 'auto' || infra === 'external') return 'external';
  throw new UsageError(
    `--server names servers that run already, and --infra ${infra} starts others`,
    { hint: 'Leave out one of them.' },
  );
};

/** Fills in the defaults, and derives `infra` from the option that names the user's servers. */
const withInfra = (flags: Partial<RunFlags>): RunFlags => ({
  ...DEFAULTS,
  ...flags,
  ...(flags.ownRedis && (flags.infra ?? DEFAULTS.infra) === 'auto' && { infra: 'external' }),
  ...(flags.server && { infra: infraOfServerOption(flags) }),
  ...(flags.stack && { infra: infraOfStack(flags) }),
});

/** Completes the options. `--on` and `--data` give way to the servers that they imply. */
export const withDefaults = (flags: Partial<RunFlags>): RunFlags => {
  const { on: _on, data: _data, ...others } = flags;
  const complete = withInfra({ ...others, ...serversToStart(flags) });
  checkRedisVersionApplies(complete);
  return complete;
};

/**
 * Whether `--setup` runs with the environment of the user's program. Otherwise it runs as part of
 * starting the servers of `--server`. It needs the program's variables whenever it must reach the
 * application's data: with `--data`, a standalone database, an invariant, or the serial check.
 */
export const setsUpAsProgram = (flags: Partial<RunFlags>): boolean =>
  !serverOrStackOption(flags) ||
  flags.data !== undefined ||
  standaloneDatabaseIn(flags.server) !== undefined ||
  asksForDataCheck(flags);

/** The scenario name that stands for all built-in scenarios. */
export const ALL = 'all';

/** How often each scenario is run on each lock. */
export const trialsOf = ({ trials, untilViolation }: RunFlags): number => {
  if (trials === undefined && untilViolation) {
    throw new UsageError('--until-violation needs --trials', {
      hint: 'Such as --trials 100 --until-violation.',
    });
  }
  if (trials !== undefined && trials < 1) {
    throw new UsageError(`--trials ${trials}: not a number of repetitions`, {
      hint: 'Give 1 or more.',
    });
  }
  return trials ?? 1;
};

/** How often an inconclusive run is tried again. */
export const retriesOf = ({ retries = 2 }: RunFlags): number => {
  if (retries < 0) {
    throw new UsageError(`--retries ${retries}: not a number of retries`, {
      hint: '0 makes each run once.',
    });
  }
  return retries;
};

/** How many runs go on at once. */
export interface Jobs {
  /** Allowed even on a busy machine. */
  readonly least: number;
  /**
   * Allowed as long as this process does not have to wait for a processor. Despite its name, this
   * is not the highest limit: `whileIdle` can exceed it.
   */
  readonly most: number;
  /** Allowed while the processors are partly idle, as when runs wait for long leases. */
  readonly whileIdle: number;
  /** The average, for estimating how long a command takes. */
  readonly usual: number;
}

/**
 * `least`, `usual` and `most` are per processor, and `limit` caps their totals. `whileIdle` is a
 * total. Docker gets fewer, because its engine starts containers one by one and has about 30
 * networks.
 */
const DEFAULT_JOBS = {
  local: { least: 2, usual: 3, most: 6, limit: 12, whileIdle: 48 },
  docker: { least: 1, usual: 1, most: 1, limit: 4, whileIdle: 12 },
} as const satisfies Record<Deployment['mode'], Jobs & { readonly limit: number }>;

/**
 * Caps the runs that wait for a long lease. They need no processor, but their programs use memory.
 */
const MOST_WAITING_JOBS = 12;

/**
 * Returns a function that computes the limits, because they depend on the mode (Docker or local),
 * which is chosen later. Its `waitingRuns` is the number of runs that will wait for a long lease.
 */
export const concurrencyOf = ({
  jobs,
  infra,
}: RunFlags): ((mode: Deployment['mode'], waitingRuns?: number) => Jobs) => {
  if (jobs !== undefined && jobs < 1) throw new UsageError(`--jobs ${jobs}: not a number of runs`);
  // All runs share the same external servers, so by default they are made one by one.
  const fixed = jobs ?? (infra === 'external' ? 1 : undefined);
  return (mode, waitingRuns = 0) => {
    const { least, usual, most, limit, whileIdle } = DEFAULT_JOBS[mode];
    // The waiting runs wait side by side, and one more job is left for all other runs.
    const jobsForWaiting = Math.min(waitingRuns + 1, MOST_WAITING_JOBS);
    const total = (perProcessor: number): number =>
      fixed ?? Math.max(Math.min(perProcessor * availableParallelism(), limit), jobsForWaiting);
    return {
      least: total(least),
      usual: total(usual),
      most: total(most),
      whileIdle: fixed ?? whileIdle,
    };
  };
};

/** With a compose file, `--on managed` starts no Redis of ours, but gives the file's a replica. */
export const failsStackOver = ({ on, stack }: Partial<Pick<RunFlags, 'on' | 'stack'>>): boolean =>
  on === 'managed' && stack !== undefined;
