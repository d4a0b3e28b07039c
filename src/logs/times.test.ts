/**
 * Times that leave out their zone, year or date can be misplaced by hours or months, which hides
 * overlaps or invents them.
 */
import { describe, expect, it } from 'vitest';
import { parsePeriod } from '../model/period.ts';
import { isoDate } from '../model/time.ts';
import { answerOn, START_TIME } from './logs.fixture.ts';

const between = (who: string, from: string, to: string): string[] => [
  `${from} ${who} acquired lock orders`,
  `${to} ${who} released lock orders`,
];
/** `#` in the time stands for the second: w1 is inside from 10 to 50, and w2 from 20 to 30. */
const w1 = (time: string): string[] =>
  between('w1', time.replace('#', '10'), time.replace('#', '50'));
const w2 = (time: string): string[] =>
  between('w2', time.replace('#', '20'), time.replace('#', '30'));

describe.each([
  ['two logs', (logs: string[][]) => logs],
  ['one pasted log', (logs: string[][]) => [logs.flat()]],
])('in %s', (_, arrange) => {
  it.each([
    ['2026-03-04 10:00:# EST', '2026-03-04 07:00:# PST', /^1: w1 and w2/],
    ['2026-03-04 10:00:# UTC', 'Mar 04 2026 11:00:# GMT+0100', /^1: w1 and w2/],
    ['2026-03-04 10:00:# CST', '2026-03-04 10:00:# CST', /^1: w1 and w2/],
    ['2026-03-04 10:00:# CST', '2026-03-04 10:00:# IST', /^3: Times in CST and IST/],
    ['2026-03-04 10:00:# CST', '2026-03-04 21:30:# IST', /^3: Times in CST and IST/],
    ['Wed Mar  4 10:00:# CST 2026', 'Wed Mar  4 10:00:# BST 2026', /^3: Times in CST and BST/],
    ['2026-03-04 10:00:# CST', '2026-03-04 16:00:#', /^3: Times in CST/],
    ['Mar  4 10:00:# EST', 'Mar  4 07:00:# PST', /^3: Times in EST and PST/],
    ['2026-03-04T10:00:#Z', '2026-03-04 11:00:#', /^3: .*--zone/],
    ['2026-03-04 10:00:#', 'Mar  4 10:00:#', /^3: .*some have no year/],
    ['2026-03-04 10:00:#', '10:00:#', /^3: .*some have no date/],
    ['2026-03-04 10:00:#', '04/03/2026 10:00:#', /^3: .*the day or the month/],
    ['2026-03-04 10:00:#', '03/04/2026 10:00:#', /^1/],
    ['03/04/2026 10:00:#', '03/05/2026 10:00:#', /^0/],
    ['26/03/04 10:00:#', '26/03/05 10:00:#', /^3: .*26\/03\/04/],
    ['2026-10-25 02:10:#', '2026-10-25 02:10:#', /^3: Summer time ended/],
    ['20260304-1000#', '20260304-1000#', /^3/],
  ])('%s beside %s', async (one, other, answer) => {
    expect(await answerOn(arrange([w1(one), w2(other)]))).toMatch(answer);
  });

  it('whole seconds beside milliseconds invent no overlap', async () => {
    expect(
      await answerOn(arrange([between('w1', '10:00:10.100', '10:00:20.700'), w2('10:00:#')])),
    ).toMatch(/^3: .*too coarse/);
  });

  it('whole seconds of a third worker do not blur the times of two others', async () => {
    const first = [
      ...between('w1', '10:00:10.100', '10:00:10.900'),
      ...between('w3', '10:00:20', '10:00:30'),
    ];
    expect(await answerOn(arrange([first, between('w2', '10:00:10.400', '10:00:11.200')]))).toMatch(
      /^1: .*500 ms/,
    );
  });

  it('times without dates do not tell on which side of midnight a log begins', async () => {
    expect(await answerOn(arrange([w2('00:00:#'), between('w1', '23:59:50', '00:00:50')]))).toMatch(
      /^3: .*no dates/,
    );
  });
});

it('finds an overlap on the day on which summer time ends, outside the hour that comes twice', async () => {
  expect(
    await answerOn([
      [...w1('2026-10-25 02:10:#'), ...w1('2026-10-25 09:00:#')],
      w2('2026-10-25 09:00:#'),
    ]),
  ).toMatch(/^1/);
});

describe('a date beside the time', () => {
  /** `#` in the date stands for the day. */
  const answersFor = async (date: string): Promise<string[]> => {
    const on = (day: number, time: string): string => date.replace('#', String(day)) + time;
    const longHold = [
      ...between('w1', on(21, '09:00:00'), on(22, '09:00:30')),
      ...between('w2', on(21, '15:00:00'), on(21, '15:00:09')),
    ];
    const twoDays = [...w1(on(21, '09:00:#')), ...w2(on(22, '09:00:#'))];
    return await Promise.all([longHold.toSorted(), twoDays].map((log) => answerOn([log])));
  };

  it.each([
    '05#+',
    '05#_',
    '202605#-',
    '202605# ',
    '202605#T',
    '2026-05-#-',
    '2026-05-#:',
    '2026/5/# ',
    '2026.05.#|',
    '# May 2026 ',
    'May # ',
  ])('is read: %s', async (date) => {
    expect(await answersFor(date)).toEqual([
      expect.stringMatching(/^1: w1 and w2/),
      expect.stringMatching(/^0/),
    ]);
  });

  it.each([
    '05-# ',
    '#/05 ',
    '#.05. ',
    '# May ',
    'May# ',
    '#May2026 ',
    '2026-May-# ',
    '2605# ',
    '#05+',
    '05# ',
    '26-05-#-',
    '2026年5月#日 ',
  ])('is not dropped if it cannot be read: %s', async (date) => {
    expect(await answersFor(date)).toEqual([
      expect.stringMatching(/^3: Dates such as/),
      expect.stringMatching(/^3: Dates such as/),
    ]);
  });

  it.each([
    ['1021 ', '1022 '],
    ['[48211] ', '[48212] '],
    ['node-0521-', 'node-0522-'],
  ])('is not seen in %j', async (one, other) => {
    expect(await answerOn([w1(`${one}09:00:#`), w2(`${other}09:00:#`)])).toMatch(/^1/);
  });
});

describe('a line with two times', () => {
  const iso = (millis: number): string => isoDate(START_TIME + millis);
  type Write = (received: string, written: string, message: string) => string;
  /** `left`: when w1 wrote its exit. The line arrives after w2's entry at 20 s. */
  const shipped = (write: Write, left: number, lag: number): string[] => {
    const line = (written: number, delay: number, message: string): string =>
      write(iso(written + delay), iso(written), message);
    return [
      line(1_000, 30, 'w1 acquired lock orders'),
      line(20_000, 40, 'w2 acquired lock orders'),
      line(left, lag, 'w1 released lock orders'),
      line(40_000, 20, 'w2 released lock orders'),
    ];
  };

  describe.each<[string, Write]>([
    [
      'a drain',
      (received, written, message) => `${received} <14>1 ${written} box app - - ${message}`,
    ],
    [
      'tabs',
      (received, written, message) =>
        `${received}\tshop\t[${written.slice(0, 23).replace('T', ' ')}] ${message}`,
    ],
    [
      'two shippers',
      (received, written, message) => `${received} ${received} ${written} ${message}`,
    ],
    ['a field', (received, written, message) => `${received} time=${written} ${message}`],
    [
      'text in JSON',
      (received, written, message) =>
        JSON.stringify({ '@timestamp': received, message: `${written} INFO ${message}` }),
    ],
    [
      'JSON in JSON',
      (received, written, message) =>
        JSON.stringify({ time: received, log: { ts: written, msg: message } }),
    ],
    [
      'two fields',
      (received, written, message) =>
        JSON.stringify({ '@timestamp': received, time: written, message }),
    ],
  ])('from %s', (_, write) => {
    it('invents no overlap by arriving late', async () => {
      expect(await answerOn([shipped(write, 19_000, 3_000)])).toMatch(/^0/);
    });

    it('has its overlap measured by the time of writing', async () => {
      expect(await answerOn([shipped(write, 22_000, 5_000)])).toMatch(/^1: .* for 2\.0 s/);
    });
  });

  it('is not timed by the date of its run', async () => {
    const write: Write = (received, _, message) =>
      `${received} [${iso(message.startsWith('w1') ? -60_000 : 0)}] ${message}`;
    expect(await answerOn([shipped(write, 22_000, 40)])).toMatch(/^1: .* for 2\.0 s/);
  });
});

it('applies --zone only to the zone names that fit it', async () => {
  const chicago = w1('2026-03-04 10:00:# CST');
  const options = { zone: 'America/Chicago' };
  expect(await answerOn([chicago, w2('2026-03-04T16:00:#Z')], options)).toMatch(/^1/);
  expect(await answerOn([chicago, w2('2026-07-04 10:00:# CDT')], options)).toMatch(/^0/);
  expect(await answerOn([chicago, w2('2026-03-04 21:30:# IST')], options)).toMatch(
    /^3: Times in IST/,
  );
});

it('has no hour twice when summer time begins', async () => {
  expect(
    await answerOn([w1('2026-03-29 01:10:#'), w2('2026-03-29 01:20:#')], { zone: 'Europe/Berlin' }),
  ).toMatch(/^0/);
});

it('takes no order from logs without times that are pasted below headings', async () => {
  expect(await answerOn([['==> a.log <==', ...w1(''), '==> b.log <==', ...w2('')]])).toMatch(
    /^3: .*several logs/,
  );
});

describe('--once-per', () => {
  const oncePer = parsePeriod('1d');

  it.each(['1month', '1mo', '5ms', '1h30m'])('refuses %s', (period) => {
    expect(() => parsePeriod(period)).toThrow('no part of the calendar');
  });

  it('takes one moment for one day, whatever zone each log has', async () => {
    const logs = [w1('2026-03-04T23:30:#Z'), w2('2026-03-05T00:31:#+01:00')];
    expect(await answerOn(logs, { oncePer })).toMatch(/^1: orders was done twice/);
  });

  it('asks for the zone where it decides', async () => {
    const logs = [w1('2026-03-04T22:30:#Z'), w2('2026-03-05T00:31:#+01:00')];
    expect(await answerOn(logs, { oncePer })).toMatch(/^3: .*--zone/);
    expect(await answerOn(logs, { oncePer, zone: 'UTC' })).toMatch(/^1/);
  });

  it('finds no repeat in times that cannot be compared', async () => {
    expect(
      await answerOn([w1('2026-03-04T01:00:#Z'), w2('2026-03-04 20:00:#')], { oncePer }),
    ).toMatch(/^3: .*--zone/);
  });

  it('needs only the beginnings of the work, and no names', async () => {
    const starts = (...days: number[]) => [
      days.map((day, hour) => `2026-03-0${day}T0${hour}:00:00Z job started`),
    ];
    expect(await answerOn(starts(4, 5), { oncePer, enter: 'started', who: '' })).toMatch(
      /^0: 2 starts, and never two in one day/,
    );
    expect(await answerOn(starts(4, 4), { oncePer, enter: 'started' })).toMatch(
      /^1: The work was done twice in one day \(2026-03-04\), at/,
    );
  });
});
