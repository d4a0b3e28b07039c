/**
 * The scenarios in which a comparison measures for how long nobody has the lock. Those of the
 * catalogue keep a holder inside to provoke an overlap, which would hide that time. Here each holder
 * leaves as usual, and what is lost stays lost.
 */

import type { FaultSpec } from '../../model/fault-kinds.ts';
import { type Scenario, type Step, type Story, wherever } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { Loss } from '../../report/compare/figures.ts';

/** A lock that stays unusable for this long beyond its lease counts as stuck. */
const PATIENCE: Millis = 15_000;

const PROMOTION: Step = {
  name: 'promotion',
  when: { on: 'previous' },
  await: 'promotion',
  limit: 50_000,
};

const storyOf = (lease: Millis, fault: FaultSpec, ...further: Step[]): Story => ({
  // After the holder's death, two are left to compete.
  workload: {
    contenders: fault.kind === 'kill-contender' ? 3 : 2,
    ttl: lease,
    hold: [40, 80],
    think: [100, 150],
    retry: [80, 120],
  },
  steps: [
    {
      name: 'loss',
      when: { on: 'event', type: 'enter' },
      detain: { gate: 'exit', until: 'done', atMost: Math.round(0.8 * lease) },
      limit: 30_000,
      inject: fault,
    },
    ...further,
  ],
  recovery: { grants: 3, within: lease + PATIENCE, unhealed: true },
  coverage: { faultsMeetLiveLock: false },
  expect: { kind: 'any', why: 'the run only measures' },
});

/** PostgreSQL is left out. It has no automatic failover, so the test would only time itself. */
const onServers = (lease: Millis, kind: 'kill' | 'pause'): Scenario['stories'] => ({
  independent: storyOf(lease, { kind, nodes: 'minority of votes' }),
  ...wherever(['succession'], storyOf(lease, { kind, nodes: 'primary' }, PROMOTION), {
    except: ['postgresql'],
  }),
});

const SCENARIOS_BY_LOSS: Readonly<
  Record<Loss, { name: string; stories(lease: Millis): Scenario['stories'] }>
> = {
  holderDies: {
    name: 'holder-dies',
    stories: (lease) =>
      wherever([], storyOf(lease, { kind: 'kill-contender', contender: 'the holder' })),
  },
  serverDies: { name: 'server-dies', stories: (lease) => onServers(lease, 'kill') },
  serverFreezes: { name: 'server-freezes', stories: (lease) => onServers(lease, 'pause') },
};

export const lossScenario = (loss: Loss, lease: Millis): Scenario => ({
  name: SCENARIOS_BY_LOSS[loss].name,
  sentence: 'Measures for how long nobody has the lock.',
  story: '',
  sources: [],
  locks: [],
  stories: SCENARIOS_BY_LOSS[loss].stories(lease),
});
