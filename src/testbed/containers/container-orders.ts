/** Carries out the supervisor's orders on the container of one instance. */

import { messageOf } from '../../model/errors.ts';
import type { InstanceContainer } from '../../servers/runtime/application.ts';
import type { ContainerOrder } from '../drivers/program-container.ts';
import type { ProgramEnd } from '../drivers/program-process.ts';

/**
 * Translates the state of a container into the letters of proc(5): `S` for sleeping, and `T` for
 * stopped. A fault reads them to prove that it has taken effect, as it does for a process.
 */
export const statesOfContainer = ({ state }: InstanceContainer): string[] =>
  ({ running: ['S'], paused: ['T'], ended: [] })[state];

/** @param onEnd is called when the container that this order has started has ended */
export const carryOut = (
  order: ContainerOrder,
  container: InstanceContainer,
  onEnd: (end: ProgramEnd) => void,
): void => {
  if (order.action === 'start') {
    container.run(order.defaults).then(
      (code) => onEnd({ how: `it ended with code ${code}`, code }),
      (error: unknown) => onEnd({ how: messageOf(error) }),
    );
  } else {
    // If the engine refuses, the state stays as it was, and the fault is not proved.
    container[order.action]().catch(() => {});
  }
};
