// The hotel's database, which is PostgreSQL or MySQL. A function named `sql` sends one statement,
// and resolves to the first value of its first row, or else to the number of rows that it changed.
const url = process.env.DATABASE_URL;
const isMysql = url.startsWith('mysql');
const pool = isMysql
  ? (await import('mysql2/promise')).createPool(url)
  : new (await import('pg')).default.Pool({ connectionString: url });

// The test breaks connections on purpose. The statement that was under way reports that.
const ignore = () => {};
pool.on('error', ignore);
pool.on('connect', (connection) => connection.on('error', ignore));

export const connect = () => (isMysql ? pool.getConnection() : pool.connect());

const sqlOn = (connection) => async (text, values) => {
  const result = await connection.query(text, values);
  const row = isMysql ? result[0][0] : result.rows[0];
  if (row) return Object.values(row)[0];
  return isMysql ? (result[0].affectedRows ?? 0) : result.rowCount;
};

/** Sends a statement outside any transaction. */
export const sql = sqlOn(pool);

export const transactionOn = async (connection, work) => {
  const inside = sqlOn(connection);
  await inside('BEGIN');
  try {
    await work(inside);
    await inside('COMMIT');
  } catch (error) {
    await inside('ROLLBACK').catch(ignore);
    throw error;
  }
};

export const transaction = async (work) => {
  const connection = await connect();
  await transactionOn(connection, work).finally(() => connection.release());
};

const SCHEMA = [
  'CREATE TABLE hotels (id int PRIMARY KEY, vacant int)',
  'INSERT INTO hotels VALUES (1, 100)',
  `CREATE TABLE bookings (id serial PRIMARY KEY, state varchar(20) DEFAULT 'new',
     made timestamp(3) DEFAULT current_timestamp(3))`,
  'CREATE TABLE upgrades (guest varchar(20), claim varchar(20) UNIQUE)',
  'CREATE TABLE tips (request varchar(80), receipt varchar(80) UNIQUE)',
  'CREATE TABLE bills (id int PRIMARY KEY, payments int)',
  'INSERT INTO bills VALUES (1, 0)',
  'CREATE TABLE id_blocks (last_id int)',
  'INSERT INTO id_blocks VALUES (0)',
  'CREATE TABLE starts (pid int)',
];

export const migrate = async () => {
  for (const statement of SCHEMA) await sql(statement);
};
