/**
 * Many short runs in one process, one after another: the number of open files, processes,
 * containers and networks must not grow.
 */
import { readdirSync } from 'node:fs';
import { leftBehind, RunningCommand } from '../../src/cli/command.fixture.ts';
import type { Millis } from '../../src/model/time.ts';
import { MODES } from '../../src/servers/cluster.fixture.ts';
import { connectEngine } from '../../src/servers/runtime/docker/engine.ts';
import type { Part } from './soak.ts';

const FULL = 40;
const SHORT = 8;
const LOOK_EVERY: Millis = 20;

/** Counts all of the engine's containers and networks, not only ours. */
const inEngine = async (): Promise<string> => {
  if (!MODES.includes('docker')) return 'no engine';
  const docker = await connectEngine();
  const [containers, networks] = await Promise.all([
    docker.listContainers({ all: true }),
    docker.listNetworks(),
  ]);
  return `${containers.length} containers, ${networks.length} networks`;
};

const openFiles = (pid: number | undefined): number => {
  try {
    return readdirSync(`/proc/${pid}/fd`).length || Number.POSITIVE_INFINITY;
  } catch {
    return Number.POSITIVE_INFINITY; // it has ended
  }
};

/** The fewest open files that a command had during each of its runs: its idle level. */
const openFilesByRun = async (
  { child, finished }: RunningCommand,
  runs: number,
): Promise<number[]> => {
  const fewest = Array.from({ length: runs }, () => Number.POSITIVE_INFINITY);
  let run = 0;
  child.stderr?.on('data', (chunk) => {
    run = Number([...String(chunk).matchAll(/\((\d+) of \d+\)/g)].at(-1)?.[1] ?? run);
  });
  const looking = setInterval(() => {
    if (run > 0) fewest[run - 1] = Math.min(fewest[run - 1] ?? 0, openFiles(child.pid));
  }, LOOK_EVERY);
  const { code, stderr } = await finished;
  clearInterval(looking);
  if (code !== 0) throw new Error(`exit ${code}: ${stderr}`);
  return fewest;
};

export const repeats: Part = async (soak) => {
  const summaries: string[] = [];
  const runs = soak.short ? SHORT : FULL;
  for (const mode of soak.short ? (['local'] as const) : MODES) {
    soak.doing(`${runs} runs in a row, ${mode} mode`);
    const before = await inEngine();
    using command = new RunningCommand([
      'run',
      '-s',
      'baseline',
      '-l',
      'single',
      '--infra',
      mode,
      '--trials',
      String(runs),
    ]);
    const files = await openFilesByRun(command, runs);
    const atFirst = files.slice(0, 3);
    const atLast = files.slice(-3);
    if (Math.min(...atLast) > Math.max(...atFirst)) {
      throw new Error(`open files grow: ${files.join(' ')}`);
    }
    const after = await inEngine();
    if (after !== before) throw new Error(`before: ${before}; after: ${after}`);
    const left = await leftBehind();
    if (left.length > 0) throw new Error(`left behind: ${left.join('\n')}`);
    summaries.push(
      `${runs} runs in ${mode} mode, ${Math.min(...atFirst)} open files at first and ${Math.min(...atLast)} at last`,
    );
  }
  return summaries.join('; ');
};
