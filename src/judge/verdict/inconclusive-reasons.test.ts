import { expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../../history/history-builder.fixture.ts';
import { checkHistory } from '../check-history.ts';

it('remembers a fault that was never proved, also where another of the same name was', async () => {
  const story = new HistoryBuilder()
    .acquireAndEnter('c1')
    .refused('c2')
    .fault('s', 'inject', { detail: 'the first' });
  story.fault('s', 'inject').fault('s', 'proved').fault('s', 'healed').exitAndRelease('c1');
  expect(await checkHistory(bytesOf(story.finish()))).toMatchObject({
    verdict: 'inconclusive',
    doubts: ['The fault of step "s" was never proved: the first.'],
  });
});

it('names a fault that lasted too long where a step was missed after it', async () => {
  const story = new HistoryBuilder({ ttl: 1_000 }).acquireAndEnter('c1').refused('c2');
  const cut = {
    type: 'fault',
    step: 'cut',
    fault: 'cut',
    targets: ['c1>redis-1'],
    nodes: ['redis-1'],
    detail: 'cut c1',
  } as const;
  story
    .line('nemesis', { ...cut, phase: 'inject', meantFor: 100 })
    .line('nemesis', { ...cut, phase: 'proved' })
    .wait(800);
  story
    .line('nemesis', { ...cut, phase: 'healed' })
    .exitAndRelease('c1')
    .turn('c2');
  story.line('nemesis', {
    type: 'milestone',
    step: 'leaves',
    what: 'missed',
    detail: 'it did not come',
  });
  expect(await checkHistory(bytesOf(story.finish()))).toMatchObject({
    verdict: 'inconclusive',
    doubts: [
      '"cut c1" was to last 100 ms and lasted 802 ms on this machine, too long for a lock that ends after 1.0 s of silence.',
      'The scenario could not go on: it did not come.',
    ],
  });
});

it('names a missed step only to the author of the scenario', async () => {
  const story = new HistoryBuilder({ isOwnScenario: true }).turn('c1').turn('c2');
  story.line('nemesis', { type: 'milestone', step: 'go', what: 'missed', detail: 'it was late' });
  expect((await checkHistory(bytesOf(story.finish()))).doubts).toContain('Step "go": it was late.');
});
