import { redlockChaos } from '../../../src/cli/command.fixture.ts';
import { shellWords } from '../../../src/model/shell-words.ts';
import type { TestFacts } from '../../../src/model/stored/test-facts.ts';

/** Runs `test --only failover`. `setup` is the argument with which the program creates its tables. */
export const failoverAnswerOf = async (
  program: string,
  setup: string,
  ...options: readonly string[]
) => {
  const { stdout, stderr, code } = await redlockChaos(
    ...['test', '--json', '--retries', '0', '--infra', 'local', '--only', 'failover', ...options],
    ...['--setup', shellWords(['node', program, setup]), '--', 'node', program],
  );
  if (stdout === '') throw new Error(stderr);
  const { test }: { test: TestFacts } = JSON.parse(stdout);
  const bugs = (test.data?.occurrences ?? []).filter(({ level }) => level === 'bug');
  return { code, bugs: bugs.map(({ breach }) => breach.name), faults: test.data?.faults };
};
