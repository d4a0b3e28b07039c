/**
 * Adapts a story that is written for five independent Redis servers to a Redlock that uses another
 * number. For three servers it also renames the servers that the steps name, so that a fault on
 * redis-1 and redis-2, a minority of five, hits only redis-1, a minority of three.
 */

import type { FaultSpec, NodeSelector, Step, Story, Trigger } from '../../../model/scenario.ts';

/**
 * Maps five servers to three, so that a majority of the five becomes a majority of the three, and a
 * minority a minority.
 */
const SERVER_OF_THREE: Readonly<Record<string, string>> = {
  'redis-1': 'redis-1',
  'redis-2': 'redis-1',
  'redis-3': 'redis-2',
  'redis-4': 'redis-3',
  'redis-5': 'redis-3',
};

const nodesOnThreeServers = (nodes: NodeSelector): NodeSelector => {
  // A selector is one name or a list. Words such as `all` stay as they are.
  const [first = '', ...more] = new Set(
    [nodes].flat().map((name) => SERVER_OF_THREE[name] ?? name),
  );
  return more.length === 0 ? first : [first, ...more];
};

const faultOnThreeServers = (fault: FaultSpec): FaultSpec =>
  fault['nodes'] === undefined
    ? fault
    : { ...fault, nodes: nodesOnThreeServers(fault['nodes'] as NodeSelector) };

const triggerOnThreeServers = (when: Trigger): Trigger =>
  when.on === 'key' ? { ...when, nodes: nodesOnThreeServers(when.nodes) } : when;

const stepOnThreeServers = (step: Step): Step => {
  const when = triggerOnThreeServers(step.when);
  return 'inject' in step
    ? { ...step, when, inject: faultOnThreeServers(step.inject) }
    : { ...step, when };
};

export const forServerCount = (story: Story, servers: number): Story => {
  if (story.servers?.independent === servers) return story;
  const steps = servers === 3 ? story.steps.map(stepOnThreeServers) : story.steps;
  return { ...story, servers: { ...story.servers, independent: servers }, steps };
};
