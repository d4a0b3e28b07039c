/**
 * The migrations of an application may take longer than its test. So a slow `--setup` runs once,
 * and later test beds load a dump of its database.
 */

import { type Clock, clockFrom, type Millis, millis } from '../model/time.ts';
import type { Stores } from './stores.ts';

/** Below this, loading a dump saves little. */
const SLOW_SETUP: Millis = 2_000;
/** No test lasts longer. */
const SOON: Millis = 3_600_000;
const TIMESTAMP = /\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d/g;

/**
 * A row that falls due during the test, such as a scheduled job, would be older in each test bed.
 */
const fallsDueSoon = (statements: readonly string[], now: Millis): boolean =>
  statements
    .flatMap((statement) => statement.match(TIMESTAMP) ?? [])
    .map((text) => Date.parse(`${text}Z`))
    .some((time) => time > now && time < now + SOON);

export class SetupDump {
  readonly #clock: Clock;
  #statements: readonly string[] | undefined;
  #isFirst = true;

  constructor(clock = clockFrom('0')) {
    this.#clock = clock;
  }

  /**
   * Gives fresh servers the data of `setup`. Where a dump cannot be made or loaded, `setup` runs.
   */
  async fill(stores: Stores, setup: () => Promise<void>): Promise<void> {
    const { sql } = stores;
    if (sql && this.#statements) return await sql.load(this.#statements).catch(setup);
    if (!sql || !this.#isFirst) return await setup();
    this.#isFirst = false;
    const wasEmpty = await sql.isEmpty().catch(() => false);
    const others = await stores.fingerprint(sql);
    const began = this.#clock.now();
    await setup();
    if (millis(this.#clock.now() - began) < SLOW_SETUP) return;
    if (!wasEmpty || others === undefined || others !== (await stores.fingerprint(sql))) return;
    const now = this.#clock.wall();
    const statements = await sql.dump().catch(() => undefined);
    if (statements && !fallsDueSoon(statements, now)) this.#statements = statements;
  }
}
