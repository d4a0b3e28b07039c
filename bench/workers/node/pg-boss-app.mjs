// A pg-boss worker that stops gracefully. `setup` creates its tables, and `await-stopped` also
// waits for the event `stopped`.
import { once } from 'node:events';
import PgBoss from 'pg-boss';
import { supply, work } from './work-address.mjs';

const boss = new PgBoss(process.env.DATABASE_URL).on('error', console.error);
await boss.start();
if (process.argv.includes('setup')) process.exit();
await boss.work(
  'exports',
  { teamSize: 2, teamConcurrency: 2, teamRefill: true, newJobCheckInterval: 500 },
  ({ data }) => work(data.key),
);
supply((data) => boss.send('exports', data));
process.on('SIGTERM', async () => {
  await Promise.all([
    process.argv.includes('await-stopped') && once(boss, 'stopped'),
    boss.stop({ graceful: true, timeout: 30_000 }),
  ]);
  process.exit();
});
