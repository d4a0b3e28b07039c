/**
 * `npm run bench:production`: runs `test` on each report of `reports.yaml` and on its control, says
 * which of them fail with the reported symptom, and writes its parts of `bench/real-bugs/README.md`.
 * A command that was interrupted goes on where it stopped.
 */
import { join } from 'node:path';
import { Command } from 'commander';
import { wholeNumber } from '../../../src/model/options/parsers.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import { choose, each, exitOnError, interruption } from '../../harness/benchmark.ts';
import { buildWorker } from '../../harness/build-worker.ts';
import { writeSection } from '../../harness/markdown.ts';
import { identifyBuild, invoke, isSameBuild, ROOT } from '../../harness/product.ts';
import { conditionsSince, storedIn, storeResult } from '../../harness/results.ts';
import { RESULTS, type ReportResult, renderSections, sharedOptions } from './page.ts';
import { type Report, readReports, SIDES, type Side, subjectOf } from './reports.ts';
import { findingsOf } from './symptom.ts';

interface Flags {
  readonly for: string;
  readonly parallel: number;
  readonly again?: true;
  readonly buildOnly?: true;
  readonly pageOnly?: true;
}

interface Subject {
  readonly report: Report;
  readonly side: Side;
  /** The worker's program. */
  readonly path: string;
}

const measure = async ({ report, side, path }: Subject, flags: Flags): Promise<ReportResult> => {
  const subject = subjectOf(report, side);
  const build = identifyBuild();
  const stored = storedIn<ReportResult>(RESULTS).findLast((result) => result.subject === subject);
  if (!flags.again && stored?.for === flags.for && isSameBuild(stored.build, build)) return stored;

  const start = performance.now();
  const options = report.options.map((option) => option.replace('{worker}', shellWords([path])));
  const [, ...variants] = report[side];
  const { stdout, exitCode } = await invoke({
    args: ['test', ...sharedOptions(flags.for), ...options, '--json', '--', path, ...variants],
    folder: join(ROOT, '.redlock-chaos', 'bench', 'production', subject),
    signal: interruption.signal,
  });
  const result = {
    subject,
    exitCode,
    ...findingsOf(report.symptom, stdout),
    build,
    for: flags.for,
    ...conditionsSince(start),
  };
  storeResult(RESULTS, result);
  return result;
};

const main = async (names: readonly string[], flags: Flags): Promise<void> => {
  const reports = readReports();
  const all = reports.flatMap((report) => SIDES.map((side) => ({ report, side })));
  const chosen = choose(flags.pageOnly ? [] : all, names, ({ report, side }) => [
    report.name,
    subjectOf(report, side),
    ...(report.list ? [`list-${report.list}`] : []),
  ]);
  const built = chosen.map(({ report, side }) => ({
    report,
    side,
    path: buildWorker(report.worker, report[side][0]).path,
  }));
  if (flags.buildOnly) return;
  await each(built, flags.parallel, async (one) => {
    const { subject, exitCode, hasSymptom, recovery } = await measure(one, flags);
    const detail = recovery ? ` (${recovery.failover}: ${recovery.text})` : '';
    console.log(
      `${subject}: exit code ${exitCode}, ${hasSymptom ? 'with' : 'without'} the symptom${detail}`,
    );
  });
  for (const { section, text } of renderSections(reports, storedIn(RESULTS))) {
    writeSection(section, text);
  }
};

await exitOnError(
  new Command('npm run bench:production --')
    .argument('[names...]', 'list-N, a report, NAME.buggy or NAME.control; default: all')
    .option('--for <time>', 'how long a test lasts at most', '4m')
    .option('--parallel <n>', 'tests at once', wholeNumber('--parallel'), 1)
    .option('--again', 'repeat what this build has measured')
    .option('--build-only', 'build the workers, and end')
    .option('--page-only', 'write the page from the stored results, and end')
    .action(main)
    .parseAsync(),
);
