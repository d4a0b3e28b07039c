/**
 * Parses one connection to PostgreSQL or PgBouncer for the proxy. It also injects errors for faults
 * (see `errors.ts`), and tells `Sessions` which statements are under way, so that changes of the
 * lock can be traced to them.
 *
 * One query of the history is a Query message, or an Execute with the messages that prepare it. Its
 * reply is the command's tag, such as `UPDATE 1`, or the error's code. No parameter or row is
 * recorded, except for the boolean result of an advisory lock function.
 *
 * Each message has a type character:
 * - From the client: P Parse, B Bind, D Describe, E Execute, C Close, S Sync, H Flush, Q Query, F
 *   FunctionCall, X Terminate.
 * - From the server: Z ReadyForQuery, E error, N notice, K BackendKeyData, A notification, D row, 1
 *   ParseComplete, G CopyInResponse, C CommandComplete, I empty query, s PortalSuspended.
 */

import QuickLRU from 'quick-lru';
import type { ClientClue } from '../../../../model/stored/conversation.ts';
import type { Topic } from '../../../../model/topic.ts';
import type { PostgresError } from '../../../../model/trap.ts';
import type {
  ConnectionContext,
  Protocol,
  Query,
  Reply,
  SplitStatement,
} from '../../../links/proxy/protocol.ts';
import { clientClueIn } from './client-clue.ts';
import {
  errorReply,
  errorsFor,
  type OwnError,
  type Substitute,
  substituteFor,
  type TransactionState,
} from './errors.ts';
import { ResultContent } from './result-content.ts';
import { MARK, type ProxiedSession, type SentStatement, type Sessions } from './sessions.ts';
import { splitExecute, splitQuery } from './split-statement.ts';
import { protocolStep, recordOf, type SqlStatement, withComments } from './statement.ts';
import {
  booleanIn,
  HEADER,
  LONGEST_STRING,
  MessageBuffer,
  reportIn,
  stringsOf,
  typeOf,
} from './wire.ts';

export interface ProtocolOptions {
  readonly sessions: Sessions;
  readonly describe: (sql: string) => SqlStatement;
  readonly topicOf: (statement: SqlStatement) => Topic;
  /** Only the first query of each shape lists the errors that a fault could inject into it. */
  readonly seenShapes: Set<string>;
  /** Only such a run names the client library, so no other searches each message for that. */
  readonly watchesFailover?: boolean;
}

/** A query that awaits its reply. */
interface Pending extends SentStatement {
  /** Its Query or Execute message, which a fault can replace. Undefined for other queries. */
  readonly message: Buffer | undefined;
  /** Where that message begins in the query's bytes. */
  readonly offset: number;
  /**
   * True if ReadyForQuery completes its reply. Otherwise its first tag does, unless an implicit
   * commit follows at once.
   */
  readonly endsWhenReady: boolean;
  /** The tags of its CommandComplete messages so far, such as `UPDATE 1`. */
  readonly tags: string[];
  /** The result of an advisory lock function. */
  lockResult?: boolean | undefined;
  /** Collects the reply for its `answer`. Undefined if it gets none. */
  content?: ResultContent | undefined;
  /** Set if a fault has replaced the statement by one that fails. */
  substitute?: Substitute;
}

// The values of `endsWhenReady`, which say where the reply to a query ends.
const AT_READY = true;
const AT_FIRST_TAG = false;

/** Stands in the queue for each ReadyForQuery that is due. */
const READY = 'ready';

// A client's first message has one of these codes, or else the version of the protocol.
const CANCEL_CODE = 80_877_102;
const SSL_CODE = 80_877_103;
const GSS_CODE = 80_877_104;
const MAJOR_VERSION = 3;
const PREPARE = 'prepare';
// Stand-ins for the statement of a query that has no SQL.
const CONNECT = protocolStep('connect');
const CANCEL = protocolStep('cancel', 'cancel the running statement');
const DISCONNECT: SqlStatement = { ...protocolStep('disconnect'), mayRelease: true };
const UNKNOWN: SqlStatement = {
  ...protocolStep('call', 'call a function or a cursor'),
  kind: 'work',
  traits: { use: 'unknown', verb: 'call', hasUnknownEffects: true },
};
const STATES: Readonly<Record<string, TransactionState>> = { I: 'idle', T: 'open', E: 'failed' };
const NAMES_REMEMBERED = 5_000;

const sizeOf = (messages: readonly Buffer[]): number =>
  messages.reduce((sum, { length }) => sum + length, 0);

export class PostgresProtocol implements Protocol {
  readonly #context: ConnectionContext;
  readonly #options: ProtocolOptions;
  readonly #session: ProxiedSession;
  readonly #input = { client: new MessageBuffer(), server: new MessageBuffer() };
  /**
   * Parsed messages that wait for the rest of their query or reply, by the side that has sent them.
   */
  readonly #unsentFrom: Record<'client' | 'server', Buffer[]> = { client: [], server: [] };
  readonly #prepared = new QuickLRU<string, SqlStatement>({ maxSize: NAMES_REMEMBERED });
  readonly #portals = new QuickLRU<string, SqlStatement>({ maxSize: NAMES_REMEMBERED });
  /**
   * The portals that have not been executed yet. A second Execute returns only the rest of the
   * rows, so its reply gets no `answer`.
   */
  readonly #freshPortals = new QuickLRU<string, true>({ maxSize: NAMES_REMEMBERED });
  /** What the server has yet to answer, in order. */
  readonly #queue: (Pending | typeof READY)[] = [];
  readonly #pendingOf = new WeakMap<Query, Pending>();
  /** The query that has been begun, and whose messages still wait in `#unsentFrom.client`. */
  #unsentQuery: Query | undefined;
  /** A statement among those messages that is parsed, but not executed yet. */
  #parsed: SqlStatement | undefined;
  /** True once the client has sent its startup message. Only later messages have a type. */
  #hasStarted = false;
  #asksForEncryption = false;
  /** What the messages since the last query have revealed. The next query records it. */
  #clientClue: ClientClue | undefined;
  #state: TransactionState = 'idle';
  /** Whether the open transaction has touched a table, and so could conflict with another one. */
  #hasUsedTable = false;
  /** After an error, the server skips all messages of the extended protocol up to the next Sync. */
  #isSkipping = false;
  /** The Executes since the last ReadyForQuery that were answered before their implicit commit. */
  readonly #uncommitted = new Set<Pending>();

  constructor(context: ConnectionContext, options: ProtocolOptions) {
    this.#context = context;
    this.#options = options;
    this.#session = {
      by: context.by,
      unsettled: [],
      isHolder: false,
      resume: () => context.resume?.(),
    };
  }

  fromClient(chunk: Buffer): void {
    const input = this.#input.client;
    input.add(chunk);
    for (
      let message = input.peekMessage(this.#hasStarted);
      message;
      message = input.peekMessage(this.#hasStarted)
    ) {
      if (this.#options.watchesFailover) this.#clientClue ??= clientClueIn(message);
      const mustSend = this.#hasStarted
        ? this.#readClientMessage(message)
        : this.#readStartup(message);
      input.skip(message);
      this.#unsentFrom.client.push(message);
      if (mustSend) this.#emitQuery();
    }
    if (this.#unsentQuery) this.#emitQuery();
  }

  /**
   * Reads a message before the startup is over. It always returns true, for "send it now", because
   * the client waits for a reply to each of them.
   */
  #readStartup(message: Buffer): true {
    const code = message.readInt32BE(4);
    if (code === SSL_CODE || code === GSS_CODE) {
      this.#asksForEncryption = true;
    } else if (code === CANCEL_CODE) {
      this.#beginQuery(CANCEL, AT_READY);
    } else if (code >> 16 !== MAJOR_VERSION) {
      throw new Error('an unknown version of the protocol');
    } else {
      this.#hasStarted = true;
      this.#beginQuery(CONNECT, AT_READY);
    }
    return true;
  }

  /** @returns whether the client may now wait for the server, so that its messages must be sent */
  #readClientMessage(message: Buffer): boolean {
    const type = typeOf(message);
    // A new message ends the previous query, except that a Sync, Flush or Close travels with it.
    // Without its Sync or Flush, a statement gets no reply.
    if (this.#unsentQuery && !'SHC'.includes(type)) this.#emitQuery();
    // Parse has a statement's name and its SQL, and Bind a portal's name and a statement's name.
    // Execute has a portal's name, and Query has SQL.
    const [first = '', second = ''] = 'PBEQ'.includes(type) ? stringsOf(message, 2) : [];
    switch (type) {
      case 'P':
        this.#parsed = withComments(this.#options.describe, second);
        this.#prepared.set(first, this.#parsed);
        break;
      case 'B':
        this.#portals.set(first, this.#prepared.get(second) ?? UNKNOWN);
        this.#freshPortals.set(first, true);
        break;
      case 'E':
        this.#beginExecute(first, message);
        break;
      case 'S':
      case 'H':
        // A statement that is only prepared, and not executed, becomes a query of its own.
        if (this.#parsed) {
          const endsWhenReady = type === 'S';
          this.#beginQuery(protocolStep(PREPARE, `${PREPARE} ${this.#parsed.sql}`), endsWhenReady);
        } else if (type === 'S') {
          this.#queue.push(READY);
        }
        break;
      case 'Q':
        this.#collectContent(
          this.#beginQuery(withComments(this.#options.describe, first), AT_READY, message),
        );
        break;
      case 'F':
        this.#beginQuery(UNKNOWN, AT_READY);
        break;
      case 'X':
        this.#beginQuery(DISCONNECT, AT_READY);
    }
    return !'PBDEC'.includes(type);
  }

  #beginExecute(portal: string, message: Buffer): void {
    const pending = this.#beginQuery(this.#portals.get(portal) ?? UNKNOWN, AT_FIRST_TAG, message);
    if (this.#freshPortals.has(portal)) this.#collectContent(pending);
    this.#freshPortals.delete(portal);
  }

  #collectContent(pending: Pending): void {
    const { answers } = this.#context;
    if (answers) pending.content = new ResultContent(answers.begin());
  }

  /** Creates the query for a statement, and queues it for its reply. */
  #beginQuery(statement: SqlStatement, endsWhenReady: boolean, message?: Buffer): Pending {
    const { shape, traits, unlocks, mayRelease } = statement;
    const id = this.#context.newId();
    const offset = sizeOf(this.#unsentFrom.client);
    const pending: Pending = {
      by: this.#context.by,
      queryId: id,
      statement,
      message,
      offset,
      endsWhenReady,
      tags: [],
    };
    this.#queue.push(pending);
    if (endsWhenReady) this.#queue.push(READY);
    this.#parsed = undefined;
    // A cancellation, or a COMMIT or disconnect of the holder, may affect the lock without naming
    // it.
    const mayAffectLock = statement === CANCEL || (mayRelease && this.#session.isHolder);
    const topic = mayAffectLock ? 'lock' : this.#options.topicOf(statement);
    const isFirstOfShape = message !== undefined && !this.#options.seenShapes.has(shape);
    this.#options.seenShapes.add(shape);
    this.#unsentQuery = {
      id,
      topic,
      ...recordOf(statement),
      ...(isFirstOfShape && { errors: errorsFor(statement, 'open') }),
      ...(unlocks && { unlocks }),
      ...(traits.verb === 'LISTEN' && { listens: true }),
      ...(this.#clientClue && { client: this.#clientClue }),
    };
    this.#clientClue = undefined;
    this.#pendingOf.set(this.#unsentQuery, pending);
    return pending;
  }

  #emitQuery(): void {
    const query = this.#unsentQuery;
    this.#unsentQuery = undefined;
    this.#context.toServer(Buffer.concat(this.#unsentFrom.client.splice(0)), query);
  }

  fromServer(chunk: Buffer): void {
    const input = this.#input.server;
    input.add(chunk);
    // If the client asks for encryption, the server answers with one byte: S or G for yes, N for
    // no.
    const answer = this.#asksForEncryption ? input.peek(1) : undefined;
    if (answer) {
      if ('SG'.includes(typeOf(answer))) throw new Error('the connection is encrypted');
      this.#asksForEncryption = false;
      if (typeOf(answer) === 'N') {
        input.skip(answer);
        this.#unsentFrom.server.push(answer);
      }
    }
    for (let message = input.peekMessage(); message; message = input.peekMessage()) {
      input.skip(message);
      this.#unsentFrom.server.push(message);
      this.#readReply(message);
    }
    // If a substitute has replies that the client must not see, they stay here until `#readError`
    // removes them.
    const mayHaveHiddenReplies = this.#current?.substitute?.hidden;
    if (
      this.#unsentFrom.server.length > 0 &&
      !mayHaveHiddenReplies &&
      !this.#mustWithholdCompletion
    ) {
      this.#emitReply();
    }
  }

  /**
   * Whether the server's unsent messages end with a CommandComplete, although the reply is not over
   * yet. They must be sent with the rest of it, or the client would learn of its success even if a
   * fault drops the reply. A notification (A), a changed setting (S) or CloseComplete (3) may
   * follow the CommandComplete.
   */
  get #mustWithholdCompletion(): boolean {
    const last = this.#unsentFrom.server.at(-1);
    const hasTag = (this.#current?.tags.length ?? 0) > 0;
    return hasTag && last !== undefined && 'CAS3'.includes(typeOf(last));
  }

  /** The query that the server is answering. */
  get #current(): Pending | undefined {
    const [first] = this.#queue;
    return first === READY ? undefined : first;
  }

  #readReply(message: Buffer): void {
    const type = typeOf(message);
    const pending = this.#current;
    pending?.content?.add(message);
    if (type === 'Z') {
      this.#readReady(message);
    } else if (type === 'E') {
      this.#readError(message, pending);
    } else if (type === 'N') {
      this.#readNotice(message, pending);
    } else if (type === 'K') {
      this.#options.sessions.byBackend.set(message.readInt32BE(HEADER), this.#session);
    } else if (type === 'A') {
      const bytes = this.#mustWithholdCompletion ? [] : this.#unsentFrom.server.splice(0);
      this.#context.toClient(Buffer.concat(bytes), { text: 'notification' });
    } else if (pending && !pending.substitute) {
      this.#readResult(type, message, pending);
    }
  }

  /** Reads a message that is part of the successful reply to `pending`. */
  #readResult(type: string, message: Buffer, pending: Pending): void {
    if (type === '1' && pending.statement.shape === PREPARE && !pending.endsWhenReady) {
      // After a Flush, no ReadyForQuery follows ParseComplete.
      this.#finishQuery(pending, { text: 'OK' });
    } else if (type === 'D' && pending.statement.shape.includes('advisory')) {
      pending.lockResult ??= booleanIn(message);
    } else if (type === 'G' && !pending.endsWhenReady && this.#queue[1] === READY) {
      // The server ignores a Sync while it reads the data of a COPY.
      this.#queue.splice(1, 1);
    } else if ('CIs'.includes(type)) {
      this.#readTag(type, message, pending);
    }
  }

  #readTag(type: string, message: Buffer, pending: Pending): void {
    const [tag = type === 's' ? 'some rows' : 'OK'] = stringsOf(message, 1);
    pending.tags.push(tag);
    if (tag === 'BEGIN') this.#state = 'open';
    this.#hasUsedTable ||= pending.statement.namesTable;
    if (pending.endsWhenReady) return;
    if (this.#state === 'idle') {
      // Outside a transaction, the next Sync commits the statement, and that may still fail. So if
      // the Sync has been sent, the reply ends only at its ReadyForQuery. If not, the client may be
      // waiting for this reply, and gets it now.
      if (this.#queue[1] === READY) return;
      this.#uncommitted.add(pending);
    }
    this.#finishQuery(pending, this.#resultOf(pending));
  }

  /** Reads ReadyForQuery, which ends all queries before it that have no reply yet. */
  #readReady(message: Buffer): void {
    this.#state = STATES[String.fromCharCode(message[HEADER] ?? 0)] ?? 'idle';
    this.#hasUsedTable &&= this.#state === 'open';
    if (this.#uncommitted.size > 0) this.#uncommitted.clear();
    this.#isSkipping = false;
    for (let pending = this.#current; pending; pending = this.#current) {
      if (pending.endsWhenReady || pending.tags.length > 0) {
        this.#finishQuery(pending, this.#resultOf(pending), this.#state === 'idle');
      } else {
        pending.content = undefined;
        this.#finishQuery(pending, { text: 'skipped after an error', error: true });
      }
    }
    this.#queue.shift();
  }

  /**
   * Reads an error. If a fault has replaced the statement by a substitute that fails, the client
   * gets the error that the fault has chosen, and none of the substitute's other replies.
   */
  #readError(message: Buffer, pending: Pending | undefined): void {
    this.#isSkipping = true;
    const substitute = pending?.substitute;
    const replaced = substitute?.errorFor(reportIn(message).code);
    if (substitute && replaced) {
      const output = this.#unsentFrom.server;
      output.splice(-1, 1, replaced);
      for (const type of substitute.hidden) {
        const at = output.findLastIndex((waiting) => typeOf(waiting) === type);
        if (at >= 0) output.splice(at, 1);
      }
    }
    const reply: Reply = {
      ...errorReply(reportIn(replaced ?? message).code),
      ...(substitute && { injected: true }),
    };
    // `unsettled` has a query only once it has left the proxy. If a fault still holds it back, the
    // error cannot be its reply.
    if (pending && this.#session.unsettled.includes(pending)) this.#finishQuery(pending, reply);
    else this.#emitReply(reply);
  }

  /**
   * The test puts a trigger on the lock's table, which sends a notice with the code MARK when a
   * statement changes the lock's row. This notes that statement, and hides the notice.
   */
  #readNotice(message: Buffer, pending: Pending | undefined): void {
    const { code, text } = reportIn(message);
    if (code !== MARK) return;
    this.#unsentFrom.server.pop();
    if (pending) this.#options.sessions.marked(text, pending);
  }

  /**
   * A successful reply. It counts as `refused` if the result is false or no row was affected, and
   * as `deferred` if its write takes effect only with a later COMMIT.
   */
  #resultOf({ tags, lockResult, statement }: Pending): Reply {
    const tagsWithRowCount = tags.filter((tag) => /\d$/.test(tag));
    const isRefused =
      lockResult === false ||
      (tagsWithRowCount.length > 0 && tagsWithRowCount.every((tag) => tag.endsWith(' 0')));
    // A SELECT … FOR UPDATE counts among `writes`, but it takes its locks at once.
    const awaitsCommit =
      this.#state === 'open' &&
      statement.writes &&
      !tagsWithRowCount.every((tag) => tag.startsWith('SELECT'));
    return {
      text: lockResult === undefined ? tags.join('; ') || 'OK' : String(lockResult),
      ...(isRefused ? { refused: true } : awaitsCommit && { deferred: true }),
    };
  }

  #finishQuery(pending: Pending, reply: Reply, hasTransactionEnded = false): void {
    this.#queue.shift();
    this.#options.sessions.replied(this.#session, pending, reply);
    this.#emitReply({
      request: pending.queryId,
      ...reply,
      ...pending.content?.finish(pending.statement.shape, hasTransactionEnded),
    });
  }

  #emitReply(reply?: Reply): void {
    this.#context.toClient(Buffer.concat(this.#unsentFrom.server.splice(0)), reply);
  }

  unread(side: 'client' | 'server'): Buffer {
    return Buffer.concat([...this.#unsentFrom[side].splice(0), ...this.#input[side].takeAll()]);
  }

  onPassed(query: Query): void {
    const pending = this.#pendingOf.get(query);
    if (pending) this.#options.sessions.sent(this.#session, pending);
  }

  onClosed(): void {
    this.#options.sessions.closed(this.#session);
  }

  awaitsWatch(): boolean {
    return this.#options.sessions.mustWait(this.#session);
  }

  awaitsCommit(query: Query): boolean {
    const pending = this.#pendingOf.get(query);
    if (!pending || pending.endsWhenReady) return false;
    return this.#uncommitted.has(pending) || this.#queue.includes(pending);
  }

  split(query: Query, bytes: Buffer): SplitStatement | undefined {
    const pending = this.#pendingOf.get(query);
    // While earlier queries are under way, the state in which this one will run is unknown.
    const runsAlone = pending === this.#current && this.#state === 'idle' && !this.#isSkipping;
    // A split takes over the server's bytes. So there can be none while this parser waits for the
    // rest of a message, such as a notification.
    if (this.#input.server.peek(1)) return undefined;
    if (!pending?.message || !runsAlone || !pending.statement.fitsTransaction) return undefined;
    if (!pending.endsWhenReady) return splitExecute(bytes, this.#queue[1] === READY);
    // Only the beginning of a long query has been read, and the rest may control transactions.
    const mayHideStatement =
      bytes
        .subarray(LONGEST_STRING)
        .toString('latin1')
        .search(/;\s*[^\s\0]/) >= 0;
    return pending.offset > 0 || mayHideStatement ? undefined : splitQuery(bytes);
  }

  errorsFor(query: Query): readonly PostgresError[] {
    const pending = this.#pendingOf.get(query);
    return pending?.message ? errorsFor(pending.statement, this.#state, this.#hasUsedTable) : [];
  }

  fail(query: Query, bytes: Buffer, error: PostgresError): Buffer {
    return this.#substitute(query, bytes, error);
  }

  commentsOf(query: Query): readonly string[] | undefined {
    return this.#pendingOf.get(query)?.statement.comments;
  }

  reject(query: Query, bytes: Buffer, message: string): Buffer {
    return this.#substitute(query, bytes, { message });
  }

  /** Returns the query's bytes with its statement replaced by one that ends in `error`. */
  #substitute(query: Query, bytes: Buffer, error: PostgresError | OwnError): Buffer {
    const pending = this.#pendingOf.get(query);
    if (!pending?.message) return bytes;
    const { statement, message, offset, endsWhenReady } = pending;
    pending.content = undefined;
    pending.substitute = substituteFor(statement, error, endsWhenReady);
    return Buffer.concat([
      bytes.subarray(0, offset),
      pending.substitute.bytes,
      bytes.subarray(offset + message.length),
    ]);
  }
}
