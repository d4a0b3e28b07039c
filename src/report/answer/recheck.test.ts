import { expect, it } from 'vitest';
import type { TestFacts } from '../../model/stored/test-facts.ts';
import { CANCEL_RACE } from '../breach.fixture.ts';
import { passed, testOf } from '../custom-lock.fixture.ts';
import { answerOf } from './answer.ts';

const PAIRS = ['pay with itself', 'pay with refund'];
const LOST = { id: 'race-1111', level: 'bug', pair: PAIRS[0], columns: ['wallets.sum'] };
const DOUBLED = { ...LOST, id: 'race-2222', columns: ['receipts'] };
const NEW_WARNING = { ...LOST, id: 'race-3333', level: 'warning', columns: [] };
const recordingWith = (pay: number) => ({ working: { pay, refund: 1 }, leftOut: [], pairs: {} });

const answerTo = ({ found = [] as object[], earlier = {}, data = {}, facts = {} }) => {
  const recheck = {
    id: LOST.id,
    occurrences: PAIRS.map((pair) => ({ ...LOST, pair })),
    others: [DOUBLED],
    working: { pay: 2, refund: 1, login: 5 },
    changed: { 'pay with itself': ['wallets.sum', 'wallets.note'] },
    ...earlier,
  };
  const seen = {
    faults: {},
    occurrences: found.map((one) => ({ ...one, breach: CANCEL_RACE, folder: 'run', notes: [] })),
    searched: { race: PAIRS, fault: PAIRS },
    recording: recordingWith(2),
    serial: { changed: { 'pay with itself': ['wallets'] } },
    ...data,
  };
  const all = { recheck, data: seen, ...facts } as unknown as TestFacts;
  const answer = answerOf(testOf([passed('calls-in-turn')], all));
  return `${answer.recheck} ${answer.exitCode}`;
};

const SAME_HARM = { ...DOUBLED, columns: ['receipts', 'wallets.sum'] };

const twice = (before: string[] | undefined, now: string[]) => ({
  earlier: { changedTwice: before && { 'pay with itself': before } },
  data: {
    serial: {
      changed: { 'pay with itself': ['wallets'] },
      changedTwice: { 'pay with itself': now },
    },
  },
});

it.each([
  ['no finding', {}, 'fixed 0'],
  ['a known neighbour', { found: [DOUBLED] }, 'fixed 0'],
  ['that neighbour under another id', { found: [{ ...DOUBLED, id: 'race-9999' }] }, 'fixed 0'],
  ['the finding in one pair', { found: [{ ...LOST, pair: PAIRS[1] }] }, 'remains 1'],
  ['its harm under another id', { found: [{ ...LOST, id: 'race-9999' }] }, 'remains 1'],
  ['the finding, and no more time', { found: [LOST], facts: { isOutOfTime: true } }, 'remains 1'],
  ['other harm', { found: [{ ...LOST, id: 'race-9999', columns: ['fees'] }] }, 'replaced 1'],
  ['a new warning', { found: [NEW_WARNING] }, 'replaced 0'],
  ['a forbidden warning', { found: [NEW_WARNING], facts: { failsOnWarnings: true } }, 'replaced 1'],
  [
    'a warning that stays',
    { found: [NEW_WARNING], earlier: { occurrences: [NEW_WARNING] } },
    'remains 1',
  ],
  ['a neighbour that now has its harm', { found: [SAME_HARM] }, 'undecided 3'],
  [
    'a neighbour that had its harm',
    { found: [DOUBLED], earlier: { others: [SAME_HARM] } },
    'undecided 3',
  ],
  ['no more time', { facts: { isOutOfTime: true } }, 'undecided 3'],
  ['an unfinished scenario', { facts: { unfinished: ['latency'] } }, 'undecided 3'],
  ['an untried pair', { data: { searched: { race: PAIRS.slice(1) } } }, 'undecided 3'],
  ['a write that does nothing', { data: { serial: { changed: {} } } }, 'undecided 3'],
  ['a doubled effect that needs no race any more', twice([], ['wallets.sum']), 'undecided 3'],
  ['a counter that each request moves', twice(['wallets.sum'], ['wallets.sum']), 'fixed 0'],
  ['a log of repeated requests', twice([], ['attempts']), 'fixed 0'],
  ['an earlier test that did not count effects', twice(undefined, ['wallets.sum']), 'fixed 0'],
  ['races that were left out', { data: { leftOut: 4 } }, 'undecided 3'],
  ['a request that no longer works', { data: { recording: recordingWith(1) } }, 'undecided 3'],
])('judges a recheck with %s', (_, setting, expected) => {
  expect(answerTo(setting)).toBe(expected);
});

it.each([
  ['pause', { trials: 2, held: 2 }, false, 'fixed 0'],
  ['pause', { trials: 0, held: 0, skipped: 'the lease is too long' }, false, 'undecided 3'],
  ['failover', { trials: 0, held: 0, skipped: 'there is no replica' }, false, 'undecided 3'],
  ['failover', { trials: 0, held: 0, skipped: 'there is no lock' }, true, 'fixed 0'],
])('needs the trials of a %s: %j', (fault, counts, showsNoLock, expected) => {
  const earlier = { occurrences: [{ ...LOST, fault }] };
  expect(answerTo({ earlier, data: { faults: { [fault]: counts }, showsNoLock } })).toBe(expected);
});
