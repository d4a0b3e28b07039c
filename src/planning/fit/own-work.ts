/** What cannot be asked of programs that do their own work, such as a job queue: the test neither delays their attempts nor detains them. */
import type { Step, Story } from '../../model/scenario.ts';
import { targetsVotes } from '../story-demands.ts';

/** Events that such programs record. */
const RECORDED = ['enter', 'exit', 'death', 'started'];

const letsIn = (step: Step | undefined): boolean => step !== undefined && 'let' in step && step.let.length > 0;

/** Follows the scenario's name. */
export const objectionOfOwnWork = ({ steps, random }: Story): string | undefined => {
  if (random?.faults.some(targetsVotes) || steps.some((step) => 'inject' in step && targetsVotes(step.inject)))
    return 'must know which servers granted the lock, which this program does not record';
  if (steps.some(({ when }) => when.on === 'key')) return 'waits for a key whose name it must know';
  if (steps.some(({ losesKey }) => losesKey))
    return 'must see that a key is lost, and this program does not record its keys on the servers';
  if (steps.some(({ when }) => when.on === 'event' && !RECORDED.includes(when.type)))
    return 'waits for events that this program does not record';
  if (steps.some((step) => 'keep' in step || (letsIn(step) && step.when.on !== 'previous')))
    return 'decides which contender asks for the lock when, and this program decides that itself';
  // The program may still be starting, which nobody would notice.
  if (steps.some(({ when }, index) => when.on === 'previous' && typeof when.plus === 'number' && letsIn(steps[index - 1])))
    return 'gives each contender a moment to ask for the lock, and this program does not record whether it has asked';
  return undefined;
};
