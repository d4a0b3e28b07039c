/** `npm run net`: records histories, adds a run to them, or prints one. See README.md. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { program } from 'commander';
import type { Runs } from '../../src/report/report.ts';
import {
  historyNames,
  judgeHistory,
  NET,
  pinPath,
  readHistory,
  storeHistory,
} from './histories.ts';
import { addToIndex } from './index-page.ts';
import { missingPairs, nameOf, type Pair, SEED } from './pairs.ts';
import { pinOf } from './pin.ts';

const CLI = join(NET, '..', '..', 'dist', 'bin', 'redlock-chaos.js');

const keep = async (name: string, runFolder: string): Promise<void> => {
  storeHistory(name, runFolder);
  const judged = await judgeHistory(name);
  writeFileSync(pinPath(name), pinOf(judged));
  process.stdout.write(`${name}: ${judged.verdict}\n`);
};

const fail = (message: string): void => {
  process.stderr.write(`${message}\n`);
  process.exitCode = 1;
};

/** A run that does not come out as its scenario states leaves the earlier history in place. */
const recordLock = async (lock: string, scenarios: readonly string[]): Promise<void> => {
  const cwd = mkdtempSync(join(tmpdir(), 'redlock-chaos-net-'));
  try {
    const args = [
      CLI,
      'run',
      scenarios.join(','),
      '--lock',
      lock,
      '--infra',
      'local',
      '--seed',
      SEED,
      '--json',
    ];
    const { stdout, stderr } = spawnSync(process.execPath, args, {
      cwd,
      encoding: 'utf8',
      maxBuffer: 1 << 28,
    });
    if (stdout === '') return fail(`${lock}: not recorded: ${stderr.trim()}`);
    const { runs, skipped, failure } = JSON.parse(stdout) as Runs;
    if (runs.length + skipped.length < scenarios.length) {
      fail(`${lock}: not all scenarios were run: ${failure}`);
    }
    for (const pair of skipped) process.stdout.write(`${nameOf(pair)}: skipped: ${pair.reason}\n`);
    for (const run of runs) {
      if (run.asExpected) {
        await keep(nameOf(run), resolve(cwd, run.folder));
      } else {
        fail(
          `${nameOf(run)}: not recorded: it was ${run.verdict}, and the scenario expects ${run.expected}`,
        );
      }
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
};

const matches = (pair: Pair, name: string): boolean =>
  [pair.scenario, pair.lock, `${pair.scenario}.${pair.lock}`].includes(name);

const record = async (
  names: readonly string[],
  { missing }: { readonly missing?: true },
): Promise<void> => {
  const all = missingPairs([]);
  const unknown = names.find((name) => !all.some((pair) => matches(pair, name)));
  if (unknown !== undefined) {
    program.error(`${unknown} is no scenario, lock or pair such as failover.sentinel`);
  }
  const recorded = missing ? historyNames() : [];
  const named = all.filter(
    (pair) => names.length === 0 || names.some((name) => matches(pair, name)),
  );
  const pairs = named.filter((pair) => !recorded.includes(nameOf(pair)));
  for (const lock of new Set(pairs.map((pair) => pair.lock))) {
    const scenarios = pairs.filter((pair) => pair.lock === lock).map(({ scenario }) => scenario);
    await recordLock(lock, scenarios);
  }
};

const add = async (runFolder: string, name: string, description: string): Promise<void> => {
  if (!/^(custom|mended)\/[\w.-]+$/.test(name)) {
    program.error(`${name}: a name is custom/NAME or mended/NAME`);
  }
  // npm runs its scripts in the package's folder.
  await keep(name, resolve(process.env['INIT_CWD'] ?? '.', runFolder));
  addToIndex(name, description);
};

program.name('npm run net --');
program
  .command('record [names...]')
  .description(
    'record built-in pairs anew: all, or those of a scenario, a lock or a pair such as failover.sentinel',
  )
  .option('--missing', 'only the pairs that have no history yet')
  .action(record);
program
  .command('add <run-folder> <name> <description>')
  .description('keep the history of a run')
  .action(add);
program
  .command('print <name>')
  .description('write a history to standard output')
  .action((name: string) => void process.stdout.write(readHistory(name)));
await program.parseAsync();
