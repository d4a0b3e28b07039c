import { expect, it } from 'vitest';
import { askedBy } from './asked-by.ts';
import { holds } from './expectation.ts';
import type { FaultSpec, Step, Story } from './scenario.ts';

const enter = { on: 'event', type: 'enter', by: 'c1' } as const;
const detain = { gate: 'exit', until: 'another-exit', atMost: 9_000 } as const;
const inject = (fault: FaultSpec, more: Partial<Step> & { for?: number } = {}): Step => ({
  name: 'fault',
  when: enter,
  inject: fault,
  ...more,
});
const heal = (plus: number | 'ttl'): Step => ({
  name: 'end',
  when: { on: 'previous', plus },
  heal: ['fault'],
});
const KILL = { kind: 'kill-contender', contender: 'c1' } as const;
const STOP = { kind: 'stop-contender', contender: 'c1' } as const;
const CUT = { kind: 'cut', nodes: 'all', from: 'c1' } as const;

const storyOf = (steps: readonly Step[], hold = 10): Story => ({
  workload: { contenders: 2, ttl: 1_000, hold: [hold, hold], think: [1, 1], retry: [1, 1] },
  steps,
  recovery: { grants: 1, within: 1_000 },
  coverage: { faultsMeetLiveLock: true },
  expect: holds('a test'),
});

it.each<[string, string | undefined, Story]>([
  ['short work', undefined, storyOf([])],
  ['long work', 'long-work', storyOf([], 2_000)],
  ['a killed holder', 'holder-dies', storyOf([inject(KILL)])],
  [
    'whichever holder',
    'holder-dies',
    storyOf([
      inject({ ...KILL, contender: 'the holder' }, { when: { on: 'event', type: 'enter' } }),
    ]),
  ],
  ['a killed waiter', undefined, storyOf([inject({ ...KILL, contender: 'c2' })])],
  [
    'a former holder',
    undefined,
    storyOf([
      { name: 'in', when: enter, let: [] },
      inject(KILL, { when: { ...enter, type: 'exit' } }),
    ]),
  ],
  ['a long pause', 'holder-paused', storyOf([inject(STOP), heal('ttl')])],
  ['a short pause', 'mild holder-paused', storyOf([inject(STOP), heal(100)])],
  ['a cut while the holder works', 'holder-cut-off', storyOf([inject(CUT, { detain })])],
  ['a short cut', 'mild holder-cut-off', storyOf([inject(CUT, { detain, for: 100 })])],
  ['a cut that meets only the release', 'slow-request', storyOf([inject(CUT)])],
  ['a restart', 'server-restart', storyOf([inject({ kind: 'kill', nodes: 'all' }), heal(0)])],
  ['a dead replica', 'mild failover', storyOf([inject({ kind: 'kill', nodes: 'a replica' })])],
  [
    'a promotion',
    'failover',
    storyOf([
      inject({ kind: 'kill', nodes: 'primary' }),
      { name: 'new', when: { on: 'previous' }, await: 'promotion' },
    ]),
  ],
  [
    'a clock behind a cut',
    'clock-jump',
    storyOf([inject(CUT), inject({ kind: 'step-clock', nodes: 'all' }, { name: 'clock' })]),
  ],
])('%s asks %s', (_, words, story) => {
  const asked = askedBy(story, 'sentinel');
  expect(asked && `${asked.mild ? 'mild ' : ''}${asked.question}`).toBe(words);
});
