/**
 * Logs in the formats that people have, each with what makes it easy to misread. In all of them two
 * were inside at once, and one handover is clean.
 */
import { describe, expect, it } from 'vitest';
import { asUtf8 } from '../model/text-encoding.ts';
import {
  type Deed,
  logFile,
  START_TIME,
  verdictOn,
  verdictOnLines,
  WRITERS,
} from './logs.fixture.ts';
import type { JudgeLogsOptions } from './overlaps/judge-logs.ts';

/** billing-1 hands over to billing-2, and billing-3 enters while billing-2 is inside. */
const STORY: readonly Deed[] = [
  { who: 'billing-1', did: 'acquired', key: 'ledger', at: START_TIME + 1_100 },
  { who: 'billing-2', did: 'waiting', key: 'ledger', at: START_TIME + 1_400 },
  { who: 'billing-1', did: 'released', key: 'ledger', at: START_TIME + 3_200 },
  { who: 'billing-2', did: 'acquired', key: 'ledger', at: START_TIME + 3_206 },
  { who: 'billing-3', did: 'acquired', key: 'ledger', at: START_TIME + 6_500 },
  { who: 'billing-1', did: 'acquired', key: 'refunds', at: START_TIME + 7_000 },
  { who: 'billing-1', did: 'released', key: 'refunds', at: START_TIME + 7_300 },
  { who: 'billing-2', did: 'released', key: 'ledger', at: START_TIME + 8_900 },
  { who: 'billing-3', did: 'released', key: 'ledger', at: START_TIME + 9_700 },
];

const MET =
  'billing-2 and billing-3 were both in the critical section of ledger for 2.4 s, from 10:15:06.500.';

const found = async (lines: readonly string[], options?: JudgeLogsOptions) => {
  const { exitCode, checks } = await verdictOnLines(lines, options);
  const findings = checks[0]?.findings ?? [];
  return {
    exitCode,
    texts: findings.map(({ text }) => text),
    lines: findings[0]?.quotes?.map(({ line }) => line),
  };
};

it.each(Object.entries(WRITERS))('reads %s', async (_, write) => {
  expect(await found(STORY.map(write))).toEqual({ exitCode: 1, texts: [MET], lines: [4, 5, 8] });
});

describe('is not misled', () => {
  it('by other lines and stack traces between', async () => {
    const lines = STORY.flatMap((deed) => [
      WRITERS.text(deed),
      '    at closeLedger (ledger.js:12:5)',
      `${new Date(deed.at).toISOString()} ${deed.who} INFO  closing 12 entries`,
    ]);
    expect((await found(lines)).texts).toEqual([MET]);
  });

  it('by a log for each worker, put below a heading', async () => {
    const lines = ['billing-1', 'billing-2', 'billing-3'].flatMap((name) => [
      `This is ${name}:`,
      '',
      ...STORY.filter(({ who }) => who === name).map((deed) =>
        WRITERS.python({ ...deed, who: 'MainProcess' }),
      ),
    ]);
    expect((await found(lines)).texts).toEqual([MET]);
    expect(
      (await found(lines.map((line) => line.replace(/^This is (.*):$/, '==> $1 <==')))).texts,
    ).toEqual([MET]);
  });

  it('by the newest line at the top', async () => {
    expect(await found(STORY.map(WRITERS.pino).toReversed())).toEqual({
      exitCode: 1,
      texts: [MET],
      lines: [6, 5, 2],
    });
  });

  it('by two lines that a collector has swapped', async () => {
    const [first, second, released, acquired, ...rest] = STORY.map(WRITERS.winston);
    expect(
      (await found([first, second, acquired, released, ...rest].flatMap((line) => line ?? [])))
        .texts,
    ).toEqual([MET]);
  });

  it('by whole seconds', async () => {
    const inSeconds = STORY.map((deed) => WRITERS.text(deed).replace(/\.\d{3}Z/, 'Z'));
    expect((await found(inSeconds)).texts).toEqual([
      'billing-2 and billing-3 were both in the critical section of ledger for 1.0 s to 3.0 s, from 10:15:06.',
    ]);
  });

  it('by commas after some of the objects', async () => {
    const lines = STORY.map((deed, index) => WRITERS.pino(deed) + (index % 2 === 0 ? ',' : ''));
    expect((await found(lines)).texts).toEqual([MET]);
  });

  it('by blanks after a heading', async () => {
    const lines = ['billing-1', 'billing-2', 'billing-3'].flatMap((name) => [
      `This is ${name}:  `,
      ...STORY.filter(({ who }) => who === name).map((deed) =>
        WRITERS.python({ ...deed, who: 'MainProcess' }),
      ),
    ]);
    expect((await found(lines)).texts).toEqual([MET]);
  });

  it('by a traceback below a heading', async () => {
    const lines = ['billing-1', 'billing-2', 'billing-3'].flatMap((name) => [
      `This is ${name}:`,
      'Traceback (most recent call last):',
      ...STORY.filter(({ who }) => who === name).map((deed) =>
        WRITERS.python({ ...deed, who: 'MainProcess' }),
      ),
    ]);
    expect((await found(lines)).texts).toEqual([MET]);
  });

  it('by words around an object in some of the cells', async () => {
    const rows = STORY.map(({ who, did, key, at }, index) => {
      const message = JSON.stringify({ event: `lock.${did}`, key }).replaceAll('"', '""');
      return `${new Date(at).toISOString()},"${index === 4 ? `INFO\t${message}\nand more` : message}",${who}`;
    });
    expect((await found(['@timestamp,@message,worker', ...rows])).texts).toEqual([MET]);
  });

  it('by midnight, where times have no dates', async () => {
    const lines = STORY.map((deed) =>
      WRITERS.text({ ...deed, at: deed.at + (13 * 60 + 44) * 60_000 + 55_000 }).slice(11),
    );
    expect((await found(lines)).texts).toEqual([MET.replace('10:15:06.500', '00:00:01.500')]);
  });

  it('by a table with the newest line first, and a cell of several lines', async () => {
    const cells = STORY.map(({ who, did, key, at }) => {
      const message = JSON.stringify({ event: `lock.${did}`, key }).replaceAll('"', '""');
      return `${new Date(at).toISOString().replace('T', ' ').slice(0, 23)},"${message}",prod/app/${who}`;
    });
    const header = '@timestamp,@message,@logStream';
    const error =
      '2026-03-04 10:15:09.800,"Error: gave up, at last\n    at run (job.js:1:1)",prod/app/billing-2';
    expect(await found([header, error, ...cells.toReversed()])).toEqual({
      exitCode: 1,
      texts: [MET],
      lines: [9, 8, 5],
    });
    const semicolons = [header, ...cells].map((line) =>
      line.replace(/,(?="|@message)/, ';').replace(/,(?=prod|@logStream)/, ';'),
    );
    expect((await found(semicolons)).texts).toEqual([MET]);
  });
});

describe('a history of operations', () => {
  const jepsen = (rows: readonly string[]): string[] =>
    rows.map((row) => {
      const [process, type, f] = row.split(' ');
      return `${process}\t:${type}\t:${f}\tnil`;
    });
  const turns = [
    '0 invoke acquire',
    '0 ok acquire',
    '1 invoke acquire',
    '0 invoke release',
    '1 ok acquire',
    '0 ok release',
  ];

  it('ends a hold when the release is asked for', async () => {
    expect((await found(jepsen([...turns, '1 invoke release', '1 ok release']))).exitCode).toBe(0);
    expect(
      await found(
        jepsen([...turns, '0 invoke acquire', '0 ok acquire', '1 invoke release', '1 ok release']),
      ),
    ).toEqual({
      exitCode: 1,
      texts: ['1 and 0 were both in the critical section at once.'],
      lines: [5, 8, 9],
    });
  });

  it('takes no answer for no grant, and a refused release for none', async () => {
    expect(
      (
        await found(
          jepsen([
            ...turns,
            '0 invoke release',
            '0 fail release',
            '2 invoke acquire',
            '2 info acquire',
            '1 invoke release',
          ]),
        )
      ).exitCode,
    ).toBe(0);
  });

  it('is read as EDN', async () => {
    const lines = [
      ...turns,
      '2 invoke acquire',
      '2 ok acquire',
      '1 invoke release',
      '2 invoke release',
    ].map((row, index) => {
      const [process, type, f] = row.split(' ');
      return `{:index ${index}, :time ${index}000000000, :type :${type}, :process ${process}, :f :${f}, :value nil}`;
    });
    expect((await found(lines)).texts).toEqual([
      '1 and 2 were both in the critical section for 1.0 s.',
    ]);
  });

  it('is read as Go writes the operations of Porcupine', async () => {
    const nanos = (millis: number): string => `${START_TIME + millis}000000`;
    const operation = (
      client: number,
      op: string,
      call: string,
      answer: string,
      error = '',
    ): string =>
      `{\n  "ClientId": ${client},\n  "Input": { "Op": "${op}", "Key": "ledger" },\n  "Call": ${call},\n  "Output": { "Err": "${error}" },\n  "Return": ${answer}\n}`;
    const NEVER = '9223372036854775807';
    const lines = [
      operation(0, 'lock', nanos(1_000), nanos(1_100)),
      operation(0, 'unlock', nanos(3_200), nanos(3_212)),
      operation(1, 'lock', nanos(1_400), nanos(3_206)),
      operation(1, 'unlock', nanos(8_900), NEVER, 'timeout'),
      operation(2, 'lock', nanos(6_000), nanos(6_500)),
      operation(2, 'unlock', nanos(9_700), nanos(9_704)),
    ].flatMap((text) => text.split('\n'));
    expect(await found(lines)).toEqual({
      exitCode: 1,
      texts: [MET.replaceAll('billing-2', '1').replace('billing-3', '2')],
      lines: [15, 29, 22],
    });
  });
});

describe("Redis' MONITOR", () => {
  const at = (millis: number): string => ((START_TIME + millis) / 1_000).toFixed(6);
  const take = (millis: number, port: number, token: string, lease = 4_000): string =>
    `${at(millis)} [0 127.0.0.1:${port}] "SET" "lock:ledger" "${token}" "NX" "PX" "${lease}"`;
  const release = (millis: number, port: number, token: string, owns = true): string[] => [
    `${at(millis)} [0 127.0.0.1:${port}] "EVALSHA" "1b2c" "1" "lock:ledger" "${token}"`,
    `${at(millis)} [0 lua] "GET" "lock:ledger"`,
    ...(owns ? [`${at(millis)} [0 lua] "DEL" "lock:ledger"`] : []),
  ];

  it('shows who got the lock, though it shows no replies', async () => {
    expect(
      (
        await found([
          'OK',
          take(0, 1, 'a'),
          take(50, 2, 'b'),
          ...release(900, 1, 'a'),
          take(905, 2, 'c'),
          ...release(1_500, 2, 'c'),
        ])
      ).exitCode,
    ).toBe(0);
  });

  it('shows that a lease had run out', async () => {
    const lines = [
      'OK',
      take(0, 1, 'a', 2_500),
      take(1_000, 2, 'b'),
      take(2_600, 2, 'c'),
      ...release(4_000, 1, 'a', false),
      ...release(5_000, 2, 'c'),
    ];
    const { exitCode, checks } = await verdictOnLines(lines);
    expect(exitCode).toBe(1);
    expect(checks[0]?.findings[0]).toMatchObject({
      class: 'overrun',
      text: expect.stringMatching(/for 1\.4 s, .* had ended at 10:15:02\.500, and it worked on/),
    });
  });

  it('may begin while somebody has the lock', async () => {
    const lines = [
      'OK',
      take(0, 1, 'a'),
      take(100, 1, 'b'),
      take(200, 1, 'c'),
      take(250, 2, 'd'),
      ...release(900, 1, 'c'),
      take(905, 2, 'e'),
      ...release(990, 2, 'e'),
    ];
    expect((await found(lines)).exitCode).toBe(0);
  });

  it('shows a key that somebody else has deleted', async () => {
    const lines = [
      'OK',
      take(0, 1, 'a'),
      `${at(500)} [0 127.0.0.1:2] "DEL" "lock:ledger"`,
      take(600, 3, 'c'),
      ...release(900, 1, 'a', false),
      ...release(990, 3, 'c'),
    ];
    expect((await verdictOnLines(lines)).checks[0]?.findings[0]).toMatchObject({
      class: 'split-brain',
      contenders: ['127.0.0.1:1', '127.0.0.1:3'],
    });
  });

  it("shows Redisson's locks, which are hashes", async () => {
    const script = (millis: number, port: number, commands: readonly string[]): string[] => [
      `${at(millis)} [0 127.0.0.1:${port}] "EVAL" "if (redis.call(" "1" "lock:ledger" "30000"`,
      ...commands.map((command) => `${at(millis)} [0 lua] ${command}`),
    ];
    const enter = (millis: number, port: number, who: string) =>
      script(millis, port, [
        '"exists" "lock:ledger"',
        `"hincrby" "lock:ledger" "${who}" "1"`,
        '"pexpire" "lock:ledger" "30000"',
      ]);
    const lines = [
      'OK',
      ...enter(0, 1, 'a:1'),
      ...script(900, 1, ['"hexists" "lock:ledger" "a:1"', '"del" "lock:ledger"']),
      ...enter(905, 2, 'b:1'),
    ];
    expect((await verdictOnLines(lines)).checks[0]).toMatchObject({
      values: { holds: 2, 'split-brain': 0 },
    });
  });
});

/** `2 worker-1 acquired lock orders`: the second, and the rest of the line. */
const at = (lines: string): string[] =>
  lines
    .trim()
    .split('\n')
    .map((line) => {
      const [, second, text] = /^\s*(\d+) (.*)$/.exec(line) ?? [];
      const time = `2026-03-04T10:15:${second?.padStart(2, '0')}.100Z`;
      return text?.startsWith('{') ? `{"time":"${time}",${text.slice(1)}` : `${time} ${text}`;
    });

describe('sees who was inside', () => {
  it.each([
    [
      'where each hold has a token of its own',
      `1 {"msg":"lock acquired","worker":"a","key":"/locks/orders","lease":"694d"}
       2 {"msg":"lock acquired","worker":"b","key":"/locks/orders","lease":"694e"}
       4 {"msg":"lock released","worker":"a","key":"/locks/orders","lease":"694d"}
       5 {"msg":"lock released","worker":"b","key":"/locks/orders","lease":"694e"}`,
    ],
    [
      'where the token comes before the name',
      `1 a lock 7f3a acquired for orders
       2 b lock 7f3b acquired for orders
       4 a lock 7f3a released for orders
       5 b lock 7f3b released for orders`,
    ],
    [
      'where a worker is called as something that failed',
      `1 worker-1 acquired lock orders
       2 failover-1 acquired lock orders
       4 failover-1 released lock orders
       5 worker-1 released lock orders`,
    ],
    [
      'where a sentence says more',
      `1 worker-1 acquired lock orders
       2 worker-2 waited 2 s and acquired lock orders
       4 worker-2 could not import, released lock orders
       5 worker-1 Releasing lock orders`,
    ],
    [
      'where two programs write to one log',
      `1 {"event":"lock.acquired","worker":"a1","lock":"orders"}
       2 {"action":"acquire","worker":"b1","lock":"orders"}
       3 {"action":"release","worker":"b1","lock":"orders"}
       4 {"event":"lock.released","worker":"a1","lock":"orders"}`,
    ],
    [
      'behind the names that Compose adds',
      `1 {"msg":"lock acquired","lock":"orders"}
       2 {"msg":"lock acquired","lock":"orders"}
       4 {"msg":"lock released","lock":"orders"}
       5 {"msg":"lock released","lock":"orders"}`,
      (line: string, index: number) => `billing-${1 + (index % 2)}   | ${line}`,
    ],
    [
      'as ShedLock writes it',
      `1 DEBUG 1 --- [billing] [pod-a] n.j.s.core.DefaultLockingTaskExecutor : Locked 'nightly', lock will be held at most until 03:00
       2 DEBUG 1 --- [billing] [pod-b] n.j.s.core.DefaultLockingTaskExecutor : Locked 'nightly', lock will be held at most until 03:00
       4 DEBUG 1 --- [billing] [pod-a] n.j.s.core.DefaultLockingTaskExecutor : Task finished, lock 'nightly' released
       5 DEBUG 1 --- [billing] [pod-b] n.j.s.core.DefaultLockingTaskExecutor : Task finished, lock 'nightly' released`,
    ],
    [
      'as leaders of Kubernetes write it',
      `1 controller-1 started leading
       2 controller-2 started leading
       4 controller-1 stopped leading
       5 controller-2 stopped leading`,
    ],
  ] as const)(
    '%s',
    async (_, text, change: (line: string, index: number) => string = (line) => line) => {
      const { exitCode, texts } = await found(at(text).map(change));
      expect({ exitCode, texts }).toEqual({
        exitCode: 1,
        texts: [expect.stringMatching(/ for (1\.0|2\.0|3\.0) s/)],
      });
    },
  );
});

describe('invents nothing', () => {
  it.each([
    [
      'where names have spaces',
      `1 worker-1 acquired lock "daily report"
       2 worker-2 acquired lock "daily import"
       4 worker-2 released lock "daily import"
       5 worker-1 released lock "daily report"
       6 worker-2 acquired lock "daily report"
       7 worker-2 released lock "daily report"`,
    ],
    [
      'where a release does not name its lock',
      `1 worker-1 acquired lock orders
       2 worker-2 acquired lock invoices
       4 worker-1 lock released
       5 worker-2 lock released
       6 worker-2 acquired lock orders
       7 worker-2 lock released`,
    ],
    [
      'where an attempt was refused',
      `1 {"event":"acquire","ok":true,"worker":"a","lock":"orders"}
       2 {"event":"acquire","ok":false,"worker":"b","lock":"orders"}
       4 {"event":"release","ok":true,"worker":"a","lock":"orders"}
       5 {"event":"acquire","ok":true,"worker":"b","lock":"orders"}
       6 {"event":"release","ok":true,"worker":"b","lock":"orders"}`,
    ],
    [
      'where the message is inside another record',
      `1 {"labels":{"pod":"a"},"line":"acquired lock orders"}
       2 {"labels":{"pod":"b"},"line":"acquired lock invoices"}
       4 {"labels":{"pod":"a"},"line":"released lock orders"}
       5 {"labels":{"pod":"b"},"line":"released lock invoices"}
       6 {"labels":{"pod":"b"},"line":"acquired lock orders"}
       7 {"labels":{"pod":"b"},"line":"released lock orders"}`,
    ],
  ] as const)('%s', async (_, text) => {
    expect(await found(at(text))).toMatchObject({ exitCode: 0, texts: [] });
  });

  it('where one log repeats a part of another', async () => {
    const all = at(`1 {"event":"acquired","worker":"a","lock":"orders"}
       3 {"event":"released","worker":"a","lock":"orders"}
       5 {"event":"acquired","worker":"b","lock":"orders"}
       7 {"event":"released","worker":"b","lock":"orders"}`);
    const logs = [all, all.slice(0, 2)].map((lines, index) =>
      logFile(`${index}.log`, lines.join('\n')),
    );
    expect((await verdictOn(logs)).exitCode).toBe(0);
  });

  it('where a log was rotated, and nothing names the worker', async () => {
    const [enter = '', exit = ''] = at('1 lock orders acquired\n 3 lock orders released');
    const other = at('5 lock orders acquired\n 7 lock orders released').join('\n');
    const logs = [logFile('a.log.1.gz', enter), logFile('a.log', exit), logFile('b.log', other)];
    expect((await verdictOn(logs)).exitCode).toBe(0);
  });
});

it('leaves open which of two equal hours a time means', async () => {
  const local = [
    '01:50 worker-1 acquired',
    '02:30 worker-2 acquired',
    '02:45 worker-2 released',
    '02:10 worker-1 released',
  ];
  const lines = local.map((line) => `2026-10-25 ${line.replace(' ', ':00.100 ')} lock orders`);
  const { exitCode, texts } = await found(lines);
  expect({ exitCode, texts }).toEqual({
    exitCode: 3,
    texts: [expect.stringMatching(/^Summer time ended on 2026-10-25/)],
  });
});

describe('what the user says', () => {
  const odd = STORY.map(
    ({ who, did, key, at }) =>
      `${new Date(at).toISOString()} <${who}> ${{ acquired: 'BEGIN', released: 'END', waiting: 'WAIT' }[did]} job=${key}`,
  );

  it('names fields and patterns', async () => {
    const asked = { enter: 'BEGIN', exit: 'END', key: 'job', who: '<(.+?)>' };
    expect((await found(odd, asked)).texts).toEqual([MET]);
    expect(
      (
        await found(odd, {
          enter: '<(?<who>.+?)> BEGIN job=(?<key>\\S+)',
          exit: '<(?<who>.+?)> END job=(?<key>\\S+)',
        })
      ).texts,
    ).toEqual([MET]);
    const json = STORY.map(({ who, did, key, at }) =>
      JSON.stringify({ t: at, op: did, host: who, pid: 1, job: key }),
    );
    expect(
      (await found(json, { enter: 'op=acquired', exit: 'op=released', who: 'host', key: 'job' }))
        .texts,
    ).toEqual([MET]);
  });

  it('is asked for where no line speaks of a lock', async () => {
    expect(await verdictOnLines(odd)).toMatchObject({
      exitCode: 3,
      doubts: [expect.stringMatching(/^No line says plainly/)],
    });
  });

  it.each([
    [{ enter: 'BEGIN', exit: 'job' }, /^service\.log:1 fits both --enter BEGIN and --exit job/],
    [{ enter: '(', exit: ')' }, /not a valid regular expression/],
  ])('is refused where it cannot be right: %j', async (asked, words) => {
    await expect(verdictOnLines(odd, asked)).rejects.toThrow(words);
  });
});

it('reads files as they are saved', async () => {
  const text = STORY.map(WRITERS.text).join('\r\n');
  const utf16 = Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(text, 'utf16le')]);
  const source = logFile('service.log', utf16);
  const { checks } = await verdictOn([{ ...source, open: () => asUtf8(source.open()) }]);
  expect(checks[0]?.findings.map(({ text: words }) => words)).toEqual([MET]);
});

describe('a log of all workers beside their own', () => {
  const logsOf = (write: (deed: Deed) => string, story: readonly Deed[]) =>
    ['billing-1', 'billing-2', 'billing-3', undefined].map((name) => {
      const lines = story
        .filter(({ who }) => name === undefined || who === name)
        .map((deed) => `${write(deed)}\n`);
      return logFile(`${name ?? 'all'}.log`, lines.join(''));
    });

  it.each(Object.entries(WRITERS))('shows as much as without it: %s', async (_, write) => {
    const { exitCode, checks } = await verdictOn(logsOf(write, STORY));
    expect({ exitCode, texts: checks[0]?.findings.map(({ text }) => text) }).toEqual({
      exitCode: 1,
      texts: [MET],
    });
    const calm = STORY.filter(({ who }) => who !== 'billing-3');
    expect((await verdictOn(logsOf(write, calm))).exitCode).toBe(0);
  });

  it('names nobody where the lines do not', async () => {
    const nameless = ({ did, key, at }: Deed) => WRITERS.text({ who: '', did, key, at });
    expect((await verdictOn(logsOf(nameless, STORY))).exitCode).toBe(3);
  });
});
