/**
 * The faults that hit one exact request: delay it or its reply, close its connection, or answer it
 * with an error. The tap, which is the proxy between the processes under test and their servers,
 * has already caught the request in a trap and holds it back. This file wraps such sprung traps as
 * an ordinary fault, which can be injected, proved and healed. The proof needs no measurement,
 * since the trap has reported the request.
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

export const isServerError = (fault: unknown): fault is ServerError =>
  SERVER_ERRORS.some((error) => error === fault);

/** What the trap must hold back for this fault: the request, or its reply. */
export const heldFor = (fault: RequestFault): TrapSpec['holds'] =>
  fault === 'late-reply' || fault === 'close-after' ? 'reply' : 'request';

export const kindOfRequestFault = (fault: RequestFault): FaultKind =>
  isServerError(fault) ? 'server-error' : fault;

const wordsOf = (fault: RequestFault, request: string, isWholeLink: boolean): string => {
  const more = isWholeLink ? ', and all that follows' : '';
  const connections = isWholeLink ? 'all connections' : 'the connection';
  if (fault === 'late-request') return `hold back ${request}${more}`;
  if (fault === 'late-reply') return `hold back the reply to ${request}${more}`;
  if (fault === 'close-before') return `close ${connections} before ${request} arrives`;
  if (fault === 'close-after') return `close ${connections} before the reply to ${request}`;
  return fault === 'NOSCRIPT'
    ? `empty the cache of scripts before ${request}`
    : `answer ${request} with ${fault}`;
};

/** Makes a fault of the caught requests. `nodes` are the servers whose connections it hits. */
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
    targets: nodes.map((node) => `${contender}>${node}`),
    nodes,
    words: wordsOf(fault, `${contender}'s ${sprung[0]?.request.text}`, scope !== 'connection'),
    async inject() {
      // A delay needs no action here: the trap holds the traffic back until it is lifted.
      if (isServerError(fault)) await onEach((trap) => trap.fail(fault));
      else if (fault.startsWith('close')) await onEach((trap) => trap.close());
    },
    prove: async () => ({ proved: true, detail: `the tap has caught request ${requests}` }),
    heal: () => onEach((trap) => trap.lift()),
    proveHealed: async () => ({ proved: true, detail: 'the tap passes all traffic again' }),
  };
};
