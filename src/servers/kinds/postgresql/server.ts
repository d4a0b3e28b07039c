/** The admin link to one PostgreSQL server, and its probe. */

import { randomBytes } from 'node:crypto';
import { FOR_EVER } from '../../../model/event.ts';
import { lockNameOf } from '../../../model/postgres-lock.ts';
import type { ObservedKey } from '../../../model/stored/conductor-lines.ts';
import type { Millis } from '../../../model/time.ts';
import type { Endpoint } from '../../../model/topology.ts';
import { answeredWithin } from '../../answered-within.ts';
import { cpuIn } from '../../runtime/proc-stat.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import {
  type Arrival,
  type ArrivalTest,
  type ClockReading,
  exactReading,
  type Probe,
  type Replication,
  type Server,
  type ServerProcess,
} from '../../server.ts';
import { PostgresConnection } from './connection.ts';
import { findForeignLocks, findRecords, readForeignLock } from './foreign-locks.ts';
import { IS_HELD, IS_LOCKED, SESSION } from './schema.ts';
import type { RunQuery } from './tables.ts';

/**
 * Reads a built-in lock: an advisory lock or a locked row with its session, or a lease with its
 * owner. `pttl` is the remaining time in milliseconds.
 */
const READ_BUILT_IN_LOCK = `select ${SESSION} as value, ${FOR_EVER} as pttl from pg_locks join pg_stat_activity using (pid)
where ${IS_HELD}
union all select application_name, ${FOR_EVER} from redlock_chaos.resource join pg_stat_activity on ${IS_LOCKED} where name = $1
union all select owner, case when isfinite(until) then floor(1000 * extract(epoch from until - clock_timestamp())) else ${FOR_EVER} end
from redlock_chaos.lease where name = $1 and until > clock_timestamp()`;
const COUNT_LOCKS = `select (select count(*) from pg_locks where locktype = 'advisory') + (select count(*) from redlock_chaos.lease where until > clock_timestamp())`;
/** Keeps the CPU busy for a few milliseconds on a current machine. */
const BUSY_QUERY = 'select count(*) from generate_series(1, 50000)';
const OTHER_BACKENDS = `select pid from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()`;
/**
 * Reads /proc/self/stat of the backend, for its CPU time. docker-compose.yml defines this function.
 * A user's own topology file may make `postgres` a superuser instead, who can read the file
 * directly.
 */
const STAT = 'select redlock_chaos_stat()';
const STAT_OF_SUPERUSER = "select pg_read_file('/proc/self/stat')";
const IS_SUPERUSER = "select current_setting('is_superuser')::boolean";

export class PostgresServer extends PostgresConnection implements Server {
  readonly #runQuery: RunQuery = (text) => this.call(text);
  #statQuery: string | undefined;

  async process(): Promise<ServerProcess> {
    const [id, keys] = await Promise.all([
      this.value('select pg_postmaster_start_time()::text'),
      this.value(COUNT_LOCKS),
    ]);
    return { id: String(id), keys: Number(keys) };
  }

  async time(): Promise<ClockReading> {
    return exactReading(
      Number(await this.value('select 1000 * extract(epoch from clock_timestamp())')),
    );
  }

  async observe(key: string): Promise<ObservedKey> {
    // The key of a user's lock says where it is stored, as `advisory lock 42` does, and
    // `lockNameOf` parses that. Any other key belongs to a lock that ships with this tool.
    const lock = lockNameOf(key);
    if (lock) return (await readForeignLock(this.#runQuery, lock)) ?? null;
    const [found] = await this.call(READ_BUILT_IN_LOCK, key);
    return found ? { value: String(found['value']), pttl: Number(found['pttl']) } : null;
  }

  /** The keys of the locks that the user's code holds. */
  async keys(): Promise<readonly string[]> {
    return [...(await findForeignLocks(this.#runQuery)).keys()];
  }

  async records(): Promise<readonly string[]> {
    return [...(await findRecords(this.#runQuery)).keys()];
  }

  async connections(): Promise<readonly string[]> {
    return (await this.call(OTHER_BACKENDS)).map(({ pid }) => String(pid));
  }

  async doWork(): Promise<void> {
    await this.call(BUSY_QUERY);
  }

  makeReadOnly(runtime: Runtime, node: string): Promise<void> {
    return runtime.writeFile(node, 'data/standby.signal', Buffer.alloc(0), 'data/PG_VERSION');
  }

  async follows(): Promise<boolean> {
    return (await this.value('select pg_is_in_recovery()')) === true;
  }

  /**
   * To see whether replication works, the test writes a marker on the primary, reads the primary's
   * log position, and asks the standby whether it has reached that position.
   */
  readonly replication: Replication = {
    writeMarker: async () => {
      await this.call("select pg_logical_emit_message(true, 'redlock-chaos', 'marker')");
    },
    position: async () => String(await this.value('select pg_current_wal_lsn()')),
    hasReached: async (written) =>
      (await this.value('select pg_last_wal_replay_lsn() >= $1::pg_lsn', written)) === true,
  };

  /** The CPU time of this connection's backend, which is the process that runs `doWork`. */
  async cpuTime(): Promise<Millis> {
    this.#statQuery ??= (await this.value(IS_SUPERUSER)) === true ? STAT_OF_SUPERUSER : STAT;
    return cpuIn(String(await this.value(this.#statQuery)));
  }
}

export class PostgresProbe extends PostgresConnection implements Probe {
  readonly #server: PostgresServer;

  constructor(name: string, endpoint: Endpoint, server: PostgresServer) {
    super(name, endpoint);
    this.#server = server;
  }

  async id(): Promise<string> {
    return String(await this.value('select pg_backend_pid()'));
  }

  /**
   * Returns a function that tests whether a query reaches the server, even if its reply is lost.
   * The query sets the connection's name, for which we then look over the direct connection.
   */
  async prepareArrival(): Promise<ArrivalTest> {
    return (limit) => this.#arrival(limit);
  }

  async #arrival(limit: Millis): Promise<Arrival> {
    const name = `probe-${randomBytes(6).toString('hex')}`;
    const answered = await answeredWithin(limit, this.call(`set application_name = '${name}'`));
    const seen = await this.#server.call(
      'select 1 from pg_stat_activity where application_name = $1',
      name,
    );
    return { answered, arrived: seen.length > 0 };
  }

  async echo(bytes: number): Promise<void> {
    await this.call('select $1::text', 'x'.repeat(bytes));
  }
}
