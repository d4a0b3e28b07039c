/** What the place of a line proves, and what its time does. The logs are in the short format. */
import { describe, expect, it } from 'vitest';
import { parsePeriod } from '../model/period.ts';
import { randomFrom } from '../model/random.ts';
import { itForSeeds } from '../model/seeds.fixture.ts';
import { isoDate, millisToNanos } from '../model/time.ts';
import { answerOn, logFile, START_TIME, verdictOn, verdictOnLines } from './logs.fixture.ts';

type Time = string | number | undefined;

/** `a+` enters, `a-` leaves; its time stands behind it. */
const log = (
  text: string,
  timeOf: (seconds: number) => Time = (seconds) =>
    new Date((SINCE_1970 + seconds) * 1_000).toISOString(),
): string[] =>
  text.split(' ').map((word) => {
    const [, who, what, seconds] = /^(\w+)([+-])(.*)$/.exec(word) ?? [];
    const at = seconds === '' ? undefined : timeOf(Number(seconds));
    return JSON.stringify({ who, type: what === '+' ? 'enter' : 'exit', key: 'k', at });
  });

const judged = async (lines: readonly string[], clockError?: number) => {
  const { exitCode, checks, doubts } = await verdictOnLines(
    lines,
    clockError === undefined ? {} : { clockError },
  );
  const [finding] = checks[0]?.findings ?? [];
  return { exitCode, text: finding?.text ?? '', lines: finding?.lines, doubts };
};

const SINCE_1970 = 1_766_520_000;

it('finds an overlap thousands of holds after a holder has crashed', async () => {
  const turns = Array.from({ length: 2_000 }, (_, n) => `a+${2 * n + 1} a-${2 * n + 2}`);
  const { exitCode, text } = await judged(
    log(`x+0 ${turns.join(' ')} a+5000 b+5010 a-5020 b-5030`),
  );
  expect(exitCode).toBe(1);
  expect(text).toMatch(/^a and b were both in the critical section of k for 10 s/);
});

it('says that a long hold may have more overlaps than it has counted', async () => {
  const turns = Array.from({ length: 1_100 }, (_, n) => `a+${4 * n + 1} a-${4 * n + 3}`);
  const { checks } = await verdictOnLines(log(`x+0 ${turns.join(' ')} x-5000`), {});
  expect(checks[0]?.measured.what).toMatch(/^at least 1,?000 overlaps$/);
});

describe('two logs, one after the other in a file', () => {
  it('overlap by their times', async () => {
    const { exitCode, text, lines } = await judged(log('a+0 a-40 b+5 b-45'));
    expect({ exitCode, lines }).toEqual({ exitCode: 1, lines: [1, 2, 3] });
    expect(text).toBe(
      'a and b were both in the critical section of k for 35 s, from 20:00:05.000.',
    );
  });

  it('are fine where they took turns', async () => {
    expect((await judged(log('a+0 a-4 a+20 a-24 b+5 b-19 b+25 b-30'))).exitCode).toBe(0);
  });

  it.each([
    ['seconds', (seconds: number) => SINCE_1970 + seconds],
    ['seconds with a fraction', (seconds: number) => SINCE_1970 + seconds + 0.25],
    ['milliseconds', (seconds: number) => (SINCE_1970 + seconds) * 1e3],
    ['microseconds', (seconds: number) => (SINCE_1970 + seconds) * 1e6],
    ['nanoseconds', (seconds: number) => `${SINCE_1970 + seconds}000000000`],
    [
      'local dates',
      (seconds: number) => `2026-01-31 12:00:${String(seconds).padStart(2, '0')},000`,
    ],
    [
      'dates with slashes',
      (seconds: number) => `2026/01/31 12:00:${String(seconds).padStart(2, '0')}`,
    ],
    [
      'dates with the name of their zone',
      (seconds: number) => `2026-01-31 12:00:${String(seconds).padStart(2, '0')}.5 +0000 UTC`,
    ],
    [
      'dates with a zone apart',
      (seconds: number) => `2026-01-31 12:00:${String(seconds).padStart(2, '0')} +0100`,
    ],
  ])('are read in %s', async (_, timeOf) => {
    expect((await judged(log('a+0 a-40 b+5 b-45', timeOf))).text).toMatch(
      /^a and b were both in the critical section of k for (35 s|34 s to 36 s)/,
    );
    expect((await judged(log('a+0 a-5 b+10 b-15', timeOf))).exitCode).toBe(0);
  });

  it.each([
    [
      'count from the start of each machine',
      (seconds: number) => seconds * 1e9,
      /^Line 3 is 35 s older than line 2/,
    ],
    [
      'are milliseconds since the start of each',
      (seconds: number) => seconds * 1e3,
      /^Line 3 is <1 ms older than line 2, so this is not one log/,
    ],
  ])('prove nothing where their times %s', async (_, timeOf, words) => {
    const { exitCode, doubts } = await judged(log('a+0 a-40 b+5 b-45', timeOf));
    expect({ exitCode, doubts }).toEqual({ exitCode: 3, doubts: [expect.stringMatching(words)] });
  });

  it('prove nothing where a line has no time', async () => {
    const { exitCode, doubts } = await judged(log('a+0 a-40 b+ b-45'));
    expect({ exitCode, doubts }).toEqual({
      exitCode: 3,
      doubts: [expect.stringMatching(/^Line 3 has no time, and line 1 has one/)],
    });
  });
});

describe('logs of several machines, sorted by time', () => {
  it('are too close to call where two overlap for less than their clocks may differ', async () => {
    const sorted = log('a+0 b+0.999 a-1 b-2');
    const { exitCode, doubts } = await judged(sorted);
    expect({ exitCode, doubts }).toEqual({
      exitCode: 3,
      doubts: [expect.stringMatching(/by lines 1, 2 and 3, but for less than .*--clock-error/)],
    });
    expect((await judged(sorted, 0)).exitCode).toBe(1);
  });

  it('are too close to call where whole seconds are', async () => {
    const seconds = (time: number): string =>
      new Date(time * 1_000).toISOString().replace('.000', '');
    expect((await judged(log('a+0 b+4 a-5 b-9', seconds))).exitCode).toBe(3);
    expect((await judged(log('a+0 b+5 a-5 b-9', seconds), 0)).text).toMatch(
      /by lines 1, 2 and 3, but their times are too coarse/,
    );
    expect((await judged(log('a+0 b+3 a-5 b-9', seconds))).exitCode).toBe(1);
  });
});

describe('lines that are missing', () => {
  it.each([
    [
      'one name enters twice, leaves once, and another enters',
      'a+ a+ a- b+ b-',
      /^a entered k \(line 1\) and again \(line 2\)/,
    ],
    [
      'one name enters twice and leaves twice',
      'b+ b- a+ a+ a- a- b+ b-',
      /^a entered k \(line 3\) and again \(line 4\)/,
    ],
    [
      'one never leaves, and another enters',
      'a+ b+ b-',
      /^a entered k \(line 1\), and no line says that it had left when b came \(line 2\)/,
    ],
    [
      'one leaves that never entered',
      'a+ a- b- b+ b-',
      /^b left k \(line 3\), and no line says when it had entered/,
    ],
    [
      'a line comes late',
      'a+0 a-5 b+6 a+1 b-9',
      /^Line 4 is 4\.0 s older than line 2, and both come from a/,
    ],
  ])('leave it open: %s', async (_, text, words) => {
    const { exitCode, doubts } = await judged(log(text));
    expect({ exitCode, doubts }).toEqual({ exitCode: 3, doubts: [expect.stringMatching(words)] });
  });

  it('do not matter where two were inside for certain', async () => {
    const { exitCode, text, lines } = await judged(log('a+ b+ a- c+ c-'));
    expect({ exitCode, text, lines }).toEqual({
      exitCode: 1,
      text: 'a and b were both in the critical section of k at once.',
      lines: [1, 2, 3],
    });
    expect((await judged(log('a+0 b+5 a-9 c+10 c-11'))).exitCode).toBe(1);
  });
});

describe('a right lock, with machines whose clocks differ by less than the limit', () => {
  const CLOCK_ERROR = 0.1;

  /**
   * What each of three machines writes. `overlap`: for so many seconds two are inside at once,
   * somewhere.
   */
  const logsOf = (seed: number, overlap?: number): string[][] => {
    const random = randomFrom('clocks', seed);
    const offsets = [random() * CLOCK_ERROR, random() * CLOCK_ERROR, random() * CLOCK_ERROR];
    const holds = [{ who: 0, enter: SINCE_1970, exit: SINCE_1970 + random() }];
    const intruder = 1 + Math.floor(random() * 28);
    for (let turn = 1; turn < 30; turn += 1) {
      const last = holds[turn - 1] as (typeof holds)[number];
      const enter = last.exit + 0.001 + random() ** 9;
      const isIntruder = overlap !== undefined && turn === intruder;
      if (isIntruder) last.exit = enter + overlap;
      const who = isIntruder ? (last.who + 1) % 3 : Math.floor(random() * 3);
      holds.push({ who, enter, exit: enter + (isIntruder ? overlap : 0) + random() ** 4 });
    }
    return offsets.map((offset, machine) =>
      holds
        .filter(({ who }) => who === machine)
        .flatMap(({ who, enter, exit }) =>
          [enter, exit].map((time, index) =>
            JSON.stringify({
              at: (time + offset).toFixed(6),
              who: `w${who}`,
              type: ['enter', 'exit'][index],
              key: 'k',
            }),
          ),
        ),
    );
  };
  const inFiles = (logs: readonly string[][]) => ({
    pasted: logs.flat(),
    sorted: logs.flat().toSorted(),
  });

  for (const how of ['pasted', 'sorted'] as const) {
    itForSeeds(
      `is never violated, and a long overlap always: ${how}`,
      { quick: 8, full: 60 },
      async (seeds) => {
        for (const seed of seeds) {
          expect(
            (await judged(inFiles(logsOf(seed))[how], millisToNanos(CLOCK_ERROR * 1_000))).exitCode,
            `seed ${seed}`,
          ).not.toBe(1);
          expect(
            (
              await judged(
                inFiles(logsOf(seed, 2.1 * CLOCK_ERROR))[how],
                millisToNanos(CLOCK_ERROR * 1_000),
              )
            ).exitCode,
            `planted, seed ${seed}`,
          ).toBe(1);
        }
      },
    );
  }
});

it.each([
  ['the newest line comes first', 'b-50 b+40 a-30 a+20'],
  ['the same, and each is only a little older', 'b-5.2 b+4.6 b-4 b+3.4 a-1 a+0.5'],
])('judges a log in which %s', async (_, text) => {
  expect((await judged(log(text))).exitCode).toBe(0);
});

describe('by the order of its lines', () => {
  it.each([
    ['two take turns', 'a+ a- b+ b-', 0],
    ['there was only one', 'a+ a-', 3],
    ['somebody enters again and has never left, though others have come', 'a+ b+ a+ b+', 3],
    ['somebody is still there at the end', 'a+ a- b+', 0],
    ['two are gone before anybody has come', 'b- c- a+ a- b+ b-', 3],
    ['two were there, and somebody never leaves later', 'a+ b+ a- b- a+ b+ b-', 1],
    ['an exit comes again, and nobody else has entered', 'a+ a- a- b+ b-', 0],
    ['an exit comes again, late', 'a+ a- b+ a- b-', 3],
    ['somebody leaves who never entered', 'a+ a- b-', 3],
    ['a file begins in the middle', 'a- b+ b- a+', 0],
  ])('%s', async (_, text, exitCode) => {
    expect((await judged(log(text))).exitCode).toBe(exitCode);
  });

  it.each([
    ['a line comes again, late', 'a+1 a-2 b+3 a+1 b-4'],
    ['two logs were put together', 'a+0 a-600 b+60 b-540'],
  ])('proves nothing where times since an unknown moment contradict it: %s', async (_, text) => {
    expect((await judged(log(text, (seconds) => seconds * 1e9))).exitCode).toBe(3);
  });

  it('says for how long where times tell', async () => {
    const { text } = await judged(log('a+0 b+1 a-2 b-3', (seconds) => seconds * 1e9));
    expect(text).toBe('a and b were both in the critical section of k for 1.0 s.');
  });
});

describe('a broken line', () => {
  const turns = log('a+ b+ a- b- c+ c- a+ a- b+ c+ b- c-');

  it.each([
    ['cut', (lines: string[], at: number) => lines.splice(at, 1, (lines[at] ?? '').slice(0, 17))],
    [
      'run together with the next',
      (lines: string[], at: number) => lines.splice(at, 2, `${lines[at]}${lines[at + 1]}`),
    ],
  ] as const)('that is %s is never taken for a pass, and invents nothing', async (_, damage) => {
    const whole = new Set(
      (await verdictOnLines(turns)).checks[0]?.findings.map(({ contenders }) => contenders.join()),
    );
    for (let at = 0; at < turns.length - 1; at += 1) {
      const damaged = [...turns];
      damage(damaged, at);
      const { exitCode, checks, doubts } = await verdictOnLines(damaged);
      expect(exitCode, `line ${at + 1}`).not.toBe(0);
      for (const { counts, contenders } of checks[0]?.findings ?? []) {
        if (counts) expect(whole).toContain(contenders.join());
      }
      if (exitCode === 3) expect(doubts[0]).toMatch(/not JSON/);
    }
  });
});

describe('several logs', () => {
  const text = (lines: readonly string[]): string => lines.join('\n');

  it('are merged by their times, and each line keeps its file', async () => {
    const logs = [logFile('a.log', text(log('a+0 a-40'))), logFile('b.log', text(log('b+5 b-45')))];
    const [finding] = (await verdictOn(logs)).checks[0]?.findings ?? [];
    expect(finding?.quotes?.map(({ file, line }) => `${file}:${line}`)).toEqual([
      'a.log:1',
      'b.log:1',
      'a.log:2',
    ]);
  });

  it.each([
    ['one has no times', log('b+ b-'), /^a\.log and b\.log cannot be put in order/],
    [
      'only one names its time zone',
      log('b+5 b-45', (seconds) => `2026-01-31 12:00:${String(seconds).padStart(2, '0')}`),
      /--zone/,
    ],
  ])('prove nothing together where %s', async (_, lines, words) => {
    const { exitCode, doubts } = await verdictOn([
      logFile('a.log', text(log('a+0 a-40'))),
      logFile('b.log', text(lines)),
    ]);
    expect({ exitCode, doubts }).toEqual({ exitCode: 3, doubts: [expect.stringMatching(words)] });
  });

  it('can be compared once the zone is said', async () => {
    const local = log(
      'b+5 b-45',
      (seconds) => `2025-12-23 21:00:${String(seconds).padStart(2, '0')}.000`,
    );
    const logs = [logFile('a.log', text(log('a+0 a-40'))), logFile('b.log', text(local))];
    expect((await verdictOn(logs, { zone: 'Europe/Berlin' })).exitCode).toBe(1);
  });
});

describe('work that was done twice in one day', () => {
  const once = { oncePer: parsePeriod('1d') };
  const at = (who: string, type: string, time: string) =>
    JSON.stringify({ who, type, key: 'nightly', at: `2026-03-04T${time}Z` });

  it('is found where the two never met', async () => {
    const lines = [
      at('a', 'enter', '01:00:00'),
      at('a', 'exit', '01:05:00'),
      at('b', 'enter', '02:00:00'),
      at('b', 'exit', '02:05:00'),
    ];
    expect((await verdictOnLines(lines, once)).exitCode).toBe(1);
  });

  it('is no line that stands in two logs', async () => {
    const lines = [at('a', 'enter', '01:00:00'), at('a', 'exit', '01:05:00')];
    const nextDay = lines.map((line) => line.replace('"a"', '"b"').replace('03-04', '03-05'));
    expect(await answerOn([lines, [...lines, ...nextDay]], once)).toMatch(/^0/);
  });

  it('cannot be looked for without dates', async () => {
    const lines = ['{"who":"a","type":"enter"}', '{"who":"a","type":"exit"}'];
    await expect(verdictOnLines(lines, once)).rejects.toThrow(
      '--once-per: the lines of service.log have no date',
    );
  });
});

it('takes as many as are allowed for one', async () => {
  const lines = ['a+ b+ a- c+ b- c-'].flatMap((all) => log(all));
  expect((await verdictOnLines(lines, { permits: 2 })).exitCode).toBe(0);
  expect((await verdictOnLines(log('a+ b+ c+ a- b- c-'), { permits: 2 })).exitCode).toBe(1);
});

it.each([
  [0, 'r1+ r2+ r1- r2- w+ w-'],
  [1, 'r1+ w+ r1- w-'],
  [1, 'w+ r1+ r1- w-'],
])(
  'lets readers be inside together, and a writer only alone: exit %i for %s',
  async (exitCode, steps) => {
    const lines = steps.split(' ').map((step) => {
      const who = step.slice(0, -1);
      const isEnter = step.endsWith('+');
      return JSON.stringify({
        who,
        type: isEnter ? 'enter' : 'exit',
        key: 'orders',
        ...(isEnter && who !== 'w' && { shared: true }),
      });
    });
    expect((await verdictOnLines(lines)).exitCode).toBe(exitCode);
  },
);

it('passes the starts of one worker only if the user says that there is no other', async () => {
  const log = [0, 1].map(
    (day) =>
      `beat-1 | ${isoDate(START_TIME + 86_400_000 * day)} Scheduler: Sending due task mail (shop.mail)`,
  );
  expect(await answerOn([log], { oncePer: parsePeriod('1d') })).toMatch(
    /^3: These logs show only one process/,
  );
  expect(await answerOn([log], { oncePer: parsePeriod('1d'), who: '' })).toMatch(/^0/);
  expect(await answerOn([log, ['beat: Starting...']], { oncePer: parsePeriod('1d') })).toMatch(
    /^0/,
  );
});
