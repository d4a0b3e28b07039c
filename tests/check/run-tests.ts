/** Runs one job of tests in a vitest process, and collects the outcome of each test. */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { RunResult } from '../../src/model/verdict.ts';
import type { Boxes } from './box.ts';
import { type TestJob, VITEST } from './jobs.ts';
import { hasFailed, type Outcome } from './outcome.ts';
import { type CommandResult, runCommand } from './run-command.ts';
import { hasTag, needsEngine } from './test-file.ts';

export interface TestResults extends CommandResult {
  readonly outcomes: readonly Outcome[];
  /** The runs that the product itself repeated, because a test did not pass `--retries 0`. */
  readonly repeatedRuns: readonly string[];
}

export interface TestSetting {
  readonly boxes: Boxes;
  readonly hasEngine: boolean;
  readonly config: string;
  /** Receives the run folders of a job in which a test failed. */
  readonly failures: string;
}

const escaped = (name: string): string => name.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&');

/** Some tests damage results on purpose. */
const resultIn = (folder: string): Partial<RunResult> => {
  try {
    return { ...JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) };
  } catch {
    return {};
  }
};

const repeatedRunsIn = (folder: string): string[] =>
  (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => {
      const { scenario, lock, tries } = resultIn(join(folder, name));
      return tries
        ? [`${scenario} on ${lock}: ${tries.map(({ verdict }) => verdict).join(', ')}`]
        : [];
    });

/** vitest reports the tests that a filter excludes as skipped. */
const isSelected = ({ test, tags }: Outcome, { tests, quick, without }: TestJob): boolean =>
  test === '' ||
  ((tests?.includes(test) ?? true) &&
    (!quick || tags.includes('quick')) &&
    !(without && tags.includes(without)));

let count = 0;

export const runTests = async (
  job: TestJob,
  { boxes, hasEngine, config, failures }: TestSetting,
): Promise<TestResults> => {
  const { project, file = '', tests, quick = false } = job;
  count += 1;
  const name = `runs-${count}`;
  const report = join(boxes.folder, `${name}.json`);
  const runs = join(boxes.folder, name);
  const words = [...VITEST, 'run', '--config', config, '--project', project];
  if (file !== '') words.push(file);
  if (tests) words.push('--testNamePattern', `^(${tests.map(escaped).join('|')})$`);
  if (quick) words.push('--tagsFilter', 'quick');
  if (job.without) words.push('--tagsFilter', `!${job.without}`);
  const env = { REDLOCK_CHAOS_OUTCOMES: report, REDLOCK_CHAOS_TEST_RUNS: runs };
  const needs = { outside: hasTag(file, 'outside'), engine: hasEngine && needsEngine(file, quick) };
  const result = await (project === 'e2e' ? boxes.run(words, env, needs) : runCommand(words, env));
  const reported: Outcome[] = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : [];
  const outcomes = reported.filter((outcome) => isSelected(outcome, job));
  // Neither a crash of vitest nor a test that did not run again may look like a pass.
  const hasRun = (test: string): boolean =>
    outcomes.some((outcome) => outcome.test === test && outcome.state !== 'skipped');
  const isComplete = result.ok && outcomes.length > 0 && (tests ?? []).every(hasRun);
  if (!isComplete && !outcomes.some(hasFailed)) {
    outcomes.push({ project, file, test: '', state: 'failed', took: 0, tags: [], errors: [] });
  }
  const repeatedRuns = repeatedRunsIn(runs);
  const isKept = existsSync(runs) && (outcomes.some(hasFailed) || repeatedRuns.length > 0);
  if (isKept) cpSync(runs, join(failures, name), { recursive: true });
  rmSync(runs, { recursive: true, force: true });
  const output = isKept
    ? `${result.output}\nThe run folders are in ${join(failures, name)}.\n`
    : result.output;
  return { ...result, output, outcomes, repeatedRuns };
};
