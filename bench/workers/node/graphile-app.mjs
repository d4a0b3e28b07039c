// A Graphile Worker. `setup` creates its tables. With `abort`, a job gives up half a second after
// SIGTERM.
import { run } from 'graphile-worker';
import { supply, work } from './work-address.mjs';

const aborts = process.argv.includes('abort');
const runner = await run({
  connectionString: process.env.DATABASE_URL,
  concurrency: 2,
  ...(aborts && { gracefulShutdownAbortTimeout: 500 }),
  taskList: { export: ({ key }, { abortSignal }) => work(key, aborts ? abortSignal : undefined) },
});
if (process.argv.includes('setup')) process.exit();
supply((data) => runner.addJob('export', data));
