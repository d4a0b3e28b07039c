/** What a story does decides which question it asks, so a new scenario needs no entry here. */
import { DATA_FAULTS } from './data.ts';
import { effectsOf, type FaultEffects, type FaultSpec } from './fault-kinds.ts';
import type { Asked, QuestionId } from './question.ts';
import {
  dataTrialsIn,
  faultsOf,
  hasTrials,
  isLongWork,
  longestHold,
  type Step,
  type Story,
} from './scenario.ts';
import { ARRANGEMENTS, type TopologyKind } from './topology.ts';
import type { Trial } from './trial.ts';

/** The fault of one step. */
interface Injection {
  readonly fault: FaultSpec;
  readonly effects: FaultEffects;
  /** Its contender is in the critical section. */
  readonly hitsHolder: boolean;
  /** Its contender stays there without the fault's help. */
  readonly holderStays: boolean;
  /** The story ends it before a lease can end. */
  readonly isBrief: boolean;
  /** The story itself ends it. Other faults last until the story is over. */
  readonly isHealed: boolean;
}

const awaits = ({ when }: Step, type: 'enter' | 'exit'): boolean =>
  when.on === 'event' && when.type === type;
const contenderOf = ({ when }: Step): string | undefined =>
  when.on === 'event' ? when.by : undefined;

/** The steps so far whose `enter` no later step has seen end. */
const openHolds = (steps: readonly Step[]): Step[] =>
  steps.filter((step, at) => {
    const ends = (later: Step): boolean =>
      awaits(later, 'exit') && [undefined, contenderOf(step)].includes(contenderOf(later));
    return awaits(step, 'enter') && !steps.slice(at + 1).some(ends);
  });

/** Infinite if a step waits for something else than a fixed time. */
const lengthOf = (steps: readonly Step[]): number =>
  steps.reduce(
    (sum, { when }) =>
      sum +
      (when.on === 'previous' && when.plus !== 'ttl' ? (when.plus ?? 0) : Number.POSITIVE_INFINITY),
    0,
  );

const injectionsOf = (story: Story): Injection[] =>
  story.steps.flatMap((step, at, steps) => {
    if (!('inject' in step)) return [];
    const { inject: fault } = step;
    const targets: unknown[] = [fault['contender'] ?? fault['from'] ?? []].flat();
    const hold = openHolds(steps.slice(0, at + 1)).find(
      (one) => targets.includes('the holder') || targets.includes(contenderOf(one)),
    );
    const healedAt = steps.findIndex((other) => 'heal' in other && other.heal.includes(step.name));
    const length =
      step.for ?? (healedAt < 0 ? undefined : lengthOf(steps.slice(at + 1, healedAt + 1)));
    return {
      fault,
      effects: effectsOf(fault.kind),
      hitsHolder: hold !== undefined,
      holderStays:
        (hold?.detain?.until ?? 'done') !== 'done' || longestHold(story) > story.workload.ttl,
      isBrief: typeof length === 'number' && length < story.workload.ttl,
      isHealed: length !== undefined,
    };
  });

const hitsMostServers = ({ fault }: Injection): boolean =>
  fault['nodes'] === 'all' || fault['nodes'] === 'majority';

/** Undefined: this is not the fault of the question. */
type Rule = (
  injection: Injection,
  story: Story,
  topology: TopologyKind,
) => 'full' | 'mild' | undefined;

const strength = (isFull: boolean | undefined) => (isFull ? 'full' : 'mild');

const replacesPrimary = ({ steps, inTurn }: Story): boolean =>
  inTurn === true || steps.some((step) => 'await' in step && step.await === 'promotion');

/**
 * The first rule that fits a fault of the story decides. Stories use the faults of later rules to
 * set the scene for those of earlier ones.
 */
const RULES: readonly (readonly [QuestionId | undefined, Rule])[] = [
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
  // Independent servers have no primary. Their failover is that a minority stays down, and the
  // others go on granting.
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
  [
    'server-restart',
    (injection, { coverage }) =>
      injection.effects.losesKeys && (injection.isHealed || hitsMostServers(injection))
        ? strength(injection.isHealed && coverage.faultsMeetLiveLock !== false)
        : undefined,
  ],
  [
    'failover',
    (injection) =>
      (injection.effects.stopsNode || injection.effects.handsOver) && !hitsMostServers(injection)
        ? 'mild'
        : undefined,
  ],
  ['deploy', ({ effects }) => effects.terminates && 'full'],
  ['work-fails', ({ effects }) => effects.failsWork && 'full'],
  [
    'holder-dies',
    ({ effects, hitsHolder }) => (effects.killsContender && hitsHolder ? 'full' : undefined),
  ],
  // The death of a waiter is none of the questions.
  [undefined, ({ effects }) => (effects.killsContender ? 'full' : undefined)],
  [
    'holder-paused',
    ({ effects, hitsHolder, isBrief }) =>
      effects.hitsContender && effects.stallsHolder && hitsHolder ? strength(!isBrief) : undefined,
  ],
  [
    'holder-cut-off',
    ({ effects, hitsHolder, holderStays, isBrief }) =>
      effects.losesRequests && hitsHolder && holderStays ? strength(!isBrief) : undefined,
  ],
  [
    'slow-request',
    ({ effects }) => (effects.losesRequests || effects.holdsReplies ? 'full' : undefined),
  ],
  [
    'slow-request',
    ({ effects }) =>
      effects.delaysLinks || effects.silencesNode || effects.slowsApproach ? 'mild' : undefined,
  ],
];

/**
 * Undefined if it asks none, or has a series of unrelated faults: a failure could then belong to
 * any of them.
 */
export const askedBy = (story: Story, topology: TopologyKind): Asked | undefined => {
  const [ofData, ...more] = dataTrialsIn(story);
  const [ofFault] =
    ofData && ofData.fault !== 'learn' && more.length === 0 ? DATA_FAULTS[ofData.fault] : [];
  if (ofFault) return { question: ofFault, mild: true };
  if (story.random || hasTrials(story)) return undefined;
  if (faultsOf(story).length === 0) {
    return isLongWork(story) ? { question: 'long-work' } : undefined;
  }
  const injections = injectionsOf(story);
  for (const [question, rule] of RULES) {
    const found = injections.flatMap((injection) => rule(injection, story, topology) ?? []);
    if (found.length > 0) {
      return question && { question, ...(!found.includes('full') && { mild: true }) };
    }
  }
  return undefined;
};

/**
 * The question that a failure in this trial answers. A trial tolerates overruns, so a pass would
 * answer none.
 */
export const askedByTrial = ({ phase, fault, lasts }: Trial): Asked | undefined => {
  const effects = typeof fault === 'object' ? effectsOf(fault.kind) : undefined;
  const asks = (question: QuestionId): Asked => ({ question, mild: true });
  if (typeof fault === 'string') {
    return asks(phase === 'holding' && lasts === 'lease' ? 'holder-cut-off' : 'slow-request');
  }
  if (effects?.delaysLinks) return asks('slow-request');
  if (phase === 'waiting') return undefined;
  if (effects?.killsContender) return asks('holder-dies');
  return effects?.hitsContender && effects.stallsHolder ? asks('holder-paused') : undefined;
};
