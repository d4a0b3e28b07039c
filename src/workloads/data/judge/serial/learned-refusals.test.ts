import { expect, it } from 'vitest';
import { type HttpAnswer, looksOf } from '../../service/clients/reply.ts';
import type { ObservedCall } from '../../service/rows/observation.ts';
import { refusalsLearnedFrom } from './learned-refusals.ts';

const callOf = (answer: Partial<HttpAnswer>, ...tables: string[]): ObservedCall => ({
  side: 1,
  instance: 'c1',
  outcome: 'accepted',
  inShort: '',
  steps: [],
  reads: [],
  looks: looksOf({ status: answer.location ? 302 : 200, body: '', ...answer }),
  writes: tables.map((table) => ({ shape: table, table })),
});
const page = (text: string) => ({ body: `<p>${text}</p>` });

const learnedFrom = (first: ObservedCall, second: ObservedCall) =>
  refusalsLearnedFrom(
    [[first], [first, second], [first], [first, second]].map((calls) => ({ calls, changes: [] })),
    true,
  );

it.for([
  [
    'another redirect',
    callOf({ location: '/orders/7' }, 'orders', 'sessions'),
    callOf({ location: '/cart' }, 'sessions'),
    'refused',
  ],
  [
    'a page with an error',
    callOf(page('Shop'), 'orders'),
    callOf(page('Shop: sold out')),
    'refused',
  ],
  ['the same page', callOf(page('1 like'), 'likes'), callOf(page('1 like')), 'accepted'],
  [
    'a missing cookie',
    callOf({ location: '/', cookies: ['session'] }, 'sessions'),
    callOf({ location: '/' }),
    'accepted',
  ],
  [
    'other words after fewer writes',
    callOf(page('1 item'), 'carts', 'lines'),
    callOf(page('2 items'), 'lines'),
    'accepted',
  ],
  [
    'other JSON',
    callOf({ body: '{"new":true}' }, 'tags'),
    callOf({ body: '{"new":false}' }),
    'accepted',
  ],
] as const)('judges a second request with %s', ([, first, second, outcome]) => {
  expect([first, second].map(learnedFrom(first, second).inTurn)).toMatchObject([
    { outcome: 'accepted' },
    { outcome },
  ]);
});

it('believes a refusal that comes only in a race, but not a success without its write', () => {
  const saved = { body: '{"ok":true,"draft":false}' };
  const { atOnce } = learnedFrom(callOf(saved, 'pages'), callOf(saved, 'pages'));
  const outcomeOf = (call: ObservedCall) => atOnce(call, 0, [call]).outcome;
  expect(outcomeOf(callOf({ body: '{"ok":false,"draft":true}' }))).toBe('unknown');
  expect(outcomeOf(callOf({ ...saved, cookies: ['flash'] }))).toBe('unknown');
  expect(outcomeOf(callOf(saved))).toBe('accepted');
  expect(outcomeOf(callOf({ body: 'other' }, 'pages'))).toBe('accepted');
});
