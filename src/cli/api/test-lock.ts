/**
 * `testLock`, the public function that tests a user's own lock from vitest, jest or node:test. This
 * file declares its options, validates them, and hands the work to a child process.
 */

import { addAbortListener } from 'node:events';
import type { ContractFlags } from '../../model/contract.ts';
import { UsageError } from '../../model/errors.ts';
import type { CatalogueName, ScenarioName, TreeName } from '../../model/name-tree.ts';
import type { ApiMethod } from '../../model/options/option.ts';
import { isNames, type OptionRule } from '../../model/options/rules.ts';
import { ONLY_OF_TEST, OPTIONS } from '../../model/options/table.ts';
import { hasInvariant } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import { asksForSerialCheck, type ServiceFlags } from '../requests/service-flags.ts';
import type { WrittenHeaders, WrittenRequests } from '../requests/written-requests.ts';
import { checkNoMore, checkOptions, type OptionRules, SIGNAL } from './check-arguments.ts';
import { InconclusiveError, LockFailedError } from './errors.ts';
import { callerOf, findModule } from './find-module.ts';
import type { LockTestAnswer, LockTestOrder } from './lock-test.ts';

/** A number of milliseconds, or a text with a unit, such as `'10s'`. */
type Duration = Millis | string;

/**
 * The inherited options describe a service (such as `load`, `key` and `call`), and what the lock
 * promises (such as `permits`).
 */
interface LockOptions
  extends Omit<ServiceFlags, 'verifySerial' | 'showValues' | 'record' | 'settle' | 'startTimeout'>,
    ContractFlags {
  /** Another name for `request`. */
  readonly requests?: WrittenRequests;
  /** Another name for `header`. */
  readonly headers?: WrittenHeaders;
  /** Requests at once must end as they do one after the other. Always on with `request`. */
  readonly verifySerial?: boolean;
  /** Reports and run folders may contain the values of rows. */
  readonly showValues?: boolean;
  /** How long the data may take to become right after a reply. Default: 3 s. */
  readonly settle?: Duration;
  /** How long an instance may take to start. Default: 5 minutes. */
  readonly startTimeout?: Duration;
  /** The lease to ask for. Default: the scenario's. */
  readonly ttl?: Duration;
  /** Environment variables for the lock, besides those with the addresses of its servers. */
  readonly env?: Readonly<Record<string, string>>;
  /** A shell command that prepares the servers of each run, such as a migration. */
  readonly setup?: string;
  /** How long the setup may take. Default: 10 minutes. */
  readonly setupTimeout?: Duration;
  /** A server for the data, beside those of the lock: `postgresql`, `mysql`, `mongodb`, `redis`, or a start command. */
  readonly data?: string;
  /**
   * Databases that your application may use and change, although the test has not started them.
   * Each is a host with its port, or the path of a Unix socket or a SQLite file.
   */
  readonly allowDatabase?: readonly string[];
  /** Other servers that your application and your commands may use, such as `localhost:1025`. */
  readonly allowServer?: readonly string[];
  /** Folders in which your application and your commands may change your real files. */
  readonly allowWrite?: readonly string[];
  /**
   * Starts your application or module even where the test cannot keep it away from other servers
   * and from your files, as on macOS.
   */
  readonly allowUnguarded?: boolean;
  /**
   * Where its servers run. Default: in Docker if an engine answers, else as processes of this
   * machine.
   */
  readonly infra?: 'auto' | 'docker' | 'local';
  /** The version of Redis, such as `'8.4'`, or of Valkey, such as `'valkey:9'`. */
  readonly redisVersion?: string;
}

/** A module with a lock (see `defineLock`), or a program in any language. */
export type LockToTest = LockOptions &
  (
    | {
        /** Its path, from the test's file or from the working folder. */
        readonly module: string | URL;
        readonly command?: never;
        /** The servers that it needs. Default: the module's own `on`. */
        readonly on?: TopologyKind;
      }
    | {
        /**
         * The program and its arguments, such as `['python', 'worker.py']`. It runs in the working
         * folder.
         */
        readonly command: readonly [program: string, ...words: string[]];
        readonly module?: never;
        /** The servers that it needs. */
        readonly on: TopologyKind | 'mysql' | 'mongodb';
      }
  );

export interface SurvivesOptions {
  /**
   * Ends the runs early, and removes their servers and processes. Pass the test's own, so that
   * nothing keeps running after a timeout.
   */
  readonly signal?: AbortSignal;
  /**
   * Scenarios in which the lock may fail, each with the reason:
   * `{ 'pause-holder': 'our jobs are idempotent' }`. For your own scenario, use the name in its
   * file.
   */
  readonly accept?: { readonly [Name in CatalogueName]?: string } & {
    readonly [name: string]: string | undefined;
  };
  /** How often a run that proved nothing is repeated. Default: 2. */
  readonly retries?: number;
}

export interface TestOptions extends Pick<SurvivesOptions, 'signal' | 'retries'> {
  /** The groups or scenarios that must be tested, such as `['long-work', 'holder-dies']`. */
  readonly require?: readonly TreeName[];
  /** Tests only these groups or scenarios, such as `['demoted']`. Default: all. */
  readonly only?: readonly TreeName[];
  /** Leaves out these groups or scenarios, such as `['silent']`. */
  readonly skip?: readonly (TreeName | (string & {}))[];
  /** Fails unless each instance works again within this time after a failover. */
  readonly recoverWithin?: Duration;
  /** How long a server is away in `recovery/long-outage`. Default: 90 s. */
  readonly outage?: Duration;
  /**
   * Known bugs that do not fail the test, such as `['release:foreign-delete']`, and data that the
   * serial check leaves out, such as `['column:orders.views']`.
   */
  readonly ignore?: readonly string[];
  /** Tries only the races between requests, and injects no faults. It excludes `require`. */
  readonly racesOnly?: boolean;
  /** The file with the accepted problems. Default: `redlock-chaos.baseline.yaml`, if it exists. */
  readonly baseline?: string;
  /** Accepts the problems of this test, and writes them to that file with this `reason`. */
  readonly updateBaseline?: boolean;
  readonly reason?: string;
  /** A warning about your data fails the test too, unless the baseline accepts it. */
  readonly failOnWarnings?: boolean;
  /** The time limit. Default: 10 minutes. */
  readonly for?: Duration;
}

export interface LockTest {
  /**
   * Does what `redlock-chaos test` does. Resolves to the results if there is nothing to fix.
   * @throws LockFailedError for any harm that you have not accepted: the message is the report
   * @throws InconclusiveError if there is no full answer
   * @throws the signal's reason if it was aborted
   */
  test(options?: TestOptions): Promise<readonly RunResult[]>;
  /**
   * Runs these scenarios. Resolves to the results if the lock holds in each.
   * @throws LockFailedError if it failed: the message says why, and has the command that repeats
   *   the run
   * @throws InconclusiveError if the runs proved nothing, even when repeated
   * @throws UsageError for a wrong argument, and for a scenario that does not fit the lock
   * @throws the signal's reason if it was aborted
   */
  survives(
    scenarios: ScenarioName | readonly ScenarioName[],
    options?: SurvivesOptions,
  ): Promise<readonly RunResult[]>;
}

/** Lets a rule for milliseconds take text too, which `asFlags` then parses. */
const orTimeAsText = ([expected, isValid]: OptionRule): OptionRule =>
  isValid('10s')
    ? [expected, isValid]
    : [
        `${expected}, or a time such as '10s'`,
        (value) => typeof value === 'string' || isValid(value),
      ];

/**
 * The rules that validate the options of `method`, or without a method those of `testLock` itself.
 * The table of options has each rule under `api`.
 */
const optionRulesOf = <Options>(method?: ApiMethod) =>
  Object.fromEntries(
    Object.entries(OPTIONS).flatMap(([name, { api, apiMethods, plural, parse }]) => {
      const isAccepted = method ? apiMethods?.includes(method) : !apiMethods;
      if (!api || !isAccepted) return [];
      const rule = parse?.form?.kind === 'time' ? orTimeAsText(api) : api;
      return [name, plural ?? name].map((key) => [key, rule]);
    }),
  ) as OptionRules<Options>;

const LOCK_OPTIONS: OptionRules<LockToTest> = {
  module: ['a path or a URL', (value) => typeof value === 'string' || value instanceof URL],
  command: ["a list of words, such as ['python', 'worker.py']", isNames],
  ...optionRulesOf<Omit<LockToTest, 'module' | 'command'>>(),
};
const SURVIVES_OPTIONS = { signal: SIGNAL, ...optionRulesOf('survives') };
const TEST_OPTIONS = { signal: SIGNAL, ...optionRulesOf('test') };

const SEVERAL_SCENARIOS =
  "Pass several scenarios as a list: survives(['failover', 'pause-holder']).";

const checkScenarios = (scenarios: unknown, options: unknown): void => {
  if (!isNames([scenarios].flat())) {
    throw new UsageError('survives: the first argument must name a scenario', {
      hint: SEVERAL_SCENARIOS,
    });
  }
  if (isNames([options].flat())) {
    throw new UsageError('survives: the second argument is for options, not for a scenario', {
      hint: SEVERAL_SCENARIOS,
    });
  }
};

type Flags = Omit<LockTestOrder, 'lock'>;

/** The options as the command line has them: with parsed times, and without plurals or `false`. */
const asFlags = (options: Readonly<Record<string, unknown>>): Flags =>
  Object.fromEntries(
    Object.entries(OPTIONS).flatMap(([name, { plural, parse }]) => {
      const valueUnderPlural = plural === undefined ? undefined : options[plural];
      if (valueUnderPlural !== undefined && options[name] !== undefined) {
        throw new UsageError(`testLock: give ${name} or ${plural}, not both`);
      }
      const value = options[name] ?? valueUnderPlural;
      if (value === undefined || value === false) return [];
      const isTimeAsText = typeof value === 'string' && parse?.form?.kind === 'time';
      return [[name, isTimeAsText ? parse(value, undefined as never) : value]];
    }),
  );

/**
 * `survives` does what `run` does, and so it ignores the options that only `test` has. The serial
 * check is one of those, so `settle` is dropped too, unless an invariant needs it.
 */
const flagsForSurvives = (flags: Flags): Flags => {
  const isSettleOnlyForSerialCheck = asksForSerialCheck(flags) && !hasInvariant(flags);
  const ignored: readonly string[] = [
    ...ONLY_OF_TEST,
    ...(isSettleOnlyForSerialCheck ? ['settle'] : []),
  ];
  return Object.fromEntries(Object.entries(flags).filter(([name]) => !ignored.includes(name)));
};

/**
 * A lock of your own, to be tested on real servers: `await testLock({ module: './lock.mjs', on:
 * 'sentinel' }).survives('failover', { signal })`.
 */
export const testLock = (lockToTest: LockToTest, ...extra: readonly never[]): LockTest => {
  checkNoMore(
    'testLock',
    extra,
    "Pass one object: { command: ['python', 'worker.py'], on: 'sentinel' }.",
  );
  checkOptions('testLock', lockToTest, LOCK_OPTIONS);
  const { module, command, ...options } = lockToTest;
  const flags = asFlags(options);
  if (module !== undefined && command !== undefined) {
    throw new UsageError('testLock: name a module or a command, not both');
  }
  const lock = module === undefined ? command : findModule(module, callerOf(testLock));
  if (!lock) {
    throw new UsageError(
      "testLock: which lock? Name its module, or its command: { command: ['python', 'worker.py'], on: 'sentinel' }",
    );
  }
  return {
    async test(testOptions = {}, ...extra: readonly never[]) {
      checkNoMore('test', extra, "Pass one object: { require: ['long-work'] }.");
      checkOptions('test', testOptions, TEST_OPTIONS);
      const { signal, ...settings } = testOptions;
      return runsOrThrow(await runInChildProcess({ lock, ...flags, ...asFlags(settings) }, signal));
    },
    async survives(scenarios, survivesOptions = {}, ...extra: readonly never[]) {
      checkScenarios(scenarios, survivesOptions);
      checkNoMore('survives', extra, SEVERAL_SCENARIOS);
      checkOptions('survives', survivesOptions, SURVIVES_OPTIONS);
      const { signal, ...settings } = survivesOptions;
      return runsOrThrow(
        await runInChildProcess(
          { lock, scenarios: [scenarios].flat(), ...flagsForSurvives(flags), ...settings },
          signal,
        ),
      );
    },
  };
};

const runsOrThrow = ({ runs, failure }: LockTestAnswer): readonly RunResult[] => {
  if (failure?.kind === 'lock failed') throw new LockFailedError(failure.message, runs);
  if (failure) throw new InconclusiveError(failure.message, runs);
  return runs;
};

const runInChildProcess = async (
  order: LockTestOrder,
  signal: AbortSignal | undefined,
): Promise<LockTestAnswer> => {
  signal?.throwIfAborted();
  const { ChildProgram } = await import('../../servers/runtime/child-program.ts');
  await using program = new ChildProgram('bin/run-for-test');
  // `release` closes the channel to the child, which then cleans up and exits.
  using _ = signal && addAbortListener(signal, () => program.release());
  try {
    return await program.call<LockTestAnswer>(order);
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  }
};
