/**
 * `check` on two large logs of pino, against JSON.parse of each line: on one core, and with both.
 * Run `npm run build` first. `node bench/check-logs.ts 10000000`: that many lines in all.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { median } from '../src/model/median.ts';

const lines = Number(process.argv[2] ?? 10_000_000);
const BIN = new URL('../dist/bin/redlock-chaos.js', import.meta.url).pathname;
const PARSER = new URL('parse-lines.ts', import.meta.url).pathname;
const CHUNK = 1 << 20;
const ROUNDS = 3;

/** Six workers take turns, and each log has every second turn. */
const writeLog = (file: string, first: number): void => {
  const fd = openSync(file, 'w');
  let text = '';
  for (let turn = first; turn < lines / 2; turn += 2) {
    const worker = `worker-${1 + (turn % 2) + 2 * (Math.floor(turn / 2) % 3)}`;
    for (const [event, at] of [
      ['acquired', 0],
      ['released', 12],
    ] as const) {
      text += `{"level":30,"time":${1_772_619_302_000 + 20 * turn + at},"pid":7,"hostname":"${worker}","lock":"orders","event":"${event}","msg":"lock ${event}"}\n`;
    }
    if (text.length > CHUNK) {
      writeSync(fd, text);
      text = '';
    }
  }
  writeSync(fd, text);
  closeSync(fd);
};

const seconds = (work: () => void): number => {
  const began = performance.now();
  work();
  return (performance.now() - began) / 1_000;
};
const check = (logs: readonly string[], under: readonly string[]): void => {
  const [program = '', ...words] = [...under, process.execPath, BIN, 'check', ...logs];
  const { status, stderr } = spawnSync(program, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`exit ${status}: ${stderr}`);
};

const folder = mkdtempSync(join(tmpdir(), 'redlock-chaos-bench-'));
const logs = ['billing.log', 'shipping.log'].map((name) => join(folder, name));
const ONE_CORE = ['taskset', '-c', '0'];
try {
  logs.forEach(writeLog);
  console.log(
    `${cpus()[0]?.model}, node ${process.version}, load ${loadavg()[0]?.toFixed(1)}, ${lines} lines`,
  );
  const times = Array.from({ length: ROUNDS }, () => ({
    parse: seconds(() => {
      for (const log of logs) {
        execFileSync('taskset', ['-c', '0', process.execPath, PARSER, log]);
      }
    }),
    one: seconds(() => check(logs, ONE_CORE)),
    both: seconds(() => check(logs, [])),
  }));
  const [parse, one, both] = (['parse', 'one', 'both'] as const).map((name) =>
    median(times.map((time) => time[name])),
  ) as [number, number, number];
  console.log(`JSON.parse of each line on one core: ${parse.toFixed(1)} s`);
  console.log(`check on one core: ${one.toFixed(1)} s, ${(parse / one).toFixed(2)} times as fast`);
  console.log(
    `check with all cores: ${both.toFixed(1)} s, ${(parse / both).toFixed(2)} times as fast`,
  );
} finally {
  rmSync(folder, { recursive: true, force: true });
}
