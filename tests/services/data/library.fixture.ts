/** The command lines that race the routes of library.mjs, and a reader of their findings. */
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import type { TestFacts } from '../../../src/model/stored/test-facts.ts';
import type { RunResult } from '../../../src/model/verdict.ts';
import { pathOf } from '../service.fixture.ts';

const LIBRARY = pathOf('data/library.mjs');
export const POSTGRESQL = ['--on', 'postgresql-single'];

export const raceOf = (routes: readonly string[], options = POSTGRESQL): string[] => [
  ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--races-only', ...options],
  ...['--setup', `node '${LIBRARY}' migrate`],
  ...routes.flatMap((route) => ['--request', `POST ${route}`]),
  ...['--', 'node', LIBRARY],
];

export const RACES = {
  orphan: raceOf(['/discard', '/review']),
  quota: raceOf(['/borrow']),
  snapshot: raceOf(['/borrow-locked'], ['--on', 'mysql']),
  duplicate: raceOf(['/card']),
  letter: raceOf(['/welcome'], [...POSTGRESQL, '--env', 'MAIL_URL={work}']),
  cache: raceOf(
    ['/fee', '/raise-fee'],
    [
      ...['--on', 'single', '--data', 'postgresql'],
      ...['--state', `printf '{"fee": "%s"}' "$(redis-cli -u "$REDIS_URL" get fee)"`],
    ],
  ),
  wholeRow: raceOf(['/wait', '/reserve']),
  twoMistakes: raceOf(['/return-late']),
  parallel: raceOf(['/fine']),
  secondWrite: raceOf(['/charge'], ['--on', 'mysql']),
  lastShelf: raceOf(['/count/1', '/count/2']),
};

export const findingsOf = async (command: RunningCommand) => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const { runs, test }: { runs: RunResult[]; test: TestFacts } = JSON.parse(stdout);
  const findings = runs
    .flatMap(({ checks }) => checks.flatMap(({ findings: [first] }) => first?.breach ?? []))
    .map(({ title = '', advice, proof, difference }) => ({
      title,
      advice,
      marks: proof.filter(({ decides }) => decides).map(({ text }) => text),
      shown: proof.filter(({ node }) => node).map(({ text }) => text),
      differs: difference?.rows.filter((row) => row.inTurn !== row.atOnce).map(({ what }) => what),
    }))
    .sort((one, other) => one.title.localeCompare(other.title));
  return { code, findings, races: test.data?.faults['race']?.trials ?? 0, said: stderr };
};

export const raced = async (words: readonly string[], variables = {}) => {
  using command = new RunningCommand(words, variables);
  return await findingsOf(command);
};
