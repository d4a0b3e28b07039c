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

const update = (table: string, set: string) =>
  sql(`UPDATE ${table}`, { text: `UPDATE ${table} SET ${set}` });
const QUOTED = update('accounts', '"cents" = (COALESCE("public"."accounts"."cents", 0) - $1)');
const TRIED = update('fees', 'sent = true, tries = tries + 1');
const RAISED = update('fees', 'tries = tries + 1, cents = cents + 3');
const STAMPED = update('calls', 'at = coalesce(at, now()) FROM due WHERE calls.id = due.id');

const MOVE = sql('WITH calls', {
  traits: { use: 'unknown', verb: 'WITH', reads: ['calls', 'fees'], hasUnknownEffects: true },
});

const rowsIn = (count: number) =>
  [WORK_NODE, 'fees'].map((table) => ({
    table,
    key: [],
    added: Array(count).fill({ tries: '1', cents: '3' }),
    removed: [],
  }));

it.each([
  ['a row that a statement of unknown effect adds again', [MOVE], [MOVE], 1, ['fees']],
  ['no such statement that leaves no further row', [MOVE], [MOVE], 0, []],
  ['a row that both holders add', [FEE, BILLED], [FEE, BILLED], 0, ['fees']],
  ['an amount that both subtract', [DEBIT], [DEBIT], 0, ['accounts']],
  ['such an amount in the spelling of an ORM', [QUOTED], [QUOTED], 0, ['accounts']],
  ["a count of tries in the request's own row", [TRIED], [TRIED], 0, ['fees, excused']],
  ['an amount beside such a count', [RAISED], [RAISED], 0, ['fees']],
  ['no column that is only set to itself', [STAMPED], [STAMPED], 0, []],
  ['a call that takes effect twice', [MAIL], [MAIL], 1, ['POST /mail']],
  ['no call that its idempotency key stops', [MAIL], [MAIL], 0, []],
  ['no status that both set', [BILLED], [BILLED], 0, []],
  ['a row although the second status changes nothing', [FEE, BILLED], [FEE], 0, ['fees']],
  ['a log whose work a condition stops', [ATTEMPT, FEE], [ATTEMPT], 0, ['attempts, excused']],
  ['a counter that both move', [COUNT], [COUNT], 0, ['key:total']],
  ['nothing if the second holder writes nothing', [FEE, BILLED], [], 0, []],
])('finds %s', (_, usual, ofSecond, further, names) => {
  const repeated = repeatedWritesIn(
    recorded(...usual),
    { writes: recorded(...usual, ...ofSecond), changes: rowsIn(1 + further) },
    { writes: recorded(...usual), changes: rowsIn(1) },
  );
  expect(repeated.map(({ name, isExcused }) => (isExcused ? `${name}, excused` : name))).toEqual(
    names,
  );
});
