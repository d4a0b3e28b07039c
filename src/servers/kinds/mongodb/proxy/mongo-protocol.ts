/**
 * Parses one MongoDB connection for the proxy. It records each command without its values, and the
 * outcome of each reply. A driver sends the next command only after the reply to the last one.
 */

import type { Document } from 'bson';
import type { Address } from '../../../../model/topology.ts';
import type {
  ConnectionContext,
  Protocol,
  Query,
  SplitStatement,
} from '../../../links/proxy/protocol.ts';
import { MessageBuffer } from '../../postgresql/proxy/wire.ts';
import { describeCommand, nameOf } from './describe-command.ts';
import { describeReply, WITH_RAW_BATCHES } from './describe-reply.ts';
import { editedHello } from './hello.ts';
import type { Sessions } from './sessions.ts';
import { SplitUpsert } from './split-upsert.ts';
import {
  answeredIdOf,
  askingForReply,
  bodyOf,
  idOf,
  inPlaceOf,
  messagesIn,
  replyWith,
  wantsNoReply,
} from './wire.ts';

const HELLO = /^(?:hello|isMaster)$/i;
/** No driver retries a command that has failed with this code. */
const UNKNOWN_ERROR = { ok: 0, code: 8, codeName: 'UnknownError' };

/** A command that awaits its reply. */
interface Pending {
  readonly query: Query;
  /** Its reply opens a cursor that waits for new data. */
  readonly tails: boolean;
  /** Only the proxy has asked for the reply, to see what the write has done. */
  readonly isUnacknowledged: boolean;
  /** The message of the error that the client gets in place of the reply. */
  rejection?: string;
}

const opensTailingCursor = ({ tailable, pipeline }: Document): boolean =>
  tailable === true || pipeline?.[0]?.$changeStream !== undefined;

export class MongoProtocol implements Protocol {
  readonly #context: ConnectionContext;
  readonly #sessions: Sessions;
  readonly #announced: Address | undefined;
  readonly #input = { client: new MessageBuffer(), server: new MessageBuffer() };
  /** By the id of their message. */
  readonly #pending = new Map<number, Pending>();
  #hasGreeted = false;
  #hasTransactions = false;

  /** @param announced see `editedHello` */
  constructor(context: ConnectionContext, sessions: Sessions, announced: Address | undefined) {
    this.#context = context;
    this.#sessions = sessions;
    this.#announced = announced;
  }

  fromClient(chunk: Buffer): void {
    this.#input.client.add(chunk);
    for (const message of messagesIn(this.#input.client)) this.#readCommand(message);
  }

  #readCommand(message: Buffer): void {
    const { newId, toServer } = this.#context;
    const command = bodyOf(message, { bsonRegExp: true });
    // A driver keeps asking about the server's state, and may get many replies to one question.
    const isMonitoring = this.#hasGreeted && HELLO.test(nameOf(command));
    this.#hasGreeted = true;
    if (isMonitoring) {
      toServer(message);
      return;
    }
    const id = newId();
    const query = { id, ...describeCommand(command), ...this.#sessions.factsOf(command, id) };
    const isUnacknowledged = wantsNoReply(message);
    const tails = opensTailingCursor(command);
    this.#pending.set(idOf(message), { query, tails, isUnacknowledged });
    toServer(isUnacknowledged ? askingForReply(message) : message, query);
  }

  fromServer(chunk: Buffer): void {
    this.#input.server.add(chunk);
    for (const message of messagesIn(this.#input.server)) {
      this.#readReply(editedHello(message, this.#announced));
    }
  }

  #readReply(received: Buffer): void {
    const { toClient, answers } = this.#context;
    const pending = this.#pending.get(answeredIdOf(received));
    if (!pending) {
      toClient(received);
      return;
    }
    const { query, tails, isUnacknowledged, rejection: errmsg } = pending;
    const message = errmsg ? replyWith(received, { ...UNKNOWN_ERROR, errmsg }) : received;
    const reply = bodyOf(message, WITH_RAW_BATCHES);
    this.#pending.delete(answeredIdOf(received));
    this.#hasTransactions ||= 'setName' in reply;
    if (tails) this.#sessions.addTailingCursor(reply['cursor']?.id);
    const content = query.traits?.reads ? answers?.begin() : undefined;
    toClient(isUnacknowledged ? Buffer.alloc(0) : message, describeReply(query, reply, content));
  }

  awaitsOwnReply(): boolean {
    return [...this.#pending.values()].some(({ isUnacknowledged }) => isUnacknowledged);
  }

  /** Any other write to one document is atomic, so nothing can come between it and its commit. */
  split({ traits, transactionId }: Query, bytes: Buffer): SplitStatement | undefined {
    const canSplit =
      traits?.updatesOnConflict &&
      transactionId === undefined &&
      this.#hasTransactions &&
      this.#pending.size === 1;
    return canSplit ? new SplitUpsert(bytes) : undefined;
  }

  /** The server gets a `ping` instead, whose reply is replaced by the error. */
  reject(_: Query, bytes: Buffer, message: string): Buffer {
    const pending = this.#pending.get(idOf(bytes));
    if (!pending) return bytes;
    pending.rejection = message;
    return inPlaceOf(bytes, { ping: 1, $db: 'admin' });
  }

  unread(side: 'client' | 'server'): Buffer {
    return Buffer.concat(this.#input[side].takeAll());
  }
}
