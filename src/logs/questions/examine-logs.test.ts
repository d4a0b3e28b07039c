/** Where the logs leave the verdict open, the suggested options settle it. */
import { expect, it } from 'vitest';
import { isoDate } from '../../model/time.ts';
import { answerOn, examined, logFile, START_TIME } from '../logs.fixture.ts';
import { withAnswer } from './answers.ts';
import { UNSTATED_PERIOD } from './periods.ts';
import { optionOf } from './picked-messages.ts';

const timed = (...lines: readonly string[]): string[] =>
  lines.map((line, second) => `${isoDate(START_TIME + 1_000 * second)} ${line}`);

/** The options of each suggestion, and the exit code that they give. */
const followed = async (lines: readonly string[]) => {
  const logs = [logFile('a.log', lines.join('\n'))];
  const { result, question } = await examined(logs);
  expect(result.exitCode).toBe(3);
  const outcomes = [];
  for (const { answer } of question.suggestions) {
    outcomes.push([
      answer,
      answer.oncePer === UNSTATED_PERIOD
        ? 'asks'
        : (await examined(logs, withAnswer({}, answer))).result.exitCode,
    ]);
  }
  return outcomes;
};

it('lists distinct messages with their counts, the likeliest first', async () => {
  const lines = timed(
    'INFO [w1] shop.App - Listening on port 8080',
    'INFO [w1] shop.Jobs - Job import started (attempt 1)',
    'INFO [w2] shop.Jobs - Job export started (attempt 2)',
    'INFO [w1] shop.Jobs - Job import finished in 2.0 s',
  );
  const { question } = await examined([logFile('a.log', lines.join('\n'))]);
  expect(question.messages.map((shape) => `${shape.count} ${optionOf(shape)}`)).toEqual([
    '2 Job {*} started (attempt',
    '1 Job import finished in {*} s',
    '1 Listening on port',
  ]);
});

it('proposes the messages, with the part that names the job', async () => {
  const lines = timed(
    'w1 Job tax started',
    'w2 Job mail started',
    'w3 Job tax started',
    'w2 Job mail done',
    'w1 Job tax done',
    'w3 Job tax done',
  );
  expect(await followed(lines)).toEqual([
    [{ enter: ['Job {key} started'], exit: ['Job {key} done'] }, 1],
  ]);
});

it('proposes a heartbeat, and no attempt', async () => {
  const lines = timed(
    'n1 I am still the leader',
    'n2 Trying to become leader',
    'n2 Elected as leader',
    'n1 I am still the leader',
  );
  expect(await followed(lines)).toEqual([
    [{ enter: ['Elected as leader'], holds: ['I am still the leader'] }, 1],
  ]);
});

it('proposes only the exit where entries are plain', async () => {
  const lines = timed(
    'w1 acquired lock',
    'w2 acquired lock',
    'w1 done with the lock',
    'w2 done with the lock',
  );
  expect(await followed(lines)).toEqual([[{ exit: ['done with the lock'] }, 1]]);
});

it('proposes nothing for what every instance of a program starts', async () => {
  expect(
    await followed(
      timed('w1 Starting server', 'w2 Starting server', 'w1 Stopping server', 'w2 Stopping server'),
    ),
  ).toEqual([]);
});

it('asks whether a number after the sentence is the lock', async () => {
  const lines = timed(
    'w1 Lock acquired 118',
    'w2 Lock acquired 80',
    'w1 Lock released 118',
    'w2 Lock released 80',
  );
  expect(await followed(lines)).toEqual([
    [{ key: 'the 1st word after its sentence' }, 3],
    [{ key: '' }, 1],
  ]);
});

it('counts entries and exits where lines name no worker', async () => {
  expect(
    await followed(timed('lock acquired', 'lock acquired', 'lock released', 'lock released')),
  ).toEqual([[{ who: '' }, 1]]);
  const crashed = timed(
    'lock acquired',
    'lock acquired',
    'lock released',
    'lock acquired',
    'lock released',
  );
  expect(await followed(crashed)).toEqual([[{ who: '' }, 3]]);
});

it('does not pass jobs of one class that ran side by side', async () => {
  const job = (id: number, word: string): string =>
    `pid=7 tid=t${id} class=SyncJob jid=a${id} INFO: ${word}`;
  const outcomes = await followed(
    timed(job(1, 'start'), job(2, 'start'), job(1, 'done'), job(2, 'done')),
  );
  expect(outcomes.map(([, exitCode]) => exitCode)).toEqual([1, 0]);
});

it("does not pass a scheduler's job that ran twice in a row", async () => {
  const job = '"sync (trigger: cron[hour=\'10\'])"';
  const run = (who: string): string[] => [
    `${who} Running job ${job}`,
    `${who} Job ${job} executed successfully`,
  ];
  expect(await followed(timed(...run('w1'), ...run('w2')))).toEqual([
    [{ oncePer: '1m' }, 1],
    [{ oncePer: UNSTATED_PERIOD }, 'asks'],
  ]);
});

it.each([
  [
    'a sentence of its own',
    ['w1 Lock acquired. Running Mail', 'w2 Lock acquired. Running Cleanup'],
  ],
  ['the name', ['w1 acquired lock for order 11', 'w2 acquired lock for order 12']],
])('asks about a word in %s that the exits leave out', async (_, enters) => {
  const outcomes = await followed(timed(...enters, 'w1 Lock released.', 'w2 Lock released.'));
  expect(outcomes.map(([, exitCode]) => exitCode)).toEqual([3, 1]);
});

it('suggests one clock for a short overlap, unless it may be a release that was logged late', async () => {
  const log = (enter: number): string[] =>
    [
      [0, 'w1 acquired'],
      [enter, 'w2 acquired'],
      [40, 'w1 released'],
      [45, 'w2 released'],
    ].map(([at, did]) => `${isoDate(START_TIME + Number(at))} ${did} lock`);
  expect(await followed(log(2))).toEqual([[{ clockError: '0ms' }, 1]]);
  expect(await followed(log(38))).toEqual([]);
});

it('lists messages that have no spaces', async () => {
  const outcomes = await followed(
    timed('[t1] 线程1获取锁成功', '[t2] 线程2获取锁成功', '[t1] 线程1释放锁', '[t2] 线程2释放锁'),
  );
  expect(outcomes.map(([, exitCode]) => exitCode)).toEqual([1]);
});

it('offers both the ID of a job and its class as the lock', async () => {
  const job = (worker: number, name: string, id: number) => (did: string) =>
    `w${worker} Job ${name} (id=${id}) ${did}`;
  const jobs = [job(1, 'Tax#run', 71), job(2, 'Tax#run', 72), job(3, 'Mail#run', 73)];
  const outcomes = await followed(
    timed(...['RUNNING', 'COMPLETED'].flatMap((did) => jobs.map((write) => write(did)))),
  );
  expect(outcomes).toContainEqual([
    { enter: ['Job {*} {key} RUNNING'], exit: ['Job {*} {key} COMPLETED'] },
    0,
  ]);
  expect(outcomes).toContainEqual([
    { enter: ['Job {key} {*} RUNNING'], exit: ['Job {key} {*} COMPLETED'] },
    1,
  ]);
});

const sidekiqRuns = (firstEnd: string): string[] =>
  [
    [0, 't1', 'start'],
    [5, 't1', firstEnd],
    [3_600, 't2', 'start'],
    [3_605, 't2', 'done'],
  ].map(
    ([second, thread, did]) =>
      `${isoDate(START_TIME + 1_000 * Number(second))} pid=7 tid=${thread} class=SyncJob jid=a1 INFO: ${did}`,
  );

it('does not pass a queued job that ran again after it was done', async () => {
  expect((await followed(sidekiqRuns('done'))).map(([, exitCode]) => exitCode)).toEqual([1, 0]);
});

it('does not take a retry for a job that ran twice', async () => {
  const job = 'SyncJob (Job ID: a1)';
  const run = (who: string, ...between: string[]) =>
    [
      `Performing ${job} from Async(default)`,
      ...between,
      `Performed ${job} from Async(default)`,
    ].map((line) => `${who} ${line}`);
  for (const log of [
    sidekiqRuns('fail'),
    timed(...run('w1', `Retrying ${job} after 1 attempts in 3 seconds`), ...run('w2')),
  ]) {
    for (const answer of [{}, { oncePer: '1d' }]) {
      expect(await answerOn([log], withAnswer({}, answer))).toMatch(/^0/);
    }
  }
});

it('offers the longer pause between three starts as the period', async () => {
  const log = [0, 1_440, 1_450].map(
    (minute, run) =>
      `${isoDate(START_TIME + 60_000 * minute)} h1 CRON[${run + 1}]: (root) CMD (/opt/mail.sh)`,
  );
  expect(await followed(log)).toEqual([
    [{ oncePer: '1d' }, 1],
    [{ oncePer: UNSTATED_PERIOD }, 'asks'],
  ]);
  expect(await answerOn([log], withAnswer({}, { oncePer: '1m', who: '' }))).toMatch(
    /began at .*10:15:00.* and at .*10:25:00/,
  );
});

it('questions a --key that keeps all workers apart', async () => {
  const log = timed(
    ...['acquired', 'released'].flatMap((did) =>
      [1, 2].map((n) => `host=h${n} request=r${n} msg="lock ${did}"`),
    ),
  );
  expect(await answerOn([log], { key: 'host', who: 'host' })).toMatch(
    /^3: .*The locks have the names of the workers/,
  );
  const { question } = await examined([logFile('a.log', log.join('\n'))], { key: 'request' });
  expect(question.suggestions.map(({ answer }) => answer)).toEqual([{ key: '' }]);
});

it('proposes a success with a lock as the entry', async () => {
  const outcomes = await followed(
    timed('w1 get lock success', 'w2 get lock success', 'w1 get lock end', 'w2 get lock end'),
  );
  expect(outcomes).toEqual([[{ enter: ['get lock success'], exit: ['get lock end'] }, 1]]);
});

it('does not pass a queued job that ran again in a log without times', async () => {
  const run = (end: string): string[] =>
    ['Performing', end].map((did) => `${did} SyncJob (Job ID: a1) from Async(default)`);
  expect(await answerOn([[...run('Performed'), ...run('Performed')]], { who: '' })).toMatch(
    /^3: .*job a1 ran again/,
  );
  expect(await answerOn([[...run('Error performing'), ...run('Performed')]], { who: '' })).toMatch(
    /^0/,
  );
});

it('does not pass an election whose follower sent the scheduled job too', async () => {
  const sends = (who: string): string => `${who} | Scheduler: Sending due task mail (shop.mail)`;
  const log = [
    'b2 | beat: Acquiring lock...',
    'b1 | beat: Acquired lock',
    sends('b1'),
    'b1 | beat: Extending lock...',
  ];
  expect((await followed(timed(...log, sends('b2'))))[0]).toEqual([
    { source: 'Celery beat', oncePer: '1m' },
    1,
  ]);
  expect(await answerOn([timed(...log)])).toMatch(/^0/);
});

it('proposes the repeat first where runs did not overlap', async () => {
  const run = (who: string): string[] => [`${who}Job tax started`, `${who}Job tax done`];
  for (const lines of [
    [...run('w1 '), ...run('w2 ')],
    [...run(''), ...run('')],
  ]) {
    expect((await followed(timed(...lines))).map(([, exitCode]) => exitCode)).toEqual([
      1,
      'asks',
      0,
    ]);
  }
});

it('does not take the weekdays of one log for two workers', async () => {
  const hold = (day: string): string[] =>
    ['10:00:00 GMT+0100 acquired', '10:00:09 GMT+0100 released'].map(
      (end) => `${day} ${end} lock a`,
    );
  expect(await answerOn([[...hold('Wed Mar 04 2026'), ...hold('Thu Mar 05 2026')]])).toMatch(
    /^3: These lines do not say which worker/,
  );
});
