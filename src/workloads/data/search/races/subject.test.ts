import { expect, it } from 'vitest';
import type { Exchange } from '../../../../history/traffic.ts';
import type { Result } from '../../judge/serial/comparison.ts';
import { fieldsUpdatedBy } from '../../judge/serial/updated-fields.ts';
import { NOW } from '../../learn/facts/readings.ts';
import { subjectOf } from './subject.ts';

const writeOf = (verb: string, sets?: string[], keys?: string[]) =>
  ({
    traits: { verb, use: verb === 'SELECT' ? 'read' : 'write', target: 'users', sets },
    keys,
  }) as unknown as Exchange;

const subjectAfter = (values: object, write = writeOf('UPDATE'), table = 'users') => {
  const before = { 'value->credit': '0', 'value->name': 'Ann' };
  const times = new Map(
    Object.entries(values).flatMap(([column, value]) => (value === NOW ? [[column, 'first']] : [])),
  );
  const samples = [
    { calls: [{ side: 1 }], changes: [{ table, kind: 'changed', values: { other: '1' } }] },
    { calls: [{ side: 2 }], changes: [{ table, kind: 'changed', values, before, times }] },
  ] as unknown as Result[];
  return subjectOf({ write, harm: ['replies'], updated: fieldsUpdatedBy(2, samples) });
};

it('goes by the columns that this write changes, however it is written', () => {
  const subjects = [
    subjectAfter({ credit: '5' }),
    subjectAfter({ credit: '9', updated_at: NOW }),
    subjectAfter({ credit: '5' }, writeOf('UPDATE', ['credit', 'name'])),
    subjectAfter({ credit: '5', name: 'Bo' }, writeOf('UPDATE', ['credit'])),
    subjectOf({ write: writeOf('UPDATE', ['credit']), harm: [], updated: undefined }),
  ];
  // Baselines depend on it, so it must never change.
  expect(new Set(subjects)).toEqual(new Set(['9453a3bb']));
});

it('tells apart columns, times, and the members of a hash', () => {
  const inHash = (member: string) =>
    subjectAfter(
      { [`value->${member}`]: '1' },
      writeOf('HSET', undefined, ['user:7']),
      'key:user:*',
    );
  expect(subjectAfter({ credit: '5' })).not.toBe(subjectAfter({ name: 'Bo' }));
  expect(subjectAfter({ paid_at: NOW })).not.toBe(subjectAfter({ left_at: NOW }));
  expect(inHash('credit')).not.toBe(inHash('name'));
  expect(inHash('new')).not.toBe(inHash('newer'));
  expect(subjectAfter({ 'cart->tea': '1' })).toBe(subjectAfter({ 'cart->coffee': '1' }));
});

it('tells an insert of wrong values from an insert too many, which keeps its former id', () => {
  const ofHarm = (...harm: string[]) => subjectOf({ write: writeOf('INSERT'), harm, updated: [] });
  expect(ofHarm('users', 'users.number')).toBeUndefined();
  expect(ofHarm('users.number')).toBeDefined();
});

it('goes by the harm if no write is marked, and by the updates if only the replies differ', () => {
  const read = writeOf('SELECT');
  const subjectWith = (name: string, ...harm: string[]) => {
    const updated = [{ name, member: '', isNew: false, isTime: false }];
    return subjectOf({ read, write: read, harm, timestamps: ['users.seen'], updated });
  };
  expect(subjectWith('users.a', 'users.c', 'users.seen')).toBe(subjectWith('users.b', 'users.c'));
  expect(subjectWith('users.a', 'users.c')).not.toBe(subjectWith('users.a', 'users.d'));
  expect(subjectWith('users.a', 'replies')).not.toBe(subjectWith('users.b', 'replies'));
});
