/**
 * Describes the settings and expectations of a scenario in plain words, for `list` and for
 * docs/reference/scenarios.md.
 */

import { expectationInWords, violationInWords } from '../../judge/verdict/expectation-in-words.ts';
import type { Expectation } from '../../model/expectation.ts';
import { list, plural } from '../../model/phrases.ts';
import {
  type Behaviour,
  type ContenderSettings,
  type Extension,
  restartsFromDisk,
  type Scenario,
  type Servers,
  type Story,
} from '../../model/scenario.ts';
import { type TopologyKind, topologyInWords } from '../../model/topology.ts';
import { randomInWords, stepInWords } from './step-in-words.ts';
import { rangeInWords, timeInWords } from './time-in-words.ts';

const configInWords = (config: Readonly<Record<string, string>>): string =>
  Object.entries(config)
    .map(([name, value]) => `${name} ${value === '' ? '""' : value}`)
    .join(', ');

const extensionInWords = ({ every, onRefusal }: Extension): string =>
  `extends every ${timeInWords(every)}, and ${onRefusal === 'leave' ? 'leaves' : 'works on'} when that is refused`;

const behaviourInWords = (
  name: string,
  { hold, think, retry, attempts, extend, connects, onlySubmits, askers }: Behaviour,
): string =>
  `${name} ${[
    ...(askers ? [`has ${plural(askers, 'asker')}`] : []),
    ...(hold ? [`holds ${rangeInWords(hold)}`] : []),
    ...(think ? [`thinks ${rangeInWords(think)}`] : []),
    ...(retry ? [`retries after ${rangeInWords(retry)}`] : []),
    ...(attempts ? [`makes ${attempts === 1 ? 'one attempt' : `${attempts} attempts`}`] : []),
    ...(extend ? [extensionInWords(extend)] : []),
    ...(connects ? ['connects only when it is let in'] : []),
    ...(onlySubmits ? ['only submits jobs'] : []),
  ].join(', ')}`;

/**
 * Such as `3 instances, ttl 6 s, hold 80 to 160 ms, …`. `hold` is the time in the critical section,
 * and `think` the time between a release and the next attempt.
 */
export const workloadInWords = ({
  contenders,
  resource,
  ttl,
  hold,
  think,
  retry,
  extend,
  roles = {},
  waiting = [],
}: ContenderSettings): string =>
  [
    `${plural(contenders, 'instance')}${resource === undefined ? '' : ` for ${resource}`}, ttl ${timeInWords(ttl)}, hold ${rangeInWords(hold)}, think ${rangeInWords(think)}, retry after ${rangeInWords(retry)}`,
    ...(extend ? [`a holder ${extensionInWords(extend)}`] : []),
    ...Object.entries(roles).map(([name, behaviour]) => behaviourInWords(name, behaviour)),
    ...(waiting.length > 0
      ? [`${list(waiting)} ${waiting.length === 1 ? 'waits' : 'wait'} to be let in`]
      : []),
  ].join('; ');

export const serverSettingsInWords = ({
  independent,
  redis = {},
  nodes = {},
  sentinel = {},
  promoteAfter,
  synchronous,
}: Servers): string =>
  [
    ...(independent === undefined ? [] : [`${independent} independent Redis`]),
    ...(Object.keys(redis).length > 0 ? [`every Redis: ${configInWords(redis)}`] : []),
    ...Object.entries(nodes).map(([name, config]) => `${name}: ${configInWords(config)}`),
    ...(synchronous ? ['the standby is synchronous'] : []),
    ...(promoteAfter === undefined
      ? []
      : [`the replica is promoted after ${timeInWords(promoteAfter)}`]),
    ...(Object.keys(sentinel).length > 0
      ? [
          `sentinels: ${configInWords(Object.fromEntries(Object.entries(sentinel).map(([name, period]) => [name, timeInWords(period)])))}`,
        ]
      : []),
  ].join('; ');

/** What the lock must achieve at the end of the story, such as `2 more grants within 10 s`. */
export const recoveryInWords = ({
  recovery: { grants, within, unhealed },
  steps,
  random,
}: Story): string => {
  const hasFaults = random !== undefined || steps.some((step) => 'inject' in step);
  let when = '';
  if (unhealed) when = ', while the faults last';
  else if (hasFaults) when = ', after all is healed';
  return `${plural(grants, 'more grant')} within ${timeInWords(within)}${when}`;
};

export const storySettingsInWords = ({
  story: { servers, options, workload, inTurn },
  losesAll,
}: DistinctStory): readonly (readonly [name: string, words: string])[] => [
  ['Workload', workloadInWords(workload)],
  ...(servers ? [['Servers', serverSettingsInWords(servers)] as const] : []),
  ...(inTurn ? [['Turns', 'the steps are repeated for each server'] as const] : []),
  ...(losesAll
    ? [['Disk', 'Redis keeps nothing on it, so one that was killed comes back empty'] as const]
    : []),
  ...(options ? [['Options', `${configInWords(options)}, of locks that know them`] as const] : []),
];

export const defaultLocksInWords = ({ locks }: Scenario): string => locks.join(', ') || 'your own';

/** One line for each step. Random faults share a line. */
export const stepsInWords = ({ steps, random }: Story): string[] => [
  ...steps.map(stepInWords),
  ...(random ? [randomInWords(random)] : []),
];

export interface DistinctStory {
  /** Its topologies in words. */
  readonly where: string;
  readonly story: Story;
  /** Whether the story kills a Redis that has no append-only file, and so loses all keys. */
  readonly losesAll: boolean;
}

/** The different stories of a scenario. Topologies with the same story share an entry. */
export const distinctStories = ({ stories }: Scenario): readonly DistinctStory[] => {
  const storiesByActions = new Map<string, { topologies: TopologyKind[]; story: Story }>();
  for (const [topology, story] of Object.entries(stories) as [TopologyKind, Story][]) {
    // Only the settings and steps are compared. What a story expects is listed elsewhere, and what
    // a run must see in order to count (`coverage`) is not shown.
    const { expect: _, expectOf: __, coverage: ___, ...actions } = story;
    const fingerprint = JSON.stringify(actions);
    storiesByActions.getOrInsert(fingerprint, { topologies: [], story }).topologies.push(topology);
  }
  return [...storiesByActions.values()].map(({ topologies, story }) => ({
    where: list(topologies.map(topologyInWords)),
    story,
    losesAll:
      story.servers?.redis?.['appendonly'] !== 'yes' &&
      topologies.some((topology) => restartsFromDisk(topology, story)),
  }));
};

/**
 * The violations that a run must show (`required`), and the violations that may come with them
 * (`allowed`), as in `violated:release, perhaps with …`. Any other expectation keeps its usual
 * words.
 */
export const fullExpectationInWords = (expectation: Expectation): string => {
  const words = expectationInWords(expectation);
  if (
    expectation.kind !== 'violations' ||
    expectation.required.length === 0 ||
    expectation.allowed.length === 0
  ) {
    return words;
  }
  return `${words}, perhaps with ${list(expectation.allowed.map(violationInWords))}`;
};

/**
 * All expectations of a scenario: for each topology, then for kinds of lock, single locks and
 * known-broken locks.
 */
export const expectations = ({
  stories,
  expect = {},
  broken = [],
}: Scenario): readonly (readonly [whose: string, expectation: Expectation])[] => [
  ...Object.entries(stories).flatMap(([topology, story]) => [
    [`any lock on ${topologyInWords(topology)}`, story.expect] as const,
    ...Object.entries(story.expectOf ?? {}).map(
      ([kind, expectation]) =>
        [`a ${kind} lock on ${topologyInWords(topology)}`, expectation] as const,
    ),
  ]),
  ...Object.entries(expect),
  ...broken.map(
    ({ lock, expect: expectation }) => [`${lock} (known to be broken)`, expectation] as const,
  ),
];
