/**
 * Finds references in a story that lead nowhere: a contender `c4` where there are only three, or a
 * `heal` of a step that does not exist. The story has not been validated yet, so nothing is assumed
 * about its shape.
 */

import { isRecord } from '../../../model/is-record.ts';
import { ASKER_NAME } from '../../../model/scenario.ts';
import { hasAbility, type TopologyKind } from '../../../model/topology.ts';
import { similarName } from '../find-by-name.ts';
import type { FileMistake } from './mistakes.ts';
import { below, entriesOf, fieldOf, textsIn } from './raw-scenario.ts';

/** Keys whose values may name contenders: `c2`, `votes of c2`, `exit of c2`. */
const CONTENDER_FIELDS: readonly PropertyKey[] = [
  'nodes',
  'from',
  'contender',
  'by',
  'until',
  'let',
  'keep',
  'waiting',
];
const contenderIn = (text: string): string | undefined =>
  /^(?:votes of |exit of )?(c\d+(?:\/\d+)?)$/.exec(text)?.[1];

const unknownContenders = (story: Readonly<Record<string, unknown>>): FileMistake[] => {
  const { contenders = 3, roles: behaviours } = isRecord(story.workload) ? story.workload : {};
  if (typeof contenders !== 'number') return [];
  const mistakeAt = (path: FileMistake['path'], name: string | undefined): FileMistake[] => {
    if (name === undefined || !ASKER_NAME.test(name)) return [];
    const [contender = '', askerNumber = '1'] = name.split('/');
    if (Number(contender.slice(1)) > contenders) {
      return [
        { path, message: `there is no contender ${contender}: the workload has ${contenders}` },
      ];
    }
    const behaviour = isRecord(behaviours) ? behaviours[contender] : undefined;
    const askers =
      isRecord(behaviour) && typeof behaviour.askers === 'number' ? behaviour.askers : 1;
    return Number(askerNumber) > askers
      ? [
          {
            path,
            message: `there is no asker ${name}: give ${contender} a role with askers: ${askerNumber}`,
          },
        ]
      : [];
  };
  const mistakesInValues = textsIn(story).flatMap(([path, text]) =>
    CONTENDER_FIELDS.includes(fieldOf(path) ?? '') ? mistakeAt(path, contenderIn(text)) : [],
  );
  return [
    ...entriesOf(behaviours).flatMap(([name]) =>
      mistakeAt(['workload', 'roles', String(name)], String(name)),
    ),
    ...mistakesInValues,
  ];
};

const EVENTS_WITHOUT_KEY: readonly unknown[] = ['gap', 'started', 'death'];

const suggestionFor = (name: string, known: readonly string[]): string => {
  const similar = known.length === 0 ? undefined : similarName(name, known);
  return similar === undefined ? '' : `. Did you mean ${similar}?`;
};

export const defaultStepName = (index: number): string => `step-${index + 1}`;

/** Finds a `heal` of no earlier step, a `key` on an event that has none, and a repeated name. */
const mistakesOfStep = (
  step: Readonly<Record<string, unknown>>,
  name: unknown,
  earlierStepNames: readonly string[],
): FileMistake[] => {
  const { when, heal } = step;
  const mistakes: FileMistake[] = textsIn(heal)
    .filter(([, healed]) => !earlierStepNames.includes(healed))
    .map(([path, healed]) => ({
      path: ['heal', ...path],
      message: `no earlier step is called ${healed}${suggestionFor(healed, earlierStepNames)}`,
    }));
  const asksForKey = isRecord(when) && when.on === 'event' && when.key !== undefined;
  if (asksForKey && EVENTS_WITHOUT_KEY.includes(when.type)) {
    mistakes.push({ path: ['when', 'key'], message: `a line "${when.type}" has no key` });
  }
  if (typeof name === 'string' && earlierStepNames.includes(name)) {
    mistakes.push({ path: ['name'], message: `two steps are called ${name}` });
  }
  return mistakes;
};

/** The names that the steps of randomly drawn faults will have. */
const randomStepNames = (random: unknown): string[] => {
  const times = isRecord(random) && typeof random.times === 'number' ? random.times : 0;
  return Array.from({ length: Math.min(times, 1_000) }, (_, index) => `random-${index + 1}`);
};

/**
 * Checks the names of steps, and the references to them: a `heal` must name an earlier step, and
 * `coverage` may list only steps that inject a fault.
 */
const mistakesOfStepNames = ({
  steps,
  random,
  coverage,
}: Readonly<Record<string, unknown>>): FileMistake[] => {
  const earlierStepNames: string[] = [];
  const faultSteps = randomStepNames(random);
  const mistakes: FileMistake[] = [];
  for (const [index, step] of entriesOf(steps)) {
    if (!isRecord(step)) continue;
    const { name = defaultStepName(Number(index)) } = step;
    mistakes.push(...below(['steps', index], mistakesOfStep(step, name, earlierStepNames)));
    if (typeof name !== 'string') continue;
    earlierStepNames.push(name);
    if ('inject' in step) faultSteps.push(name);
  }
  for (const [path, text] of textsIn(coverage)) {
    if (!faultSteps.includes(text)) {
      mistakes.push({
        path: ['coverage', ...path],
        message: `no step called ${text} injects a fault${suggestionFor(text, faultSteps)}`,
      });
    }
  }
  return mistakes;
};

export const unknownReferences = (story: unknown): FileMistake[] =>
  isRecord(story) ? [...unknownContenders(story), ...mistakesOfStepNames(story)] : [];

/** Steps that wait for another primary where no server can become one. */
export const impossiblePromotions = (topology: TopologyKind, story: unknown): FileMistake[] => {
  const hasFailover = hasAbility(topology, 'succession');
  if (hasFailover || !isRecord(story)) return [];
  const awaitingSteps = entriesOf(story.steps).filter(
    ([, step]) => isRecord(step) && step.await !== undefined,
  );
  return awaitingSteps.map(([index]) => ({
    path: ['steps', index, 'await'],
    message: 'no other server can become the primary here',
  }));
};
