/** `check` as a user runs it on files of any origin. No servers. */
// @module-tag nightly
// @sample tells a damaged history
// @sample come through pipes
// @sample large logs in threads
// @sample judges several logs as one
// @sample reports in words as the run does
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { BIN } from '../command.fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const check = (words: readonly string[], input = '') => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [BIN, 'check', ...words], {
    cwd: folder,
    input,
    encoding: 'utf8',
  });
  return { code: status, stdout, stderr };
};
const textOf = (story: HistoryBuilder): string =>
  story
    .finish()
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

const sound = textOf(
  new HistoryBuilder().acquireAndEnter('c1').refused('c2').exitAndRelease('c1').turn('c2'),
);
const violated = textOf(
  new HistoryBuilder()
    .acquireAndEnter('c1')
    .refused('c3')
    .wait(100)
    .acquireAndEnter('c2')
    .exitAndRelease('c1')
    .exitAndRelease('c2'),
);

describe('check', () => {
  it('reports in words as the run does, and ends with its exit code', () => {
    writeFileSync(join(folder, 'history.jsonl'), violated);
    const { code, stdout, stderr } = check(['history.jsonl']);
    expect(stdout).toMatch(/TIMELINE {2}lock:orders/);
    expect(stdout).toMatch(
      /✗ mutual-exclusion {2}1 overlap despite|x mutual-exclusion {2}1 overlap despite/,
    );
    expect(stdout).toMatch(/WHY\n {3}c1 got lock:orders/);
    expect(stdout).toMatch(/Verdict {2}NOT SAFE: a bug .*\n {3}History {2}history\.jsonl/);
    expect({ code, stderr }).toEqual({ code: 1, stderr: '' });
    expect(check(['history.jsonl', '--expect', 'violated']).code).toBe(0);
  });

  it('ends though a report of the user leaves a timer behind', () => {
    const run = mkdtempSync(join(folder, 'run-'));
    writeFileSync(join(run, 'history.jsonl'), violated);
    writeFileSync(
      join(run, 'result.json'),
      JSON.stringify(JSON.parse(check([run, '--json']).stdout).runs[0]),
    );
    writeFileSync(
      join(folder, 'timer.mjs'),
      'export default ({ runs }) => { setInterval(() => {}, 1_000); return runs[0].verdict; };',
    );
    const words = [BIN, 'report', run, '--report', './timer.mjs'];
    const { status, stdout } = spawnSync(process.execPath, words, {
      cwd: folder,
      encoding: 'utf8',
      timeout: 60_000,
    });
    expect({ status, stdout: stdout.trim() }).toEqual({ status: 0, stdout: 'violated' });
  });

  it('says the same of a file, its folder and standard input, in the same bytes each time', () => {
    writeFileSync(join(folder, 'history.jsonl'), violated);
    const ofFolder = check(['.', '--json']);
    expect(check(['history.jsonl', '--json'])).toEqual(ofFolder);
    expect(check(['-', '--json'], violated).stdout).toBe(
      ofFolder.stdout.replaceAll(JSON.stringify(folder), '""'),
    );
    expect(JSON.parse(ofFolder.stdout)).toMatchObject({
      runs: [{ verdict: 'violated', exitCode: 1, folder }],
      skipped: [],
    });
  });

  it('prints a JSON document beside reports in files, and writes these anew each time', () => {
    writeFileSync(join(folder, 'history.jsonl'), violated);
    const words = ['history.jsonl', '--json', '--report', 'json=report.json'];
    const printed = [check(words).stdout, check(words).stdout];
    expect(printed[0]).toBe(printed[1]);
    expect(readFileSync(join(folder, 'report.json'), 'utf8')).toBe(printed[0]);
  });

  it('without a history judges the run of the last command, unless something is piped into it', () => {
    const run = join('.redlock-chaos', 'only');
    mkdirSync(join(folder, run), { recursive: true });
    writeFileSync(join(folder, run, 'history.jsonl'), violated);
    writeFileSync(
      join(folder, '.redlock-chaos', 'last.json'),
      JSON.stringify({ runs: [{ folder: 'only' }] }),
    );
    const alone = spawnSync(process.execPath, [BIN, 'check'], {
      cwd: folder,
      stdio: ['ignore', 'pipe', 'pipe'],
      encoding: 'utf8',
    });
    expect(alone.stdout).toBe(check([run]).stdout);
    expect(alone.status).toBe(1);
    const { code, stderr } = check([], sound);
    expect(stderr).toMatch(
      /^redlock-chaos: check: standard input is piped\. .*`npx redlock-chaos check -`.*\n$/,
    );
    expect(code).toBe(64);
  });

  it('tells a damaged history with the line, and exits with 3', () => {
    const { code, stdout } = check(['-'], sound.replace('"type":"exit"', '"type":"exi'));
    expect(stdout).toMatch(/DOUBTS\n {3}line \d+: not JSON/);
    expect(code).toBe(3);
  });

  it('takes times for as exact as is said', () => {
    const at = (who: string, type: string, millis: number): string =>
      `${JSON.stringify({ who, type, key: 'k', at: 1_766_520_000_000 + millis })}\n`;
    const log =
      at('a', 'enter', 0) + at('b', 'enter', 70) + at('a', 'exit', 100) + at('b', 'exit', 150);
    expect(check(['-'], log).code).toBe(3);
    expect(check(['-', '--clock-error', '10ms'], log).code).toBe(1);
    expect(check(['-', '--clock-error', 'little'], log).stderr).toMatch(
      /^redlock-chaos: --clock-error little: not a length of time/,
    );
  });

  it('judges several logs as one, in a folder or packed, and quotes their lines', () => {
    const line = (who: string, what: string, second: number): string =>
      `2026-03-04T10:15:0${second}.000Z INFO ${who} ${what} lock ledger\n`;
    const logs = join(folder, 'logs');
    mkdirSync(logs);
    writeFileSync(
      join(logs, 'billing.log'),
      line('worker-1', 'acquired', 1) + line('worker-1', 'released', 4),
    );
    writeFileSync(
      join(logs, 'shipping.log.gz'),
      gzipSync(line('worker-2', 'acquired', 2) + line('worker-2', 'released', 6)),
    );
    const inFolder = check(['logs']);
    expect(inFolder).toMatchObject({ code: 1, stderr: '' });
    expect(inFolder.stdout).toMatch(
      /worker-1 and worker-2 were both in the critical section of ledger for 2\.0 s/,
    );
    expect(inFolder.stdout).toMatch(
      /shipping\.log\.gz:1 +2026-03-04T10:15:02\.000Z INFO worker-2 acquired lock ledger/,
    );
    expect(check([join('logs', 'billing.log'), join('logs', 'shipping.log.gz')])).toEqual(inFolder);
    const document = JSON.parse(check(['logs', '--json']).stdout);
    expect(document.runs[0].checks[0].findings[0].quotes[0]).toEqual({
      file: 'billing.log',
      line: 1,
      text: line('worker-1', 'acquired', 1).trim(),
    });
    for (const [name, words] of [
      ['html', /billing\.log:1/],
      ['mermaid', /BOTH ARE INSIDE/],
      ['markdown', /billing\.log:1/],
    ] as const) {
      expect(check(['logs', '--report', `${name}=report`]).code).toBe(1);
      expect(readFileSync(join(folder, 'report'), 'utf8')).toMatch(words);
    }
  });

  it('recognises a history that another program has written out with spaces', () => {
    expect(check(['-'], violated.replaceAll('":', '": '))).toEqual(check(['-'], violated));
  });

  it('counts the overlaps that it does not quote, and quotes tabs as spaces', () => {
    const turn = ['w1\tacquired', 'w2\tacquired', 'w1\treleased', 'w2\treleased']
      .map((line) => `${line} lock orders:1\n`)
      .join('');
    const { stdout } = check(['-'], turn.repeat(150));
    expect(stdout).toContain('and 147 more (--verbose: the first 100)');
    expect(stdout).toContain('w1  acquired lock');
  });

  it('reads logs that come through pipes of the shell', () => {
    writeFileSync(
      join(folder, 'pipe.jsonl'),
      '{"who":"a","type":"enter"}\n{"who":"b","type":"enter"}\n{"who":"a","type":"exit"}\n',
    );
    const script = `exec "${process.execPath}" "${BIN}" check <(gzip < pipe.jsonl)`;
    const { status, stdout } = spawnSync('bash', ['-c', script], { cwd: folder, encoding: 'utf8' });
    expect(stdout).toMatch(/a and b were both in the critical section/);
    expect(status).toBe(1);
  });

  it('reads large logs in threads, to the same result', () => {
    const lines = (worker: number): string => {
      let text = '';
      for (let turn = worker; text.length < 34 << 20; turn += 2) {
        for (const [event, at] of [
          ['acquired', 0],
          ['released', turn === 4_001 ? 18 : 8],
        ] as const) {
          text += `{"level":30,"time":${1_772_619_302_000 + 10 * turn + at},"hostname":"w${worker}","lock":"ledger","event":"${event}","msg":"${'x'.repeat(200)}"}\n`;
        }
      }
      return text;
    };
    for (const worker of [0, 1]) writeFileSync(join(folder, `large-${worker}.log`), lines(worker));
    const { code, stdout } = check(['large-0.log', 'large-1.log', '--clock-error', '1ms']);
    expect(stdout).toMatch(/w1 and w0 were both in the critical section of ledger for 8 ms/);
    expect(code).toBe(1);
  });

  it('prints a command that a shell can run, where it does not know the words', () => {
    const lines = [
      "w1 Job (tax) it's started",
      "w2 Job (tax) it's started",
      'w1 Job (tax) finished',
      'w2 Job (tax) finished',
    ];
    writeFileSync(join(folder, 'my jobs.log'), lines.join('\n'));
    const { code, stdout } = check(['my jobs.log']);
    const words = /^ +npx redlock-chaos (.*)$/m.exec(stdout)?.[1];
    const again = spawnSync('sh', ['-c', `exec "${process.execPath}" "${BIN}" ${words}`], {
      cwd: folder,
    });
    expect([code, again.status]).toEqual([3, 1]);
  });

  it('of what is no history says so, however much of it there is', () => {
    const { code, stdout } = check(['-'], 'text\n'.repeat(50_000));
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /No line says plainly that a lock was acquired or released\. .* 50000 lines text/,
    );
    expect(stdout).toContain('judge-your-logs.md');
    expect(stdout.length).toBeLessThan(2_000);
    expect(code).toBe(3);
  });

  it.each([['/nowhere/history.jsonl'], [join(folder, 'empty')]])(
    'cannot read %s: one clear line, exit 64',
    (path) => {
      const { code, stdout, stderr } = check([path]);
      expect(stderr).toMatch(
        /^redlock-chaos: cannot read .*: ENOENT.* Name logs, a folder of logs, a run folder, or - for standard input\.\n$/,
      );
      expect({ code, stdout }).toEqual({ code: 64, stdout: '' });
    },
  );
});
