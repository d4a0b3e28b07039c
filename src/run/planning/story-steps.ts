/** Small functions that inspect or rewrite the steps of a story. */

import { isAboutVotes } from '../../faults/target.ts';
import { effectsOf, type FaultEffects } from '../../model/fault-kinds.ts';
import {
  type Behaviour,
  type FaultSpec,
  faultsOf,
  type NodeSelector,
  type Step,
  type Story,
  type Trigger,
  type TriggerEvent,
} from '../../model/scenario.ts';

export const mapSteps = (story: Story, change: (step: Step, index: number) => Step): Story => ({
  ...story,
  steps: story.steps.map(change),
});

export const mapBehaviours = (story: Story, change: (behaviour: Behaviour) => Behaviour): Story => {
  const { workload } = story;
  if (!workload.roles) return story;
  const behaviours = Object.entries(workload.roles).map(([name, behaviour]) => [
    name,
    change(behaviour),
  ]);
  return { ...story, workload: { ...workload, roles: Object.fromEntries(behaviours) } };
};

/**
 * Stops all holders from extending their leases, including holders with a behaviour of their own.
 */
export const withoutExtensions = (story: Story): Story => {
  const { extend: _, ...workload } = story.workload;
  return mapBehaviours({ ...story, workload }, ({ extend: __, ...behaviour }) => behaviour);
};

export const faultsOfSteps = ({ steps }: Story): FaultSpec[] =>
  steps.flatMap((step) => ('inject' in step ? [step.inject] : []));

/** Whether the fault aims at the servers that have granted a lock, as `votes of c1` does. */
export const aimsAtVotes = (fault: FaultSpec): boolean =>
  [(fault['nodes'] ?? []) as NodeSelector].flat().some(isAboutVotes);

export const letsIn = (step: Step | undefined): boolean =>
  step !== undefined && 'let' in step && step.let.length > 0;

export const keptBy = (step: Step): readonly string[] => ('keep' in step ? step.keep : []);

export const awaitsPromotion = (step: Step): boolean =>
  'await' in step && step.await === 'promotion';

/** Whether the step injects a fault with this effect, such as `cutsLinks`. */
export const injects = (step: Step, effect: keyof FaultEffects): boolean =>
  'inject' in step && effect in effectsOf(step.inject.kind);

export const hasFault = (story: Story, effect: keyof FaultEffects): boolean =>
  faultsOf(story).some(({ kind }) => effect in effectsOf(kind));

/**
 * Whether the lock is granted while replication is cut, and a replica that lacks its key is
 * promoted. If `faultsMeetLiveLock` is false, the lock may be free during those faults.
 */
export const losesLockInFailover = (story: Story): boolean =>
  story.coverage.faultsMeetLiveLock !== false &&
  hasFault(story, 'cutsReplication') &&
  story.steps.some(awaitsPromotion);

export const waitsFor = ({ when }: Step, type: TriggerEvent): boolean =>
  when.on === 'event' && when.type === type;

/** Whether the trigger waits until a number of operations have ended, with any outcome (`done`). */
export const countsAnswers = (when: Trigger): boolean =>
  when.on === 'event' && when.type === 'done' && when.count !== undefined;

/** Whether the story depends on which contender holds the lock. */
export const namesContenders = ({ steps, workload }: Story): boolean =>
  workload.roles !== undefined ||
  steps.some(({ when }) => when.on === 'event' && when.by !== undefined);

/** Whether the story's holders extend their leases on demand. */
export const isExtended = ({ workload: { extend, roles: behaviours = {} } }: Story): boolean =>
  extend !== undefined ||
  Object.values(behaviours).some((behaviour) => behaviour.extend !== undefined);

/** Whether the story's holder is meant to work for longer than its lease. */
export const expectsOverrun = ({ expect }: Story): boolean =>
  expect.kind === 'violations' &&
  expect.required.some((violation) => violation.class === 'overrun');

/**
 * How many leases the story waits for, one after the other: one for each step that waits for a
 * `ttl` or for the key to vanish, and one if a holder works past its lease.
 */
export const leasesAwaited = (story: Story): number => {
  const waits = story.steps.filter(
    ({ when }) =>
      (when.on === 'previous' && when.plus === 'ttl') ||
      (when.on === 'key' && when.state === 'absent'),
  );
  return waits.length + Number(expectsOverrun(story));
};

/** Everything by which the steps refer to servers: names, and words such as `primary`. */
export const nodesNamedIn = ({ steps }: Pick<Story, 'steps'>): string[] =>
  steps.flatMap((step) => [
    ...('inject' in step && step.inject['nodes'] !== undefined
      ? [step.inject['nodes'] as NodeSelector].flat()
      : []),
    ...(step.when.on === 'key' ? [step.when.nodes].flat() : []),
  ]);

export const onlyAwaitsExit = (step: Step): boolean =>
  'let' in step && step.let.length === 0 && waitsFor(step, 'exit');

/** Whether an instance may start while a server is dead. */
export const startsDuringOutage = (story: Story): boolean =>
  hasFault(story, 'losesKeys') &&
  Object.values(story.workload.roles ?? {}).some(({ connects }) => connects === 'late');
