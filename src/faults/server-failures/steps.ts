/** The steps from which the failures of servers are built. Each begins when the one before ends. */

import type { FaultSpec, Step } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

/** On a busy machine, a sentinel may do nothing for 30 s (TILT), and an election may be repeated. */
const STEP_LIMIT: Millis = 90_000;

const AT_ONCE = { when: { on: 'previous' }, limit: STEP_LIMIT } as const;

export const KILL_PRIMARY = { kind: 'kill', nodes: 'primary' } as const satisfies FaultSpec;
export const FREEZE_PRIMARY = { kind: 'pause', nodes: 'primary' } as const satisfies FaultSpec;
export const VANISH_PRIMARY = { kind: 'vanish', nodes: 'primary' } as const satisfies FaultSpec;
export const HAND_OVER = { kind: 'planned-failover' } as const satisfies FaultSpec;

export const inject = (name: string, fault: FaultSpec): Step => ({
  name,
  ...AT_ONCE,
  inject: fault,
});

export const heal = (name: string, ...steps: string[]): Step => ({ name, ...AT_ONCE, heal: steps });

export const promotion = (name = 'promotion'): Step => ({ name, ...AT_ONCE, await: 'promotion' });

/** For a fault that may have hit either a primary or a replica. */
export const workingPrimary = (name = 'promotion'): Step => ({
  name,
  ...AT_ONCE,
  await: 'primary',
});

export const demotion = (): Step => ({ name: 'demotion', ...AT_ONCE, await: 'demotion' });

export const delayed = (delay: Millis, step: Step): Step => ({
  ...step,
  when: { on: 'previous', plus: delay },
});

/** Delays the step until every session that the preceding step has cut off is overdue by `plus`. */
export const afterSessions = (times: { plus: Millis; atLeast?: Millis }, step: Step): Step => ({
  ...step,
  when: { on: 'session', ...times },
});
