// A Bull worker. `patient` sets the options of ioredis that Bull 4 requires.
import Queue from 'bull';
import { supply, work } from './work-address.mjs';

const { hostname: host, port } = new URL(process.env.REDIS_URL);
const patient = process.argv.includes('patient') && {
  maxRetriesPerRequest: null,
  enableReadyCheck: false,
};
const settings = { lockDuration: 4_000, lockRenewTime: 1_500, stalledInterval: 2_000 };
const queue = new Queue('exports', {
  redis: { host, port: Number(port), ...patient },
  settings,
}).on('error', console.error);
// The report predates Node.js 15, where an unhandled rejection began to end the process.
process.on('unhandledRejection', console.error);
queue.process(2, ({ data }) => work(data.key));
supply((data) => queue.add(data));
