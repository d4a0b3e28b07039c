/**
 * The faults that hit one exact request: delay it or its reply, close its connection, or answer it
 * with an error. A trap is a rule in the test's proxy (the proxy) that waits for a certain request,
 * and has sprung once it holds that request back. This file wraps sprung traps as an ordinary
 * fault, which can be injected, proved (seen to take effect) and healed (undone). The proof needs
 * no measurement, since the trap has reported the request.
 */

import type { FaultKind } from '../model/fault-kinds.ts';
import {
  SERVER_ERRORS,
  type ServerError,
  type Trap,
  type TrappedRequest,
  type TrapSpec,
} from '../model/trap.ts';
import type { RequestFault } from '../model/trial.ts';
import type { AimedFault } from './fault.ts';

/** A trap, and the request that it has caught. */
export interface SprungTrap {
  readonly trap: Trap;
  readonly request: TrappedRequest;
}

/** Whether the fault is the name of an error to answer with, such as `READONLY` or `deadlock`. */
export const isServerError = (fault: unknown): fault is ServerError =>
  SERVER_ERRORS.some((error) => error === fault);

/** What the trap must hold back for this fault: the request, or its reply. */
export const heldFor = (fault: RequestFault): TrapSpec['holds'] =>
  fault === 'late-reply' || fault === 'close-after' ? 'reply' : 'request';

export const kindOfRequestFault = (fault: RequestFault): FaultKind =>
  isServerError(fault) ? 'server-error' : fault;

const wordsOf = (fault: RequestFault, request: string, hitsAllTraffic: boolean): string => {
  const more = hitsAllTraffic ? ', and all that follows' : '';
  const connections = hitsAllTraffic ? 'all connections' : 'the connection';
  if (fault === 'late-request') return `hold back ${request}${more}`;
  if (fault === 'late-reply') return `hold back the reply to ${request}${more}`;
  if (fault === 'close-before') return `close ${connections} before ${request} arrives`;
  if (fault === 'close-after') return `close ${connections} before the reply to ${request}`;
  return fault === 'NOSCRIPT'
    ? `empty the cache of scripts before ${request}`
    : `answer ${request} with ${fault}`;
};

/**
 * Makes a fault of the caught requests. `contender` is the process that sent them, and `nodes` are
 * their servers. With the scope `connection`, the fault hits only the request's own connection. Any
 * other scope hits all of the process's traffic to those servers.
 */
export const aimAtRequests = (
  fault: RequestFault,
  sprung: readonly SprungTrap[],
  { contender, scope, nodes }: Pick<Required<TrapSpec>, 'contender' | 'scope' | 'nodes'>,
): AimedFault => {
  const onEach = async (act: (trap: Trap) => Promise<void>): Promise<void> => {
    await Promise.all(sprung.map(({ trap }) => act(trap)));
  };
  const requests = sprung.map(({ request }) => request.id).join(', ');
  return {
    // `c1>redis-2` names the proxy between that process and that server.
    targets: nodes.map((node) => `${contender}>${node}`),
    nodes,
    words: wordsOf(fault, `${contender}'s ${sprung[0]?.request.text}`, scope !== 'connection'),
    async inject() {
      // A delay needs no action here: the trap holds the traffic back until it is lifted.
      if (isServerError(fault)) await onEach((trap) => trap.fail(fault));
      else if (fault.startsWith('close')) await onEach((trap) => trap.close());
    },
    prove: async () => ({ proved: true, detail: `the proxy has caught request ${requests}` }),
    heal: () => onEach((trap) => trap.lift()),
    proveHealed: async () => ({ proved: true, detail: 'the proxy passes all traffic again' }),
  };
};
