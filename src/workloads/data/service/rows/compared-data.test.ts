import { expect, it } from 'vitest';
import { StateError, stateIn } from './compared-data.ts';
import { jsonChanges, jsonTablesOf } from './json-tables.ts';

it.each([
  ['one value on several lines', '{\n "a": 1\n}\n', { a: 1 }],
  ['a byte order mark', '\uFEFF{"a":1}', { a: 1 }],
  ['a value on each line', '{"a":1}\r\n\r\n{"a":2}\r\n', [{ a: 1 }, { a: 2 }]],
  ['null', 'null', null],
  ['nothing, as for an empty collection', '\n', []],
])('reads the output of --state if it has %s', (_, output, state) => {
  expect(stateIn(output)).toEqual(state);
});

it.each(['secret', '{"a":1}\nsecret', '{"a":"secret"'])(
  'refuses %j without quoting it',
  (output) => {
    expect(() => stateIn(output)).toThrow(StateError);
    expect(() => stateIn(output)).toThrow(/^--state printed something other than JSON$/);
  },
);

it('reads one document from mongoexport as a list, like two', () => {
  expect(stateIn('{"_id":1}\n')).toEqual([{ _id: 1 }]);
});

const changesOf = (before: string, after: string) =>
  jsonChanges(jsonTablesOf(stateIn(before)), jsonTablesOf(stateIn(after)));

it.each([
  ['9007199254740992', '9007199254740993'],
  ['1234567890.123456789', '1234567890.123456788'],
  ['[9007199254740992]', '[9007199254740993]'],
])('sees a change from %s to %s', (before, after) => {
  const [changes] = changesOf(`{"n": ${before}}`, `{"n": ${after}}`);
  expect(changes?.added[0]?.['n']).toContain(after.replaceAll(/[[\]]/g, ''));
});

it.each([
  ['1.10', '1.1'],
  ['100', '1.0e2'],
  ['9007199254740993.00', '9007199254740993'],
  ['0.500000000000000000', '0.5'],
])('sees no change from %s to %s', (before, after) => {
  expect(changesOf(before, after)).toEqual([]);
});
