/**
 * Saves time on a slow `--setup`. The migrations of an application may take longer than its test,
 * and every run has fresh servers. So a slow setup runs only once, and later runs load a dump of
 * what it has left in the SQL database and in Redis.
 */

import { firstLineOf } from '../model/errors.ts';
import { duration } from '../model/phrases.ts';
import { type Clock, clockFrom, type Millis, nanosToMillis } from '../model/time.ts';
import { STATEMENT_LIMIT, UnrestorableData } from '../servers/store.ts';
import { fallsDueSoon } from './due-times.ts';
import { loadRedis, type RedisCopies, watchRedis } from './redis-copies.ts';
import type { Stores } from './stores.ts';

/** Below this, loading a dump saves little. */
const SLOW_SETUP: Millis = 2_000;
/** Repeating a quicker setup costs so little time that a message about it would only be noise. */
const NOTICEABLE_SETUP: Millis = 5_000;

interface Dump {
  /** Undefined if there is no SQL database. */
  readonly statements: readonly string[] | undefined;
  readonly redis: RedisCopies;
}

/** Its message follows the word "because". */
class NoDump extends Error {}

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

/** Looks at the servers before the setup. Its `dump` throws unless a dump can stand for the setup. */
const watchServers = async (stores: Stores, clock: Clock) => {
  const { sql } = stores;
  // It will have data before the setup in later runs too, and a dump needs an empty database.
  if (sql && !(await sql.isEmpty())) throw new NoDump('the database had tables before it');
  const copied = [...(sql ? [sql] : []), ...stores.redis.map(({ store }) => store)];
  const othersBefore = await stores.fingerprint(copied);
  const watch = await watchRedis(stores.redis);
  return {
    async dump(): Promise<Dump> {
      if (othersBefore !== (await stores.fingerprint(copied))) {
        throw new NoDump('the test can copy only Redis and one SQL database');
      }
      const now = clock.wall();
      const redis = await watch.copies();
      const hasKeys = [...redis.values()].some((copy) => copy !== undefined);
      if (!sql && !hasKeys) throw new NoDump('it has left nothing in a server');
      const statements = await sql?.dump();
      const values = hasKeys ? await valuesInRedis(stores) : [];
      if (fallsDueSoon({ statements: statements ?? [], values }, now)) {
        throw new NoDump('it has stored a time within the next hour, such as that of a job');
      }
      return { statements, redis };
    },
    [Symbol.dispose]: () => watch[Symbol.dispose](),
  };
};

export interface SetupCost {
  /** In the first run. */
  readonly took: Millis;
  /** Later runs cannot get a dump in its place. */
  readonly isRepeated: boolean;
}

export class SetupDump {
  readonly #say: (line: string) => void;
  readonly #clock: Clock;
  #dump: Dump | undefined;
  /** Undefined until the first setup has ended. */
  #setupTime: Millis | undefined;
  #isFirstRun = true;
  #hasSaidWhy = false;

  constructor(say: (line: string) => void = () => {}, clock = clockFrom('0')) {
    this.#say = say;
    this.#clock = clock;
  }

  /** Undefined unless a setup has ended, and was slow enough to be worth a word. */
  get cost(): SetupCost | undefined {
    const took = this.#setupTime ?? 0;
    return took < NOTICEABLE_SETUP ? undefined : { took, isRepeated: this.#hasSaidWhy };
  }

  /** How long a start should take if the first one, with its setup, has taken this long. */
  laterStartAfter(firstStart: Millis): Millis {
    return this.#dump ? firstStart - (this.#setupTime ?? 0) : firstStart;
  }

  /**
   * Gives fresh servers the data of `setup`. If a dump cannot be made or loaded, `setup` runs
   * instead, and a message gives the reason.
   * @param obstacle rules out a dump, as a clause that follows "because"
   */
  async fill(stores: Stores, setup: () => Promise<void>, obstacle?: string): Promise<void> {
    if (this.#isFirstRun) {
      this.#isFirstRun = false;
      return await this.#setUpFirst(stores, setup, obstacle);
    }
    if (!this.#dump) return await setup();
    const { statements, redis } = this.#dump;
    const loadDatabase = async () => statements && (await stores.sql?.load(statements));
    await loadRedis(stores.redis, redis, loadDatabase).catch((error: unknown) => {
      this.#sayWhyRepeated(`its result could not be loaded (${firstLineOf(error)})`);
      return setup();
    });
  }

  async #setUpFirst(stores: Stores, setup: () => Promise<void>, obstacle?: string): Promise<void> {
    const watch = obstacle ?? (await watchServers(stores, this.#clock).catch(reasonOf));
    using _ = typeof watch === 'string' ? undefined : watch;
    const began = this.#clock.now();
    await setup();
    this.#setupTime = nanosToMillis(this.#clock.now() - began);
    if (this.#setupTime < SLOW_SETUP) return;
    const dump = typeof watch === 'string' ? watch : await watch.dump().catch(reasonOf);
    if (typeof dump === 'string') this.#sayWhyRepeated(dump);
    else this.#dump = dump;
  }

  #sayWhyRepeated(reason: string): void {
    const time = this.#setupTime ?? 0;
    if (this.#hasSaidWhy || time < NOTICEABLE_SETUP) return;
    this.#hasSaidWhy = true;
    this.#say(`--setup took ${duration(time)}, and each run must repeat it, because ${reason}.`);
  }
}
