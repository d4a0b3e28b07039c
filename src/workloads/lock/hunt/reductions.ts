/**
 * Lists smaller versions of a story, with fewer steps, fewer contenders or shorter times.
 *
 * What belongs together is removed together: a fault with the step that heals it, and a contender
 * with the steps that open and close its gate.
 */

import type { Behaviour, Step, Story } from '../../../model/scenario.ts';
import type { Millis } from '../../../model/time.ts';
import { hasFault } from '../../../run/planning/story-steps.ts';

export interface Reduction {
  /**
   * Names the change, such as `without partition`. It is the same for every story that the change
   * is applied to.
   */
  readonly name: string;
  readonly story: Story;
}

/** The most promising versions come first, and none appears twice. */
export const reductionsOf = (story: Story): Reduction[] => {
  const seen = new Set([JSON.stringify(story)]);
  return [
    ...fewerSteps(story),
    ...fewerContenders(story),
    ...simplerBehaviours(story),
    ...simplerSteps(story),
  ].filter((reduction) => {
    const text = JSON.stringify(reduction.story);
    if (seen.has(text)) return false;
    seen.add(text);
    return true;
  });
};

/** Enough grants of the lock for a race between contenders to happen each time. */
const GRANTS_FOR_RACE = 60;

/**
 * The story without any step, and with contenders that ask as often as they can. A race needs no
 * fault, only many tries.
 */
export const contentionAlone = (story: Story): Story => {
  const { workload, ...rest } = withBehaviours(withoutSteps(story, story.steps), {});
  return {
    ...rest,
    workload: {
      ...workload,
      contenders: Math.max(3, workload.contenders),
      hold: [10, 20],
      think: [0, 2],
      retry: [0, 2],
    },
    recovery: { grants: GRANTS_FOR_RACE, within: story.recovery.within + GRANTS_FOR_RACE * 1_000 },
  };
};

const isGateStep = (step: Step): boolean => 'let' in step || 'keep' in step;

function* fewerSteps(story: Story): Generator<Reduction> {
  const { steps } = story;
  const without = (name: string, removed: readonly Step[]): Reduction => ({
    name: `without ${name}`,
    story: withoutSteps(story, removed),
  });
  const faults = steps.filter((step) => 'inject' in step);
  // First each half of the faults, then each quarter, and so on down to single faults.
  for (
    let size = Math.ceil(faults.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let from = 0; from < faults.length; from += size) {
      const removed = faults.slice(from, from + size);
      yield without(removed.map(({ name }) => name).join(', '), removed);
    }
  }
  yield without('any gate', steps.filter(isGateStep));
  for (const step of steps) {
    if (!('inject' in step)) yield without(step.name, [step]);
  }
}

const followsAtOnce = ({ when }: Step): boolean =>
  when.on === 'previous' && when.plus === undefined;

/** The fields that say when a step begins. */
type Moment = Partial<Pick<Step, 'when' | 'detain' | 'atLatest' | 'limit'>>;

/** A `gate` trigger brings all contenders to a halt for its own step, and is not passed on. */
const momentOf = ({ when, detain, atLatest, limit }: Step): Moment =>
  when.on === 'gate'
    ? {}
    : { when, ...(detain && { detain }), ...(atLatest && { atLatest }), ...(limit && { limit }) };

/** A step that directly followed a removed one takes over that step's moment. */
const withoutSteps = (story: Story, removed: readonly Step[]): Story => {
  const remains = (name: string): boolean => !removed.some((step) => step.name === name);
  const steps: Step[] = [];
  let inheritedMoment: Moment = {};
  for (const original of story.steps) {
    const step: Step = followsAtOnce(original) ? { ...original, ...inheritedMoment } : original;
    // A step that heals goes when all the faults that it heals have gone.
    const stays = remains(step.name) && (!('heal' in step) || step.heal.some(remains));
    inheritedMoment = stays ? {} : momentOf(step);
    if (stays) steps.push('heal' in step ? { ...step, heal: step.heal.filter(remains) } : step);
  }
  // The coverage may list the steps whose faults must hit a held lock. The removed steps leave that
  // list, and an empty list becomes `false`.
  const { faultsMeetLiveLock: demanded } = story.coverage;
  const coverage = {
    faultsMeetLiveLock:
      typeof demanded === 'boolean' ? demanded : demanded.some(remains) && demanded.filter(remains),
  };
  return withoutUnusedAppendOnlyFile(withWaiting({ ...story, steps, coverage }), story);
};

/**
 * Recomputes `waiting`, the contenders that are held back at the start. A contender is one of them
 * if the first step that names it is a `let`.
 */
const withWaiting = (story: Story): Story => {
  const { waiting: _, ...workload } = story.workload;
  const contendersGatedBy = (step: Step): readonly string[] => {
    if ('let' in step) return step.let;
    return 'keep' in step ? step.keep : [];
  };
  const waits = (name: string): boolean => {
    const firstStep = story.steps.find((step) => contendersGatedBy(step).includes(name));
    return firstStep !== undefined && 'let' in firstStep;
  };
  const waiting = [...new Set(story.steps.flatMap(contendersGatedBy))].filter(waits).sort();
  return { ...story, workload: { ...workload, ...(waiting.length > 0 && { waiting }) } };
};

/**
 * Drops the setting for Redis's append-only file when the last kill of a server has just been
 * removed. As long as the story kills a server, any lock would fail without that file.
 */
const withoutUnusedAppendOnlyFile = (story: Story, before: Story): Story => {
  const { servers: { redis = {}, ...servers } = {}, ...rest } = story;
  const hasLostLastKill = !hasFault(story, 'losesKeys') && hasFault(before, 'losesKeys');
  const isOnlySetting = Object.keys(redis).join() === 'appendonly';
  if (!hasLostLastKill || !isOnlySetting) return story;
  return Object.keys(servers).length > 0 ? { servers, ...rest } : rest;
};

/** Replaces all behaviours of the story. Empty behaviours are left out. */
const withBehaviours = (
  story: Story,
  newBehaviours: Readonly<Record<string, Behaviour>>,
): Story => {
  const { roles: _, ...workload } = story.workload;
  const behaviours = Object.entries(newBehaviours).filter(
    ([, behaviour]) => Object.keys(behaviour).length > 0,
  );
  return {
    ...story,
    workload: {
      ...workload,
      ...(behaviours.length > 0 && { roles: Object.fromEntries(behaviours) }),
    },
  };
};

function* fewerContenders(story: Story): Generator<Reduction> {
  const { workload } = story;
  for (const contenders of [2, Math.ceil(workload.contenders / 2), workload.contenders - 1]) {
    if (contenders < 2 || contenders >= workload.contenders) continue;
    // Contenders are named c1, c2, …, and those with the highest numbers go.
    const remains = (name: string): boolean => Number(name.slice(1)) <= contenders;
    const stepsOfRemovedContenders = story.steps.filter(
      (step) => 'let' in step && step.let.length > 0 && !step.let.some(remains),
    );
    const steps = story.steps.map((step): Step => {
      if ('let' in step) return { ...step, let: step.let.filter(remains) };
      return 'keep' in step ? { ...step, keep: step.keep.filter(remains) } : step;
    });
    const smallerStory = withoutSteps(
      { ...story, steps, workload: { ...workload, contenders } },
      stepsOfRemovedContenders,
    );
    const behaviours = Object.entries(workload.roles ?? {}).filter(([name]) => remains(name));
    // The shrinker never retries a name that it has rejected. But a contender may become needless
    // once a step has gone, so the name includes the number of steps.
    yield {
      name: `${contenders} instances for ${steps.length} steps`,
      story: withBehaviours(smallerStory, Object.fromEntries(behaviours)),
    };
  }
}

/** Shorter times are lost in the noise of a machine. */
const SHORTEST_TIME: Millis = 100;

const canHalve = (time: unknown): time is Millis =>
  typeof time === 'number' && time >= 2 * SHORTEST_TIME;
const half = (time: Millis): Millis => Math.round(time / 2);

function* simplerBehaviours(story: Story): Generator<Reduction> {
  const { roles: behaviours = {} } = story.workload;
  for (const [name, behaviour] of Object.entries(behaviours)) {
    const reduction = (change: string, simpler: Behaviour): Reduction => ({
      name: `${name} ${change}`,
      story: withBehaviours(story, { ...behaviours, [name]: simpler }),
    });
    yield reduction('like the others', {});
    if (behaviour.hold && behaviour.hold[0] > story.workload.ttl / 2) {
      yield reduction('holds half as long', {
        ...behaviour,
        hold: [half(behaviour.hold[0]), half(behaviour.hold[1])],
      });
    }
  }
}

/** The trigger with half its wait. Undefined if it cannot come any sooner. */
const soonerThan = (when: Step['when']): Step['when'] | undefined => {
  if (when.on === 'previous' && canHalve(when.plus)) return { ...when, plus: half(when.plus) };
  if (when.on === 'time' && canHalve(when.at)) return { ...when, at: half(when.at) };
  if (when.on === 'event' && when.count !== undefined && when.count > 1) {
    return { ...when, count: Math.floor(when.count / 2) };
  }
  return undefined;
};

function* simplerSteps(story: Story): Generator<Reduction> {
  for (const [index, step] of story.steps.entries()) {
    const reduction = (change: string, simpler: Step): Reduction => ({
      name: `${step.name} ${change}`,
      story: { ...story, steps: story.steps.with(index, simpler) },
    });
    const when = soonerThan(step.when);
    if (when) yield reduction('sooner', { ...step, when });
    if (!('inject' in step)) continue;
    if (canHalve(step.for)) yield reduction('shorter', { ...step, for: half(step.for) });
    const { nodes } = step.inject;
    if (!Array.isArray(nodes) || nodes.length <= 1) continue;
    for (const spared of nodes) {
      const inject = { ...step.inject, nodes: nodes.filter((node) => node !== spared) };
      yield reduction(`spares ${spared}`, { ...step, inject });
    }
  }
}
