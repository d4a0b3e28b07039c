import { expect, it } from 'vitest';
import { InfrastructureError, TooLateError } from '../../../../model/errors.ts';
import { StoreError } from '../../../../testbed/stores.ts';
import { whyNoLoopIn } from './learn-loop.ts';

it.each([new TooLateError('c1 did not begin the next round'), new StoreError('permission denied')])(
  'takes %s as the reason why there is no loop',
  (error) => expect(whyNoLoopIn(error)).toBe(error.message),
);

it.each([new TypeError('x is not a function'), new InfrastructureError('the proxy has ended')])(
  'does not take %s for an application without a loop',
  (error) => expect(() => whyNoLoopIn(error)).toThrow(error),
);
