import { expect, it } from 'vitest';
import { idByRoutes, idOfWarning } from '../../../../judge/data/finding-id.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { RunResult } from '../../../../model/verdict.ts';
import { Occurrences } from './occurrences.ts';

const raceOf = (...names: string[]) => ({ names, request: 1 }) as unknown as RaceLine;
const RACE = raceOf('POST /orders/9/pay', 'cancel');
const UNMARKED = idByRoutes('data:race', false, RACE);
const FAILURE = { bug: 'data:race', id: 'race-7f3a', race: RACE, harm: ['orders.state'] };
const SPLIT = { id: 'race-1111', alias: 'race-7f3a' };
const ENTRY = {
  problem: 'race-7f3a',
  title: '',
  in: ['cancel with POST /orders/7/pay'],
  columns: ['Orders.State'],
  reason: '',
  date: '',
};

it.each([
  ['its finding, whatever the id in the path', {}, {}, true],
  ['the same harm, if the test has not found its cause', { id: UNMARKED }, {}, true],
  ['the same harm, if only this test has found its cause', {}, { problem: UNMARKED }, true],
  ['another cause of the same harm', { id: 'race-0000' }, {}, false],
  ['a finding that was split off its own', SPLIT, {}, true],
  ['that finding in another pair', { ...SPLIT, race: raceOf('cancel', 'cancel') }, {}, false],
  ['that finding with other harm', { ...SPLIT, harm: ['orders.sum'] }, {}, false],
  ['its harm by a wider write', SPLIT, { problem: 'race-2222', alias: 'race-7f3a' }, true],
  [
    'its harm, if a time was all that named it',
    {},
    { problem: 'race-2222', alias: 'race-7f3a' },
    true,
  ],
  ['a further column', { harm: ['orders.state', 'orders.sum'] }, {}, false],
  ['another pair', { race: raceOf('cancel', 'cancel') }, {}, false],
  ['the same harm after a fault', { bug: 'data:half-done', id: 'fault-0000' }, {}, false],
  ['a bug where a warning was', { id: UNMARKED }, { harm: 'warning' as const }, false],
])('says whether an entry accepts %s', (_, failure, entry, isAccepted) => {
  const occurrences = new Occurrences({ entries: [{ ...ENTRY, ...entry }], acceptsAll: false });
  expect(occurrences.entryFor({ ...FAILURE, ...failure }) !== undefined).toBe(isAccepted);
});

const staleKeysIn = async (race: RaceLine, family: string) => {
  const label = { id: idOfWarning({ kind: 'keys', needsFault: false, family }, race) };
  const proof = { folder: 'run', checks: [{ findings: [{ notice: { label } }] }] };
  return await new Occurrences().addWarning(
    { id: label.id, text: '', harm: [family] },
    race,
    async () => proof as unknown as RunResult,
  );
};

it('gives a family of stale keys one id in all pairs', async () => {
  const idOf = async (race: RaceLine, family: string) => (await staleKeysIn(race, family))?.id;
  expect(await idOf(RACE, 'key:cart:*')).toBe(await idOf(raceOf('cancel', 'cancel'), 'key:cart:*'));
  expect(await idOf(RACE, 'key:cart:*')).not.toBe(await idOf(RACE, 'key:session:*'));
});
