/**
 * Saves time on slow migrations. They may take longer than the test of their application, and every
 * run has fresh servers. So a slow setup runs only once, and later runs load a dump of what it has
 * left in the SQL database, in Redis and in the volumes of a compose file. The same holds for a
 * migration that the application runs at its start.
 */

import { firstLineOf } from '../model/errors.ts';
import { asSentence, duration } from '../model/phrases.ts';
import { sum } from '../model/sum.ts';
import { type Clock, clockFrom, type Millis, nanosToMillis } from '../model/time.ts';
import type { StateOutsideServers, VolumeArchives } from '../servers/runtime/application.ts';
import type { Runtime } from '../servers/runtime/runtime.ts';
import { STATEMENT_LIMIT, UnrestorableData } from '../servers/store.ts';
import { fallsDueSoon } from './due-times.ts';
import { loadRedis, type RedisCopies, watchRedis } from './redis-copies.ts';
import type { Stores } from './stores.ts';

/** Below this, loading a dump saves little. */
const SLOW_SETUP: Millis = 2_000;
/** Repeating a quicker setup costs so little time that a message about it would only be noise. */
const NOTICEABLE_SETUP: Millis = 5_000;

/** The copy of the volumes stays in memory. */
const MOST_VOLUME_MEBIBYTES = 64;

interface Dump {
  /** Undefined if there is no SQL database. */
  readonly statements: readonly string[] | undefined;
  readonly redis: RedisCopies;
  readonly volumes: VolumeArchives;
}

/** Its message follows the word "because". */
class NoDump extends Error {}

const DUE_SOON = 'it has stored a time within the next hour, such as that of a job';

const reasonOf = (error: unknown): string => {
  if (error instanceof NoDump) return error.message;
  return error instanceof UnrestorableData
    ? `a server has ${error.message}, which the test cannot copy`
    : `the test could not copy its result (${firstLineOf(error)})`;
};

const valuesInRedis = async ({ redis }: Stores): Promise<string[]> => {
  const primaries = await Promise.all(redis.map(({ store }) => store.readKeys(STATEMENT_LIMIT)));
  return primaries.flatMap((primary) =>
    [...(primary?.keys.values() ?? [])].map((key) => key.value),
  );
};

const volumesOf = async (state: StateOutsideServers | undefined): Promise<VolumeArchives> => {
  if (!state) return new Map();
  if (state.obstacle) throw new NoDump(state.obstacle);
  const volumes = await state.readVolumes(MOST_VOLUME_MEBIBYTES * 2 ** 20);
  if (volumes) return volumes;
  throw new NoDump(
    `it may write to volumes or mounted folders, which hold more than the ${MOST_VOLUME_MEBIBYTES} MiB that the test copies`,
  );
};

/** A copy only adds files to a volume, so it cannot stand for a setup that removes one. */
const checkNothingIsRemoved = (before: VolumeArchives, after: VolumeArchives): void => {
  for (const [volume, { paths }] of before) {
    if ([...paths].some((path) => !after.get(volume)?.paths.has(path))) {
      throw new NoDump('it has removed a file from a volume or a mounted folder');
    }
  }
};

/** Looks at the servers before the setup. Its `dump` throws unless a dump can stand for the setup. */
const watchServers = async (stores: Stores, { otherState }: SetupWork, clock: Clock) => {
  const { sql } = stores;
  const volumesBefore = await volumesOf(otherState);
  // It will have data before the setup in later runs too, and a dump needs an empty database.
  if (sql && !(await sql.isEmpty())) throw new NoDump('the database had tables before it');
  const copied = [...(sql ? [sql] : []), ...stores.redis.map(({ store }) => store)];
  const othersBefore = await stores.fingerprint(copied);
  const accountsBefore = await sql?.accounts();
  const watch = await watchRedis(stores.redis);
  return {
    async dump(): Promise<Dump> {
      if (othersBefore !== (await stores.fingerprint(copied))) {
        throw new NoDump('the test can copy only Redis and one SQL database');
      }
      if (accountsBefore !== (await sql?.accounts())) {
        throw new NoDump('it has created an account in the database');
      }
      const now = clock.wall();
      const redis = await watch.copies();
      const hasKeys = [...redis.values()].some((copy) => copy !== undefined);
      if (!sql && !hasKeys) throw new NoDump('it has left nothing in a server');
      const statements = await sql?.dump();
      const values = hasKeys ? await valuesInRedis(stores) : [];
      if (fallsDueSoon({ statements: statements ?? [], values }, now)) throw new NoDump(DUE_SOON);
      const volumes = await volumesOf(otherState);
      checkNothingIsRemoved(volumesBefore, volumes);
      return { statements, redis, volumes };
    },
    [Symbol.dispose]: () => watch[Symbol.dispose](),
  };
};

/** What fills fresh servers before the application starts. */
export interface SetupWork {
  /** Such as `--setup`, or `the setup by migrate`. */
  readonly name: string;
  readonly otherState?: StateOutsideServers | undefined;
  run(): Promise<void>;
}

/** A migration that an instance has run while it started. */
export interface StartMigration {
  readonly took: Millis;
  /** Rules out a dump, as a clause that follows "because". */
  readonly obstacle?: string | undefined;
}

export interface SetupCost {
  readonly name: string;
  /** In the first run. */
  readonly took: Millis;
  /** Later runs cannot get a dump in its place. */
  readonly isRepeated: boolean;
}

const START_MIGRATION = "the migration at your application's start";

export class SetupDump {
  readonly #say: (line: string) => void;
  readonly #clock: Clock;
  #dump: Dump | undefined;
  /** The setup of the first run, and then the migration of its application, as each has ended. */
  #costs: SetupCost[] = [];
  #isFirstRun = true;
  #isMigrationKnown = false;
  #isStackKnown = false;

  constructor(say: (line: string) => void = () => {}, clock = clockFrom('0')) {
    this.#say = say;
    this.#clock = clock;
  }

  /** The parts of the first start that were slow enough to be worth a word. */
  get costs(): SetupCost[] {
    return this.#costs.filter(({ took }) => took >= NOTICEABLE_SETUP);
  }

  get hasDump(): boolean {
    return this.#dump !== undefined;
  }

  /** How long a start should take if the first one, with its setup, has taken this long. */
  laterStartAfter(firstStart: Millis): Millis {
    return firstStart - sum(this.#costs.map(({ took, isRepeated }) => (isRepeated ? 0 : took)));
  }

  /**
   * Gives fresh servers the data of the setup. If a dump cannot be made or loaded, the setup runs
   * instead, and a message gives the reason.
   */
  async fill(stores: Stores, setup: SetupWork): Promise<void> {
    const isFirst = this.#isFirstRun && !this.#dump;
    this.#isFirstRun = false;
    if (isFirst) return await this.#setUpFirst(stores, setup);
    if (!this.#dump) return await setup.run();
    const { statements, redis, volumes } = this.#dump;
    const loadDatabase = async (): Promise<void> => {
      if (!statements || !stores.sql) return;
      // A load that fails empties the database, which must not cost it the tables of its own start.
      if (!(await stores.sql.isEmpty())) throw new Error('the database has tables from its start');
      await stores.sql.load(statements);
    };
    await loadRedis(stores.redis, redis, loadDatabase).then(
      () => setup.otherState?.writeVolumes(volumes),
      (error: unknown) => {
        this.#giveUpDump(`its result could not be loaded (${firstLineOf(error)})`);
        return setup.run();
      },
    );
  }

  /** Names the slow setups of a compose file that run before a dump could. Only one call counts. */
  async explainRepeatedSetups(runtime: Runtime): Promise<void> {
    if (this.#isStackKnown) return;
    this.#isStackKnown = true;
    for (const { service, took, reason } of (await runtime.repeatedSetups?.()) ?? []) {
      this.#sayWhyRepeated({ name: `the setup by ${service}`, took }, reason);
    }
  }

  /** Call it when the instances are ready, and before their first request. Only one call counts. */
  async keepMigrated(
    stores: Stores,
    { took, obstacle }: StartMigration,
    otherState?: StateOutsideServers,
  ): Promise<void> {
    if (this.#isMigrationKnown || took < SLOW_SETUP) return;
    this.#isMigrationKnown = true;
    const dump = obstacle ?? (await this.#dumpMigrated(stores, otherState).catch(reasonOf));
    this.#add({ name: START_MIGRATION, took }, dump);
  }

  async #dumpMigrated({ sql }: Stores, otherState: StateOutsideServers | undefined): Promise<Dump> {
    const repeated = this.#costs.find(({ isRepeated }) => isRepeated);
    if (repeated) throw new NoDump(`it follows ${repeated.name}, which each run repeats`);
    if (!sql) throw new NoDump('the test cannot read its database');
    const volumes = await volumesOf(otherState);
    const now = this.#clock.wall();
    const statements = await sql.dump();
    if (fallsDueSoon({ statements, values: [] }, now)) throw new NoDump(DUE_SOON);
    // Redis now also has what the running instances keep there, so it stays as the setup has left it.
    return { statements, redis: this.#dump?.redis ?? new Map(), volumes };
  }

  async #setUpFirst(stores: Stores, setup: SetupWork): Promise<void> {
    const { name, run } = setup;
    const watch = await watchServers(stores, setup, this.#clock).catch(reasonOf);
    using _ = typeof watch === 'string' ? undefined : watch;
    const began = this.#clock.now();
    await run();
    const took = nanosToMillis(this.#clock.now() - began);
    if (took < SLOW_SETUP) return this.#add({ name, took }, 'it is quick');
    const dump = typeof watch === 'string' ? watch : await watch.dump().catch(reasonOf);
    this.#add({ name, took }, dump);
  }

  /** @param dump the reason if there is none */
  #add(cost: Omit<SetupCost, 'isRepeated'>, dump: Dump | string): void {
    this.#costs.push({ ...cost, isRepeated: typeof dump === 'string' });
    if (typeof dump === 'string') this.#sayWhyRepeated(cost, dump);
    else this.#dump = dump;
  }

  #giveUpDump(reason: string): void {
    for (const cost of this.#costs) if (!cost.isRepeated) this.#sayWhyRepeated(cost, reason);
    this.#costs = this.#costs.map((cost) => ({ ...cost, isRepeated: true }));
    this.#dump = undefined;
  }

  #sayWhyRepeated({ name, took }: Omit<SetupCost, 'isRepeated'>, reason: string): void {
    if (took < NOTICEABLE_SETUP) return;
    this.#say(
      `${asSentence(name)} took ${duration(took)}, and each run must repeat it, because ${reason}.`,
    );
  }
}
