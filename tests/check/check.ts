/**
 * Runs the jobs of a check: first those without servers, then end-to-end files side by side, then
 * files that need a calm machine. Failed tests are rerun before and after the end-to-end files,
 * which do not start if a job without servers has failed.
 */
import { appendFileSync, mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Millis } from '../../src/model/time.ts';
import type { Boxes } from './box.ts';
import { forEach } from './for-each.ts';
import { type FileJob, type Job, type TestJob, titleOf } from './jobs.ts';
import { imagesFor, isIdle, missingServers, obstacleToRuns } from './machine.ts';
import type { Options } from './options.ts';
import { countsOf, hasFailed, nameOf, type Outcome, tally } from './outcome.ts';
import { elapsed, minutes, say, sayTime } from './output.ts';
import { Preparations } from './own-locks.ts';
import { Durations, Unfinished } from './records.ts';
import { type Rerun, rerun } from './rerun.ts';
import { type CommandResult, runCommand } from './run-command.ts';
import { runTests, type TestResults } from './run-tests.ts';
import { sideBySide } from './side-by-side.ts';
import { Summary } from './summary.ts';
import { hasTag, needsEngine } from './test-file.ts';

const LEAST_FILES_AT_ONCE = availableParallelism() + 1;
/**
 * A whole nightly file runs up to three commands at once, each with several runs. More such files
 * would add no speed, and would slow each test down until it meets its time limit.
 */
const LEAST_WHOLE_FILES_AT_ONCE = availableParallelism();
const MOST_FILES_AT_ONCE = 4 * availableParallelism();
/** More failures than these are not flakes, and their reruns would take too long. */
const MOST_RERUNS = 20;

export class Check {
  readonly #options: Options;
  readonly #boxes: Boxes;
  readonly #jobs: readonly Job[];
  readonly #failuresFolder: string;
  readonly #durations: Durations;
  /** A run of named files leaves the record of the last check as it is. */
  readonly #unfinished: Unfinished | undefined;
  readonly #summary = new Summary();
  /** The tests that wait for their rerun. */
  readonly #failures = new Map<TestJob, readonly Outcome[]>();
  /** The jobs that no rerun can mend any more. */
  readonly #failedJobs = new Set<Job>();
  #hasEngine = false;
  #cpu: Millis = 0;

  constructor(options: Options, boxes: Boxes, jobs: readonly Job[]) {
    this.#options = options;
    this.#boxes = boxes;
    this.#jobs = jobs;
    this.#failuresFolder = join(options.folder, 'failures');
    rmSync(this.#failuresFolder, { recursive: true, force: true });
    mkdirSync(this.#failuresFolder, { recursive: true });
    this.#durations = new Durations(options.folder);
    this.#unfinished =
      options.files.length === 0 ? new Unfinished(options.folder, jobs) : undefined;
  }

  /** @returns whether the check has passed */
  async run(): Promise<boolean> {
    const fileJobs = this.#jobs.filter(
      (job): job is FileJob => 'file' in job && job.project === this.#options.project,
    );
    const codeJobs = this.#jobs.filter((job) => !fileJobs.includes(job as FileJob));
    const runnable = await this.#runnableOf(fileJobs);
    // This mostly waits for registries.
    const preparations = new Preparations(runnable);
    await Promise.all([
      this.#buildImages(runnable),
      forEach(codeJobs, availableParallelism(), (job) => this.#runJob(job)),
    ]);
    await this.#rerunFailures();
    const isCodeBroken = codeJobs.some((job) => this.#failedJobs.has(job));
    if (isCodeBroken && runnable.length > 0) {
      this.#summary.note(
        'SKIPPED',
        'the end-to-end tests, since the lint or a unit test has failed',
      );
    }
    await this.#runFiles(isCodeBroken ? [] : runnable, preparations);
    const { setup } = this.#options;
    sayTime(
      setup + elapsed(),
      `in all, with ${minutes(setup)} to install and build  (CPU ${minutes(this.#cpu)})\n`,
    );
    this.#summary.print();
    return !this.#summary.hasFailures;
  }

  async #runFiles(jobs: readonly FileJob[], preparations: Preparations): Promise<void> {
    const alone = jobs.filter(({ file }) => hasTag(file, 'alone'));
    await this.#runSideBySide(
      jobs.filter((job) => !alone.includes(job)),
      preparations,
    );
    await preparations.finished;
    await forEach(alone, 1, (job) => this.#runJob(job));
    await this.#rerunFailures();
  }

  get #isAtLeastFull(): boolean {
    return this.#options.breadth !== 'default';
  }

  #lacks(what: string): void {
    this.#summary.note(this.#isAtLeastFull ? 'FAILED' : 'SKIPPED', what);
  }

  async #runnableOf(jobs: readonly FileJob[]): Promise<readonly FileJob[]> {
    if (jobs.length === 0 || this.#options.project !== 'e2e') return jobs;
    for (const server of missingServers(this.#isAtLeastFull)) {
      this.#lacks(`tests that need ${server}, which is not installed`);
    }
    const obstacle = await obstacleToRuns();
    if (obstacle !== undefined) {
      for (const { file } of jobs) this.#lacks(`${file}: ${obstacle}`);
      return [];
    }
    await this.#boxes.probe();
    if (!this.#boxes.isIsolating) {
      say('End-to-end files run one at a time: it takes root to isolate them.');
    }
    return jobs;
  }

  async #buildImages(jobs: readonly FileJob[]): Promise<void> {
    const needy = jobs.filter(({ file, quick = false }) => needsEngine(file, quick));
    if (needy.length === 0) return;
    const result = await this.#boxes.buildImages(imagesFor(needy.some(({ quick }) => !quick)));
    this.#hasEngine = result !== undefined;
    if (!result) return this.#lacks('tests in Docker: no engine answers, and none can be started');
    this.#report('Docker images', result);
    if (!result.ok) this.#summary.note('FAILED', 'Docker images');
  }

  /** The longest first, so that no file runs alone at the end. */
  async #runSideBySide(jobs: readonly FileJob[], preparations: Preparations): Promise<void> {
    const secondsOf = (job: FileJob): number =>
      this.#durations.wallOf(job) ?? (hasTag(job.file, 'long') ? 300 : 30);
    const sharesMachine = this.#options.project === 'e2e' && !this.#boxes.isIsolating;
    await sideBySide(
      jobs.toSorted((one, other) => secondsOf(other) - secondsOf(one)),
      {
        least:
          this.#options.breadth === 'nightly' ? LEAST_WHOLE_FILES_AT_ONCE : LEAST_FILES_AT_ONCE,
        most: sharesMachine ? 1 : MOST_FILES_AT_ONCE,
        isIdle,
        isReady: (job) => preparations.areDoneFor(job),
      },
      (job) => this.#runJob(job),
    );
  }

  #runTests(job: TestJob): Promise<TestResults> {
    return runTests(job, {
      boxes: this.#boxes,
      hasEngine: this.#hasEngine,
      config: this.#options.config,
      failures: this.#failuresFolder,
    });
  }

  #report(title: string, { ok, output, wall, cpu }: CommandResult): void {
    this.#cpu += cpu;
    sayTime(wall, `${ok ? '✓' : '✗'} ${title}  (CPU ${minutes(cpu)})`);
    if (ok) return;
    say(output);
    appendFileSync(join(this.#failuresFolder, 'output.txt'), `==> ${title}\n${output}\n`);
  }

  async #runJob(job: Job): Promise<void> {
    if ('script' in job) {
      const result = await runCommand([
        'npm',
        'run',
        '--silent',
        job.script,
        '--',
        ...(job.paths ?? []),
      ]);
      this.#report(titleOf(job), result);
      this.#durations.store(job, result);
      if (!result.ok) {
        this.#summary.note('FAILED', job.script);
        this.#failedJobs.add(job);
      }
      return this.#unfinished?.update(job, result.ok ? undefined : job);
    }
    this.#recordTests(job, await this.#runTests(job));
  }

  #recordTests(job: TestJob, results: TestResults): void {
    const failures = results.outcomes.filter(hasFailed);
    this.#report(`${titleOf(job)}  ${tally(countsOf(results.outcomes))}`, {
      ...results,
      ok: failures.length === 0,
    });
    this.#durations.store(job, results, results.outcomes);
    this.#noteRepeatedRuns(job, results);
    const skipped = results.outcomes.filter(({ state }) => state === 'skipped');
    // The full check promises each of its stories.
    const mustRun = this.#isAtLeastFull && job.file?.startsWith('tests/scenarios/') === true;
    for (const outcome of skipped) {
      this.#summary.note(
        mustRun ? 'FAILED' : 'SKIPPED',
        `${nameOf(outcome)}${mustRun ? ': skipped' : ''}`,
      );
    }
    for (const { state } of results.outcomes) {
      if (state === 'passed') this.#summary.pass();
    }
    const unpassed = [...failures, ...(mustRun ? skipped : [])];
    if (unpassed.length > 0) this.#failures.set(job, unpassed);
    this.#recordRest(job, unpassed);
  }

  #noteRepeatedRuns(job: TestJob, { repeatedRuns }: TestResults): void {
    for (const run of repeatedRuns) this.#summary.note('REPEATED', `${titleOf(job)}  ${run}`);
  }

  #recordRest(job: TestJob, unpassed: readonly Outcome[]): void {
    const tests = unpassed.map(({ test }) => test);
    const rest = job.file === undefined || tests.includes('') ? job : { ...job, tests };
    this.#unfinished?.update(job, tests.length > 0 ? rest : undefined);
  }

  async #rerunFailures(): Promise<void> {
    const count = [...this.#failures.values()].flat().filter(hasFailed).length;
    for (const [job, unpassed] of this.#failures) {
      const rest = unpassed.filter((outcome) => !hasFailed(outcome));
      for (const outcome of unpassed.filter(hasFailed)) {
        const { state, why } =
          count > MOST_RERUNS
            ? ({ state: 'failed', why: 'too many failures to rerun' } as const)
            : await this.#rerun(job, outcome);
        const line = `${nameOf(outcome) || titleOf(job)}: ${why}`;
        if (!this.#noteRerun(state, line)) rest.push(outcome);
      }
      this.#recordRest(job, rest);
      if (rest.length > 0) this.#failedJobs.add(job);
    }
    this.#failures.clear();
  }

  /** @returns whether the test counts as passed */
  #noteRerun(state: Rerun['state'], line: string): boolean {
    if (state === 'failed' || (state === 'flaky' && this.#options.strict)) {
      this.#summary.note('FAILED', line);
      return false;
    }
    this.#summary.note(state === 'flaky' ? 'FLAKY' : 'REPEATED', line);
    this.#summary.pass();
    return true;
  }

  #rerun({ quick = false }: TestJob, outcome: Outcome): Promise<Rerun> {
    return rerun(outcome, async (job) => {
      const results = await this.#runTests({ ...job, quick });
      this.#report(`rerun of ${nameOf(outcome)}`, {
        ...results,
        ok: !results.outcomes.some(hasFailed),
      });
      this.#noteRepeatedRuns(job, results);
      return results;
    });
  }
}
