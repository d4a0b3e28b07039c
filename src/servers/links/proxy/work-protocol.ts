/**
 * Lets the proxy read an application's HTTP calls to the work address. A trap can then hold back a
 * call or its answer, as it does a query. Only the method, the route and the status are recorded,
 * since ids, headers and bodies are the user's data.
 */

import { callPatternOf, partsOfTarget, workRouteOf } from '../../../model/work-route.ts';
import { HttpMessages } from './http-messages.ts';
import { described, type MessageReader, observedProtocol } from './observed-protocol.ts';
import type { ConnectionContext, Protocol } from './protocol.ts';

const FIRST_ERROR_STATUS = 400;

/**
 * @param call the value of `--call`, a pattern such as `/invoices/{key}`. It says which calls are
 * effects, which change something, as a charge does.
 */
export const workProtocol = (context: ConnectionContext, call: string | undefined): Protocol => {
  const pattern = call === undefined ? undefined : callPatternOf(call);
  // Java's client offers HTTP/2 with each first request, and the work address ignores that.
  const requests = new HttpMessages({ neverUpgrades: true });
  const replies = new HttpMessages();
  /** The ids of the requests without an answer, the oldest first. */
  const unanswered: number[] = [];
  const reader: MessageReader = {
    queriesIn: (chunk, newQuery) =>
      described(requests.read(chunk), ({ start: [method, target], continues }) => {
        if (continues) return undefined;
        const { route, isEffect } = workRouteOf({ method, ...partsOfTarget(target) }, pattern);
        const { id } = newQuery();
        unanswered.push(id);
        return { id, topic: 'other', text: route, shape: route, ...(isEffect && { isEffect }) };
      }),
    repliesIn: (chunk) =>
      described(replies.read(chunk), ({ start: [, status] }) => {
        const queryId = unanswered.shift();
        if (queryId === undefined) return undefined;
        return {
          request: queryId,
          text: status,
          ...(Number(status) >= FIRST_ERROR_STATUS && { error: true }),
        };
      }),
  };
  return observedProtocol(context, reader, () => {});
};
