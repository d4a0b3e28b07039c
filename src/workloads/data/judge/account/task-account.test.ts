import { expect, it } from 'vitest';
import { recorded, redis, type Sent, sql } from '../../../../history/exchanges.fixture.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { repeatedWritesIn } from './task-account.ts';

const FEE = sql('INSERT fees');
const ATTEMPT = sql('INSERT attempts');
const COUNT = redis('INCRBY', 'total');
const BILLED = sql('UPDATE calls');
const DEBIT = sql('UPDATE accounts', { text: 'UPDATE accounts SET cents = cents - 3' });
const MAIL: Sent = { node: WORK_NODE, shape: 'POST /mail', text: 'POST /mail' };

const MOVE = sql('WITH calls', {
  traits: { use: 'unknown', verb: 'WITH', reads: ['calls', 'fees'], hasUnknownEffects: true },
});

const rowsIn = (count: number) =>
  [WORK_NODE, 'fees'].map((table) => ({
    table,
    key: [],
    added: Array(count).fill({}),
    removed: [],
  }));

it.each([
  ['a row that a statement of unknown effect adds again', [MOVE], [MOVE], 1, ['fees']],
  ['no such statement that leaves no further row', [MOVE], [MOVE], 0, []],
  ['a row that both holders add', [FEE, BILLED], [FEE, BILLED], 0, ['fees']],
  ['an amount that both subtract', [DEBIT], [DEBIT], 0, ['accounts']],
  ['a call that takes effect twice', [MAIL], [MAIL], 1, ['POST /mail']],
  ['no call that its idempotency key stops', [MAIL], [MAIL], 0, []],
  ['no status that both set', [BILLED], [BILLED], 0, []],
  ['a row although the second status changes nothing', [FEE, BILLED], [FEE], 0, ['fees']],
  ['no log of a holder that a condition then stops', [ATTEMPT, FEE], [ATTEMPT], 0, []],
  ['a counter that both move', [COUNT], [COUNT], 0, ['key:total']],
  ['nothing if the second holder writes nothing', [FEE, BILLED], [], 0, []],
])('finds %s', (_, usual, ofSecond, further, names) => {
  const repeated = repeatedWritesIn(
    recorded(...usual),
    { writes: recorded(...usual, ...ofSecond), changes: rowsIn(1 + further) },
    { writes: recorded(...usual), changes: rowsIn(1) },
  );
  expect(repeated.map(({ name }) => name)).toEqual(names);
});
