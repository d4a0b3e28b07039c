import { expect, it } from 'vitest';
import { askedBy, askedByTrial } from './asked-by.ts';
import { holds } from './expectation.ts';
import type { FaultSpec, Step, Story } from './scenario.ts';
import type { Trial } from './trial.ts';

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

const trials = (...all: Trial[]): Story =>
  storyOf(all.map((trial, at) => ({ name: `t${at}`, when: { on: 'previous' }, trial })));
const LOST_REPLY = { phase: 'acquiring', fault: 'close-after' } as const;

it.each<[Trial, string | undefined]>([
  [{ phase: 'acquiring', fault: KILL }, 'holder-dies'],
  [{ phase: 'holding', probe: 'takeover' }, 'holder-dies'],
  [{ phase: 'holding', probe: 'health' }, 'long-work'],
  [{ phase: 'holding', lasts: 8_000 }, 'long-work'],
  [{ phase: 'holding', fault: STOP }, 'holder-paused'],
  [{ phase: 'waiting', fault: { kind: 'refuse', nodes: 'all' } }, 'holder-cut-off'],
  [{ phase: 'waiting', fault: { kind: 'kill', nodes: 'all' } }, 'server-restart'],
  [{ phase: 'acquiring', fault: { kind: 'cut-replication' } }, 'failover'],
  [{ phase: 'holding', fault: { kind: 'step-clock', nodes: 'all' } }, 'clock-jump'],
  [{ phase: 'waiting', fault: KILL }, undefined],
  [{ phase: 'holding', probe: 'names' }, undefined],
])('the trial %j asks %s', (trial, question) => {
  expect(askedByTrial(trial)?.question).toBe(question);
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
  [
    'a kill once the key is set',
    'mild holder-dies',
    storyOf([inject(KILL, { when: { on: 'key', nodes: 'all', state: 'present' } })]),
  ],
  ['trials of one kind', 'mild slow-request', trials({ phase: 'holding' }, LOST_REPLY)],
  ['mixed trials', undefined, trials(LOST_REPLY, { phase: 'holding', fault: KILL })],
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
