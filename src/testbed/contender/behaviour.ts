/**
 * How one contender behaves in its loop. A story has settings for all contenders, and may override
 * them for single contenders (stored as `roles`). For example, `c1` may hold the lock for longer
 * than its lease. Each `Range` is a span of milliseconds, from which a time is drawn at random.
 */

import { MUTEX } from '../../model/contract.ts';
import type { ContenderSettings, Extension, Range } from '../../model/scenario.ts';
import type { Contract } from '../../model/stored/contract.ts';
import type { Millis } from '../../model/time.ts';

export interface LoopBehaviour {
  /** How long it stays in the critical section. */
  readonly hold: Range;
  /** How long it stays there during the recovery. */
  readonly recoveryHold: Range;
  /** The pause after a release. */
  readonly think: Range;
  /** The pause after a refusal. */
  readonly retry: Range;
  /** How often it tries to acquire before the recovery. `Infinity` means no limit. */
  readonly attempts: number;
  /** How it extends its lease. Undefined if it does not. */
  readonly extend: Extension | undefined;
  /** It connects to the servers only when the test first lets it acquire. */
  readonly late: boolean;
  readonly contract: Contract;
  /** It is a reader of a read-write lock. */
  readonly shared: boolean;
  /**
   * For work that is due once in each period: it makes its attempt this long after the period's
   * start.
   */
  readonly timer: Millis | undefined;
}

export const behaviourOf = (
  { hold, think, retry, extend, roles, contract = MUTEX }: ContenderSettings,
  name: string,
): LoopBehaviour => {
  const overrides = roles?.[name];
  return {
    hold: overrides?.hold ?? hold,
    recoveryHold: hold,
    think: overrides?.think ?? think,
    retry: overrides?.retry ?? retry,
    attempts: overrides?.attempts ?? Number.POSITIVE_INFINITY,
    extend: overrides?.extend ?? extend,
    contract,
    shared: overrides?.shared === true,
    timer: overrides?.timer,
    late: overrides?.connects === 'late',
  };
};
