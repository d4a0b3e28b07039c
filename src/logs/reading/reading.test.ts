/** What a line's time, worker and meaning are taken from, and what must not be lost on the way. */
import { describe, expect, it } from 'vitest';
import { parsePeriod } from '../../model/period.ts';
import { isoDate } from '../../model/time.ts';
import { answerOn, START_TIME } from '../logs.fixture.ts';

const time = (second: number): string => isoDate(START_TIME + 1_000 * second);
const timed = (...lines: readonly string[]): string[] =>
  lines.map((line, second) => `${time(second)} ${line}`);
/** Worker 2 enters while worker 1 is inside. */
const overlap = (write: (worker: number, did: string, second: number) => string): string[] =>
  [1, 2, 1, 2].map((worker, step) =>
    write(worker, step < 2 ? 'acquired' : 'released', 10 + 5 * step),
  );

describe("a line's own time", () => {
  it.each<[string, (worker: number, did: string, second: number) => string]>([
    [
      'a time of day',
      (worker, did, second) =>
        `10:15:${second}.100 w${worker} ${did} lock tax, expires ${time(3_600 * worker)}`,
    ],
    [
      'syslog',
      (worker, did, second) =>
        `Mar  4 10:15:${second} w${worker} app[7]: ${did} lock tax for run ${time(3_600 * worker)}`,
    ],
    [
      'syslog, before the verb',
      (worker, did, second) =>
        `Mar  4 10:15:${second} w${worker} app: for run ${time(3_600 * worker)} ${did} lock tax`,
    ],
    [
      'a field beside it',
      (worker, did, second) =>
        `${time(second)} w${worker} ${did} lock tax date=${time(3_600 * worker)}`,
    ],
    ['none', (worker, did) => `w${worker} ${did} lock tax, expires ${time(3_600 * worker)}`],
    [
      'the end of the sentence',
      (worker, did, second) => `w${worker} ${did} lock tax at ${time(second)}`,
    ],
  ])('is not the one in its message: %s', async (_, write) => {
    expect(await answerOn([overlap(write)])).toMatch(/^1: w1 and w2/);
  });

  it('may stand on the line above, as java.util.logging writes it', async () => {
    const log = (from: number, to: number) => [
      `Mar 04, 2026 10:15:${from} AM shop.Billing run`,
      'INFO: acquired lock tax',
      `Mar 04, 2026 10:15:${to} AM shop.Billing run`,
      'INFO: released lock tax',
    ];
    expect(await answerOn([log(10, 30), log(20, 40)])).toMatch(/^1: a\.log and b\.log/);
  });

  it('gets no year that it lacks', async () => {
    const log = ['Mar  4 10:15:00 h app: job started', 'Mar  4 11:15:00 h app: job started'];
    expect(await answerOn([log], { enter: 'started', oncePer: parsePeriod('1d') })).toContain(
      '(Mar 4)',
    );
  });
});

describe.each([
  ['Compose', (worker: number) => `web-${worker}  | `],
  [
    'Compose with times',
    (worker: number, second: number) => `web-${worker}  | ${time(second).replace('Z', '000000Z')} `,
  ],
  ['foreman', (worker: number) => `9:15:00 AM web.${worker} |  `],
  ['kubectl', (worker: number) => `[pod/web-${worker}/app] `],
  ['foreman in a pod', (worker: number) => `[pod/web-${worker}/app] 09:15:00 jobs.1 | `],
])('the prefix of %s', (_, prefix) => {
  it.each([
    (did: string, second: number) => `t=${time(second)} msg="lock ${did}" lock=tax`,
    (did: string, second: number) =>
      JSON.stringify({ time: time(second), msg: `lock ${did}`, lock: 'tax' }),
    (did: string, second: number) => `${time(second)} INFO ${did} lock tax`,
  ])('names the worker, and hides nothing (%#)', async (write) => {
    const log = overlap((worker, did, second) => prefix(worker, second) + write(did, second));
    expect(await answerOn([log])).toMatch(
      /^1: web.1\S* and web.2\S* were both in the critical section of tax for 5\.0 s/,
    );
  });
});

it.each([
  'Node # logs:',
  '## node #',
  '**pod-#**',
  '`Logs from Pod #`',
  '$ kubectl logs -n shop pod-#',
  '\nnode#',
])('takes the worker from the heading %j', async (heading) => {
  const block = (worker: number) => [
    heading.replace(/#(?=$|[ *`]\S*$)/, String(worker)),
    `${time(worker)} lock acquired`,
    `${time(9)} lock released`,
  ];
  expect(await answerOn([[...block(1), ...block(2)]])).toMatch(/^1: \D+1 and \D+2 were/);
});

describe('options', () => {
  it('give a line that fits both to the longer match', async () => {
    const log = timed(
      'w1 locked by cron',
      'w2 locked by cron',
      'w1 unlocked by cron',
      'w2 unlocked by cron',
    );
    expect(await answerOn([log], { enter: 'locked', exit: 'unlocked' })).toMatch(/^1/);
  });

  it.each([
    ['two spaces', 'takes  over'],
    ['a tab', 'takes\tover'],
    ['a space that does not break', 'takes\u00a0over'],
    ['a narrow and a wide space', 'takes\u202f\u3000over'],
    ['a space of no width', 'takes \u200bover'],
  ])('fit a message with %s, in the log or in the option', async (_, odd) => {
    const log = timed('w1 takes over', `w2 ${odd}`, 'w1 hands back', 'w2 hands back');
    const inJson = log.map((line) =>
      JSON.stringify({ time: line.slice(0, 24), host: line.slice(25, 27), step: line.slice(28) }),
    );
    for (const enter of ['takes over', odd, '(takes|seizes) over', 'takes over{$}']) {
      expect(await answerOn([log], { enter, exit: 'hands back' })).toMatch(/^1/);
    }
    expect(await answerOn([inJson], { enter: 'step=takes over', exit: 'step=hands back' })).toMatch(
      /^1/,
    );
  });

  it('keep the meaning of a space in a class or before a quantifier', async () => {
    const log = timed('w1 goin', 'w2 go in', 'w1 go-out', 'w2 go out');
    expect(await answerOn([log], { enter: 'go ?in', exit: 'go[ -]out' })).toMatch(/^1/);
  });

  it('may name the entry alone', async () => {
    const log = timed('w1 GO', 'w2 GO', 'w1 released the lock', 'w2 released the lock');
    expect(await answerOn([log], { enter: 'GO' })).toMatch(/^1/);
  });

  it('with a slot for the lock go together with plain wording', async () => {
    const log = timed(
      'w1 acquired lock tax',
      'w2 acquired lock tax',
      'w1 through with tax',
      'w2 through with tax',
    );
    expect(await answerOn([log], { exit: 'through with {key}' })).toMatch(/^1: .* of tax/);
  });

  it('that find the worker in only some lines do not make two of it', async () => {
    const log = timed('GO', 'tick from n1', 'tick from n1', 'STOP');
    expect(
      await answerOn([log], { enter: 'GO', exit: 'STOP', holds: 'tick', who: 'from (\\S+)' }),
    ).toMatch(/^3/);
  });

  it('--holds proves a hold from before the log, and dates the overlap', async () => {
    const log = timed('w1 tick', 'w2 acquired lock', 'w1 tick', 'w1 tick', 'w2 released lock');
    expect(await answerOn([log], { holds: 'tick' })).toMatch(
      /^1: w1 and w2 .* for 2\.0 s, from 10:15:01/,
    );
  });

  it('are asked for where a worker renews a lock that it has not entered', async () => {
    const log = timed(
      'w2 acquired lock tax',
      'w1 renewed lock tax',
      'w2 released lock tax',
      'w1 acquired lock tax',
    );
    expect(await answerOn([log])).toMatch(/^3: .*--holds/);
  });

  it.each([
    ['after the message', ['h1 RUN /opt/dump.sh', 'h1 RUN /opt/rotate.sh']],
    ['before the message', ['dump RUN', 'rotate RUN']],
  ])('--once-per does not take two jobs for one whose names stand %s', async (_, lines) => {
    expect(await answerOn([timed(...lines)], { enter: 'RUN', oncePer: parsePeriod('1d') })).toMatch(
      /^3: Nothing says which job/,
    );
  });

  it('that backtrack are stopped and named', { tags: ['full'] }, async () => {
    await expect(answerOn([[`${'a'.repeat(60)}!`]], { enter: '(a+)+$' })).rejects.toThrow(
      /^--enter \(a\+\)\+\$: stopped .* at a\.log:1/,
    );
  });
});

it('reads the name of a lock in any column of a table', async () => {
  const rows = [
    'w1,acquired lock tax',
    'w2,acquired lock mail',
    'w1,released lock tax',
    'w2,released lock mail',
    'w2,acquired lock tax',
  ];
  expect(
    await answerOn([['Date,Host,Details', ...rows.map((row, second) => `${time(second)},${row}`)]]),
  ).toMatch(/^0: 3 holds/);
});

it('takes no list of words above a log for the header of a table', async () => {
  const log = overlap(
    (worker, did, second) =>
      `[2026-03-04 10:15:${second},522: INFO/ForkPoolWorker-${worker}] ${did} lock tax`,
  );
  expect(
    await answerOn([['A warning quotes its code:', '  warn(user, group, mode,', ...log]]),
  ).toMatch(/^1/);
});

describe('nothing is lost', () => {
  const [first = '', second = '', ...rest] = overlap(
    (worker, did, at) => `${time(at)} w${worker} ${did} lock tax`,
  );
  const turns = timed(
    'w1 acquired lock tax',
    'w1 released lock tax',
    'w2 acquired lock tax',
    'w2 released lock tax',
  );

  it('behind more NUL bytes than a line may have', { tags: ['full'] }, async () => {
    expect(await answerOn([[first, '\0'.repeat(17 << 20) + second, ...rest]])).toMatch(
      /^1: w1 and w2/,
    );
  });

  it.each([
    ['a line', 'x'.repeat(17 << 20)],
    ['a message', `${'x '.repeat(5_000)}acquired lock tax`],
  ])('in %s that is too long', async (_, line) => {
    expect(await answerOn([[...turns, line]])).toMatch(/^3: Line 5 is too long/);
  });

  it('after a quote within a cell of a table', async () => {
    const [first = '', ...rows] = turns.map((line) => line.replace(' ', ',').replace(' ', ','));
    const answerWith = (remark: string) =>
      answerOn([['time,host,message', first, first.replace(/[^,]*$/, remark), ...rows]]);
    expect(await answerWith('a 5" disk')).toBe(await answerWith('a disk'));
  });

  it('after a quote that a table never closes', async () => {
    const rows = turns.map((line) => line.replace(' ', ',').replace(' ', ','));
    expect(
      await answerOn([['time,host,message', ...rows, `${time(5)},w1,"a disk`, rows[0] ?? '']]),
    ).toMatch(/^3: Line 6 may be a lock event/);
  });
});
