/** How the answer of `test` ties each row of its table to a bug, with two recorded bugs. */
import { expect, it } from 'vitest';
import { reported } from '../../src/report/reported.fixture.ts';
import { result } from '../../src/report/result.fixture.ts';
import { renderConclusion } from '../../src/report/terminal/conclusion.ts';
import { judgedOutcome } from '../../src/run/conductor/outcome.ts';
import { judgeHistory } from './histories.ts';

const proofOf = async (scenario: string, history: string) =>
  result({ ...judgedOutcome(await judgeHistory(history)), scenario, lock: 'python shop.py' });

const brokenBy = (scenario: string) =>
  ({ trials: 3, held: 0, isBroken: true, provedBy: [scenario] }) as const;

/** A cut has shown the same bug as a pause, and so has no run of its own. */
const failedLinesWith = async (...ignored: string[]) => {
  const runs = [
    await proofOf('data/pause', 'mended/data-stale-holder-on-mysql'),
    await proofOf('data/kill', 'mended/data-half-done'),
  ];
  const faults = {
    pause: brokenBy('data/pause'),
    cut: brokenBy('data/pause'),
    kill: brokenBy('data/kill'),
  };
  const test = {
    required: [],
    ignored,
    unfinished: [],
    isOutOfTime: false,
    sweep: { requests: 0, trials: 0, tried: 0, skipped: 'it has no --load' },
    data: { requests: 6, faults },
  };
  const display = { width: 200, color: false, unicode: true };
  const answer = renderConclusion(
    reported({ runs, skipped: [], test }),
    { verbose: false },
    display,
  );
  return answer
    .match(/^ .* [✗!] bug: .*|^ [✗!] .*/gm)
    ?.map((line) => line.trim().replaceAll(/ +/g, ' '));
};

it('numbers several bugs, and says which of them each row has', async () => {
  expect(await failedLinesWith()).toEqual([
    expect.stringMatching(/ dies.* ✗ bug: .* #2$/),
    expect.stringMatching(/ is paused ✗ bug: .* #1$/),
    expect.stringMatching(/ is cut off ✗ bug: .* #1$/),
    '✗ 1 It writes after its lock has ended (bug, data:stale-holder)',
    '✗ 2 An interrupted request leaves its work half done (bug, data:half-done)',
  ]);
});

it('keeps only those rows red whose bug is not ignored', async () => {
  expect(await failedLinesWith('data:stale-holder')).toEqual([
    expect.stringMatching(/ dies.* ✗ bug: .* #1$/),
    expect.stringMatching(/ is paused ! bug: .* #2$/),
    expect.stringMatching(/ is cut off ! bug: .* #2$/),
    expect.stringMatching(/^✗ 1 An interrupted/),
    expect.stringMatching(/^! 2 It writes/),
  ]);
});
