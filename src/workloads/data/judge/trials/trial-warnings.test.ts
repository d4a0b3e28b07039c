import { expect, it } from 'vitest';
import type { Round } from '../../play/rounds/round.ts';
import { profileOf } from '../../service/service.fixture.ts';
import { failuresIn } from './trial-warnings.ts';

const claim = (reply: object) => ({
  node: 'redis-1',
  shape: 'SET NX',
  traits: { use: 'write' },
  reply,
});

it.for([
  ['503', { refused: true }, 0],
  ['500', { refused: true }, 1],
  ['503', {}, 1],
] as const)('after %s and the answer %j to a claim, warns %i times', ([inShort, reply, count]) => {
  const call = {
    side: 2,
    requestIndex: 0,
    returned: () => ({ reply: { outcome: 'unknown', inShort, steps: [] } }),
    possibleQueries: () => [claim(reply)],
  };
  const round = { made: [call] } as unknown as Round;
  const controls = { failsByHoldAlone: false, samples: [] };
  expect(failuresIn(round, profileOf([]), controls)).toHaveLength(count);
});

it('does not blame the overlap for a failure that the hold alone causes', () => {
  const callOf = (side: number) => ({
    side,
    requestIndex: 0,
    returned: () => ({ reply: { outcome: 'unknown', inShort: '500', steps: [] } }),
    possibleQueries: () => [],
  });
  const made = [callOf(1), callOf(2)];
  const round = { made } as unknown as Round;
  const controls = { failsByHoldAlone: true, samples: [] };
  expect(failuresIn(round, profileOf([]), controls)).toMatchObject([{ failedCall: made[1] }]);
});
