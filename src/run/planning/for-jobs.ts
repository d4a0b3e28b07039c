/**
 * Adapts a story to programs with their own jobs, such as queue workers: the test cannot delay their attempts or detain them. A contender that
 * should wait starts later instead.
 */
import { DEFAULT_LIMIT, type Step, type Story, type Trigger } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import { waitsFor } from './story-steps.ts';

/** Such a step only lets a hold come to its end. */
const onlyWaits = (step: Step): boolean => 'let' in step && step.let.length === 0 && waitsFor(step, 'exit');

/** After a fault on a holder, the next holder is the one that takes over its lock. */
const triggerFor = (step: Step, hasHolder: boolean): Trigger => {
  const { when } = step;
  if (when.on === 'gate') return when.after > 0 ? { on: 'event', type: 'exit', count: when.after } : { on: 'previous' };
  if (when.on === 'event' && when.by !== undefined && hasHolder && !onlyWaits(step)) return { on: 'event', type: 'enter', held: true };
  return when;
};

/** Faults last while a holder is detained. Without the detention, a story that ends with `let` would heal them before that program has started. */
const withTimeToStart = (steps: readonly Step[], jobDuration: Millis): readonly Step[] => {
  const last = steps.at(-1);
  if (!last || !('let' in last) || last.let.length === 0 || !steps.some(({ detain }) => detain)) return steps;
  return [...steps, { name: 'end-of-work', when: { on: 'event', type: 'exit' }, atLatest: 2 * jobDuration, let: [] }];
};

/** Jobs take time, and a few grants prove as much as many. */
export const recoveryOfJobs = ({ recovery, workload }: Story, jobDuration: Millis): Story['recovery'] => ({
  ...recovery,
  grants: Math.min(recovery.grants, 2 * workload.contenders),
  within: recovery.within + 4 * jobDuration,
});

export const forJobs = (story: Story, jobDuration: Millis): Story => {
  const { roles: _, ...workload } = story.workload;
  const steps = withTimeToStart(story.steps, jobDuration).map(({ detain: _, ...step }, index): Step => {
    const hasHolder = story.steps.slice(0, index).some((before) => before.when.on === 'event');
    const when = triggerFor(step, hasHolder);
    return { ...step, when, limit: (step.limit ?? DEFAULT_LIMIT) + 2 * jobDuration * (when.on === 'event' ? (when.count ?? 1) : 1) };
  });
  return { ...story, workload, steps, recovery: recoveryOfJobs(story, jobDuration) };
};
