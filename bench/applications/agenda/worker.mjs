import Agenda from 'agenda';

const { MONGODB_URI, WORK_URL } = process.env;
const agenda = new Agenda({ db: { address: MONGODB_URI }, processEvery: '1 second' }).on(
  'error',
  console.error,
);
agenda.define(
  'newsletter',
  { lockLifetime: 5_000 },
  async () => void (await fetch(`${WORK_URL}/newsletter`)),
);
await agenda.start();
await agenda.every('1 second', 'newsletter');
