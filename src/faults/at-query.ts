/**
 * The faults that hit one exact query: they delay it or its reply, close its connection, or answer
 * it with an error. This file wraps sprung traps as an ordinary fault. The proof needs no
 * measurement, since the trap has reported the query.
 */

import type { FaultKind } from '../model/fault-kinds.ts';
import {
  SERVER_ERRORS,
  type ServerError,
  type Trap,
  type TrappedQuery,
  type TrapSpec,
} from '../model/trap.ts';
import type { QueryFault } from '../model/trial.ts';
import type { AimedFault } from './fault.ts';

export interface SprungTrap {
  readonly trap: Trap;
  readonly query: TrappedQuery;
}

export const isServerError = (fault: unknown): fault is ServerError =>
  SERVER_ERRORS.some((error) => error === fault);

/**
 * Whether the trap must hold back the query itself, or let it be applied and hold back its reply.
 */
export const sideHeldBy = (fault: QueryFault): TrapSpec['holds'] =>
  fault === 'late-reply' || fault === 'close-after' ? 'reply' : 'request';

export const kindOfQueryFault = (fault: QueryFault): FaultKind =>
  isServerError(fault) ? 'server-error' : fault;

const wordsOf = (fault: QueryFault, query: string, hitsAllTraffic: boolean): string => {
  const andLaterTraffic = hitsAllTraffic ? ', and all that follows' : '';
  const connections = hitsAllTraffic ? 'all connections' : 'the connection';
  if (fault === 'late-request') return `hold back ${query}${andLaterTraffic}`;
  if (fault === 'late-reply') return `hold back the reply to ${query}${andLaterTraffic}`;
  if (fault === 'close-before') return `close ${connections} before ${query} arrives`;
  if (fault === 'close-after') return `close ${connections} before the reply to ${query}`;
  return fault === 'NOSCRIPT'
    ? `empty the cache of scripts before ${query}`
    : `answer ${query} with ${fault}`;
};

/**
 * With the scope `connection`, the fault hits only the caught query's own connection. Any other
 * scope hits all of the contender's traffic to `nodes`.
 */
export const aimAtQueries = (
  fault: QueryFault,
  sprung: readonly SprungTrap[],
  { contender, scope, nodes }: Pick<Required<TrapSpec>, 'contender' | 'scope' | 'nodes'>,
): AimedFault => {
  const onEach = async (act: (trap: Trap) => Promise<void>): Promise<void> => {
    await Promise.all(sprung.map(({ trap }) => act(trap)));
  };
  const queryIds = sprung.map(({ query }) => query.id).join(', ');
  return {
    // Each target is a link, such as `c1>redis-2`.
    targets: nodes.map((node) => `${contender}>${node}`),
    nodes,
    words: wordsOf(fault, `${contender}'s ${sprung[0]?.query.text}`, scope !== 'connection'),
    async inject() {
      // A delay needs no action here: the trap holds the traffic back until it is lifted.
      if (isServerError(fault)) await onEach((trap) => trap.fail(fault));
      else if (fault.startsWith('close')) await onEach((trap) => trap.close());
    },
    prove: async () => ({ proved: true, detail: `the proxy has caught request ${queryIds}` }),
    heal: () => onEach((trap) => trap.lift()),
    proveHealed: async () => ({ proved: true, detail: 'the proxy passes all traffic again' }),
  };
};
