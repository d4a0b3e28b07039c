/** Times that leave out their zone, year or date can be misplaced by hours or months, which hides overlaps or invents them. */
import { describe, expect, it } from 'vitest';
import { parsePeriod } from '../../model/period.ts';
import { answerOn } from './logs.fixture.ts';

const between = (who: string, from: string, to: string): string[] => [
  `${from} ${who} acquired lock orders`,
  `${to} ${who} released lock orders`,
];
/** `#` in the time stands for the second: w1 is inside from 10 to 50, and w2 from 20 to 30. */
const w1 = (time: string): string[] => between('w1', time.replace('#', '10'), time.replace('#', '50'));
const w2 = (time: string): string[] => between('w2', time.replace('#', '20'), time.replace('#', '30'));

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
    expect(await answerOn(arrange([between('w1', '10:00:10.100', '10:00:20.700'), w2('10:00:#')]))).toMatch(/^3: .*too coarse/);
  });

  it('whole seconds of a third worker do not blur the times of two others', async () => {
    const first = [...between('w1', '10:00:10.100', '10:00:10.900'), ...between('w3', '10:00:20', '10:00:30')];
    expect(await answerOn(arrange([first, between('w2', '10:00:10.400', '10:00:11.200')]))).toMatch(/^1: .*500 ms/);
  });

  it('times without dates do not tell on which side of midnight a log begins', async () => {
    expect(await answerOn(arrange([w2('00:00:#'), between('w1', '23:59:50', '00:00:50')]))).toMatch(/^3: .*no dates/);
  });
});

it('finds an overlap on the day on which summer time ends, outside the hour that comes twice', async () => {
  expect(await answerOn([[...w1('2026-10-25 02:10:#'), ...w1('2026-10-25 09:00:#')], w2('2026-10-25 09:00:#')])).toMatch(/^1/);
});

it('applies --zone only to the zone names that fit it', async () => {
  const chicago = w1('2026-03-04 10:00:# CST');
  const options = { zone: 'America/Chicago' };
  expect(await answerOn([chicago, w2('2026-03-04T16:00:#Z')], options)).toMatch(/^1/);
  expect(await answerOn([chicago, w2('2026-07-04 10:00:# CDT')], options)).toMatch(/^0/);
  expect(await answerOn([chicago, w2('2026-03-04 21:30:# IST')], options)).toMatch(/^3: Times in IST/);
});

it('has no hour twice when summer time begins', async () => {
  expect(await answerOn([w1('2026-03-29 01:10:#'), w2('2026-03-29 01:20:#')], { zone: 'Europe/Berlin' })).toMatch(/^0/);
});

it('takes no order from logs without times that are pasted below headings', async () => {
  expect(await answerOn([['==> a.log <==', ...w1(''), '==> b.log <==', ...w2('')]])).toMatch(/^3: .*several logs/);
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
    expect(await answerOn([w1('2026-03-04T01:00:#Z'), w2('2026-03-04 20:00:#')], { oncePer })).toMatch(/^3: .*--zone/);
  });

  it('needs only the beginnings of the work, and no names', async () => {
    const starts = (...days: number[]) => [days.map((day, hour) => `2026-03-0${day}T0${hour}:00:00Z job started`)];
    expect(await answerOn(starts(4, 5), { oncePer, enter: 'started', who: '' })).toMatch(/^0: 2 starts, and never two in one day/);
    expect(await answerOn(starts(4, 4), { oncePer, enter: 'started' })).toMatch(
      /^1: The work was done twice in one day \(2026-03-04\), at/,
    );
  });
});
