// Has two listeners on one channel, each with work of its own, and sends a notification each second.
import postgres from 'postgres';
import { supply, work } from './work-address.mjs';

const sql = postgres(process.env.DATABASE_URL);
for (const task of ['invoices', 'mails']) {
  await sql.listen('orders', () => work(`${task}/${crypto.randomUUID()}`).catch(console.error));
}
supply(({ key }) => sql.notify('orders', key));
