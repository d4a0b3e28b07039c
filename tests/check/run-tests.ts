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

/** The patterns for the names of the job's tests. Each must match a test. */
const namePatternsOf = ({ tests, samples = [] }: TestJob): string[] =>
  tests?.map((test) => `^${escaped(test)}$`) ?? samples.map(escaped);

/** vitest reports the tests that a filter excludes as skipped. */
const isSelected = ({ test, tags }: Outcome, job: TestJob): boolean =>
  test === '' ||
  (new RegExp(namePatternsOf(job).join('|')).test(test) &&
    (!job.quick || tags.includes('quick')) &&
    !(job.without && tags.includes(job.without)));

const vitestWordsOf = (job: TestJob, config: string): string[] => {
  const words = [...VITEST, 'run', '--config', config, '--project', job.project];
  const patterns = namePatternsOf(job);
  if (job.file) words.push(job.file);
  if (job.paths) words.push(...job.paths);
  if (patterns.length > 0) words.push('--testNamePattern', `(${patterns.join('|')})`);
  if (job.quick) words.push('--tagsFilter', 'quick');
  if (job.without) words.push('--tagsFilter', `!${job.without}`);
  return words;
};

let count = 0;

export const runTests = async (
  job: TestJob,
  { boxes, hasEngine, config, failures }: TestSetting,
): Promise<TestResults> => {
  const { project, file = '', quick = false } = job;
  count += 1;
  const name = `runs-${count}`;
  const report = join(boxes.folder, `${name}.json`);
  const runs = join(boxes.folder, name);
  const words = vitestWordsOf(job, config);
  const env = { REDLOCK_CHAOS_OUTCOMES: report, REDLOCK_CHAOS_TEST_RUNS: runs };
  const needs = { outside: hasTag(file, 'outside'), engine: hasEngine && needsEngine(file, quick) };
  const result = await (project === 'e2e' ? boxes.run(words, env, needs) : runCommand(words, env));
  const reported: Outcome[] = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : [];
  const outcomes = reported.filter((outcome) => isSelected(outcome, job));
  // Neither a crash of vitest nor a named test that did not run may look like a pass.
  const unmatched = namePatternsOf(job).filter(
    (pattern) => !outcomes.some(({ test, state }) => state !== 'skipped' && test.match(pattern)),
  );
  const isComplete = result.ok && outcomes.length > 0 && unmatched.length === 0;
  if (!isComplete && !outcomes.some(hasFailed)) {
    outcomes.push({ project, file, test: '', state: 'failed', took: 0, tags: [], errors: [] });
  }
  const repeatedRuns = repeatedRunsIn(runs);
  const isKept = existsSync(runs) && (outcomes.some(hasFailed) || repeatedRuns.length > 0);
  if (isKept) cpSync(runs, join(failures, name), { recursive: true });
  rmSync(runs, { recursive: true, force: true });
  const output = [
    result.output,
    ...unmatched.map((pattern) => `No test has run whose name matches /${pattern}/.\n`),
    ...(isKept ? [`The run folders are in ${join(failures, name)}.\n`] : []),
  ].join('\n');
  return { ...result, output, outcomes, repeatedRuns };
};
