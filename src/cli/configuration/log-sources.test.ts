import { expect, it } from 'vitest';
import { logSourcesIn } from './log-sources.ts';

it('takes one message or a list', () => {
  expect(
    logSourcesIn({
      billing: { kind: 'leader', enter: 'GO {key}', 'exit-if-held': ['STOP', 'HALT'] },
    }),
  ).toEqual([
    { name: 'billing', kind: 'leader', enter: ['GO {key}'], exitIfHeld: ['STOP', 'HALT'] },
  ]);
});

it.each([
  [['billing'], 'sources: not a map of names'],
  [{ billing: { exit: 'STOP' } }, 'sources.billing: it needs enter or holds'],
  [{ billing: { entre: 'GO' } }, 'sources.billing: there is no key "entre"'],
  [{ billing: { enter: { key: '' } } }, 'sources.billing.enter: not a text'],
  [{ billing: { enter: '{key}' } }, 'has no fixed text'],
  [{ billing: { enter: 'GO', kind: 'queue' } }, 'there is no kind "queue"'],
])('refuses %j', (value, message) => {
  expect(() => logSourcesIn(value)).toThrow(message);
});
