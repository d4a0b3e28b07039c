/** What a check runs, in named parts. Each job is one process. */
import { filesForChanges } from './changed-files.ts';
import { runCommand } from './run-command.ts';
import { hasQuickTests, hasTag, samplesIn } from './test-file.ts';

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

/** The slowest first. */
const codeJobs = (breadth: Breadth): Job[] => [
  { project: 'unit', ...(breadth === 'default' && { without: 'full' as const }) },
  ...['lint:types', 'lint:imports', 'lint:unused', 'lint:style'].map((script) => ({ script })),
];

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
 * The lint, the unit tests, and the end-to-end files that these paths concern. Most files have no
 * quick test, so they run at least as in the full check. A changed test file runs whole.
 */
export const jobsOfChanges = async (
  changed: readonly string[],
  breadth: Breadth,
): Promise<Job[]> => [
  ...codeJobs(breadth),
  ...filesForChanges(changed, await endToEndFiles()).flatMap((file) =>
    jobsOfFile(file, breadth === 'nightly' || changed.includes(file) ? 'nightly' : 'full'),
  ),
];
