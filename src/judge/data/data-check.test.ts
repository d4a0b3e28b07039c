import { expect, it } from 'vitest';
import { Talk } from '../duties/talk.fixture.ts';
import { DataCheck } from './data-check.ts';

const verdictWith = (requestUnderFault: string) => {
  const { run } = new Talk({ work: true })
    .send('c1', 'INCR', '1', undefined, { topic: 'other' })
    .wait(100)
    .during('c1>redis-1', (talk) => talk.send('c2', 'SET NX', 'OK').send('c2', requestUnderFault, '2', undefined, { topic: 'other' }));
  const check = new DataCheck(run);
  check.on.verify?.(
    {
      writer: 'conductor',
      incarnation: 1,
      seq: 1,
      at: 0,
      type: 'verify',
      step: 'end',
      after: 'run',
      invariant: 'sum',
      result: 'holds',
      output: '',
    },
    99,
  );
  return check.conclude(0, []).verdict;
};

it('passes a scenario only if the copies still wrote data under its fault', () => {
  expect([verdictWith('INCR'), verdictWith('GET')]).toEqual(['pass', 'info']);
});
