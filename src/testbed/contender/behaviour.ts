/** The behaviour of one contender: the workload, changed by its role. */

import { type Contract, MUTEX } from '../../model/contract.ts';
import type { ContenderSettings, Extension, Range } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';

export interface Behaviour {
  readonly hold: Range;
  /** The hold time once the recovery has begun: then the lock only has to work again. */
  readonly recoveryHold: Range;
  readonly think: Range;
  readonly retry: Range;
  /** `Infinity`: no limit. */
  readonly attempts: number;
  readonly extend: Extension | undefined;
  /** Whether its lock connects only when its gate opens. */
  readonly late: boolean;
  readonly contract: Contract;
  /** It is a reader of a read-write lock. */
  readonly shared: boolean;
  /** It attempts once in each period, this long after its start. */
  readonly timer: Millis | undefined;
}

export const behaviourOf = (
  { hold, think, retry, extend, roles, contract = MUTEX }: ContenderSettings,
  name: string,
): Behaviour => {
  const role = roles?.[name];
  return {
    hold: role?.hold ?? hold,
    recoveryHold: hold,
    think: role?.think ?? think,
    retry: role?.retry ?? retry,
    attempts: role?.attempts ?? Number.POSITIVE_INFINITY,
    extend: role?.extend ?? extend,
    contract,
    shared: role?.shared === true,
    timer: role?.timer,
    late: role?.connects === 'late',
  };
};
