/** The `--setup` of the services on MySQL. The server's package comes without a client. */
import { createConnection } from 'mysql2/promise';
import { CREATE_TABLES } from './tables.ts';

const connection = await createConnection(process.env.DATABASE_URL ?? '');
for (const statement of CREATE_TABLES) await connection.query(statement);
await connection.end();
