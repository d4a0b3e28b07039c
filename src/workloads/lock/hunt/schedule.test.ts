import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { SOUND_LOCKS } from '../../../locks/built-in/catalogue.ts';
import { redlock } from '../../../locks/built-in/redis/redlock.ts';
import type { CustomLock, LockTraits } from '../../../model/custom-lock.ts';
import { faultsOf } from '../../../model/scenario.ts';
import { itForSeeds } from '../../../model/seeds.fixture.ts';
import {
  completeScenario,
  mistakesIn,
} from '../../../run/planning/scenario-file/check-scenario.ts';
import { planStory } from '../../../search/story-runner.ts';
import { workloadOf } from '../../catalogue.ts';
import { customLockDefinition } from '../planning/custom-lock-definition.ts';
import { type HuntProfile, huntProfileOf } from './profile.ts';
import { combinationsIn, combinationsOn, drawSchedule } from './schedule.ts';
import { storyOf } from './schedule-story.ts';
import { writeScenario } from './write-scenario.ts';

const schedulesOn = (profile: HuntProfile, length: number, seed = 'a') =>
  Array.from({ length }, (_, index) => drawSchedule(profile, seed, index));

const program = (name: string, on: CustomLock['on'], traits: Partial<LockTraits> = {}) =>
  customLockDefinition({
    source: { kind: 'program', command: [name] },
    on,
    traits: {
      word: 'orders',
      key: 'orders',
      extends: false,
      sameValue: false,
      fenced: false,
      ...traits,
    },
  });

const LOCKS = [
  ...SOUND_LOCKS.filter(({ stores }) => stores !== 'compare'),
  program('on-sentinel', 'sentinel'),
  program('on-three', 'independent', { servers: 3 }),
  program('job-queue', 'single', { jobDuration: 500, ownTtl: 30_000 }),
  program('advisory-lock', 'postgresql-single', { ownTtl: null }),
  program('on-any-server', 'other', { ownTtl: 3_100 }),
];

describe('drawn schedules', () => {
  const profile = huntProfileOf(redlock, undefined);

  for (const lock of LOCKS) {
    itForSeeds(`fit ${lock.name}`, { quick: 15, full: 100 }, (seeds) => {
      const own = huntProfileOf(lock, undefined);
      for (const schedule of schedulesOn(own, seeds.length)) {
        const { story } = planStory(
          storyOf(schedule, own),
          { workload: workloadOf(lock), topology: own.topology },
          'a',
        );
        expect(faultsOf(story)).toMatchObject(schedule.faults.map(({ fault }) => fault));
      }
    });
  }

  itForSeeds('are read from a file as they were written', { quick: 15, full: 100 }, (seeds) => {
    for (const schedule of schedulesOn(profile, seeds.length)) {
      const scenario = {
        name: 'found',
        sentence: 'One: two.',
        story: 'One.\n# Two.',
        stories: { independent: storyOf(schedule, profile) },
      };
      const written: unknown = parse(writeScenario(scenario, ['Found.']));
      expect(mistakesIn(written)).toEqual([]);
      expect(completeScenario(written)).toEqual({
        ...scenario,
        sources: [],
        broken: [],
        locks: ['redlock'],
      });
    }
  });

  it('depend on the seed alone', () => {
    expect(schedulesOn(profile, 20)).toEqual(schedulesOn(profile, 20));
    expect(schedulesOn(profile, 20)).not.toEqual(schedulesOn(profile, 20, 'b'));
  });

  it('try each fault at each moment before the deck is dealt again', () => {
    const pairsIn = (combinations: Iterable<string>) =>
      new Set([...combinations].map((one) => one.replace(/ \S+$/, '')));
    const all = pairsIn(combinationsOn(profile));
    expect(pairsIn(schedulesOn(profile, all.size).flatMap(combinationsIn))).toEqual(all);
  });

  it('reach all combinations that a hunt counts, and no others', () => {
    expect(new Set(schedulesOn(profile, 4_000).flatMap(combinationsIn))).toEqual(
      combinationsOn(profile),
    );
  });

  it('kill only Redis servers that keep their keys, and take away a majority only for about a lease', () => {
    const hits = schedulesOn(profile, 500).flatMap((schedule) => {
      const { steps, servers } = storyOf(schedule, profile);
      return steps.flatMap((step) =>
        'inject' in step && ['kill', 'pause'].includes(step.inject.kind)
          ? [{ ...step, servers }]
          : [],
      );
    });
    expect(hits.length).toBeGreaterThan(100);
    for (const { inject, servers, for: length } of hits) {
      if (inject.kind === 'kill') expect(servers?.redis).toEqual({ appendonly: 'yes' });
      if (inject['nodes'] === 'all') expect(length).toBeLessThan(2 * profile.ttl);
      else expect(inject['nodes']).toHaveLength(2);
    }
  });
});
