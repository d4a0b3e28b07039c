import PgBoss from 'pg-boss';

const { DATABASE_URL, WORK_URL } = process.env;
const boss = new PgBoss({ connectionString: DATABASE_URL, maintenanceIntervalSeconds: 1 }).on(
  'error',
  console.error,
);
await boss.start();
await boss.createQueue('exports');
if (process.argv[2] === 'migrate') process.exit();

setInterval(
  () => boss.send('exports', {}, { expireInSeconds: 5, retryLimit: 5 }).catch(console.error),
  1_000,
);
await boss.work(
  'exports',
  { pollingIntervalSeconds: 0.5 },
  async ([job]) => void (await fetch(`${WORK_URL}/${job.id}`)),
);
