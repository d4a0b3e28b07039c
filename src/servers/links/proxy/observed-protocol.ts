/**
 * Adapts a passive parser (`MessageReader`) to the `Protocol` interface of the proxy. etcd, Consul
 * and ZooKeeper use it.
 *
 * The parser only reports where messages end. The adapter cuts each chunk at those offsets, and
 * forwards the parts without waiting for the rest of a message. A fault that holds a message back
 * therefore holds only its last bytes, without which the receiver cannot act on it.
 */
import { now, type SentQuery } from './attribution.ts';
import type { ConnectionContext, Emit, Protocol, Query, Reply } from './protocol.ts';

/** A message, and the offset after its last byte in the chunk that completed it. */
export interface Ending<Message> {
  readonly end: number;
  readonly message: Message;
}

/** Reads one connection. Its methods throw if the bytes are unreadable. */
export interface MessageReader {
  /**
   * Returns the queries that end in this chunk. It calls `newQuery` once for each, to get an id.
   */
  queriesIn(chunk: Buffer, newQuery: () => SentQuery): readonly Ending<Query>[];
  repliesIn(chunk: Buffer): readonly Ending<Reply>[];
  /** The client has closed the connection, or has lost it. */
  onClosed?(): void;
}

/** Maps each parsed message with `describe`, and drops those for which that returns undefined. */
export const described = <Raw, Message>(
  endings: readonly Ending<Raw>[],
  describe: (raw: Raw) => Message | undefined,
): Ending<Message>[] =>
  endings.flatMap(({ end, message: raw }) => {
    const message = describe(raw);
    return message ? [{ end, message }] : [];
  });

const NO_BYTES: Buffer = Buffer.alloc(0);

/**
 * Emits a chunk, cut at the ends of its messages. Messages that share a frame end together. The
 * frame's bytes then go with the last of them, so that holding any of them holds the frame.
 */
const emitAll = <Message>(
  chunk: Buffer,
  endings: readonly Ending<Message>[],
  emit: Emit<Message>,
): void => {
  let at = 0;
  for (const [index, { end, message }] of endings.entries()) {
    const sharesFrameWithNext = endings[index + 1]?.end === end;
    const upTo = sharesFrameWithNext ? at : end;
    emit(chunk.subarray(at, upTo), message);
    at = upTo;
  }
  if (at < chunk.length) emit(chunk.subarray(at));
};

/** If the reader throws, `onUnreadable` is called, and the proxy stops parsing the connection. */
export const observedProtocol = (
  context: ConnectionContext,
  reader: MessageReader,
  onUnreadable: () => void,
): Protocol => {
  // The chunk at which the parser threw, which the proxy must still forward.
  const unread = { client: NO_BYTES, server: NO_BYTES };
  // The queries that have not left the proxy yet, by id. The reader keeps the same objects, and so
  // sees the time that `onPassed` writes into them when they are forwarded.
  const held = new Map<number, { passedAt: SentQuery['passedAt'] }>();
  const newQuery = (): SentQuery => {
    const query = { by: context.by, id: context.newId(), passedAt: undefined };
    held.set(query.id, query);
    return query;
  };
  const tryReading = <Found>(
    side: 'client' | 'server',
    chunk: Buffer,
    read: () => Found,
  ): Found => {
    try {
      return read();
    } catch (error) {
      unread[side] = chunk;
      onUnreadable();
      throw error;
    }
  };
  return {
    fromClient(chunk) {
      const queries = tryReading('client', chunk, () => reader.queriesIn(chunk, newQuery));
      emitAll(chunk, queries, context.toServer);
    },
    fromServer(chunk) {
      const replies = tryReading('server', chunk, () => reader.repliesIn(chunk));
      emitAll(chunk, replies, context.toClient);
    },
    unread(side) {
      const bytes = unread[side];
      unread[side] = NO_BYTES;
      return bytes;
    },
    onPassed({ id }) {
      const query = held.get(id);
      if (query) query.passedAt = now();
      held.delete(id);
    },
    onClosed: () => reader.onClosed?.(),
  };
};
