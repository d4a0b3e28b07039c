/**
 * Unit tests need no servers; end-to-end tests use real ones. Here one file runs at a time, and
 * bin/check gives each a box of its own.
 */
import { defineConfig } from 'vitest/config';
import { OutcomeReporter } from './tests/check/outcome-reporter.ts';

/** The file from which the check reads the outcome of each test. */
const outcomes = process.env['REDLOCK_CHAOS_OUTCOMES'];

export default defineConfig({
  test: {
    fsModuleCache: true,
    maxWorkers: '100%',
    reporters: ['default', ...(outcomes === undefined ? [] : [new OutcomeReporter(outcomes)])],
    projects: [
      {
        test: {
          name: 'unit',
          include: ['{src,tests,bench}/**/*.test.ts'],
          exclude: ['**/node_modules/**', '**/*.e2e.test.ts'],
          tags: [
            { name: 'full', description: 'The default check leaves it out.' },
            {
              name: 'repository',
              description:
                'Reads source files that it does not import, so --changed always runs its file.',
            },
          ],
          // Loading all modules again for each file would take longer than the tests.
          isolate: false,
          // Tests run too briefly to repay the time that V8 spends on inlining.
          execArgv: ['--no-turbo-inlining'],
          // No test needs another host, and each Node process would read the certificates.
          env: { NODE_EXTRA_CA_CERTS: '' },
          // Ends a test that hangs. A busy machine stays far below it.
          testTimeout: 60_000,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['{src,tests}/**/*.e2e.test.ts'],
          // In a file's head, as `// @module-tag alone`. A single test can have
          // `{ tags: ['quick'] }`. See tests/check/test-file.ts.
          tags: [
            {
              name: 'quick',
              description: 'Runs in the default check. Other tests need --full or --nightly.',
            },
            {
              name: 'nightly',
              description:
                'Runs only with --nightly, except for the quick tests and the samples of its file.',
            },
            { name: 'docker', description: 'Gets a Docker engine, in the default check too.' },
            { name: 'alone', description: 'Measures time, so nothing runs beside it.' },
            { name: 'long', description: 'Would otherwise end last, so it starts early.' },
            { name: 'prepared', description: 'Needs built starters or lock libraries.' },
            { name: 'outside', description: "Needs the machine's network." },
          ],
          fileParallelism: false,
          // For tests that are marked as concurrent: they mostly wait.
          maxConcurrency: 3,
          retry: 0,
          // A command that hangs is killed earlier: see command.fixture.ts.
          testTimeout: 480_000,
          hookTimeout: 300_000,
        },
      },
    ],
  },
});
