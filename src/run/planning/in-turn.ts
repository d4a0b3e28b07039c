/**
 * Expands a story with `inTurn: true`, whose steps are repeated for each of the user's servers.
 * With the servers a and b, the step `crash` becomes `crash-a` and `crash-b`. In a fault's `nodes`,
 * the words "this server" and "the others" are replaced by names. The result has only ordinary
 * steps, so it can be printed, stored and replayed.
 */

import type { NodeSelector, Step, Story } from '../../model/scenario.ts';

const THIS_SERVER = 'this server';
const THE_OTHERS = 'the others';
export const TURN_WORDS: readonly string[] = [THIS_SERVER, THE_OTHERS];

const nameForServer = (step: string, server: string): string => `${step}-${server}`;

const stepForServer = (step: Step, server: string, servers: readonly string[]): Step => {
  const name = nameForServer(step.name, server);
  if ('heal' in step) {
    return { ...step, name, heal: step.heal.map((healed) => nameForServer(healed, server)) };
  }
  if (!('inject' in step) || step.inject['nodes'] === undefined) return { ...step, name };
  const serversByWord = new Map([
    [THIS_SERVER, [server]],
    [THE_OTHERS, servers.filter((other) => other !== server)],
  ]);
  const nodes = [step.inject['nodes'] as NodeSelector]
    .flat()
    .flatMap((word) => serversByWord.get(word) ?? word);
  return { ...step, name, inject: { ...step.inject, nodes } };
};

export const withTurns = ({ inTurn, ...story }: Story, servers: readonly string[]): Story => {
  if (!inTurn) return story;
  // If the coverage lists steps, that list must get the new names too.
  const { faultsMeetLiveLock: required } = story.coverage;
  return {
    ...story,
    steps: servers.flatMap((server) =>
      story.steps.map((step) => stepForServer(step, server, servers)),
    ),
    coverage: {
      faultsMeetLiveLock:
        typeof required === 'boolean'
          ? required
          : servers.flatMap((server) => required.map((step) => nameForServer(step, server))),
    },
  };
};
