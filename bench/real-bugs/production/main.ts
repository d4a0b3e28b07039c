/**
 * `npm run bench:production`: runs `test` on each report of `reports.yaml` and on its control, and
 * says which of them fail with the reported symptom.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { parse } from 'yaml';
import { z } from 'zod';
import { shellWords } from '../../../src/model/shell-words.ts';
import { choose, each, exitOnError, interruption } from '../../harness/benchmark.ts';
import { buildWorker, recipeSchema } from '../../harness/build-worker.ts';
import { testSchema } from '../../harness/observation.ts';
import { identifyBuild, invoke, ROOT } from '../../harness/product.ts';

/** The library's version, and the worker's arguments. */
const sideSchema = z.tuple([z.string()], z.string());

const reportSchema = z.strictObject({
  name: z.string(),
  /** Undefined if the report guided the work on the product, and so counts in no list. */
  list: z.int().positive().optional(),
  report: z.url(),
  /** A failure whose name begins with one of `names`. Without `scenario`, any run may show it. */
  symptom: z.strictObject({ names: z.array(z.string()), scenario: z.string().optional() }),
  options: z.array(z.string()),
  buggy: sideSchema,
  control: sideSchema,
  worker: recipeSchema,
});
type Report = z.output<typeof reportSchema>;

const subjectsOf = (report: Report) =>
  (['buggy', 'control'] as const).map((side) => ({
    report,
    subject: `${report.name}.${side}`,
    side: report[side],
  }));

const main = async (
  names: readonly string[],
  flags: { for: string; buildOnly?: true },
): Promise<void> => {
  const reports = z
    .array(reportSchema)
    .parse(parse(readFileSync(join(import.meta.dirname, 'reports.yaml'), 'utf8')));
  const chosen = choose(reports.flatMap(subjectsOf), names, ({ report, subject }) => [
    report.name,
    subject,
    ...(report.list ? [`list-${report.list}`] : []),
  ]);
  await each(chosen, 1, async ({ report, subject, side: [version, ...variants] }) => {
    const { path } = buildWorker(report.worker, version);
    if (flags.buildOnly) return;
    const build = identifyBuild();
    const start = performance.now();
    const options = report.options.map((option) => option.replace('{worker}', shellWords([path])));
    const { stdout, exitCode } = await invoke({
      args: [
        'test',
        '--for',
        flags.for,
        '--seed',
        '1',
        '--infra',
        'local',
        ...options,
        '--json',
        '--',
        path,
        ...variants,
      ],
      folder: join(ROOT, '.redlock-chaos', 'bench', 'production', subject),
      signal: interruption.signal,
    });
    const { bugs = [], precautions = [] } =
      stdout === '' ? {} : testSchema.parse(JSON.parse(stdout)).groups;
    const { names: prefixes, scenario } = report.symptom;
    const hasSymptom = bugs.some(
      ({ name, scenarios }) =>
        prefixes.some((prefix) => name?.startsWith(prefix)) &&
        (!scenario || scenarios.includes(scenario)),
    );
    const took = Math.round(performance.now() - start);
    const method = {
      build,
      for: flags.for,
      date: new Date().toISOString(),
      cores: availableParallelism(),
      load: loadavg()[1],
      took,
    };
    const result = { subject, exitCode, hasSymptom, bugs, precautions, ...method };
    appendFileSync(join(import.meta.dirname, 'results.jsonl'), `${JSON.stringify(result)}\n`);
    console.log(
      `${subject}: exit code ${exitCode}, ${hasSymptom ? 'with' : 'without'} the symptom`,
    );
  });
};

await exitOnError(
  new Command('npm run bench:production --')
    .argument('[names...]', 'list-1, list-2, a report, NAME.buggy or NAME.control; default: all')
    .option('--for <time>', 'how long a test lasts at most', '10m')
    .option('--build-only', 'build the workers, and end')
    .action(main)
    .parseAsync(),
);
