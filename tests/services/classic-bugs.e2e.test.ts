/**
 * The cells of the table of classic bugs whose bug needs no fault, and so spoils most runs.
 * `npm run bench:classic-bugs` runs all cells.
 */
// @module-tag long
// @module-tag nightly
// @sample application
import { expect, it } from 'vitest';
import { answerIn, CELLS } from '../../bench/classic-bugs/table.ts';
import { redlockChaos } from '../../src/cli/command.fixture.ts';
import { failuresIn } from '../../src/cli/problems.fixture.ts';

it.concurrent.each(CELLS.filter(({ lock, way }) => lock === 'pooled-unlock' && way !== 'service'))(
  '$lock gets the answer of its row as a $way',
  { timeout: 240_000 },
  async (cell) => {
    const { code, stdout, stderr } = await redlockChaos('test', '--json', ...cell.args);
    expect(answerIn(stdout, Number(code), cell), stderr).toEqual(cell.expected);
    expect({ code, failures: failuresIn(JSON.parse(stdout)) }, stderr).toEqual({
      code: 1,
      failures: ['limit:server-restart', 'residue:wrong-connection'],
    });
  },
);
