/** The command line of the check. */
import { parseArgs } from 'node:util';
import { messageOf } from '../../src/model/errors.ts';
import type { Millis } from '../../src/model/time.ts';
import { type Breadth, PARTS } from './jobs.ts';

export interface Options {
  readonly breadth: Breadth;
  /** Only what has not passed in the last check. */
  readonly failed: boolean;
  /** Only the jobs for what has changed since this commit or branch. */
  readonly since: string | undefined;
  /** A flaky test fails the check. */
  readonly strict: boolean;
  readonly parts: readonly string[];
  /** All tests of these files run, in place of the parts. */
  readonly files: readonly string[];
  /** For durations, unfinished jobs, and the output and run folders of failures. */
  readonly folder: string;
  /** The time that `bin/check` took to install and build. */
  readonly setup: Millis;
  /** The check's own test has another project and configuration for its files. */
  readonly project: string;
  readonly config: string;
}

const USAGE = `Usage: bin/check [--full | --nightly] [--strict] [--changed [--since REF] | --failed | PART... | FILE...]. The parts: ${PARTS.join(', ')}.`;

const parse = (): Options => {
  const { values, positionals } = parseArgs({
    options: {
      full: { type: 'boolean', default: false },
      nightly: { type: 'boolean', default: false },
      failed: { type: 'boolean', default: false },
      changed: { type: 'boolean', default: false },
      since: { type: 'string' },
      strict: { type: 'boolean', default: false },
      folder: { type: 'string', default: '.redlock-chaos/check' },
      setup: { type: 'string', default: '0' },
      project: { type: 'string', default: 'e2e' },
      config: { type: 'string', default: 'vitest.config.ts' },
    },
    allowPositionals: true,
  });
  const files = positionals.filter((word) => word.endsWith('.ts'));
  const parts = positionals.filter((word) => !files.includes(word));
  const unknown = parts.find((part) => !PARTS.includes(part));
  if (unknown !== undefined) throw new Error(`"${unknown}" is neither a part nor a test file`);
  if ([values.changed, values.failed, files.length, parts.length].filter(Boolean).length > 1) {
    throw new Error('Choose one of --changed, --failed, parts and files');
  }
  if (values.since !== undefined && !values.changed) throw new Error('--since needs --changed');
  return {
    ...values,
    breadth: (['nightly', 'full'] as const).find((name) => values[name]) ?? 'default',
    since: values.changed ? (values.since ?? 'main') : undefined,
    files,
    parts: parts.length > 0 ? parts : PARTS,
    setup: Number(values.setup) * 1_000,
  };
};

export const refuse = (mistake: string): never => {
  process.stderr.write(`check: ${mistake.replace(/\. .*/s, '')}. ${USAGE}\n`);
  process.exit(64);
};

export const readOptions = (): Options => {
  try {
    return parse();
  } catch (error) {
    return refuse(messageOf(error));
  }
};
