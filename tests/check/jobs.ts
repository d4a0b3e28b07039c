/** What a check runs, in named parts. Each job is one process. */
import { runCommand } from './run-command.ts';
import { hasQuickTests, hasTag } from './test-file.ts';

export interface LintJob {
  /** Of package.json. */
  readonly script: string;
}

export interface TestJob {
  readonly project: string;
  /** Default: all files of the project. */
  readonly file?: string;
  /** Full names. Default: all tests. */
  readonly tests?: readonly string[];
  /** Only tests with the tag `quick`. */
  readonly quick?: boolean;
  /** All tests but those with this tag. */
  readonly without?: 'full' | 'nightly';
}

export type FileJob = TestJob & { readonly file: string };

export type Job = LintJob | TestJob;

export const titleOf = (job: Job): string =>
  'script' in job ? job.script : (job.file ?? job.project);

export const VITEST = [process.execPath, 'node_modules/vitest/vitest.mjs'];

/** The end-to-end files of each part. A file belongs to the first part that matches. */
const END_TO_END = {
  stories: /^tests\/scenarios\//,
  locks: /^tests\/(libraries|other-servers|services)\/|^src\/cli\/(custom-lock|external-servers)\//,
  package: /^tests\/(package|documentation|test-suite)\//,
  cli: /^src\/cli\/|^tests\//,
  servers: /./,
};

/** `code` needs no servers. */
export const PARTS = ['code', ...Object.keys(END_TO_END)];

const partOf = (file: string): string | undefined =>
  Object.entries(END_TO_END).find(([, pattern]) => pattern.test(file))?.[0];

/** The slowest first. */
const codeJobs = (full: boolean): Job[] => [
  { project: 'unit', ...(!full && { without: 'full' as const }) },
  ...['lint:types', 'lint:imports', 'lint:unused', 'lint:style'].map((script) => ({ script })),
];

const endToEndFiles = async (): Promise<readonly string[]> => {
  const { ok, output } = await runCommand([...VITEST, 'list', '--filesOnly', '--project', 'e2e']);
  const files = [...output.matchAll(/^\[e2e\] (.+)$/gm)].map(([, file = '']) => file);
  if (!ok || files.length === 0) throw new Error(`vitest lists no end-to-end files:\n${output}`);
  return files.sort();
};

export const jobsOf = async (
  parts: readonly string[],
  full: boolean,
  nightly: boolean,
): Promise<Job[]> => [
  ...(parts.includes('code') ? codeJobs(full) : []),
  ...(await endToEndFiles())
    .filter((file) => parts.includes(partOf(file) ?? '') && (full || hasQuickTests(file)))
    .filter((file) => nightly || !hasTag(file, 'nightly'))
    .map(
      (file): Job => ({
        project: 'e2e',
        file,
        quick: !full,
        ...(full && !nightly && { without: 'nightly' }),
      }),
    ),
];
