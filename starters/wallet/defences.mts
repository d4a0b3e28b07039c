/**
 * Ways to read a balance and write it back. All but `none` and `xact-lock` run under the lock.
 *
 * A subtraction would fit into a single UPDATE, which needs no lock. Here it stands for any work
 * that your application has to do between the read and the write.
 */
import pg from 'pg';
import type { GetToken } from './lock.mts';

/** After a `conflict`, the request has not changed the balance, and may be sent again. */
type Outcome = 'withdrawn' | 'no-funds' | 'conflict';
type Withdraw = (id: number, cents: number, getToken: GetToken) => Promise<Outcome>;

export const DEFENCES: Record<string, Withdraw> = {
  // Not safe: two requests can read the same balance.
  none: unchecked,
  // Not safe: a holder that has lost its lock still writes.
  lock: unchecked,
  // Not safe: if both holders have read and the old one writes first, both writes are accepted.
  'write-fence': async (id, cents) => fenceWrite(id, cents, await nextToken()),
  // Safe: once the new holder has read, the old one can no longer write.
  fence: async (id, cents) => fenceReadAndWrite(id, cents, await nextToken()),
  // Safe: the same with the token of etcd, ZooKeeper or Consul, which grows with each grant.
  'token-fence': fenceWithLockToken,
  // Not safe: the same on Redis. After a restart or a failover, both holders can get one token.
  'incr-fence': fenceWithLockToken,
  // Safe: of two requests that have read the same version, only one can write.
  version: checkVersion,
  // Safe: the second request cannot read until the first has committed or rolled back.
  'for-update': lockRow,
  // Safe: this advisory lock ends with the transaction, so a holder that loses it cannot commit.
  'xact-lock': lockTransaction,
};

export const needsLock = (defence: string) => defence !== 'none' && defence !== 'xact-lock';

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// Without these listeners, a broken connection would end the process.
db.on('error', console.error);
db.on('connect', (connection) => connection.on('error', console.error));

export async function migrate(): Promise<void> {
  await db.query(`
    CREATE SEQUENCE fencing_tokens;
    CREATE TABLE wallets (
      id int PRIMARY KEY,
      balance int NOT NULL,
      version int NOT NULL DEFAULT 0,
      fence bigint NOT NULL DEFAULT 0
    );
    INSERT INTO wallets (id, balance) VALUES (1, 1000000)`);
}

async function firstRow(sql: string, values: number[] = []) {
  const { rows } = await db.query(sql, values);
  return rows[0];
}

async function update(sql: string, values: number[]): Promise<Outcome> {
  const { rowCount } = await db.query(sql, values);
  return rowCount === 1 ? 'withdrawn' : 'conflict';
}

async function nextToken(): Promise<number> {
  const { token } = await firstRow("SELECT nextval('fencing_tokens') AS token");
  return Number(token);
}

async function unchecked(id: number, cents: number): Promise<Outcome> {
  const wallet = await firstRow('SELECT balance FROM wallets WHERE id = $1', [id]);
  if (!wallet || wallet.balance < cents) return 'no-funds';
  const balance = wallet.balance - cents;
  return await update('UPDATE wallets SET balance = $2 WHERE id = $1', [id, balance]);
}

async function fenceWrite(id: number, cents: number, token: number): Promise<Outcome> {
  const wallet = await firstRow('SELECT balance FROM wallets WHERE id = $1', [id]);
  if (!wallet || wallet.balance < cents) return 'no-funds';
  return await update(
    'UPDATE wallets SET balance = $2, fence = $3 WHERE id = $1 AND fence <= $3',
    [id, wallet.balance - cents, token],
  );
}

async function fenceReadAndWrite(id: number, cents: number, token: number): Promise<Outcome> {
  const wallet = await firstRow(
    'UPDATE wallets SET fence = $2 WHERE id = $1 AND fence <= $2 RETURNING balance',
    [id, token],
  );
  if (!wallet) return 'conflict';
  if (wallet.balance < cents) return 'no-funds';
  return await update(
    'UPDATE wallets SET balance = $2 WHERE id = $1 AND fence = $3',
    [id, wallet.balance - cents, token],
  );
}

async function fenceWithLockToken(id: number, cents: number, getToken: GetToken): Promise<Outcome> {
  return await fenceReadAndWrite(id, cents, await getToken());
}

async function checkVersion(id: number, cents: number): Promise<Outcome> {
  const wallet = await firstRow('SELECT balance, version FROM wallets WHERE id = $1', [id]);
  if (!wallet || wallet.balance < cents) return 'no-funds';
  return await update(
    'UPDATE wallets SET balance = $2, version = version + 1 WHERE id = $1 AND version = $3',
    [id, wallet.balance - cents, wallet.version],
  );
}

async function lockRow(id: number, cents: number): Promise<Outcome> {
  return await inTransaction(async (tx) => {
    const { rows } = await tx.query('SELECT balance FROM wallets WHERE id = $1 FOR UPDATE', [id]);
    const [wallet] = rows;
    if (!wallet || wallet.balance < cents) return 'no-funds';
    await tx.query('UPDATE wallets SET balance = $2 WHERE id = $1', [id, wallet.balance - cents]);
    return 'withdrawn';
  });
}

async function lockTransaction(id: number, cents: number): Promise<Outcome> {
  return await inTransaction(async (tx) => {
    await tx.query('SELECT pg_advisory_xact_lock($1)', [id]);
    const { rows } = await tx.query('SELECT balance FROM wallets WHERE id = $1', [id]);
    const [wallet] = rows;
    if (!wallet || wallet.balance < cents) return 'no-funds';
    await tx.query('UPDATE wallets SET balance = $2 WHERE id = $1', [id, wallet.balance - cents]);
    return 'withdrawn';
  });
}

async function inTransaction<T>(work: (tx: pg.PoolClient) => Promise<T>): Promise<T> {
  const connection = await db.connect();
  try {
    await connection.query('BEGIN');
    const result = await work(connection);
    await connection.query('COMMIT');
    connection.release();
    return result;
  } catch (error) {
    connection.release(true); // This closes the connection, which rolls the transaction back.
    throw error;
  }
}
