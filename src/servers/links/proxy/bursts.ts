/**
 * The fallback of the proxy for connections that it cannot parse, such as encrypted ones. It passes
 * all bytes on, and groups them into bursts by direction and time. A burst from the client is
 * recorded as a query, such as `71 bytes`, and the next burst from the server as its reply.
 */
import { plural } from '../../../model/phrases.ts';
import { type Clock, millisToNanos, type Nanos } from '../../../model/time.ts';
import type { ConnectionContext, Protocol } from './protocol.ts';

/**
 * Bytes that follow in the same direction within this time belong to the same burst. The recorded
 * size of a burst is that of its first chunk.
 */
const BURST_GAP: Nanos = millisToNanos(2);

export const bursts = (
  { newId, toServer, toClient }: ConnectionContext,
  clock: Clock,
): Protocol => {
  let last: { readonly side: 'client' | 'server'; readonly at: Nanos } | undefined;
  // The id of the client's latest burst, until the server replies.
  let unanswered: number | undefined;
  const beginsBurst = (side: 'client' | 'server'): boolean => {
    const before = last;
    const at = clock.now();
    last = { side, at };
    return before?.side !== side || at - before.at > BURST_GAP;
  };
  return {
    fromClient(chunk) {
      if (!beginsBurst('client')) return toServer(chunk);
      unanswered = newId();
      toServer(chunk, {
        id: unanswered,
        topic: 'burst',
        text: plural(chunk.length, 'byte'),
        shape: 'burst',
      });
    },
    fromServer(chunk) {
      if (!beginsBurst('server')) return toClient(chunk);
      const queryId = unanswered;
      unanswered = undefined;
      toClient(chunk, {
        ...(queryId !== undefined && { request: queryId }),
        text: plural(chunk.length, 'byte'),
      });
    },
    // Every chunk is forwarded at once, so no bytes are ever left over.
    unread: () => Buffer.alloc(0),
  };
};
