import { expect, it } from 'vitest';
import type { Application } from '../../../model/application.ts';
import { askedBy } from '../../../model/asked-by.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { checkStoredScenario } from '../../../run/planning/scenario-file/check-scenario.ts';
import { APPLICATION_STORIES } from './application-stories.ts';
import { slowInstanceScenarios } from './slow-instance.ts';

const QUEUE: Application = {
  callsWork: true,
  lease: 5_000,
  takeover: { kind: 'after', delay: 5_000 },
  takeoverLimit: 65_000,
  renews: true,
  interval: 500,
  longestHold: Number.POSITIVE_INFINITY,
  isLeader: false,
  handsOver: true,
  period: undefined,
};

const storiesOf = (application: Application, on: TopologyKind) =>
  Object.entries(APPLICATION_STORIES).flatMap(([name, tell]) => {
    const story = tell(application, on);
    return story && 'steps' in story ? [{ name, story }] : [];
  });

const questionsOf = (application: Application, on: TopologyKind): Set<string> =>
  new Set(
    // An eviction is played only on request.
    storiesOf(application, on)
      .filter(({ name }) => name !== 'eviction')
      .flatMap(({ story }) =>
        [askedBy(story, on) ?? []].flat().flatMap((one) => (one.mild ? [] : one.question)),
      ),
  );

it.each(['sentinel', 'postgresql', 'etcd', 'independent'] as const)(
  'asks all ten questions on %s',
  (on) => {
    expect(questionsOf(QUEUE, on).size).toBe(10);
  },
);

const SCHEDULED: Application = {
  ...QUEUE,
  lease: undefined,
  renews: false,
  interval: 60_000,
  period: 60_000,
};
const FREQUENT: Application = { ...SCHEDULED, interval: 2_000, period: 2_000 };

it.each(['sentinel', 'postgresql'] as const)(
  'asks a scheduled job all ten questions on %s',
  (on) => {
    expect(questionsOf(SCHEDULED, on).size).toBe(10);
    expect(questionsOf(FREQUENT, on).size).toBe(10);
  },
);

it("asks for a failover on the user's own servers", () => {
  expect(questionsOf(QUEUE, 'other')).toContain('failover');
});

it('asks a lock without a lease all but one', () => {
  expect(
    questionsOf(
      { ...QUEUE, lease: undefined, takeover: { kind: 'after', delay: 200 } },
      'postgresql',
    ).size,
  ).toBe(9);
});

it('keeps the server of a queue down for longer than its clients retry', () => {
  const outageOf = (application: Application) =>
    storiesOf(application, 'single').find(({ name }) => name === 'idle-restart')?.story;
  expect(outageOf({ ...QUEUE, jobs: {} })?.steps.at(-1)).toMatchObject({
    when: { plus: 13_000 },
    heal: ['restart'],
  });
  expect([QUEUE, { ...QUEUE, jobs: {}, worksOnce: true as const }].map(outageOf)).toEqual([
    undefined,
    undefined,
  ]);
});

it('lets the slow instance of a frequent job go on within its period', () => {
  const [scenario] = slowInstanceScenarios({
    ...FREQUENT,
    approach: [{ shape: 'SET NX', count: 1 }],
  });
  const story = scenario?.storyOn('single');
  expect(story?.steps.find(({ name }) => name === 'late')?.when).toMatchObject({ plus: 667 });
});

it('writes stories that a replay can read', () => {
  const variants = [
    QUEUE,
    SCHEDULED,
    FREQUENT,
    { ...QUEUE, worksOnce: true as const },
    { ...QUEUE, renews: false, takeover: { kind: 'never' } as const },
  ];
  for (const { name, story } of variants.flatMap((application) =>
    storiesOf(application, 'sentinel'),
  )) {
    const stored = JSON.parse(
      JSON.stringify({
        name,
        sentence: name,
        story: name,
        sources: [],
        locks: ['app'],
        stories: { sentinel: story },
      }),
    );
    expect(checkStoredScenario(stored, 'run.json').stories.sentinel?.steps).toEqual(story.steps);
  }
});

it('never keeps a holder past a lease that is not renewed, unless that is the test', () => {
  const kept = storiesOf({ ...QUEUE, renews: false }, 'single').filter(
    ({ story }) => (story.steps.findLast(({ detain }) => detain)?.detain?.atMost ?? 0) > 4_000,
  );
  expect(kept.map(({ name }) => name)).toEqual([
    'long-work',
    'kill-holder',
    'pause-holder',
    'cut-off-holder',
    'deploy-timeout',
    'work-fails',
  ]);
});

it('does not take a timeout of the client for a pass of long work', () => {
  expect(
    APPLICATION_STORIES['long-work']?.({ ...QUEUE, hangsUpAfter: 3_000 }, 'single'),
  ).toMatchObject({
    why: expect.stringMatching(/gives up its call .* after 3.0 s/),
  });
});

const lateRenewalsOf = (application: Application, on: TopologyKind) =>
  storiesOf(application, on).flatMap(({ name, story }) =>
    story.steps.some((step) => step.name === 'late-renewal') ? name : [],
  );

it('lets the rival ask before the holder renews, where the servers lose the lock', () => {
  expect(lateRenewalsOf(QUEUE, 'sentinel')).toEqual([
    'crash-restart',
    'failover',
    'eviction',
    'clock-jump',
  ]);
  expect(lateRenewalsOf(QUEUE, 'postgresql')).toEqual(['failover', 'clock-jump']);
  expect([...lateRenewalsOf(QUEUE, 'etcd'), ...lateRenewalsOf(QUEUE, 'other')]).toEqual([]);
});

it.each(['kill-holder', 'pause-holder', 'cut-off-holder'])(
  'hits both instances of a frequent job in %s, since either may schedule it',
  (name) => {
    const stepsOf = (application: Application) =>
      storiesOf(application, 'single').find((one) => one.name === name)?.story.steps;
    expect(
      [FREQUENT, SCHEDULED].map((one) => stepsOf(one)?.filter((step) => 'inject' in step).length),
    ).toEqual([2, 1]);
  },
);

it('excuses no repeated job with a restart of servers that keep their locks', () => {
  expect(APPLICATION_STORIES['crash-restart']?.(SCHEDULED, 'etcd')).toMatchObject({
    expect: { required: [], allowed: [] },
  });
});

it('holds a renewal back for most of a lease, and for longer only if the lock is lost for certain', () => {
  const cutIn = (scenario: string) =>
    storiesOf(QUEUE, 'single').find(({ name }) => name === scenario)?.story.steps[0];
  expect(cutIn('clock-jump')).toMatchObject({ name: 'late-renewal', for: 3_333 });
  expect(cutIn('crash-restart')).not.toHaveProperty('for');
});
