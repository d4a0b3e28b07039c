/** Ends commands at random moments and in every way, and looks for leftovers. */
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import { until } from '../../src/model/deadline.ts';
import { duration } from '../../src/model/phrases.ts';
import { clockFrom, type Millis, nanosToMillis, newOrigin } from '../../src/model/time.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';
import { oneOf, type Part, rounds, type Soak } from './soak.ts';

const FULL = 100;
/**
 * A busy machine may need longer than the promised five seconds. The summary reports the longest
 * time.
 */
const GONE_LIMIT: Millis = 60_000;

/**
 * A stopped contender; a killed server and a cut link; clocks, which need folders of their own; a
 * frozen server.
 */
const RUNS = [
  'pause-holder redlock',
  'failover sentinel',
  'clock-jump redlock',
  'pause-node redlock',
] as const;
const WAYS = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGINT twice'] as const;

/**
 * A run prints about twelve lines, one for each phase. The longest phase takes a second or more.
 */
const LINES = 12;
const AFTER_LINE: Millis = 1_000;

const WATCHDOG = /redlock-chaos-watchdog/;

/** Resolves when the command has printed this many lines, or has ended. */
const lines = async ({ child, finished }: RunningCommand, count: number): Promise<void> => {
  let said = 0;
  child.stderr?.on('data', (chunk) => {
    said += String(chunk).split('\n').length - 1;
  });
  const ended = finished.then(() => {
    said = count;
  });
  while (said < count && child.stderr) await Promise.race([once(child.stderr, 'data'), ended]);
};

const end = async (
  { child }: RunningCommand,
  way: (typeof WAYS)[number],
  soak: Soak,
): Promise<void> => {
  if (way !== 'SIGINT twice') return void child.kill(way);
  child.kill('SIGINT');
  await pause(soak.random() * 500);
  child.kill('SIGINT');
};

/** Resolves with the time until only the watchdog was left. */
const goneAfter = async (): Promise<Millis> => {
  const { now } = clockFrom(newOrigin());
  let left: string[] = [];
  let gone: Millis | undefined;
  const look = async (): Promise<true | undefined> => {
    left = await leftBehind();
    if (left.every((line) => WATCHDOG.test(line))) gone ??= nanosToMillis(now());
    return left.length === 0 || undefined;
  };
  await until(GONE_LIMIT, 'left behind', look, undefined, 100).catch((error: Error) => {
    throw new Error(`${error.message}: ${left.join('\n')}`);
  });
  return gone ?? 0;
};

export const kills: Part = async (soak) => {
  let longest: Millis = 0;
  const done = await rounds(soak, FULL, async (round) => {
    const run = oneOf(soak, ...RUNS);
    const mode = oneOf(soak, ...MODES);
    const way = WAYS[round % WAYS.length] ?? 'SIGKILL';
    const line = Math.floor(soak.random() * (LINES + 1));
    const after = soak.random() * AFTER_LINE;
    soak.doing(
      `kill ${round}: ${run}, ${mode} mode, ${way} ${duration(after)} after its line ${line}`,
    );
    const [scenario = '', lock = ''] = run.split(' ');
    using command = new RunningCommand(['run', '-s', scenario, '-l', lock, '--infra', mode]);
    await lines(command, line);
    await pause(after);
    await end(command, way, soak);
    const { stderr } = await command.finished;
    if (/^ {4}at /m.test(stderr)) throw new Error(`a stack trace: ${stderr}`);
    // A command that could clean up must have done so before it exited.
    const left = way === 'SIGKILL' ? [] : await leftBehind();
    if (left.length > 0) throw new Error(`left behind: ${left.join('\n')}\n${stderr}`);
    longest = Math.max(longest, await goneAfter());
  });
  return `${done} commands ended at random moments, and nothing left; the leftovers of killed commands were gone after ${duration(longest)} at most`;
};
