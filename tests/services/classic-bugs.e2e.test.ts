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
import type { JsonDocument } from '../../src/report/formats/json.ts';

const BUG = 'residue:wrong-connection';
/** It shows only if the restart comes before the bug has blocked the lock. */
const LIMIT = 'limit:server-restart';

it.concurrent.each(CELLS.filter(({ lock, way }) => lock === 'pooled-unlock' && way !== 'service'))(
  '$lock gets the answer of its row as a $way',
  { timeout: 240_000 },
  async (cell) => {
    const { code, stdout, stderr } = await redlockChaos('test', '--json', ...cell.args);
    expect(answerIn(stdout, Number(code), cell), stderr).toEqual(cell.expected);
    const { answer }: JsonDocument = JSON.parse(stdout);
    const failing = answer.problems.filter(({ state }) => state === 'fails').map(({ id }) => id);
    expect({ code, failing }, stderr).toBeOneOf([
      { code: 2, failing: [BUG] },
      { code: 1, failing: [BUG, LIMIT] },
    ]);
  },
);
