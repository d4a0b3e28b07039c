/**
 * Jobs of CI systems, as docs/guides/ci.md and the project's own workflow have them, and a machine
 * that goes through them as each system's does.
 */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { examplesIn, ROOT } from './pages.fixture.ts';

interface Step {
  readonly script: string;
  /** Also after a step that has failed. */
  readonly always?: boolean;
}

export interface Job {
  readonly steps: readonly Step[];
  /** What other jobs get of it. */
  readonly keeps: readonly string[];
}

interface GitHubJob {
  readonly steps: readonly {
    readonly run?: string;
    readonly if?: string;
    readonly uses?: string;
    readonly with?: { readonly path?: string };
  }[];
}
interface GitLabJob {
  readonly script: readonly string[];
  readonly artifacts: { readonly paths?: readonly string[] };
}

const ofGitHub = ({ steps }: GitHubJob): Job => ({
  steps: steps.flatMap((step) =>
    step.run === undefined ? [] : { script: step.run, always: step.if === 'always()' },
  ),
  keeps: steps.flatMap((step) =>
    step.uses?.startsWith('actions/upload-artifact')
      ? (step.with?.path?.trim().split(/\s+/) ?? [])
      : [],
  ),
});

const ofGitLab = ({ script, artifacts }: GitLabJob): Job => ({
  steps: [{ script: script.join('\n') }],
  keeps: artifacts.paths ?? [],
});

/** Whichever system's. */
interface Example {
  readonly jobs?: Readonly<Record<string, GitHubJob>>;
  readonly chaos?: GitLabJob;
}

const examples: readonly Example[] = examplesIn('docs/guides/ci.md', 'yaml').map((example) =>
  parse(example),
);

/** The one that has this. */
const exampleWith = (has: (example: Example) => unknown): Required<Example> => {
  const [example, ...others] = examples.filter(has);
  if (!example || others.length > 0)
    throw new Error('docs/guides/ci.md has no such job, or several');
  return example as Required<Example>;
};

const jobOf = (example: Example, name: string): Job => {
  const job = example.jobs?.[name];
  if (!job) throw new Error(`there is no job ${name}`);
  return ofGitHub(job);
};

const jobOfGuide = (name: string): Job =>
  jobOf(
    exampleWith(({ jobs }) => jobs?.[name]),
    name,
  );

const workflow: Example = parse(readFileSync(join(ROOT, '.github/workflows/nightly.yml'), 'utf8'));

export const JOBS = {
  lock: jobOfGuide('lock'),
  service: jobOfGuide('service'),
  gitlab: ofGitLab(exampleWith(({ chaos }) => chaos).chaos),
  shared: { part: jobOfGuide('parts'), report: jobOfGuide('report') },
  nightly: { part: jobOf(workflow, 'scenarios'), report: jobOf(workflow, 'report') },
} as const;

/** This machine has it all, and must not be changed by a test. */
const INSTALLS = /^.*(?:\bnpm (?:ci|install)\b|\bpip install\b|\bsysctl\b).*$/gm;

/**
 * Who tests as root may have no sudo; and npx would only look for what is known. Whatever sudo is
 * to preserve, it has a PATH of its own, and the Node there is not the job's.
 */
const PRELUDE = `export node=$0 bin=$1; ln -s ${ROOT}dist dist
mkdir sudo; ln -s /bin/false sudo/node
npx() { shift; "$node" "$bin" "$@"; }
sudo() { while [[ $1 == --* ]]; do shift; done; env "PATH=$PWD/sudo:/usr/sbin:/usr/bin:/sbin:/bin" "$@"; }
export -f npx sudo; status=0`;

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

interface Machine {
  /** What the system sets. */
  readonly env?: Readonly<Record<string, string>>;
  /** What stands between `${{` and `}}`. */
  readonly context?: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>>;
  /** Other words in the place of some: what would take hours, and where things are. */
  readonly instead?: Readonly<Record<string, string>>;
}

export const startJob = (
  { steps }: Job,
  { env, context = {}, files, instead = {} }: Machine,
): RunningCommand => {
  const filledIn = (script: string): string =>
    Object.entries({
      ...instead,
      ...Object.fromEntries(
        Object.entries(context).map(([name, value]) => [`\${{ ${name} }}`, value]),
      ),
    })
      .reduce(
        (text, [words, others]) => text.replaceAll(words, others),
        script.replaceAll(INSTALLS, ''),
      )
      .trim();
  const scripts = steps.map(({ script, always }) => {
    const condition = always ? '' : '[ $status != 0 ] || ';
    return `${condition}bash -e -c ${quoted(filledIn(script))} || status=$?`;
  });
  return new RunningCommand([], env, files, [
    'bash',
    '-c',
    [PRELUDE, ...scripts, 'exit $status'].join('\n'),
  ]);
};

/** Puts what a job keeps where others find it. */
export const upload = ({ keeps }: Job, { folder }: RunningCommand, to: string): void => {
  for (const path of keeps) {
    if (existsSync(join(folder, path))) {
      cpSync(join(folder, path), join(to, path), { recursive: true });
    }
  }
};
