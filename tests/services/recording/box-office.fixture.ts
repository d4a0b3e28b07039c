/** Tests box-office.mjs with some journeys of its client. */
import { RunningCommand } from '../../../src/cli/command.fixture.ts';
import { failuresIn, warningsIn } from '../../../src/cli/problems.fixture.ts';
import { pathOf } from '../service.fixture.ts';

export const BOX_OFFICE = `node '${pathOf('recording/box-office.mjs')}'`;
export const JOURNEYS = `node '${pathOf('recording/journeys.mjs')}'`;

export const testOf = (
  journeys: string,
  { mode = '', on = 'postgresql-single' } = {},
): string[] => [
  ...['test', '--json', '--infra', 'local', '--settle', '100ms', '--on', on],
  ...['--setup', `${BOX_OFFICE} migrate`, '--process', `web=${BOX_OFFICE} ${mode}`],
  ...['--client', `${JOURNEYS} ${journeys}`, '--skip-route', 'POST /login'],
];

export const answerOf = async (command: RunningCommand) => {
  const { code, stdout, stderr } = await command.finished;
  if (stdout === '') throw new Error(stderr);
  const document = JSON.parse(stdout);
  const { findings = [], test, answer } = document;
  const pairs = findings.flatMap((finding: { pairs: string[] }) => finding.pairs).sort();
  return {
    ...test.data,
    code,
    findings,
    failures: failuresIn(document),
    warnings: warningsIn(document),
    failingPairs: pairs,
    said: stderr + JSON.stringify(answer),
  };
};

export const raced = async (words: readonly string[], ...options: string[]) => {
  using command = new RunningCommand([...words, '--races-only', ...options]);
  return await answerOf(command);
};
