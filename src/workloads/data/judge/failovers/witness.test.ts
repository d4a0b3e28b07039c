import { expect, it } from 'vitest';
import { type PlayedTrial, witnessOf } from './witness.ts';

const claim = (id: number, reply: object | null = {}) => ({
  ...{ id, at: id, line: id, connection: id, by: 'c2', node: 'redis-7', shape: 'SET NX' },
  ...{ keys: ['paid:7'], traits: { use: 'write', verb: 'SET' }, changes: [] },
  ...(reply && { reply }),
});
const ended = (outcome: string, inShort: string, ...queries: object[]) => ({
  reply: { outcome, inShort },
  queries,
});

const kindOf = (differences: object) =>
  witnessOf({
    forgotten: { writes: [claim(1)], blamed: [{ name: 'paid:*' }], isConfirmed: true },
    rehearsed: { changesKeys: true, showsBug: false, reply: '201', decidingKeysMet: ['paid:*'] },
    isReplicated: () => true,
    request: ended('accepted', '201', claim(1)),
    places: [{ shape: 'SET NX', writes: true }],
    successors: ['redis-7'],
    followUp: ended('accepted', '201', claim(2)),
    onSuccessor: [claim(2)],
    hasHarm: false,
    ...differences,
  } as unknown as PlayedTrial).kind;

const UNCONFIRMED = {
  forgotten: { writes: [], blamed: [], isConfirmed: false },
  followUp: undefined,
};
const SHORT_WAIT = { ...claim(2, { replicas: 0 }), shape: 'WAIT', replicas: 1 };

it.for([
  ['a retry that has met the missing key', {}, 'followed-up'],
  ['a retry that failed after its claim', { followUp: ended('unknown', '500', claim(2)) }, 'none'],
  ['a retry that never reached the key', { followUp: ended('accepted', '201') }, 'none'],
  [
    'a claim that was sent again',
    { followUp: ended('refused', '409', claim(2, null), claim(3)) },
    'none',
  ],
  [
    'less harm than in the rehearsal',
    { rehearsed: { showsBug: true, decidingKeysMet: ['paid:*'] } },
    'none',
  ],
  ['a promotion of the replica that did not lag', { laggingReplica: 'redis-8' }, 'none'],
  [
    'a request that waited for the replica in vain',
    { ...UNCONFIRMED, request: ended('unknown', '503', claim(1), SHORT_WAIT) },
    'not-confirmed',
  ],
  [
    'a request that a rate limit refused',
    { ...UNCONFIRMED, request: ended('refused', '429') },
    'none',
  ],
] as const)('finds the witness of %s', ([, differences, kind]) => {
  expect(kindOf(differences)).toBe(kind);
});
