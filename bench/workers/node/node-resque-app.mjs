// Two node-resque workers and a scheduler. The plugin JobLock lets one report run at a time.
import resque from 'node-resque';
import { supply, work } from './work-address.mjs';

const { hostname: host, port } = new URL(process.env.REDIS_URL);
const connection = () => ({ host, port: Number(port) });
const jobs = {
  report: {
    plugins: ['JobLock'],
    pluginOptions: { JobLock: { key: 'workerslock:report', lockTimeout: 5 } },
    perform: () => work('report'),
  },
};
const workers = [1, 2].map((number) => {
  const name = `${process.env.CONTENDER}:${process.pid}+${number}`;
  return new resque.Worker(
    { connection: connection(), queues: ['reports'], name, timeout: 200 },
    jobs,
  );
});
const scheduler = new resque.Scheduler({
  connection: connection(),
  timeout: 500,
  masterLockTimeout: 5,
});
const queue = new resque.Queue({ connection: connection() }, jobs);
for (const client of [...workers, scheduler, queue]) {
  await client.on('error', console.error).connect();
}
for (const client of [...workers, scheduler]) client.start();
supply((data) => queue.enqueue('reports', 'report', [data]));
