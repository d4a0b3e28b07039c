/**
 * Works out which question a story or a trial answers, such as "What if the holder dies?".
 *
 * A story's question follows from the effects of its faults and from whom they hit, so a new
 * scenario needs no entry here. For example, a story that kills a contender inside the critical
 * section asks `holder-dies`.
 */

import { DATA_FAULTS } from './data.ts';
import { effectsOf, type FaultEffects, type FaultSpec } from './fault-kinds.ts';
import type { Asked, QuestionId } from './question.ts';
import {
  dataTrialsIn,
  faultsOf,
  hasTrials,
  isLongWork,
  longestHold,
  type Scenario,
  type Step,
  type Story,
} from './scenario.ts';
import { ARRANGEMENTS, TOPOLOGY_KINDS, type TopologyKind } from './topology.ts';
import type { Trial } from './trial.ts';

/** The fault of one step, with the facts that the rules need. */
interface Injection {
  readonly fault: FaultSpec;
  readonly effects: FaultEffects;
  /** The fault hits a contender that is in the critical section. */
  readonly hitsHolder: boolean;
  /** The fault comes as soon as the lock's key is set, which may be before its owner enters. */
  readonly followsGrant: boolean;
  /** The fault hits all contenders but the holder. */
  readonly hitsWaiters: boolean;
  /**
   * The holder that it hits stays inside even without the fault, because the story keeps it there
   * or its work is long.
   */
  readonly holderStays: boolean;
  /** The story heals the fault before a lease can end. */
  readonly isBrief: boolean;
  /** The story itself heals the fault. Other faults last until the story is over. */
  readonly isHealed: boolean;
}

const awaits = ({ when }: Step, type: 'enter' | 'exit'): boolean =>
  when.on === 'event' && when.type === type;
const contenderOf = ({ when }: Step): string | undefined =>
  when.on === 'event' ? when.by : undefined;

/**
 * The steps whose contender is still in the critical section: they waited for its `enter`, and no
 * later step has waited for its `exit`, or for anybody's.
 */
const stepsWithOpenHold = (steps: readonly Step[]): Step[] =>
  steps.filter((step, at) => {
    const ends = (later: Step): boolean =>
      awaits(later, 'exit') &&
      (contenderOf(later) === undefined || contenderOf(later) === contenderOf(step));
    return awaits(step, 'enter') && !steps.slice(at + 1).some(ends);
  });

/**
 * How long these steps take. A step `on: 'previous'` begins `plus` milliseconds after the step
 * before it. Any other wait, or one that depends on the lease, counts as infinite.
 */
const durationOfSteps = (steps: readonly Step[]): number =>
  steps.reduce(
    (sum, { when }) =>
      sum +
      (when.on === 'previous' && typeof when.plus !== 'string'
        ? (when.plus ?? 0)
        : Number.POSITIVE_INFINITY),
    0,
  );

const injectionsOf = (story: Story): Injection[] =>
  story.steps.flatMap((step, at, steps) => {
    if (!('inject' in step)) return [];
    const { inject: fault } = step;
    // Faults of a process name it in `contender`, and faults of the network in `from`.
    const targets: unknown[] = [fault['contender'] ?? fault['from'] ?? []].flat();
    const enterStep = stepsWithOpenHold(steps.slice(0, at + 1)).find(
      (opened) => targets.includes('the holder') || targets.includes(contenderOf(opened)),
    );
    const healedAt = steps.findIndex((later) => 'heal' in later && later.heal.includes(step.name));
    // A fault ends after the time in `for`, or when a later step heals it by name.
    const length =
      step.for ?? (healedAt < 0 ? undefined : durationOfSteps(steps.slice(at + 1, healedAt + 1)));
    // `detain` keeps the holder inside. With `until: 'done'`, it does so only until its step is
    // over.
    const isDetainedBeyondStep = (enterStep?.detain?.until ?? 'done') !== 'done';
    return {
      fault,
      effects: effectsOf(fault.kind),
      hitsHolder: enterStep !== undefined,
      followsGrant: step.when.on === 'key' && step.when.state === 'present',
      hitsWaiters: targets.includes('its rivals'),
      holderStays: isDetainedBeyondStep || longestHold(story) > story.workload.ttl,
      isBrief: typeof length === 'number' && length < story.workload.ttl,
      isHealed: length !== undefined,
    };
  });

const hitsMostServers = ({ fault }: Injection): boolean =>
  fault['nodes'] === 'all' || fault['nodes'] === 'majority';

/**
 * Whether a fault asks the rule's question in its `full` form, or in a `mild` one whose pass would
 * prove too little. Undefined if the fault does not fit the rule.
 */
type Rule = (
  injection: Injection,
  story: Story,
  topology: TopologyKind,
) => 'full' | 'mild' | undefined;

const strength = (isFull: boolean | undefined) => (isFull ? 'full' : 'mild');

/** Whether the story waits for a new primary, or (`inTurn`) repeats its faults on every server. */
const replacesPrimary = ({ steps, inTurn }: Story): boolean =>
  inTurn === true || steps.some((step) => 'await' in step && step.await === 'promotion');

/**
 * Pairs of a question and its rule. A rule without a question marks stories that ask none. The
 * first rule that fits any fault of the story decides. The order matters, because stories use the
 * faults of later rules to prepare for those of earlier ones.
 */
const RULES: readonly (readonly [QuestionId | undefined, Rule])[] = [
  ['eviction', ({ effects }) => effects.evictsKeys && 'full'],
  // A jump of a server's clock is the full test. A jump of a contender's clock alone is mild.
  [
    'clock-jump',
    ({ effects }) =>
      effects.movesNodeClock || effects.movesContenderClock
        ? strength(effects.movesNodeClock)
        : undefined,
  ],
  [
    'failover',
    ({ effects }, story) => (effects.deposesPrimary && replacesPrimary(story) ? 'full' : undefined),
  ],
  // Independent servers, of which a majority `grants` the lock, have no primary. Their failover is
  // that a minority stays down, and the others go on granting. `losesKeys` marks a kill, after
  // which a server has only what is on its disk.
  [
    'failover',
    ({ fault, effects, isBrief }, _, topology) =>
      ARRANGEMENTS[topology].grants !== 'one' &&
      effects.losesKeys &&
      String(fault['nodes']).startsWith('minority') &&
      !isBrief
        ? 'full'
        : undefined,
  ],
  // A restart is fully tested only if the server comes back, and was killed while the lock was
  // held.
  [
    'server-restart',
    (injection, { coverage }) =>
      injection.effects.losesKeys && (injection.isHealed || hitsMostServers(injection))
        ? strength(injection.isHealed && coverage.faultsMeetLiveLock !== false)
        : undefined,
  ],
  // Some servers stop or hand over, but the story does not wait for a new primary.
  [
    'failover',
    (injection) =>
      (injection.effects.stopsNode || injection.effects.handsOver) && !hitsMostServers(injection)
        ? 'mild'
        : undefined,
  ],
  // No question covers a fault of the waiters, even if the story then kills the holder.
  [undefined, ({ hitsWaiters }) => (hitsWaiters ? 'full' : undefined)],
  // A deploy sends SIGTERM.
  ['deploy', ({ effects }) => effects.terminates && 'full'],
  ['work-fails', ({ effects }) => effects.failsWork && 'full'],
  [
    'holder-dies',
    ({ effects, hitsHolder, followsGrant }) =>
      effects.killsContender && (hitsHolder || followsGrant) ? strength(hitsHolder) : undefined,
  ],
  // No question covers the death of a waiter.
  [undefined, ({ effects }) => (effects.killsContender ? 'full' : undefined)],
  [
    'holder-paused',
    ({ effects, hitsHolder, isBrief }) =>
      effects.hitsContender && effects.stallsHolder && hitsHolder ? strength(!isBrief) : undefined,
  ],
  // Lost queries cut a holder off only if it stays inside. Otherwise the next rule takes them.
  [
    'holder-cut-off',
    ({ effects, hitsHolder, holderStays, isBrief }) =>
      effects.losesQueries && hitsHolder && holderStays ? strength(!isBrief) : undefined,
  ],
  [
    'slow-request',
    ({ effects }) => (effects.losesQueries || effects.holdsReplies ? 'full' : undefined),
  ],
  // These faults only delay queries, and lose none.
  [
    'slow-request',
    ({ effects }) =>
      effects.delaysLinks || effects.silencesNode || effects.slowsApproach ? 'mild' : undefined,
  ],
];

/**
 * The question that the story asks. Undefined if it asks none, or if it has a series of unrelated
 * faults, since a failure could then belong to any of them.
 */
export const askedBy = (story: Story, topology: TopologyKind): Asked | undefined => {
  // Such a story judges no lock, and belongs to the situation `recovery`.
  if (story.recovery.failover) return undefined;
  // A story with a single trial of the data asks the first of the questions that `DATA_FAULTS`
  // lists for its fault. The trials `learn` and `race` inject no fault, and ask none.
  const [dataTrial, ...furtherTrials] = dataTrialsIn(story);
  const [dataQuestion] =
    dataTrial && dataTrial.fault !== 'learn' && furtherTrials.length === 0
      ? DATA_FAULTS[dataTrial.fault]
      : [];
  const worker = dataTrial?.at?.worker;
  if (dataQuestion) return { question: dataQuestion, mild: true, ...(worker && { worker }) };
  if (story.random) return undefined;
  if (hasTrials(story)) return askedByAllTrials(story);
  if (faultsOf(story).length === 0) {
    return isLongWork(story) ? { question: 'long-work' } : undefined;
  }
  const injections = injectionsOf(story);
  for (const [question, rule] of RULES) {
    const strengths = injections.flatMap((injection) => rule(injection, story, topology) ?? []);
    if (strengths.length > 0) {
      return question && { question, ...(!strengths.includes('full') && { mild: true }) };
    }
  }
  return undefined;
};

/** The question of the scenario's first story that asks one. */
export const askedByScenario = ({ stories }: Scenario): Asked | undefined =>
  TOPOLOGY_KINDS.flatMap(
    (topology) => (stories[topology] && askedBy(stories[topology], topology)) ?? [],
  )[0];

/**
 * The situation that all trials of a scenario test, or undefined if they differ. A trial without a
 * fault, a probe or a long hold tests no situation, so it is left out.
 */
const askedByAllTrials = ({ steps }: Story): Asked | undefined => {
  if (steps.some((step) => 'inject' in step || ('trial' in step && step.trial.data)))
    return undefined;
  const [first, ...others] = steps
    .flatMap((step) => ('trial' in step ? step.trial : []))
    .filter(({ fault, probe, lasts }) => (fault ?? probe ?? lasts) !== undefined)
    .map(askedByTrial);
  return others.every((other) => other?.question === first?.question) ? first : undefined;
};

const questionOfTrial = ({ phase, fault, lasts, probe }: Trial): QuestionId | undefined => {
  if (fault === undefined) {
    if (probe === 'takeover') return 'holder-dies';
    const worksLong = probe === 'health' || (phase === 'holding' && lasts !== undefined);
    return worksLong ? 'long-work' : undefined;
  }
  // A string names something that the proxy does to one query, such as `late-reply`.
  if (typeof fault === 'string') {
    const blocksHolderForWholeLease = phase === 'holding' && lasts === 'lease';
    return blocksHolderForWholeLease ? 'holder-cut-off' : 'slow-request';
  }
  return questionOfFault(fault, phase);
};

const questionOfFault = (fault: FaultSpec, phase: Trial['phase']): QuestionId | undefined => {
  const effects = effectsOf(fault.kind);
  if (effects.movesNodeClock) return 'clock-jump';
  if (effects.losesKeys && fault['nodes'] === 'all') return 'server-restart';
  // A grant that has not reached the replicas does harm only in a failover.
  if (effects.losesKeys || effects.cutsReplication) return 'failover';
  // Without `from`, a fault of the network hits every contender, and so the holder too.
  const reachesHolder = phase === 'holding' || fault['from'] === undefined;
  if (effects.losesQueries && reachesHolder) return 'holder-cut-off';
  if (effects.delaysLinks) return 'slow-request';
  // The remaining questions are about the holder, and this contender only waits for the lock.
  if (phase === 'waiting') return undefined;
  if (effects.killsContender) return 'holder-dies';
  return effects.hitsContender && effects.stallsHolder ? 'holder-paused' : undefined;
};

/**
 * The question that a failure in this trial answers. It is always mild: a trial tolerates a holder
 * that overruns its lease, so a pass would answer nothing.
 */
export const askedByTrial = (trial: Trial): Asked | undefined => {
  const question = questionOfTrial(trial);
  return question && { question, mild: true };
};
