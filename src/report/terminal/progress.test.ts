import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Clock, type Millis, millisToNanos } from '../../model/time.ts';
import { result } from '../result.fixture.ts';
import { BatchProgress } from './batch-progress.ts';
import { Progress } from './progress.ts';

/** A stream that remembers, and a clock that the test sets. */
const stage = ({
  columns = 60,
  rows = 24,
  ...options
}: {
  live?: boolean;
  logsSteps?: boolean;
  isBrief?: boolean;
  columns?: number;
  rows?: number;
} = {}) => {
  let now: Millis = 0;
  const written: string[] = [];
  const stream = {
    isTTY: options.live === true,
    columns,
    rows,
    write: (text: string) => written.push(text) > 0,
    cursorTo: () => true,
    clearLine: () => true,
    moveCursor: () => true,
  } as unknown as NodeJS.WriteStream;
  const clock: Clock = { now: () => millisToNanos(now), wall: () => now, date: () => new Date(0) };
  return {
    progress: new Progress(clock, { stream, logsSteps: false, ...options }),
    written,
    text: () => written.join(''),
    /** Without colours and cursor movements. */
    frames: () =>
      written.map((text) => stripVTControlCharacters(text)).filter((text) => text !== ''),
    goOn: (duration: Millis) => {
      for (const end = now + duration; now < end;) {
        now += 100;
        vi.advanceTimersByTime(100);
      }
    },
  };
};

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

describe('where there is no terminal', () => {
  it('gives a brief log only the line of the whole command, after each long silence', () => {
    const { progress, text, goOn } = stage({ isBrief: true });
    progress.showOverall(() => '9 min left');
    progress.ofRun('failover').doing('healing');
    progress.log('a run has ended');
    progress.detail('a run is repeated');
    goOn(70_000);
    progress.say('a bug');
    expect(text()).toBe('9 min left\n9 min left\na bug\n');
  });

  it('adds a slow setup to that line', () => {
    const { progress, text, goOn } = stage({ isBrief: true });
    progress.showOverall(() => '9 min left');
    progress.ofRun().doing('still waiting for --setup');
    goOn(30_000);
    expect(text()).toBe('9 min left\nstill waiting for --setup, 30 s so far\n');
  });

  it('writes nothing for short steps', () => {
    const { progress, text, goOn } = stage();
    const run = progress.ofRun('failover');
    for (const step of ['servers starting', 'contenders connecting', 'healing']) {
      run.doing(step);
      goOn(4_000);
    }
    expect(text()).toBe('');
  });

  it('names a wait after five seconds, and repeats it as a sign of life', () => {
    const { progress, text, goOn } = stage();
    progress.ofRun('failover').doing('waiting for promotion');
    goOn(24_000);
    expect(text()).toBe('failover: waiting for promotion, 5.0 s so far\n');
    goOn(1_000);
    expect(text()).toMatch(/\nfailover: waiting for promotion, 25 s so far\n$/);
  });

  it('gives a sign of life while short steps follow each other', () => {
    const { progress, text, goOn } = stage();
    progress.showOverall(() => '9 min left');
    const hunt = progress.ofRun('hunt');
    for (let runs = 1; runs <= 20; runs += 1) {
      hunt.doing(`${runs} runs`);
      goOn(1_000);
    }
    expect(text()).toBe('hunt: 20 runs; 9 min left\n');
  });

  it('writes a line for each finished run, with the count, the time left and the failures', () => {
    const { progress, text, goOn } = stage();
    using batch = new BatchProgress(progress);
    const counted = Array.from({ length: 5 }, () => batch.add({ usual: 2_000, alone: false }));
    const results = [
      result({ asExpected: false, exitCode: 1 }),
      undefined,
      result({ exitCode: 64 }),
      ...Array(2).fill(result({ verdict: 'holds' })),
    ];
    for (const [index, run] of counted.entries()) {
      using _ = results[index] && run.start('a run');
      if (results[index]) goOn(4_000);
      run.finish(results[index]);
    }
    expect(text().split('\n')).toEqual([
      '[1 of 5] failover on sentinel: NOT SAFE in 4.0 s (1 failed so far)',
      'failover on sentinel: skipped, which leaves 3 runs in all',
      '[2 of 3] failover on sentinel: SAFE in 4.0 s (about 4 s left, 1 failed so far)',
      '[3 of 3] failover on sentinel: SAFE in 4.0 s (1 failed so far)',
      '',
    ]);
  });

  it('writes a line a step on demand, and none for what happens in it', () => {
    const { progress, text } = stage({ logsSteps: true });
    const run = progress.ofRun('failover × sentinel');
    run.doing('servers starting');
    run.doing('servers starting');
    run.granted();
    run.granted();
    run.happened('kill redis-6');
    run.doing('waiting for promotion');
    run.granted();
    run.doing('waiting for promotion');
    progress[Symbol.dispose]();
    expect(text()).toBe(
      'failover × sentinel: servers starting\nfailover × sentinel: waiting for promotion, 2 grants, kill redis-6 <1 ms ago\n',
    );
  });

  it('names each step of the story on demand, even if two have the same words', () => {
    const { progress, text } = stage({ logsSteps: true });
    const run = progress.ofRun('a');
    for (const name of ['back', 'open']) run.doing('healing', name);
    expect(text()).toBe('a: healing (step back)\na: healing (step open)\n');
  });

  it('writes the same step again for the next run', () => {
    const { progress, text } = stage({ logsSteps: true });
    progress.ofRun('a').doing('servers starting');
    progress.ofRun('b').doing('servers starting');
    expect(text()).toBe('a: servers starting\nb: servers starting\n');
  });
});

describe('on a terminal', () => {
  it('begins with the step, cuts the line to the width, and stops with its disposal', () => {
    const { progress, frames, goOn } = stage({ live: true });
    const run = progress.ofRun('failover');
    for (let grant = 0; grant < 14; grant += 1) run.granted();
    run.happened('kill redis-6');
    run.doing('waiting for promotion');
    goOn(1_200);
    expect(frames().at(-1)).toMatch(
      /^\S failover: waiting for promotion, 14 grants, kill redi\.\.$/,
    );
    for (const frame of frames()) expect(frame.length).toBeLessThanOrEqual(60);
    progress[Symbol.dispose]();
    const count = frames().length;
    vi.advanceTimersByTime(1_000);
    expect(frames()).toHaveLength(count);
  });

  it('has a line for each run under way', () => {
    const { progress, frames } = stage({ live: true });
    const one = progress.ofRun('failover × sentinel');
    const other = progress.ofRun('baseline × single');
    one.doing('servers starting');
    other.doing('contenders connecting');
    expect(frames().at(-1)).toMatch(
      /^\S failover × sentinel: servers starting\n {2}baseline × single: contenders connecting$/,
    );
    one[Symbol.dispose]();
    expect(frames().at(-1)).toMatch(/^\S baseline × single: contenders connecting$/);
    other[Symbol.dispose]();
  });

  it('shows the count, the time left and the failures above the runs', () => {
    const { progress, frames, goOn } = stage({ live: true, columns: 80 });
    using batch = new BatchProgress(progress);
    const short = [
      batch.add({ usual: 1_000, alone: false }),
      batch.add({ usual: 1_000, alone: false }),
    ];
    for (const run of short) run.start('failover')[Symbol.dispose]();
    batch
      .add({ usual: 30_000, alone: false })
      .start('long-work')
      .doing('waiting until c1 leaves', 'go');
    goOn(1_000);
    for (const run of short) run.finish(result({ asExpected: false, exitCode: 1 }));
    goOn(6_000);
    expect(frames().at(-1)).toMatch(
      /^\S 2 of 3 runs done, about 25 s left, 2 failed: failover\n {2}long-work: waiting until c1 leaves, 7\.0 s so far$/,
    );
  });

  it("draws a command's own display once a second, and again below a line that stays", () => {
    const { progress, frames, goOn } = stage({ live: true, isBrief: true, columns: 80 });
    const draw = vi.fn(() => ['the bar', 'a situation']);
    using _ = progress.showOverall(() => 'for a log', draw);
    const run = progress.ofRun('failover');
    for (let step = 0; step < 30; step += 1) {
      run.doing(`step ${step}`);
      goOn(100);
    }
    expect(draw).toHaveBeenCalledTimes(4);
    expect(draw).toHaveBeenLastCalledWith({ width: 75, height: 23 }, []);
    progress.say('a bug');
    expect(frames().slice(-2)).toEqual([
      'a bug\n',
      expect.stringMatching(/^\S the bar\n {2}a situation$/),
    ]);
  });

  it('draws no more lines than the screen has', () => {
    const { progress, frames } = stage({ live: true, rows: 5 });
    for (let run = 1; run <= 9; run += 1) progress.ofRun(`run ${run}`).doing('healing');
    expect(frames().at(-1)).toMatch(/run 3: healing\n {2}and 6 more$/);
  });

  it('keeps a line that is to stay, above the spinner', () => {
    const { progress, frames } = stage({ live: true });
    progress.ofRun().doing('servers starting');
    progress.say('image \u001b[2J is being built');
    expect(frames().slice(-2)).toEqual([
      'image \\x1b[2J is being built\n',
      expect.stringContaining('servers starting'),
    ]);
    progress[Symbol.dispose]();
  });
});

it('draws nothing on a terminal that has no size, where ora would never come back', () => {
  const { progress, text } = stage({ live: true, columns: 0 });
  const run = progress.ofRun('failover');
  run.doing('servers starting');
  run.say('a line that stays');
  progress[Symbol.dispose]();
  expect(text()).toContain('a line that stays');
});

it('keeps no process alive, and leaves signals and standard input alone', async () => {
  vi.useRealTimers();
  const module = new URL('./progress.ts', import.meta.url).href;
  const time = new URL('../../model/time.ts', import.meta.url).href;
  const script = `
    import { Progress } from '${module}';
    import { clockFrom, newOrigin } from '${time}';
    const listeners = () =>
      ['SIGINT', 'SIGTERM', 'SIGHUP', 'exit'].map((name) => process.listenerCount(name)).join() + process.stdin.eventNames().join();
    const before = listeners();
    const progress = new Progress(clockFrom(newOrigin()), { live: true, stream: Object.assign(process.stderr, { columns: 80 }) });
    progress.ofRun('failover').doing('servers starting');
    process.stdout.write(listeners() === before ? 'untouched' : before + ' then ' + listeners());
  `;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', script], {
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  const [code] = await once(child, 'close');
  expect({ code, output }).toEqual({ code: 0, output: 'untouched' });
});
