import { expect, it } from 'vitest';
import { HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { RunState } from '../../history/run-state.ts';
import { isContentionMissing } from './live-contention.ts';

const isMissingAfter = (story: HistoryBuilder): boolean => {
  const run = new RunState();
  for (const [index, event] of story.events.entries()) run.observe(event, index + 1);
  return isContentionMissing(run);
};

it('is missing while one contender alone takes the lock', () => {
  expect(
    isMissingAfter(
      new HistoryBuilder().acquireAndEnter('c1').exitAndRelease('c1').acquireAndEnter('c1'),
    ),
  ).toBe(true);
  expect(
    isMissingAfter(
      new HistoryBuilder().acquireAndEnter('c1').exitAndRelease('c1').acquireAndEnter('c2'),
    ),
  ).toBe(true);
});

it('is there once another asks meanwhile, or was asking before', () => {
  const asksMeanwhile = new HistoryBuilder().acquireAndEnter('c1').refused('c2');
  const askedBefore = new HistoryBuilder();
  askedBefore.invoke('c2', 'acquire');
  for (const story of [asksMeanwhile, askedBefore.acquireAndEnter('c1')]) {
    expect(isMissingAfter(story)).toBe(false);
  }
});

it('does not count a holder that has died', () => {
  expect(isMissingAfter(new HistoryBuilder().acquireAndEnter('c1').death('c1').refused('c2'))).toBe(
    true,
  );
});

it('cannot be missing where nobody tells when the lock is asked for, or nobody enters', () => {
  expect(isMissingAfter(new HistoryBuilder().enter('c1').exit('c1'))).toBe(false);
  expect(isMissingAfter(new HistoryBuilder().acquire('c1').acquire('c2'))).toBe(false);
});
