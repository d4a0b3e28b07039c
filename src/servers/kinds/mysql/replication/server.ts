/**
 * The admin link to a MySQL or MariaDB with a replica. Replication goes by positions in the binary
 * log, which work in every version, whereas GTIDs would forbid some statements of the application.
 */

import { randomBytes } from 'node:crypto';
import { InfrastructureError } from '../../../../model/errors.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Address, Credentials } from '../../../../model/topology.ts';
import type { Replication } from '../../../server.ts';
import { PROBE_TIMEOUT } from '../../../until-answered.ts';
import { KnockedServer } from '../../other/server.ts';
import { IS_WRITABLE } from '../session.ts';
import { StackMysql } from '../stack-server.ts';
import { EMPTY_WRITE, errorNumberOf, MysqlConnection } from './connection.ts';

/**
 * The account with which the test changes roles, and with which the replica logs in. It may write
 * files, so other users of this machine must not know its password. The prefix satisfies a server
 * that demands strong passwords.
 */
export const OPERATOR = {
  username: 'redlock_chaos',
  password: `Aa1_${randomBytes(12).toString('hex')}`,
} as const;

export const CREATE_OPERATOR = [
  'set sql_log_bin = 0',
  `create user if not exists ${OPERATOR.username} identified by '${OPERATOR.password}'`,
  `grant all on *.* to ${OPERATOR.username} with grant option`,
];

/** The errors for a statement or a variable that this version does not know. */
const UNKNOWN_WORDS = [1064, 1193];

/** MySQL 8.4 knows only the words on the left, and MariaDB and MySQL 5.7 only those on the right. */
const inOlderWords = (sql: string): string =>
  sql
    .replace(/binary log|replication source/, 'master')
    .replaceAll('source_', 'master_')
    .replace(/(?<=[ _])replica/, 'slave');

/** A place in a binary log. */
export interface Position {
  readonly file: string;
  readonly offset: number;
}

export const isAtLeast = (one: Position, other: Position): boolean =>
  one.file === other.file ? one.offset >= other.offset : one.file > other.file;

interface ReplicaStatus {
  readonly isConnected: boolean;
  readonly received: Position;
  readonly applied: Position;
  /** It has read all that it has received, which may end in half a transaction. */
  readonly isIdle: boolean;
}

export class PairedMysql extends StackMysql {
  readonly sql: MysqlConnection;
  readonly #knocked: KnockedServer;

  /** @param accounts those of the user's compose file */
  constructor(name: string, address: Address, accounts: readonly Credentials[]) {
    super(name, address, [...accounts, OPERATOR]);
    this.#knocked = new KnockedServer(name, address);
    this.sql = new MysqlConnection(name, { ...address, ...OPERATOR });
  }

  /** A slow start must not be mistaken for a silent server, as it could be for an unknown one. */
  override answers(limit: Millis = PROBE_TIMEOUT, signal?: AbortSignal): Promise<boolean> {
    return this.#knocked.answers(limit, signal);
  }

  /** Runs a statement about replication in the words that this version knows. */
  call(sql: string, limit?: Millis): ReturnType<MysqlConnection['call']> {
    return this.sql.call(sql, limit).catch((error: unknown) => {
      if (!UNKNOWN_WORDS.includes(errorNumberOf(error) ?? 0)) throw error;
      return this.sql.call(inOlderWords(sql), limit);
    });
  }

  /** Undefined if this version has no such setting. */
  async setting(name: string): Promise<string | undefined> {
    const [row] = await this.sql.call(`show global variables like '${name}'`);
    return row && String(row['Value']);
  }

  async follows(): Promise<boolean> {
    return !(await this.sql.value(IS_WRITABLE, PROBE_TIMEOUT));
  }

  async endOfLog(): Promise<Position> {
    const [row] = await this.call('show binary log status');
    if (!row) throw new InfrastructureError(`${this.name} keeps no binary log`);
    return { file: String(row['File']), offset: Number(row['Position']) };
  }

  /** While `work` runs, the server's files have every commit, and further writes wait. */
  async withoutWrites<T>(work: () => Promise<T>): Promise<T> {
    await this.sql.call('flush local tables with read lock');
    try {
      await this.sql.call('flush local engine logs');
      return await work();
    } finally {
      await this.sql.call('unlock tables');
    }
  }

  /**
   * Undefined if it follows no server.
   * @throws InfrastructureError if it could not apply a change, and so lacks all later ones
   */
  async replicaStatus(): Promise<ReplicaStatus | undefined> {
    const [row] = await this.call('show replica status');
    if (!row) return undefined;
    const field = (name: string): string =>
      String(row[name] ?? row[name.replace('Source', 'Master').replace('Replica', 'Slave')]);
    // The text of the error may quote a row.
    const error = Number(field('Last_SQL_Errno'));
    if (error !== 0) {
      throw new InfrastructureError(`${this.name} has stopped replicating, with error ${error}`);
    }
    const position = (file: string, offset: string): Position => ({
      file: field(file),
      offset: Number(field(offset)),
    });
    return {
      isConnected: field('Replica_IO_Running') === 'Yes',
      received: position('Source_Log_File', 'Read_Source_Log_Pos'),
      applied: position('Relay_Source_Log_File', 'Exec_Source_Log_Pos'),
      isIdle: field('Replica_SQL_Running_State').includes('has read all relay log'),
    };
  }

  readonly replication: Replication = {
    writeMarker: async () => void (await this.sql.call(EMPTY_WRITE)),
    position: async () => JSON.stringify(await this.endOfLog()),
    hasReached: async (position) => {
      const status = await this.replicaStatus();
      return status !== undefined && isAtLeast(status.applied, JSON.parse(position));
    },
  };

  override async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([super[Symbol.asyncDispose](), this.sql[Symbol.asyncDispose]()]);
  }
}

/** MariaDB lets our account write even while it is read-only, so the setting is checked too. */
export const takesWrite = async (name: string, address: Address): Promise<boolean> => {
  await using connection = new MysqlConnection(name, { ...address, ...OPERATOR });
  try {
    if (!(await connection.value(IS_WRITABLE, PROBE_TIMEOUT))) return false;
    await connection.call(EMPTY_WRITE, PROBE_TIMEOUT);
    return true;
  } catch {
    return false;
  }
};
