/** What a check runs, in named parts. Each job is one process. */
import { existsSync } from 'node:fs';
import { filesForChanges } from './changed-files.ts';
import { relatedTests } from './related-tests.ts';
import { runCommand } from './run-command.ts';
import { readSources, type Sources } from './sources.ts';
import { hasQuickTests, hasTag, samplesIn } from './test-file.ts';

export interface LintJob {
  /** Of package.json. */
  readonly script: string;
  /** Default: all files that the linter is configured for. */
  readonly paths?: readonly string[];
}

export interface TestJob {
  readonly project: string;
  /** Default: all files of the project. */
  readonly file?: string;
  /** Only these files of the project, in one process. */
  readonly paths?: readonly string[];
  /** Full names. Default: all tests. */
  readonly tests?: readonly string[];
  /** Only tests whose full name contains one of these texts. See `samplesIn`. */
  readonly samples?: readonly string[];
  /** Only tests with the tag `quick`. */
  readonly quick?: boolean;
  /** All tests but those with this tag. */
  readonly without?: 'full' | 'nightly';
}

export type FileJob = TestJob & { readonly file: string };

export type Job = LintJob | TestJob;

export const titleOf = (job: Job): string => {
  if (job.paths) return `${'script' in job ? job.script : job.project} (for the changes)`;
  if ('script' in job) return job.script;
  if (job.quick) return `${job.file} (quick)`;
  return job.samples ? `${job.file} (samples)` : (job.file ?? job.project);
};

/** Each of the three checks includes the one before it. */
export type Breadth = 'default' | 'full' | 'nightly';

export const VITEST = [process.execPath, 'node_modules/vitest/vitest.mjs'];

/** The end-to-end files of each part. A file belongs to the first part that matches. */
const END_TO_END = {
  stories: /^tests\/scenarios\//,
  data: /^tests\/services\/data\//,
  compose: /^tests\/services\/compose\//,
  services: /^tests\/services\//,
  locks: /^tests\/(libraries|other-servers)\/|^src\/cli\/(custom-lock|external-servers)\//,
  package: /^tests\/(package|documentation|test-suite)\//,
  cli: /^src\/cli\/|^tests\//,
  servers: /./,
};

/** `code` needs no servers. */
export const PARTS = ['code', ...Object.keys(END_TO_END)];

const partOf = (file: string): string | undefined =>
  Object.entries(END_TO_END).find(([, pattern]) => pattern.test(file))?.[0];

/** A change to one module can give these a complaint about another, so they read all. */
const LINTS_OF_MODULES = ['lint:types', 'lint:imports', 'lint:unused'].map((script) => ({
  script,
}));
const LINT_OF_STYLE = { script: 'lint:style' };

/** The slowest first. */
const codeJobs = (breadth: Breadth): Job[] => [
  { project: 'unit', ...(breadth === 'default' && { without: 'full' as const }) },
  ...LINTS_OF_MODULES,
  LINT_OF_STYLE,
];

/** The files in the root except for its pages, and the plugins of the build and the linter. */
const CONFIGURATION = /^[^/]+(?<!\.md)$|^packaging\/|\.grit$/;
/** knip also looks for the programs that a workflow starts. */
const READ_WITH_MODULES = /\.([cm]?[jt]s|json)$|^\.github\//;

/** The linters and the unit tests that these paths concern, as in the full check. */
export const codeJobsOfChanges = (changed: readonly string[], sources: Sources): Job[] => {
  if (changed.some((path) => CONFIGURATION.test(path))) return codeJobs('full');
  const tests = relatedTests(changed, sources);
  const existing = changed.filter((path) => existsSync(path));
  return [
    ...(tests.length > 0 ? [{ project: 'unit', paths: tests }] : []),
    ...(changed.some((path) => READ_WITH_MODULES.test(path)) ? LINTS_OF_MODULES : []),
    ...(existing.length > 0 ? [{ ...LINT_OF_STYLE, paths: existing }] : []),
  ];
};

const endToEndFiles = async (): Promise<readonly string[]> => {
  const { ok, output } = await runCommand([...VITEST, 'list', '--filesOnly', '--project', 'e2e']);
  const files = [...output.matchAll(/^\[e2e\] (.+)$/gm)].map(([, file = '']) => file);
  if (!ok || files.length === 0) throw new Error(`vitest lists no end-to-end files:\n${output}`);
  return files.sort();
};

export const jobsOfFile = (file: string, breadth: Breadth): FileJob[] => {
  const whole = { project: 'e2e', file };
  if (breadth === 'nightly') return [whole];
  const quickJobs = hasQuickTests(file) ? [{ ...whole, quick: true }] : [];
  if (breadth === 'default') return quickJobs;
  if (!hasTag(file, 'nightly')) return [{ ...whole, without: 'nightly' }];
  // One vitest process cannot select tests by either their tag or their name.
  const samples = samplesIn(file);
  return samples.length > 0 ? [...quickJobs, { ...whole, samples }] : quickJobs;
};

export const jobsOf = async (parts: readonly string[], breadth: Breadth): Promise<Job[]> => [
  ...(parts.includes('code') ? codeJobs(breadth) : []),
  ...(await endToEndFiles())
    .filter((file) => parts.includes(partOf(file) ?? ''))
    .flatMap((file) => jobsOfFile(file, breadth)),
];

/**
 * All jobs that these paths concern. Most end-to-end files have no quick test, so they run at least
 * as in the full check. A changed test file runs whole.
 */
export const jobsOfChanges = async (
  changed: readonly string[],
  breadth: Breadth,
): Promise<Job[]> => {
  const sources = readSources();
  return [
    ...codeJobsOfChanges(changed, sources),
    ...filesForChanges(changed, await endToEndFiles(), sources).flatMap((file) =>
      jobsOfFile(file, breadth === 'nightly' || changed.includes(file) ? 'nightly' : 'full'),
    ),
  ];
};
