/** The protocol for servers that the tap does not read: it counts bursts of bytes. */
import { plural } from '../../../model/phrases.ts';
import { type Clock, type Nanos, nanos } from '../../../model/time.ts';
import type { ConnectionContext, Protocol } from './protocol.ts';

/**
 * Bytes that follow in the same direction within this time belong to the same burst. Its line has
 * the size of its first chunk.
 */
const QUIET: Nanos = nanos(2);

export const bursts = (
  { newId, toServer, toClient }: ConnectionContext,
  clock: Clock,
): Protocol => {
  let last: { readonly side: 'client' | 'server'; readonly at: Nanos } | undefined;
  let unanswered: number | undefined;
  const begins = (side: 'client' | 'server'): boolean => {
    const before = last;
    const at = clock.now();
    last = { side, at };
    return before?.side !== side || at - before.at > QUIET;
  };
  return {
    fromClient(chunk) {
      if (!begins('client')) return toServer(chunk);
      unanswered = newId();
      toServer(chunk, {
        id: unanswered,
        topic: 'burst',
        text: plural(chunk.length, 'byte'),
        shape: 'burst',
      });
    },
    fromServer(chunk) {
      if (!begins('server')) return toClient(chunk);
      const request = unanswered;
      unanswered = undefined;
      toClient(chunk, {
        ...(request !== undefined && { request }),
        text: plural(chunk.length, 'byte'),
      });
    },
    unread: () => Buffer.alloc(0),
  };
};
