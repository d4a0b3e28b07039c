/**
 * The table of classic bugs. A row is a lock in locks/, and a column is a way to plug it in. All
 * cells of a row must give the row's answer.
 */
import { join } from 'node:path';
import { combineExitCodes } from '../../src/judge/verdict/exit-code.ts';
import { EXIT } from '../../src/model/errors.ts';
import type { JsonDocument } from '../../src/report/formats/json.ts';
import { DATA_CELLS } from './data/rows.ts';

interface Row {
  readonly lock: string;
  readonly on: 'single' | 'postgresql-single';
  readonly exitCode: number;
  /** Absent for a correct lock. */
  readonly cause?: string;
  /** It also runs on servers whose protocol the proxy does not read. */
  readonly onOwnServers?: true;
  /** Only a call to the work address can show its bug. */
  readonly needsWorkAddress?: true;
}

const REDIS = 'single';
const POSTGRES = 'postgresql-single';

const ROWS: readonly Row[] = [
  { lock: 'token', on: REDIS, exitCode: 0, onOwnServers: true },
  { lock: 'heartbeat', on: REDIS, exitCode: 0 },
  { lock: 'advisory', on: POSTGRES, exitCode: 0 },
  { lock: 'transaction', on: POSTGRES, exitCode: 0 },
  { lock: 'lease-row', on: POSTGRES, exitCode: 0 },
  {
    lock: 'plain-del',
    on: REDIS,
    exitCode: 1,
    cause: 'release:foreign-delete',
    onOwnServers: true,
  },
  { lock: 'get-then-del', on: REDIS, exitCode: 1, cause: 'release:foreign-delete' },
  { lock: 'setnx-then-expire', on: REDIS, exitCode: 2, cause: 'residue:no-expiry' },
  { lock: 'exists-then-set', on: REDIS, exitCode: 1, cause: 'release:foreign-overwrite' },
  { lock: 'fail-open', on: REDIS, exitCode: 1, cause: 'grant:no-grant' },
  { lock: 'blind-renewal', on: REDIS, exitCode: 1, cause: 'release:foreign-renewal' },
  { lock: 'unread-renewal', on: REDIS, exitCode: 1, cause: 'continuity:ignored-refusal' },
  { lock: 'retaking-renewal', on: REDIS, exitCode: 1, cause: 'continuity:silent-retake' },
  { lock: 'any-owner', on: POSTGRES, exitCode: 1, cause: 'release:foreign-delete' },
  { lock: 'pooled-unlock', on: POSTGRES, exitCode: 2, cause: 'residue:wrong-connection' },
  { lock: 'graceful', on: REDIS, exitCode: 0 },
  { lock: 'release-at-sigterm', on: REDIS, exitCode: 1, cause: 'continuity:dropped-at-shutdown' },
  { lock: 'unrenewed-at-sigterm', on: REDIS, exitCode: 1, cause: 'continuity:dropped-at-shutdown' },
  {
    lock: 'no-finally',
    on: REDIS,
    exitCode: 2,
    cause: 'residue:kept-after-failure',
    needsWorkAddress: true,
  },
  {
    lock: 'unlock-in-failed-transaction',
    on: POSTGRES,
    exitCode: 2,
    cause: 'residue:kept-after-failure',
    needsWorkAddress: true,
  },
];

/** The forms of queue.mjs, with the bugs that each has under `--delivery exactly-once`. */
const QUEUES: Readonly<Record<string, readonly string[]>> = {
  idempotent: [],
  'no-key': ['delivery:repeated'],
  'key-per-try': ['delivery:changing-key'],
  'one-key': ['delivery:shared-key'],
  'early-ack': ['delivery:overdue'],
  sweeper: [],
  'endless-sweep-lock': ['delivery:overdue'],
};

export interface Answer {
  /** As if its limits and missing precautions were accepted, since correct locks have those too. */
  readonly exitCode: number;
  /** The names of its bugs. Undefined where they are not compared. */
  readonly causes: readonly string[] | undefined;
}

export interface Cell {
  readonly lock: string;
  readonly way: string;
  /** The words after `redlock-chaos test`. */
  readonly args: readonly string[];
  readonly expected: Answer;
}

const file = (name: string): string => join(import.meta.dirname, name);
const LOAD = ['--env', 'PORT={listen}', '--load', 'curl -s http://127.0.0.1:{listen}/'];
const OWN_SERVERS = {
  server: [
    '--infra',
    'local',
    '--server',
    'redis-server --bind {host} --port {port} --dir {folder}',
    '--env',
    'REDIS_URL=redis://{server}',
  ],
  stack: ['--stack', file('compose.yml'), '--env', 'REDIS_URL=redis://{redis}'],
};

const cellsOf = ({ lock, on, exitCode, cause, onOwnServers, needsWorkAddress }: Row): Cell[] => {
  const command = (way: string): string[] => ['--', 'node', file('plug.mjs'), way, lock];
  const servers = [
    '--infra',
    'local',
    '--on',
    on,
    ...(on === POSTGRES ? ['--setup', `node '${file('create-table.mjs')}'`] : []),
  ];
  return [
    ...[...(needsWorkAddress ? [] : ['program']), 'application', 'service'].map((way) => ({
      lock,
      way,
      args: [...servers, ...(way === 'service' ? LOAD : []), ...command(way)],
      expected: { exitCode, causes: cause === undefined ? [] : [cause] },
    })),
    ...Object.entries(onOwnServers ? OWN_SERVERS : {}).map(([way, options]) => ({
      lock,
      way,
      args: [...options, ...command('application')],
      expected: { exitCode, causes: undefined },
    })),
  ];
};

const JOBS = [
  '--env',
  'PORT={listen}',
  '--load',
  'curl -sf http://127.0.0.1:{listen}/{job}',
  '--delivery',
  'exactly-once',
  '--job-deadline',
  '20s',
];

const queueCell = ([form, causes]: readonly [string, readonly string[]]): Cell => ({
  lock: form,
  way: 'queue',
  args: ['--infra', 'local', '--on', REDIS, ...JOBS, '--', 'node', file('queue.mjs'), form],
  expected: { exitCode: causes.length > 0 ? 1 : 0, causes },
});

export const CELLS: readonly Cell[] = [
  ...ROWS.flatMap(cellsOf),
  ...Object.entries(QUEUES).map(queueCell),
  ...DATA_CELLS,
];

/** `report`: the output of `test --json`, which is empty after a usage error. */
export const answerIn = (report: string, exitCode: number, { expected }: Cell): Answer => {
  const { answer, groups }: Partial<JsonDocument> = JSON.parse(report || '{}');
  const names = (groups?.bugs ?? []).map(({ name, causeUnknown }) =>
    causeUnknown ? 'cause unknown' : name,
  );
  const codes = (answer?.problems ?? [])
    .filter(({ cause }) => cause !== 'limit' && cause !== 'precaution')
    .map((problem) => problem.exitCode);
  const hasFailed = exitCode === EXIT.violated || exitCode === EXIT.unavailable;
  return {
    exitCode: answer && hasFailed ? combineExitCodes(codes) : exitCode,
    // One bug may be reported with several proofs, such as a repeat after a crash and after a pause.
    causes: expected.causes && [...new Set(names)].sort(),
  };
};
