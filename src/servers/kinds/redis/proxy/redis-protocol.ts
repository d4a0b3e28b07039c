/**
 * Parses one Redis connection for the proxy. It has three jobs:
 * - It describes each query, and pairs it with its reply. Unrelated traffic is only sampled.
 * - It inserts a marker, an ECHO with the connection's number. The watch, which reads the server's
 *   MONITOR output, learns from it which contender is behind a client address.
 * - It injects errors such as READONLY, in place of the reply to a query that a fault has held.
 */
import { classifyCommand } from '../../../../history/queries/classify-command.ts';
import type { RedisError } from '../../../../model/trap.ts';
import type { ReplyContent } from '../../../links/proxy/answers.ts';
import type { LockKeys } from '../../../links/proxy/lock-keys.ts';
import type { ConnectionContext, Protocol, Query, Reply } from '../../../links/proxy/protocol.ts';
import type { Sampler } from '../../../links/proxy/sampler.ts';
import { clientClueIn } from './client-clue.ts';
import { ConnectionState, type PlacedCommand } from './connection-state.ts';
import {
  type Command,
  describeCommand,
  type ParsedCommand,
  type Purpose,
  parseCommand,
  purposeIn,
  READS,
  SCRIPTS,
  SUBSCRIPTIONS,
  scriptHashOf,
} from './describe-command.ts';
import {
  describePush,
  describeReply,
  describeResults,
  errorCodeOf,
  errorFacts,
  failoverErrorIn,
  replyFacts,
} from './describe-reply.ts';
import type { KeyFamilies } from './key-families.ts';
import type { AnsweredCommand } from './refusal-watch.ts';
import { encodeCommand, isError, RespReader, type RespValue, textsOf } from './resp-reader.ts';
import type { Sender, Senders, SentCommand } from './senders.ts';
import { Subscriptions } from './subscriptions.ts';

const ERROR_TEXTS: Readonly<Record<Exclude<RedisError, 'NOSCRIPT'>, string>> = {
  READONLY: "You can't write against a read only replica.",
  LOADING: 'Redis is loading the dataset in memory',
  OOM: "command not allowed when used memory > 'maxmemory'.",
};
/** Redis gives these errors before it runs a command, so MONITOR does not show that command. */
const REJECTIONS =
  /^(?:READONLY|LOADING|OOM|MOVED|ASK|TRYAGAIN|CLUSTERDOWN|MASTERDOWN|NOREPLICAS|MISCONF|BUSY|NOAUTH|NOPERM)$/;
/** After these, the server sends a stream that answers no query. */
const STREAM_COMMANDS = ['MONITOR', 'SYNC', 'PSYNC'];
/**
 * The parser keeps this many items of a reply. The history shows only the first few, but an
 * invalidation may have the lock's keys anywhere in its list.
 */
const MAX_ITEMS = 1_000;

/**
 * What queries of one shape were seen to do. `creates` means that one has created an entry, and
 * that its first write needs memory, so that Redis could refuse it with OOM.
 */
export type ShapeEffect = 'writes' | 'creates';

export interface RedisProtocolOptions {
  readonly keys: LockKeys;
  readonly sampler: Pick<Sampler, 'admit'>;
  /** What each shape was seen to do to the lock's keys. */
  readonly effects: ReadonlyMap<string, ShapeEffect>;
  /**
   * What each shape is for: setting an expiry, or unlocking. All connections share this, as a
   * script's source may pass only once.
   */
  readonly purposes: Map<string, Purpose>;
  /** Only in a run of `recovery`. */
  readonly families?: KeyFamilies | undefined;
  /** Gets every reply of the server, even if its query is not recorded. */
  readonly onReply?: (command: AnsweredCommand, reply: RespValue) => void;
  /** A node of a cluster redirects a write, and never says READONLY. */
  readonly isInCluster: boolean;
  /**
   * Set only for a server that the test has started. On any other, the proxy inserts no command.
   */
  readonly watched?: {
    readonly senders: Senders;
    /** Called when a contender has set `notify-keyspace-events`, on which the watch depends. */
    onNotificationsSet(): void;
  };
}

interface AwaitedReply {
  readonly command: PlacedCommand;
  readonly sent: SentCommand;
  /** How many replies a subscription still awaits. It gets one for each channel. */
  missingConfirmations: number;
  /**
   * True if the server has the beginning of this long query already, so no error can replace it.
   */
  readonly isPartlyForwarded: boolean;
  /** The error that the proxy gives in place of the server's reply. */
  injected?: { readonly code: string; readonly message: string };
}

/** The reply to a command of the proxy, which the contender never sees. */
type OwnReply = 'marker' | 'script flush';

const textOfReply = (value: RespValue, { resultDisclosures, disclosure }: PlacedCommand): string =>
  resultDisclosures ? describeResults(value, resultDisclosures) : describeReply(value, disclosure);

const replyTo = (
  { command, sent }: AwaitedReply,
  value: RespValue,
  content: ReplyContent | undefined,
  { mode }: LockKeys,
): Reply => {
  const facts = replyFacts(value, command);
  return {
    request: sent.query.id,
    text: textOfReply(value, command),
    ...facts,
    ...(mode === 'recovery' && failoverErrorIn(value)),
    // The result of a queued command comes with the reply to EXEC.
    ...(!facts.deferred && content?.finish(command.shape)),
  };
};

export class RedisProtocol implements Protocol {
  readonly #connection: ConnectionContext;
  readonly #options: RedisProtocolOptions;
  readonly #readers = {
    client: new RespReader('client'),
    server: new RespReader('server', { maxItems: MAX_ITEMS }),
  };
  /** For each side: a long message is partly forwarded, so the proxy can insert nothing now. */
  readonly #isInMidMessage = { client: false, server: false };
  readonly #state = new ConnectionState();
  readonly #subscriptions = new Subscriptions();
  /** The replies that are due, in the order in which Redis sends them. */
  readonly #awaited: (AwaitedReply | OwnReply)[] = [];
  /**
   * This connection's queries, which the watch matches with MONITOR's lines. Undefined without a
   * watch.
   */
  readonly #sender: Sender | undefined;
  /**
   * How often the watch had attached when the last marker was sent. If it has attached again since,
   * it may have missed that marker.
   */
  #attachmentsAtMarker: number | undefined;
  #isStream = false;
  /**
   * Takes in the bytes of the server's current message, if the run records the contents of replies.
   * The parsed value would not do, because it is cut short.
   */
  #content: ReplyContent | undefined;

  constructor(connection: ConnectionContext, options: RedisProtocolOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#sender = options.watched?.senders.open(connection.connection);
  }

  fromClient(chunk: Buffer): void {
    // A long command comes in several pieces, and only the last one has its `words`. A piece
    // without them is always the last of its chunk, so `pieces` and `commands` have the same
    // indexes.
    const pieces = this.#readers.client
      .push(chunk)
      .map(({ value, bytes }) => ({ words: value && textsOf(value), bytes }));
    const commands = pieces.flatMap(({ words }) => (words ? [this.#describe(words)] : []));
    for (const [index, { words, bytes }] of pieces.entries()) {
      const isEmptyCommand = words?.length === 0; // Redis ignores it, and sends no reply
      if (!isEmptyCommand && !this.#isInMidMessage.client) this.#insertMarker();
      if (!words || isEmptyCommand) {
        this.#connection.toServer(bytes);
      } else {
        this.#forwardQuery(
          this.#state.place(commands[index] as Command, words, () => commands.slice(index + 1)),
          words,
          bytes,
        );
      }
      this.#isInMidMessage.client = !words;
    }
    // When this throws, the proxy stops parsing the connection and only forwards its bytes.
    if (this.#isStream) throw new Error('the connection has become a stream');
  }

  #describe(words: readonly string[]): Command {
    const { keys, effects } = this.#options;
    const parsed = parseCommand(words);
    const { name, shape, keys: namedKeys = [] } = parsed;
    keys.noteQuery(shape, namedKeys); // begins to follow the keys that this query may lock
    const isTreatedAsUnrelated = keys.concernsAllKeys && this.#isLeftOutOfSample(parsed);
    const command = describeCommand(words, isTreatedAsUnrelated ? undefined : keys, parsed);
    // A job queue's script may compute the names of its lock keys, instead of getting them as
    // arguments. Then only its effects show that it concerns them.
    const computesLockKeys =
      command.topic === 'other' &&
      keys.patterns.length > 0 &&
      SCRIPTS.has(name) &&
      (effects.has(shape) || keys.isAcquire(shape));
    return computesLockKeys ? { ...command, topic: 'lock' } : command;
  }

  /**
   * Whether to treat a query as unrelated, to keep the history small. In the preflight any key may
   * be the lock. But it is enough to sample the reads, and the writes to keys that are not
   * followed.
   */
  #isLeftOutOfSample({ name, shape, keys: namedKeys = [] }: ParsedCommand): boolean {
    const { keys, sampler } = this.#options;
    const isFollowed = namedKeys.some((key) => keys.follows(key));
    if (keys.mayLock(shape) || (isFollowed && !READS.has(name))) return false;
    return sampler.admit(`${this.#connection.by} ${shape} ${isFollowed}`) === undefined;
  }

  /** Inserts the marker, unless the watch knows this connection or has a marker on its way. */
  #insertMarker(): void {
    const sender = this.#sender;
    const attachments = this.#options.watched?.senders.attachments;
    const needsMarker =
      sender && sender.address === undefined && this.#attachmentsAtMarker !== attachments;
    if (!needsMarker || !this.#state.allowsInsertion) return;
    this.#attachmentsAtMarker = attachments;
    this.#awaited.push('marker');
    this.#connection.toServer(encodeCommand('ECHO', sender.marker));
  }

  #factsForRecovery(
    command: Command,
    words: readonly string[],
  ): Pick<Query, 'client' | 'families'> {
    const families = this.#options.families?.of(command, words);
    if (!families) return {};
    const client = clientClueIn(words);
    return { ...(client && { client }), ...(families.length > 0 && { families }) };
  }

  #forwardQuery(command: PlacedCommand, words: readonly string[], bytes: Buffer): void {
    const { by, newId, toServer } = this.#connection;
    const { name, topic, text, shape, keys, listens } = command;
    const { purposes, sampler } = this.#options;
    const revealedPurpose = purposeIn(command, words);
    if (revealedPurpose) purposes.set(...revealedPurpose);
    const purpose = topic === 'lock' && purposes.get(shape);
    // Undefined if this query is not recorded. Otherwise the number of skipped ones before it.
    const omitted = topic === 'lock' ? 0 : sampler.admit(`${by} ${shape}`);
    const replicas = name === 'WAIT' && Number(words[1]);
    const query: Query = {
      id: newId(),
      topic,
      text,
      shape,
      traits: classifyCommand(shape),
      keys,
      ...(replicas && Number.isSafeInteger(replicas) && replicas > 0 && { replicas }),
      ...(name === 'EXEC' && { commits: true }),
      ...(listens && { listens }),
      ...(purpose === 'sets-expiry' && { setsExpiry: true }),
      ...(purpose === 'unlocks' && { unlocks: true }),
      ...(omitted && { omitted }),
      ...this.#factsForRecovery(command, words),
    };
    const sent = { by, query, words, isRecorded: omitted !== undefined, isAnswered: false };
    // Even a script that is not recorded may change the lock's keys, so the watch must know it.
    if (sent.isRecorded || SCRIPTS.has(name)) this.#sender?.add(sent);
    if (command.getsReply) {
      this.#awaited.push({
        command,
        sent,
        missingConfirmations: words.length - 1,
        isPartlyForwarded: this.#isInMidMessage.client,
      });
    }
    this.#isStream ||= STREAM_COMMANDS.includes(name);
    toServer(bytes, sent.isRecorded ? query : undefined);
  }

  fromServer(chunk: Buffer): void {
    for (const { value, bytes } of this.#readers.server.push(chunk)) {
      this.#isInMidMessage.server = !value;
      const content = this.#content ?? this.#connection.answers?.begin();
      content?.add(bytes);
      this.#content = value ? undefined : content;
      if (value) this.#reply(value, bytes, content);
      else this.#connection.toClient(bytes);
      this.#emitInjected();
    }
  }

  #reply(value: RespValue, bytes: Buffer, content: ReplyContent | undefined): void {
    const { by, toClient } = this.#connection;
    const { keys, sampler } = this.#options;
    const [next] = this.#awaited;
    const awaited = typeof next === 'object' ? next : undefined;
    // A push is a pub/sub message or the confirmation of a subscription.
    if (this.#subscriptions.isPush(value, awaited?.command.name)) {
      const queryId = this.#confirm(value, awaited);
      const text = describePush(value, keys);
      // The text has a space if it names a channel or key that concerns the lock. While no lock
      // is known all of them do, so pushes are sampled then.
      const isRecorded =
        queryId !== undefined ||
        (text.includes(' ') && !keys.concernsAllKeys) ||
        sampler.admit(`${by} push`) !== undefined;
      toClient(
        bytes,
        isRecorded ? { ...(queryId !== undefined && { request: queryId }), text } : undefined,
      );
      return;
    }
    this.#awaited.shift();
    const error = isError(value) && errorFacts(errorCodeOf(value));
    if (awaited) {
      this.#onAnswered(awaited, value);
      toClient(bytes, awaited.sent.isRecorded ? replyTo(awaited, value, content, keys) : undefined);
    } else if (next === undefined) {
      // The server has sent this without a query.
      toClient(bytes, { text: describeReply(value, 'nothing'), ...error });
    } else if (next === 'marker' && error) {
      // The marker was refused, for example before AUTH, so it must be sent again.
      this.#attachmentsAtMarker = undefined;
    }
  }

  /** @returns the id of the query that this push confirms, if any */
  #confirm(push: RespValue, awaited: AwaitedReply | undefined): number | undefined {
    const confirmed = this.#subscriptions.confirm(push);
    if (!awaited || confirmed?.command !== awaited.command.name) return undefined;
    awaited.missingConfirmations -= 1;
    // An UNSUBSCRIBE without a channel begins with a count of 0, which is negative by now. It is
    // complete when no channel is left (or no pattern, for PUNSUBSCRIBE).
    if (
      awaited.missingConfirmations === 0 ||
      (awaited.missingConfirmations < 0 && confirmed.left === 0)
    ) {
      this.#awaited.shift();
    }
    return awaited.sent.isRecorded ? awaited.sent.query.id : undefined;
  }

  #onAnswered({ command, sent }: AwaitedReply, value: RespValue): void {
    const { name, shape, isInTransaction } = command;
    const { keys, onReply } = this.#options;
    // While no lock is known, every key has the topic of the lock.
    const isAboutLock = command.topic === 'lock' && !keys.concernsAllKeys;
    onReply?.({ name, shape, words: sent.words, isAboutLock }, value);
    // A command in a transaction is only queued, and runs later.
    sent.isAnswered = !isInTransaction;
    if (isError(value) && REJECTIONS.test(errorCodeOf(value))) {
      this.#sender?.forget((candidate) => candidate === sent);
    }
    if (name === 'RESET') this.#subscriptions.reset();
    if (
      name === 'CONFIG SET' &&
      sent.words.some((word) => word.toLowerCase() === 'notify-keyspace-events')
    ) {
      this.#options.watched?.onNotificationsSet();
    }
  }

  #awaitedOf(query: Query): AwaitedReply | undefined {
    return this.#awaited.findLast(
      (entry): entry is AwaitedReply => typeof entry === 'object' && entry.sent.query === query,
    );
  }

  errorsFor(query: Query): readonly RedisError[] {
    const { command, isPartlyForwarded } = this.#awaitedOf(query) ?? {};
    if (isPartlyForwarded) return [];
    if (
      !command?.hasKeys ||
      command.isInTransaction ||
      SUBSCRIPTIONS.has(command.name) ||
      command.name.endsWith('PUBLISH')
    ) {
      return [];
    }
    const { effects, isInCluster, watched } = this.#options;
    const effect = effects.get(query.shape);
    const errors: RedisError[] = [];
    // NOSCRIPT is caused by flushing the scripts, which we do only on a server of our own.
    if (watched && command.name.startsWith('EVALSHA')) errors.push('NOSCRIPT');
    if (effect && !isInCluster) errors.push('READONLY');
    if (command.name !== 'WATCH') errors.push('LOADING');
    if (effect === 'creates') errors.push('OOM');
    return errors;
  }

  fail(query: Query, bytes: Buffer, error: RedisError): Buffer {
    const awaited = this.#awaitedOf(query);
    if (!awaited) return bytes;
    if (error === 'NOSCRIPT') {
      // This error is real: the server forgets its scripts just before it gets the query.
      this.#awaited.splice(this.#awaited.indexOf(awaited), 0, 'script flush');
      return Buffer.concat([encodeCommand('SCRIPT', 'FLUSH'), bytes]);
    }
    // Since Redis 7, a write that fails within a script names that script.
    const hash =
      error === 'LOADING' ? undefined : scriptHashOf(awaited.command.name, awaited.sent.words);
    const scriptLocation = hash === undefined ? '' : ` script: ${hash}, on @user_script:1.`;
    return this.#inject(awaited, error, `${ERROR_TEXTS[error]}${scriptLocation}`);
  }

  reject(query: Query, bytes: Buffer, message: string): Buffer {
    const awaited = this.#awaitedOf(query);
    const canFail = awaited && this.errorsFor(query).length > 0;
    return canFail ? this.#inject(awaited, 'ERR', message) : bytes;
  }

  #inject(awaited: AwaitedReply, code: string, message: string): Buffer {
    awaited.injected = { code, message };
    this.#sender?.forget((sent) => sent === awaited.sent);
    this.#emitInjected();
    return Buffer.alloc(0);
  }

  /** Sends the injected errors that are due. Each waits for the replies to all earlier queries. */
  #emitInjected(): void {
    if (this.#isInMidMessage.server) return;
    for (
      let [next] = this.#awaited;
      typeof next === 'object' && next.injected;
      [next] = this.#awaited
    ) {
      this.#awaited.shift();
      const { code, message } = next.injected;
      const reply = {
        request: next.sent.query.id,
        text: code,
        ...errorFacts(code),
        injected: true,
      } as const;
      this.#connection.toClient(Buffer.from(`-${code} ${message}\r\n`), reply);
    }
  }

  awaitsOwnReply(): boolean {
    return this.#awaited.some((entry) => typeof entry === 'string');
  }

  unread(side: 'client' | 'server'): Buffer {
    return this.#readers[side].unread();
  }

  onClosed(): void {
    if (this.#sender) this.#options.watched?.senders.close(this.#sender);
  }
}
