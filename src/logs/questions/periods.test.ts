/** A job passes only by a period that the user has stated, or by its own ID. */
import { describe, expect, it } from 'vitest';
import { isoDate } from '../../model/time.ts';
import { answerOn, examined, logFile, START_TIME } from '../logs.fixture.ts';
import { withAnswer } from './answers.ts';
import { UNSTATED_PERIOD } from './periods.ts';

const at = (second: number, text: string): string =>
  `${isoDate(START_TIME + 1_000 * second)} ${text}`;
const per = (oncePer: string) => withAnswer({}, { oncePer });
const questionOn = (logs: readonly string[][]) =>
  examined(logs.map((lines, index) => logFile(`${index}.log`, lines.join('\n'))));
const APS = '"mail (trigger: cron[hour=\'10\'])"';

it.each([
  ['only starts', 'Scheduler: Sending due task mail (shop.mail)', 'beat: Waking up'],
  ['starts and ends', `Running job ${APS}`, `Job ${APS} executed successfully`],
  ['words of its own', 'Job mail started', 'Job mail finished'],
])(
  'asks for the period of a job that ran again after minutes, in a log with %s',
  async (_, start, end) => {
    const { result, question } = await questionOn(
      [0, 240].map((second) => [at(second, start), at(second + 5, end)]),
    );
    expect(result.exitCode).toBe(3);
    expect(question.suggestions[0]?.answer.oncePer).toBe(UNSTATED_PERIOD);
    expect(question.suggestions[0]?.conditions.join()).toMatch(/began again after 4 min/);
  },
);

it('proposes no period together with a --key that hides the repeat', async () => {
  const log = [0, 960].flatMap((second) =>
    ['Tax', 'Mail'].map((job) => at(second, `${job} cron task launched`)),
  );
  const { suggestions } = (await questionOn([log])).question;
  const apart = suggestions.filter(({ answer }) => answer.key).map(({ answer }) => answer.oncePer);
  expect(apart).toEqual([UNSTATED_PERIOD]);
});

it('does not pass a period by a --key that is new for each run', async () => {
  const logs = [1, 2].map((n) => [at(n, `host=h${n} run=r${n} msg="mail started"`)]);
  expect(await answerOn(logs, { ...per('1d'), enter: 'started', key: 'run' })).toMatch(
    /^3: With this --key, no job began more than once/,
  );
});

it('does not pass two close starts on either side of a boundary', async () => {
  const starts = (...seconds: number[]) =>
    seconds.map((second) => [at(second, 'Calling execute on job DEFAULT.mail')]);
  expect(await answerOn(starts(2_698, 2_703), per('1h'))).toMatch(
    /^3: DEFAULT.mail began twice within 5/,
  );
  expect(await answerOn(starts(0, 3_300), per('1h'))).toMatch(/^0/);
});

it('asks about a queued job that ran under two IDs, one after the other', async () => {
  const run = (second: number, id: string) =>
    ['start', 'done'].map((did, later) =>
      at(second + later, `pid=7 tid=t1 class=MailJob jid=${id} INFO: ${did}`),
    );
  const logs = [run(0, 'a1'), run(240, 'a2')];
  const [periodic, separate] = (await questionOn(logs)).question.suggestions;
  expect(await answerOn(logs)).toMatch(/^3: .*MailJob ran under several IDs/);
  expect(await answerOn(logs, withAnswer({}, { ...periodic?.answer, oncePer: '1d' }))).toMatch(
    /^1/,
  );
  expect(await answerOn(logs, withAnswer({}, separate?.answer ?? {}))).toMatch(/^0/);
});

it("asks about ShedLock's job that another worker ran seconds later", async () => {
  const run = (second: number) => [
    at(second, "Locked 'mail', lock will be held at most until 2026-03-04T11:00:00Z"),
    at(second + 1, "Task finished, lock 'mail' released"),
  ];
  expect(await answerOn([run(0), run(3)])).toMatch(/^3: .*mail began more than once/);
  expect(await answerOn([run(0), run(3)], per('1h'))).toMatch(/^1/);
});

describe('Celery', () => {
  const received = (second: number, id: string) =>
    at(second, `[INFO/MainProcess] Task shop.mail[${id}] received`);
  const ended = (second: number, id: string, how = 'succeeded in 1.2s: None') =>
    at(second, `[INFO/ForkPoolWorker-1] Task shop.mail[${id}] ${how}`);
  const run = (second: number, id: string) => [received(second, id), ended(second + 2, id)];

  it('finds an ID that succeeded twice, even on different days', async () => {
    expect(await answerOn([run(0, 'a1'), run(90_000, 'a1')])).toMatch(/^1: a1 succeeded twice/);
  });

  it('leaves a second delivery open, and passes a retry', async () => {
    expect(await answerOn([[received(0, 'a1')], run(60, 'a1')])).toMatch(
      /^3: A job was handed out again/,
    );
    expect(
      await answerOn([[received(0, 'a1'), ended(61, 'a1', 'retry: Retry in 0s')], run(60, 'a1')]),
    ).toMatch(/^0/);
  });

  it('proposes no command that takes a delivery for a run', async () => {
    const { result, question } = await questionOn([[received(0, 'a1')], [received(9, 'a1')]]);
    expect([result.exitCode, question.suggestions]).toEqual([3, []]);
    expect(await answerOn([[received(0, 'a1')], [received(9, 'a2')]])).toMatch(
      /^3: No line says that a job succeeded/,
    );
  });

  it('does not take the processes of one worker for two workers', async () => {
    expect(await answerOn([run(0, 'a1')])).toMatch(/^3/);
  });

  it('asks whether a task may run under several IDs', async () => {
    const logs = [run(0, 'a1'), run(1, 'a2')];
    const [periodic, , separate] = (await questionOn(logs)).question.suggestions;
    expect(await answerOn(logs, withAnswer({}, periodic?.answer ?? {}))).toMatch(/^1/);
    expect(await answerOn(logs, withAnswer({}, separate?.answer ?? {}))).toMatch(/^0/);
  });
});

it('tells a second success in Airflow from a retry and from the next run', async () => {
  const run = (second: number, day: number, state = 'SUCCESS') => [
    at(second, `INFO - Executing <Task(BashOperator): load> on 2026-03-0${day} 00:00:00+00:00`),
    at(
      second + 5,
      `INFO - Marking task as ${state}. dag_id=etl, task_id=load, execution_date=2026030${day}T000000, start_date=${second}`,
    ),
  ];
  expect(await answerOn([run(0, 1), run(60, 1)])).toMatch(/^1: .*succeeded twice/);
  expect(await answerOn([run(0, 1, 'UP_FOR_RETRY'), run(60, 1)])).toMatch(/^0/);
  expect(await answerOn([run(0, 1), run(60, 2)])).toMatch(/^0/);
});
