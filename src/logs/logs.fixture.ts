/**
 * Builds logs for tests. A test lists what its workers did with a lock, and `WRITERS` formats each
 * deed as one of several logging libraries would. The helpers at the end judge such logs in memory.
 */

import type { Expectation } from '../model/expectation.ts';
import { isoDate } from '../model/time.ts';
import type { RunResult } from '../model/verdict.ts';
import type { LogFile } from './files/log-files.ts';
import type { JudgeLogsOptions } from './overlaps/judge-logs.ts';
import { type Examined, examineLogs } from './questions/examine-logs.ts';

/**
 * Something that a worker did with a lock, and when by its own clock, in milliseconds since 1970.
 */
export interface Deed {
  readonly who: string;
  readonly did: 'acquired' | 'released' | 'waiting';
  readonly key: string;
  readonly at: number;
}

/** 2026-03-04 10:15:00 UTC. */
export const START_TIME = Date.UTC(2026, 2, 4, 10, 15);

const withoutZone = (at: number): string => isoDate(at).slice(0, 23).replace('T', ' ');

export const WRITERS = {
  text: ({ who, did, key, at }: Deed) => `${isoDate(at)} ${who} INFO  lock ${key} ${did}`,
  sentence: ({ who, did, key, at }: Deed) =>
    `${withoutZone(at)} INFO [${who}] com.example.Billing - ${did} lock ${key}`,
  pino: ({ who, did, key, at }: Deed) =>
    JSON.stringify({
      level: 30,
      time: at,
      pid: 7,
      hostname: who,
      lock: key,
      event: did,
      msg: `lock ${did}`,
    }),
  winston: ({ who, did, key, at }: Deed) =>
    JSON.stringify({
      key,
      level: 'info',
      message: `lock ${did}`,
      service: 'billing',
      timestamp: isoDate(at),
      worker: who,
    }),
  zap: ({ who, did, key, at }: Deed) =>
    JSON.stringify({
      level: 'info',
      ts: at / 1_000,
      caller: 'lock/lock.go:41',
      msg: `lock ${did}`,
      lock: key,
      instance: who,
    }),
  logfmt: ({ who, did, key, at }: Deed) =>
    `time="${isoDate(at)}" level=info msg="lock ${did}" lock=${key} pod=${who}`,
  python: ({ who, did, key, at }: Deed) =>
    `[${withoutZone(at).replace('.', ',')}: INFO/${who}] lock ${key}: ${did}`,
  compose: ({ who, did, key, at }: Deed) => `${who}  | ${isoDate(at)} ${did} lock ${key}`,
  short: ({ who, did, key, at }: Deed) =>
    JSON.stringify({
      who,
      type: { acquired: 'enter', released: 'exit', waiting: 'waiting' }[did],
      key,
      at: isoDate(at),
    }),
} as const satisfies Readonly<Record<string, (deed: Deed) => string>>;

export type WriterName = keyof typeof WRITERS;

export const logFile = (name: string, text: string | Uint8Array): LogFile => ({
  name,
  bytes: text.length,
  open: async function* () {
    yield typeof text === 'string' ? Buffer.from(text) : text;
  },
});

const NO_VIOLATIONS: Expectation = { kind: 'violations', required: [], allowed: [] };

/** What `check` says of these logs. */
export const examined = (
  logs: readonly LogFile[],
  options: JudgeLogsOptions = {},
): Promise<Examined> =>
  examineLogs(logs, { ...options, expectation: NO_VIOLATIONS, version: '1.0.0' });

export const verdictOn = async (
  logs: readonly LogFile[],
  options?: JudgeLogsOptions,
): Promise<RunResult> => (await examined(logs, options)).result;

export const verdictOnLines = (
  lines: readonly string[],
  options?: JudgeLogsOptions,
): Promise<RunResult> => verdictOn([logFile('service.log', `${lines.join('\n')}\n`)], options);

/**
 * The exit code for these logs, which are called `a.log`, `b.log` and so on, and the reasons given
 * for it.
 */
export const answerOn = async (
  logs: readonly (readonly string[])[],
  options?: JudgeLogsOptions,
): Promise<string> => {
  const files = logs.map((lines, index) => logFile(`${'abcdef'[index]}.log`, lines.join('\n')));
  const { exitCode, outcome, doubts } = await verdictOn(files, options);
  return `${exitCode}: ${[...outcome, ...doubts].join(' ')}`;
};
