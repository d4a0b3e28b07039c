/**
 * Checks the title, the advice and the marked calls in the proof of each recorded call that has
 * taken effect twice. The pins hold only the verdict and the name of the bug.
 */
import { expect, it } from 'vitest';
import { BREACHES } from '../../src/model/failures.ts';
import { judgeHistory } from './histories.ts';

const CRASH = "a crash after the API's answer repeats the call";
const SEND_KEY = 'Send an idempotency key that is derived from the order';

it.each([
  ['repeated-after-crash', CRASH, SEND_KEY, ['200, takes effect', '200, takes effect again']],
  [
    'repeated-after-lost-answer',
    'a call to the API takes effect twice',
    SEND_KEY,
    ['no reply, the server has carried it out', '200, takes effect again'],
  ],
  [
    'repeated-by-race',
    'races with itself',
    // The history has no experiments on the cause of the race, so there is no remedy.
    '',
    ['200, takes effect', '200, takes effect again'],
  ],
  [
    'with-new-key',
    CRASH,
    'Each try sends a new idempotency key',
    ['200, takes effect', '200, takes effect again, with another key'],
  ],
])('charge-%s is named and marked', async (name, title, advice, outcomes) => {
  const { checks } = await judgeHistory(`custom/charge-${name}`);
  const breach = checks.flatMap(({ findings }) => findings)[0]?.breach;
  if (!breach) throw new Error('the history proves no bug');
  expect(breach.title ?? BREACHES[breach.name].title).toContain(title);
  expect(breach.advice).toContain(advice);
  const charges = breach.proof.filter(({ text }) => text.startsWith('POST '));
  expect(charges.map(({ outcome }) => outcome)).toEqual(outcomes);
});
