/** A limit of a correct lock fails its command until the user accepts it. */
// @module-tag quick
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { JsonDocument } from '../../report/formats/json.ts';
import { starterFile } from '../../servers/runtime/package-root.ts';
import { RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const RUN = [
  ...['run', 'pause-holder', '--on', 'single', '--infra', 'local', '--retries', '0', '--json'],
  ...['--', 'sh', 'worker.sh'],
];
const LIMIT = { id: 'limit:holder-paused', cause: 'limit', harm: 'overlap' };
const REASON = 'our work is idempotent';

const answerOf = async ({ finished }: RunningCommand) => {
  const { code, stdout, stderr } = await finished;
  if (stdout === '') throw new Error(stderr);
  const { runs, answer }: JsonDocument = JSON.parse(stdout);
  expectRuns(runs, [{ verdict: 'violated' }]);
  return { code, problems: answer.problems };
};

it('fails a run for a limit, and passes the same run after `accept`', async () => {
  const worker = readFileSync(starterFile('shell', 'worker.sh'), 'utf8');
  using first = new RunningCommand(RUN, {}, { 'worker.sh': worker });
  expect(await answerOf(first)).toMatchObject({
    code: 1,
    problems: [{ ...LIMIT, state: 'fails' }],
  });

  const inSameFolder = ['env', '-C', first.folder];
  using accept = new RunningCommand(['accept', 'all', '--reason', REASON], {}, {}, inSameFolder);
  expect(await accept.finished).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Commit redlock-chaos.baseline.yaml.'),
  });

  using second = new RunningCommand(RUN, {}, {}, inSameFolder);
  expect(await answerOf(second)).toMatchObject({
    code: 0,
    problems: [{ ...LIMIT, state: 'accepted', reason: REASON }],
  });
});
