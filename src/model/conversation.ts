/** Questions about the lines that the proxy writes, whose types are in stored/conversation.ts. */

import type { Witness } from './service.ts';
import type {
  ProxyFull,
  ProxyOverloaded,
  QueryLine,
  UnreadableLine,
} from './stored/conversation.ts';

/** The writer of these lines. */
export const PROXY = 'tap';

/** Equal for queries that can be in one transaction. That is usually those of one connection. */
export const sessionOf = (
  query: Pick<QueryLine, 'connection' | 'transactionId'>,
): number | string =>
  query.transactionId === undefined ? query.connection : `transaction ${query.transactionId}`;

/** Whether it waits for a job or a message, as BRPOP does. A subscription outlasts its reply. */
export const isBlockingRead = ({ listens, shape }: Pick<QueryLine, 'listens' | 'shape'>): boolean =>
  listens === true && !/subscribe|listen|tracking|watch/i.test(shape);

/** Whether the query names this key, in full or by a beginning that ends in `…`. */
export const namesKey = ({ keys = [] }: Pick<QueryLine, 'keys'>, key: string): boolean =>
  keys.some(
    (named) => named === key || (named.endsWith('…') && key.startsWith(named.slice(0, -1))),
  );

/**
 * Whether a worker's query may take a maintenance lock. Only a key counts, since the other kinds of
 * lock end with their owner's connection.
 */
export const takesMaintenanceLock = ({ topic, traits }: QueryLine): boolean =>
  topic === 'other' && traits?.takesLock === 'key';

/**
 * The lines that say that the proxy's record is incomplete: from such a line on, queries are
 * missing in the history, or their times mean nothing.
 */
export type Blindness = ProxyFull | ProxyOverloaded | UnreadableLine;

export const isBlindness = <Line extends { readonly type: string }>(
  line: Line,
): line is Line & Blindness =>
  line.type === 'tap-full' || line.type === 'tap-overloaded' || line.type === 'unreadable';

/**
 * Whether this problem makes the recorded holds unreliable. `witness` is undefined if the lock
 * reports its own holds, which no problem of the proxy affects.
 *
 * A full history only lacks the later queries, so that matters only if queries are the witness
 * (`requests`). Unreadable or delayed queries spoil any witness: even holds from a log need them to
 * date a release.
 */
export const hidesHolds = ({ type }: Blindness, witness: Witness | undefined): boolean =>
  type === 'tap-full' ? witness === 'requests' : witness !== undefined;

/** The most that the proxy adds to the history of a test of a lock. */
export const MOST_PROXY_MEGABYTES = 64;
/**
 * The most that it adds for one trial of the data, or before the first. Those lines take three
 * times their size in memory.
 */
export const MOST_PROXY_BYTES_OF_DATA = 256 * 1_024 * 1_024;

export const blindnessInWords = (line: Blindness): string => {
  if (line.type === 'unreadable') {
    return `The test could not read what ${line.by} and ${line.node} sent each other, so later requests on that connection were not seen`;
  }
  return line.type === 'tap-full'
    ? `The service sent more requests than a history records (${MOST_PROXY_MEGABYTES} MB), so its later holds were not seen. Give it less work`
    : `This machine passed on ${line.rate} requests a second for other keys than the lock's, and could not keep up. Turn the cache off, or give it less work`;
};
