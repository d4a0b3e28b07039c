import { expect, it } from 'vitest';
import { missedInWords, missedRecovery, RECOVERY } from './recovery.ts';

const line = (detail: string, step = RECOVERY) =>
  missedRecovery({ type: 'milestone', step, what: 'missed', detail });

it('reads what was written', () => {
  const missed = { seen: 1, wanted: 25, within: 2_500 };
  expect(line(`${missedInWords(missed)} while the faults last`)).toEqual(missed);
  expect(line('0 of 2 grants within 5000 ms after everything was healed')).toEqual({
    seen: 0,
    wanted: 2,
    within: 5_000,
  });
});

it('takes no step of the story for it', () => {
  expect(line(missedInWords({ seen: 0, wanted: 2, within: 5_000 }), 'turns')).toBeUndefined();
  expect(line('the moment of step "recovery" did not come within 10000 ms')).toBeUndefined();
  expect(
    missedRecovery({
      type: 'milestone',
      step: RECOVERY,
      what: 'recovered',
      detail: '2 of 2 grants',
    }),
  ).toBeUndefined();
});
