/**
 * Feeds damaged scenarios, compose files, run folders and histories: each is accepted, or refused
 * in one clear line.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { check } from '../../src/cli/commands/check-command.ts';
import { knownNames } from '../../src/cli/selection/choose-scenarios.ts';
import { RedlockChaosError } from '../../src/model/errors.ts';
import type { Scenario } from '../../src/model/scenario.ts';
import { readRecipe } from '../../src/run/conductor/recipe.ts';
import { loadScenarios } from '../../src/run/planning/scenario-file/load-scenario.ts';
import { readComposeFile } from '../../src/servers/runtime/compose/file.ts';
import { planCluster } from '../../src/servers/runtime/compose/plan-cluster.ts';
import { composePath } from '../../src/servers/runtime/package-root.ts';
import { planRun } from '../../src/workloads/plan-run.fixture.ts';
import { mutate } from './mutate.ts';
import { oneOf, type Part, rounds, type Soak } from './soak.ts';

const FULL = 1_000;
/** Every n-th file also goes through the real command line, which takes a second. */
const EVERY = 50;
const LONGEST_LINE = 1_000;

interface Kind {
  readonly file: string;
  readonly whole: (soak: Soak) => string;
  /** Reads the file as the command does before it starts any server. */
  readonly read: (path: string, folder: string) => Promise<void>;
  /** The command line that reads the file. */
  readonly words: readonly string[];
}

const KNOWN_NAMES = knownNames({});

const resolveAll = ({ locks, ...rest }: Scenario): void => {
  for (const lock of locks) planRun({ locks, ...rest }, lock, { lockOptions: {} }, 'seed');
};

const kindsFor = (run: string): readonly Kind[] => [
  {
    file: 'scenario.yaml',
    whole: (soak) => JSON.stringify(oneOf(soak, ...SCENARIOS), null, 2),
    read: async (path) => (await loadScenarios(path, KNOWN_NAMES)).scenarios.forEach(resolveAll),
    words: ['run', '--infra', 'local', '--scenario', 'scenario.yaml'],
  },
  {
    file: 'compose.yml',
    whole: () => readFileSync(composePath(), 'utf8'),
    read: async (path) =>
      void planCluster(readComposeFile(path), {
        topologies: ['independent', 'sentinel'],
        apart: [],
      }),
    words: ['up', '--infra', 'local', '--topology-file', 'compose.yml'],
  },
  {
    file: 'run.json',
    whole: () => readFileSync(join(run, 'run.json'), 'utf8'),
    read: async (_, folder) => resolveAll(readRecipe(folder).scenario),
    words: ['run', '--infra', 'local', '--replay', '.'],
  },
  {
    file: 'history.jsonl',
    whole: () => readFileSync(join(run, 'history.jsonl'), 'utf8'),
    read: async (path) =>
      void (await check([path], { report: [`json=${join(run, 'judged.json')}`] })),
    words: ['check', 'history.jsonl'],
  },
];

/** The error message, or undefined if the file is accepted. */
const refusalOf = async (work: Promise<void>): Promise<string | undefined> => {
  try {
    await work;
    return undefined;
  } catch (error) {
    if (!(error instanceof RedlockChaosError)) throw error;
    const { sentence } = error;
    if (sentence.includes('\n') || sentence.length > LONGEST_LINE) {
      throw new Error(`not one clear line: ${sentence}`);
    }
    return sentence;
  }
};

const onTheCommandLine = async (
  { file, words }: Kind,
  content: string,
  refusal: string,
): Promise<void> => {
  using command = new RunningCommand(words, {}, { [file]: content });
  const { code, stdout, stderr } = await command.finished;
  const [firstLine = '', ...mistakes] = stderr
    .replaceAll(`${command.folder}/`, '')
    .trimEnd()
    .split('\n');
  // A scenario file may have several mistakes, each with a line below the first.
  if (code !== 64 || stdout !== '' || mistakes.some((line) => !line.startsWith('  '))) {
    throw new Error(`exit ${code}, and not one line: ${stderr}${stdout}`);
  }
  if (!firstLine.startsWith('redlock-chaos: ')) {
    throw new Error(`the command's error differs from "${refusal}": ${firstLine}`);
  }
};

export const badFiles: Part = async (soak) => {
  using command = new RunningCommand([
    'run',
    '-s',
    'failover',
    '-l',
    'redlock',
    '--infra',
    'local',
  ]);
  await command.finished;
  const kinds = kindsFor(command.runs[0] ?? '');
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  // A library's warning would add a second line to standard error.
  const warnings: Error[] = [];
  process.on('warning', (warning) => warnings.push(warning));
  let refused = 0;
  const done = await rounds(soak, FULL, async (round) => {
    const kind = oneOf(soak, ...kinds);
    const content = mutate(kind.whole(soak), soak.random);
    const path = join(folder, kind.file);
    writeFileSync(path, content);
    soak.doing(`file ${round}, a damaged ${kind.file}, kept as ${path}`);
    const refusal = await refusalOf(kind.read(path, folder));
    await setImmediate(); // warnings come a moment late
    if (warnings[0]) throw warnings[0];
    if (refusal === undefined) return;
    refused += 1;
    if (refused % EVERY === 1) await onTheCommandLine(kind, content, refusal);
  });
  rmSync(folder, { recursive: true });
  return `${done} damaged files, ${refused} refused in one line each`;
};
