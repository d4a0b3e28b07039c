/**
 * Parses one client's connection to ZooKeeper for the proxy: first the handshake, and then queries,
 * replies and notifications. It describes each for the run's history, with paths only if they
 * concern the lock. It also passes queries and their results to `ZookeeperWrites`, which finds the
 * query behind each change of a znode.
 */
import type { Topic } from '../../../model/topic.ts';
import type { SentQuery } from '../../links/proxy/attribution.ts';
import type { LockKeys } from '../../links/proxy/lock-keys.ts';
import type { Ending, MessageReader } from '../../links/proxy/observed-protocol.ts';
import { withRefusal, withTraits } from '../../links/proxy/path-traits.ts';
import type { Query, Reply } from '../../links/proxy/protocol.ts';
import {
  EVENTS,
  errorName,
  queryIn,
  resultIn,
  type ZookeeperQuery,
  type ZookeeperResult,
} from './queries.ts';
import { actionOf, isRefusal } from './traits.ts';
import { NOTIFICATION_XID, ZookeeperMessage } from './wire-client.ts';
import type { ClientSession, ZookeeperWrites } from './writes.ts';
import { placeOf } from './znode-place.ts';

const LENGTH_SIZE = 4;
/**
 * This is far above the server's own limit. Any four letters, read as a length, exceed it, so an
 * admin command is never taken for the start of a frame.
 */
const LONGEST_FRAME = 16 << 20;

/** Splits one direction into frames, each of which begins with its length. */
class Frames {
  #rest: Buffer = Buffer.alloc(0);

  /**
   * Returns the frames that this chunk completes, each with the offset of its `end` in the chunk.
   */
  read(chunk: Buffer): Ending<ZookeeperMessage>[] {
    const bytes = this.#rest.length > 0 ? Buffer.concat([this.#rest, chunk]) : chunk;
    const frames: Ending<ZookeeperMessage>[] = [];
    let at = 0;
    while (at + LENGTH_SIZE <= bytes.length) {
      const length = bytes.readUInt32BE(at);
      if (length > LONGEST_FRAME) throw new RangeError('a frame is too long');
      const end = at + LENGTH_SIZE + length;
      if (end > bytes.length) break;
      frames.push({
        end: end - this.#rest.length,
        message: new ZookeeperMessage(bytes.subarray(at + LENGTH_SIZE, end)),
      });
      at = end;
    }
    this.#rest = bytes.subarray(at);
    return frames;
  }
}

interface Pending {
  /** The query's number, which its reply repeats. */
  readonly xid: number;
  readonly parsed: ZookeeperQuery;
  readonly query: Query;
  readonly onReply: (zxid: bigint, result: ZookeeperResult) => void;
}

const resultText = ({ created, children }: ZookeeperResult): string => {
  if (children === undefined) return created.filter(Boolean).join(', ') || 'OK';
  return children === 1 ? '1 child' : `${children} children`;
};

export class ZookeeperReader implements MessageReader {
  readonly #keys: LockKeys;
  readonly #writes: ZookeeperWrites;
  readonly #frames = { client: new Frames(), server: new Frames() };
  /** The queries without a reply. This is a list and not a map, because all pings share one xid. */
  readonly #pending: Pending[] = [];
  /** The id of the handshake's query. Undefined until the client has sent it. */
  #handshakeId: number | undefined;
  #session: ClientSession | undefined;
  /**
   * True if the connection carries a four-letter admin command, such as `isro`, and has no session.
   */
  #isAdminCommand = false;

  constructor(keys: LockKeys, writes: ZookeeperWrites) {
    this.#keys = keys;
    this.#writes = writes;
  }

  queriesIn(chunk: Buffer, newQuery: () => SentQuery): Ending<Query>[] {
    this.#isAdminCommand ||=
      this.#handshakeId === undefined && /^[a-z]{4}\s*$/.test(chunk.toString('latin1'));
    if (this.#isAdminCommand) return [];
    return this.#frames.client
      .read(chunk)
      .map(({ end, message }) => ({ end, message: this.#readQuery(message, newQuery()) }));
  }

  repliesIn(chunk: Buffer): Ending<Reply>[] {
    return this.#isAdminCommand
      ? []
      : this.#frames.server
          .read(chunk)
          .map(({ end, message }) => ({ end, message: this.#readReply(message) }));
  }

  /**
   * Whether the path is that of a lock, is named after one, or lies below one as a place in its
   * queue.
   */
  #concernsLock(path: string | undefined): path is string {
    return (
      path !== undefined && (this.#keys.concerns(path) || placeOf(this.#keys, path) !== undefined)
    );
  }

  #topicOf({ name, operations }: ZookeeperQuery): Topic {
    // A follower answers a ping without asking the leader, so some clients use a `sync` of the root
    // as their heartbeat.
    if (name === 'ping' || (name === 'sync' && operations[0]?.path === '/')) return 'heartbeat';
    // Closing a session names no path, but releases the session's locks.
    return name === 'closeSession' || operations.some(({ path }) => this.#concernsLock(path))
      ? 'lock'
      : 'other';
  }

  #readQuery(fields: ZookeeperMessage, sent: SentQuery): Query {
    if (this.#handshakeId === undefined) {
      this.#handshakeId = sent.id;
      return { id: sent.id, topic: 'other', text: 'connect', shape: 'connect' };
    }
    const xid = fields.int();
    const parsed = queryIn(fields);
    const { name } = parsed;
    const lockOperations = parsed.operations.filter(({ path }) => this.#concernsLock(path));
    const topic = this.#topicOf(parsed);
    const listens = lockOperations.some(({ watches }) => watches);
    const parts =
      topic === 'lock'
        ? lockOperations.map((operation) =>
            name === 'multi' ? `${operation.name} ${operation.path}` : operation.path,
          )
        : [];
    // A read that also sets a watch is shown as `exists /orders watch`. Names such as `addWatch`
    // say so already.
    const watchSuffix = listens && !name.includes('Watch') ? ' watch' : '';
    const text = `${name} ${parts.join(', ')}`.trim() + watchSuffix;
    const query: Query = {
      id: sent.id,
      topic,
      text,
      shape: name + watchSuffix,
      keys: lockOperations.flatMap(({ path }) => path ?? []),
      ...(listens && { listens }),
    };
    this.#pending.push({
      xid,
      parsed,
      query,
      onReply: this.#writes.follow(parsed, sent, () => this.#session),
    });
    return withTraits(query, actionOf(parsed), this.#keys);
  }

  #readReply(fields: ZookeeperMessage): Reply {
    if (!this.#session) return this.#handshakeReply(fields);
    const xid = fields.int();
    const zxid = fields.long();
    // This special xid marks a notification of a watch, which answers no query.
    if (xid === NOTIFICATION_XID) {
      fields.int(); // the error code
      const type = fields.int();
      fields.int(); // the state of the connection
      const path = fields.text();
      return {
        text: [EVENTS[type] ?? 'notification', ...(this.#concernsLock(path) ? [path] : [])].join(
          ' ',
        ),
      };
    }
    const index = this.#pending.findIndex((pending) => pending.xid === xid);
    const [pending] = index < 0 ? [] : this.#pending.splice(index, 1);
    if (!pending) throw new Error('a reply has no request');
    const { id, topic } = pending.query;
    const result = resultIn(pending.parsed, fields);
    pending.onReply(zxid, result);
    if (result.code !== 0) {
      const failure = { request: id, text: errorName(result.code), error: true } as const;
      return withRefusal(failure, isRefusal(result.code), this.#keys);
    }
    return { request: id, text: topic === 'lock' ? resultText(result) : 'OK' };
  }

  /** Reads the reply to the handshake. The session's password follows its id, and is not read. */
  #handshakeReply(fields: ZookeeperMessage): Reply {
    fields.int(); // the version of the protocol
    const timeout = fields.int();
    const id = fields.long();
    const inReplyTo = this.#handshakeId === undefined ? {} : { request: this.#handshakeId };
    this.#session = { id, timeout };
    // A timeout of 0 is how the server says that the session has expired.
    if (timeout <= 0) return { ...inReplyTo, text: 'SessionExpired', error: true };
    const session = { id: `0x${BigInt.asUintN(64, id).toString(16)}`, timeout };
    return { ...inReplyTo, text: `session ${session.id}, timeout ${timeout} ms`, session };
  }
}
