import { expect, it } from 'vitest';
import { noReply } from '../clients/reply.ts';
import { Endings } from './endings.ts';

const call = (queries: string, inShort = '202', requestIndex = 0) => ({
  requestIndex,
  returned: () => ({ reply: { ...noReply(''), inShort } }),
  signatures: () => queries.split(' '),
});

it('knows an ending after two sightings, in whatever order its queries came', () => {
  const endings = new Endings();
  endings.add(call('insert mail'));
  expect(endings.isKnown(call('insert mail'))).toBe(false);
  endings.add(call('mail insert'));
  expect(endings.isKnown(call('insert mail'))).toBe(true);
});

it.each([
  ['a query is still missing', call('insert')],
  ['the reply is another', call('insert mail', '409')],
  ['the request is another', call('insert mail', '202', 1)],
])('does not know it if %s', (_, other) => {
  const endings = new Endings();
  endings.add(call('insert mail'));
  endings.add(call('insert mail'));
  expect(endings.isKnown(other)).toBe(false);
});
