/** Each command on the page of the debate gives the verdict that stands beside it. */
// @module-tag nightly
// @sample run pause-holder --lock redlock
// @sample run fenced-crash-restart
import { expect, it } from 'vitest';
import { RunningCommand } from '../../src/cli/command.fixture.ts';
import { textOf } from './pages.fixture.ts';

const ROW = /^\|[^|]+\| `(run [^`]+)` \| `([A-Z ]+)` \|/gm;
const page = textOf('docs/concepts/redlock-debate.md');
const claims = [...page.matchAll(ROW)].map(([, command = '', verdict]) => ({ command, verdict }));

it('reads every row that has a command', () => {
  expect(claims).toHaveLength(page.match(/^\|.*`run /gm)?.length ?? 0);
});

for (const { command, verdict } of claims) {
  it(`${command} is ${verdict}`, async () => {
    using run = new RunningCommand([...command.split(' '), '--infra', 'local', '--retries', '0']);
    const { code, stdout } = await run.finished;
    expect(stdout).toMatch(new RegExp(`Verdict +${verdict}`));
    expect(code).toBe(0);
  });
}
