import { expect, it } from 'vitest';
import { StateError, stateIn } from './compared-data.ts';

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
