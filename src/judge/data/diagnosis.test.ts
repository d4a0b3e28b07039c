import { expect, it } from 'vitest';
import { CREATED, DELETED, Talk } from '../duties/talk.fixture.ts';
import { diagnosisOf } from './diagnosis.ts';
import { interleavingOf, type Race } from './interleaving.ts';

const SET = 'SET NX';
const UPDATE = 'UPDATE hotels 84a7ed';

/** c1's UPDATE is held back, and the rival gets the lock after it has ended in the given way. */
const diagnose = (rival: string, ending: 'expired' | 'deleted') => {
  const talk = new Talk({ work: true });
  const book = (by: string, reply: string | undefined): Talk =>
    talk
      .send(by, SET, 'OK', CREATED, { text: 'SET lock:orders' })
      .wait(1)
      .send(by, UPDATE, reply, undefined, { node: 'data' });
  book('c1', undefined).wait(1_000).change({ what: ending });
  book(rival, 'UPDATE 1').send(rival, 'DEL', '1', DELETED).wait(1);
  const releasedAt = talk.now;
  const lateReply = { by: 'c1', node: 'data', connection: 1, request: 2, text: 'UPDATE 1' };
  const { run, now } = talk.wait(1).line('tap', { type: 'reply', ...lateReply });
  const race: Race = {
    type: 'race',
    step: 'race',
    fault: 'race',
    request: 2,
    first: 'c1',
    rival,
    from: 0,
    releasedAt,
    at: now,
    isComplete: true,
    cause: 'unknown',
  };
  return diagnosisOf(race, interleavingOf(race, run, undefined), run, []);
};

it.each([
  ['c2', /^c1 lost .* at UPDATE .*, c2 got the same request, and c1 went on\.$/],
  ['c1', /^c1 lost .* at UPDATE .*, got the same request meanwhile, and went on with the first/],
])('blames a lease that ends during a race, if the rival is %s', (rival, happened) => {
  expect(diagnose(rival, 'expired')).toMatchObject({
    name: 'data:stale-holder',
    happened: expect.stringMatching(happened),
  });
});

it.each(['c2', 'c1'])('blames no lease that has not expired, if the rival is %s', (rival) => {
  expect(diagnose(rival, 'deleted').name).toBe('data:race');
});
