/**
 * Saves time on a slow `--setup`. The migrations of an application may take longer than its test,
 * and every run has fresh servers. So a slow setup runs only once, and later runs load a dump of
 * the database that it has made.
 */

import { type Clock, clockFrom, type Millis, nanosToMillis } from '../model/time.ts';
import { asStoreError, StoreError, type Stores } from './stores.ts';

/** Below this, loading a dump saves little. */
const SLOW_SETUP: Millis = 2_000;
/** A timestamp within this time may fall due during the test. No test lasts longer. */
const SOON: Millis = 3_600_000;
const TIMESTAMP = /\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d/g;

/**
 * Whether the dump has a timestamp in the near future, such as that of a scheduled job. That job
 * would be due earlier in each later run, so such a dump cannot stand for the setup.
 */
const fallsDueSoon = (statements: readonly string[], now: Millis): boolean =>
  statements
    .flatMap((statement) => statement.match(TIMESTAMP) ?? [])
    .map((text) => Date.parse(`${text}Z`))
    .some((time) => time > now && time < now + SOON);

/** A text that changes with whatever a dump of the SQL database lacks, or the error of reading it. */
const stateOutsideDump = (stores: Stores): Promise<string | StoreError> =>
  Promise.all([stores.fingerprint(stores.sql), stores.stateCommands()]).then(
    (texts) => texts.join(),
    asStoreError,
  );

export class SetupDump {
  readonly #clock: Clock;
  /** The dump, once one has been made. */
  #statements: readonly string[] | undefined;
  #isFirstRun = true;

  constructor(clock = clockFrom('0')) {
    this.#clock = clock;
  }

  /**
   * Gives fresh servers the data of `setup`. If a dump cannot be made or loaded, `setup` runs
   * instead. That costs only time, so such a failure is not reported.
   */
  async fill(stores: Stores, setup: () => Promise<void>): Promise<void> {
    const { sql } = stores;
    if (sql && this.#statements) return await sql.load(this.#statements).catch(setup);
    // Only the first run tries to make a dump.
    if (!sql || !this.#isFirstRun) return await setup();
    this.#isFirstRun = false;
    const wasEmpty = await sql.isEmpty().catch(() => false);
    const otherStoresBefore = await stateOutsideDump(stores);
    const began = this.#clock.now();
    await setup();
    if (nanosToMillis(this.#clock.now() - began) < SLOW_SETUP) return;
    // If the database had data before the setup, it will in later runs too, and a dump can only be
    // loaded into an empty one.
    if (!wasEmpty) return;
    // The dump would miss what the setup has done to another server, such as a Redis. So the
    // state there must be readable, and unchanged.
    if (otherStoresBefore instanceof StoreError) return;
    if (otherStoresBefore !== (await stateOutsideDump(stores))) return;
    const now = this.#clock.wall();
    const statements = await sql.dump().catch(() => undefined);
    if (statements && !fallsDueSoon(statements, now)) this.#statements = statements;
  }
}
