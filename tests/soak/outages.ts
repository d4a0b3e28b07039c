/**
 * Stops the Docker engine during runs and restarts it. Each run must exit with 4, and `clean` must
 * remove its leftovers.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { type Finished, leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import type { Millis } from '../../src/model/time.ts';
import { OwnEngine, whyNoEngine } from './own-engine.ts';
import { oneOf, type Part, rounds } from './soak.ts';

const FULL = 10;
/** When the servers are up, or still coming up. */
const LONGEST: Millis = 5_000;

export const outages: Part = async (soak) => {
  const why = whyNoEngine();
  if (why !== undefined) return `left out: ${why}`;
  soak.doing('starting an engine');
  await using engine = await OwnEngine.open();
  const run = async (...words: readonly string[]): Promise<Finished> => {
    using command = new RunningCommand(words, {}, {}, engine.inside);
    return await command.finished;
  };
  await run('images', 'build', 'redis', 'toxiproxy');
  const reasons = new Set<string>();
  const done = await rounds(soak, FULL, async (round) => {
    const way = oneOf(soak, 'SIGTERM', 'SIGKILL');
    const moment = soak.random() * LONGEST;
    soak.doing(
      `outage ${round}: ${way} to the engine ${Math.round(moment)} ms after the servers began to start`,
    );
    using command = new RunningCommand(
      ['run', '-s', 'failover', '-l', 'sentinel', '--infra', 'docker'],
      {},
      {},
      engine.inside,
    );
    await command.says('servers starting');
    await pause(moment);
    await engine.stop(way);
    await engine.start();
    const { code, stdout, stderr } = await command.finished;
    const reason = /Failed: (.*)/.exec(stdout)?.[1];
    if (code !== 4 || reason === undefined || /^ {4}at /m.test(stderr)) {
      throw new Error(`exit ${code}: ${stderr}${stdout}`);
    }
    reasons.add(reason);
    const cleaned = await run('clean');
    const left = await leftBehind();
    if (left.length > 0) {
      throw new Error(`left behind: ${left.join('\n')}\n${cleaned.stdout}${cleaned.stderr}`);
    }
  });
  return `${done} runs lost their engine, and nothing left after clean; their errors: ${[...reasons].join(' | ')}`;
};
