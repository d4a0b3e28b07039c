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

it.each([
  ['a row that both holders add', [FEE, BILLED], [FEE, BILLED], 0, ['fees']],
  ['an amount that both subtract', [DEBIT], [DEBIT], 0, ['accounts']],
  ['a call that takes effect twice', [MAIL], [MAIL], 1, ['POST /mail']],
  ['no call that its idempotency key stops', [MAIL], [MAIL], 0, []],
  ['no status that both set', [BILLED], [BILLED], 0, []],
  ['a row although the second status changes nothing', [FEE, BILLED], [FEE], 0, ['fees']],
  ['no log of a holder that a condition then stops', [ATTEMPT, FEE], [ATTEMPT], 0, []],
  ['a counter that both move', [COUNT], [COUNT], 0, ['key:total']],
  ['nothing if the second holder writes nothing', [FEE, BILLED], [], 0, []],
])('finds %s', (_, usual, ofSecond, furtherEffects, names) => {
  const repeated = repeatedWritesIn(
    recorded(...usual),
    { writes: recorded(...usual, ...ofSecond), effects: 1 + furtherEffects },
    { writes: recorded(...usual), effects: 1 },
  );
  expect(repeated.map(({ name }) => name)).toEqual(names);
});
