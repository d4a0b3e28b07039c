/**
 * The watch on one Redis.
 *
 * To attach, the watch takes a reading of the keys, and turns on MONITOR and keyspace events on the
 * same connection, so that each command arrives next to its real effects. `KeyChanges` interprets
 * them. When the connection is lost, for example because a fault has killed the server, the watch
 * records that it is off, and attaches again.
 */
import type { ChangeLine } from '../../../../model/stored/conversation.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Endpoint } from '../../../../model/topology.ts';
import type { KeyWatch, KindContext } from '../../../links/proxy/protocol.ts';
import { AdminConnection } from './admin-connection.ts';
import { KeyChanges } from './key-changes.ts';
import { parseReading, readingCommand } from './keyspace-reading.ts';
import { type MonitorLine, monitorLineOf } from './monitor-line.ts';
import { encodeCommand, isError, type RespValue, textsOf } from './resp-reader.ts';
import { Senders, type SentCommand } from './senders.ts';

const RETRY_DELAY: Millis = 25;
const REPLICATION_INTERVAL: Millis = 200;
const NOTIFICATIONS = 'notify-keyspace-events';
/**
 * Redis closes a subscriber whose output exceeds 32 MB by default. MONITOR prints a binary byte as
 * four characters, which makes 2 GB of the largest value (512 MB), so the limit is raised above
 * that.
 */
const OUTPUT_LIMIT = `pubsub ${2 ** 31 + 2 ** 28} 0 0`;
const EVENT_CHANNEL = /^__keyevent@(\d+)__:(.+)$/;

export interface NodeWatchOptions extends Pick<KindContext, 'keys' | 'write'> {
  readonly node: string;
  readonly address: Endpoint;
  readonly mayReplicate: boolean;
  /** Called when a client's query is seen to change a key. */
  readonly onEffect: (sent: SentCommand, change: Pick<ChangeLine, 'what'>) => void;
}

/**
 * Reads from `INFO replication` the id of the replication stream that a replica follows. Undefined
 * for a primary, and while the replica is cut off from its primary.
 */
const replicationStreamIn = (replication: string): string | undefined =>
  replication.includes('master_link_status:up')
    ? /master_replid:(\w+)/.exec(replication)?.[1]
    : undefined;

export class NodeWatch implements KeyWatch {
  readonly senders = new Senders();
  readonly #attached = Promise.withResolvers<void>();
  readonly attached = this.#attached.promise;
  readonly #options: NodeWatchOptions;
  #connection: AdminConnection | undefined;
  /** A second connection for INFO, which a subscribed connection may not send. */
  #replicationConnection: AdminConnection | undefined;
  /** Present while the watch is on. */
  #changes: KeyChanges | undefined;
  /** The lines that MONITOR has sent before the subscription was confirmed. */
  #earlyLines: MonitorLine[] = [];
  #isReplica = false;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: NodeWatchOptions) {
    this.#options = options;
    // A key that only matches a pattern is recorded from when a query may have locked it. `reveal`
    // then reports what the key contains at that moment.
    options.keys.onFollow((key) => this.#changes?.reveal(key));
    this.#attach();
  }

  #attach(): void {
    const { address, keys } = this.#options;
    const connection = new AdminConnection(address, {
      intercept: (value) => this.#intercept(value),
      onEnd: () => this.attachAgain(),
    });
    this.#connection = connection;
    connection.send([encodeCommand('CONFIG', 'GET', NOTIFICATIONS)], ([setting]) => {
      // MONITOR will not show the queries that have run by now.
      this.senders.forgetAnswered();
      const commands = [
        // A replica in a cluster lets the script of `readingCommand` read only after READONLY.
        // Other servers answer with an error, which is ignored.
        encodeCommand('READONLY'),
        readingCommand(keys),
        // Add key events (E) of all classes (A) to the notifications that are on already.
        encodeCommand('CONFIG', 'SET', NOTIFICATIONS, `${textsOf(setting)[1] ?? ''}EA`),
        encodeCommand('CONFIG', 'SET', 'client-output-buffer-limit', OUTPUT_LIMIT),
        encodeCommand('MONITOR'),
        encodeCommand('PSUBSCRIBE', '__keyevent@*__:*'),
      ];
      connection.send(commands, ([, reading, ...laterReplies]) => {
        if (!reading || [reading, ...laterReplies].some(isError)) this.attachAgain();
        else this.#begin(reading);
      });
    });
  }

  #begin(reply: RespValue): void {
    const { node, keys, write, mayReplicate, onEffect } = this.#options;
    const reading = parseReading(reply);
    this.#isReplica = reading.replication.includes('role:slave');
    // MONITOR may have missed the ECHO by which a client connection identifies itself. When this
    // count grows, `RedisProtocol` sends it again on each connection that is still unknown.
    this.senders.attachments += 1;
    write({ type: 'watch', node, state: 'on' });
    const connection = this.#connection;
    this.#changes = new KeyChanges(reading, {
      keys,
      // Versions of Redis differ in whether MONITOR shows a command before or after its output,
      // which is its reply and its events. Our own PSUBSCRIBE tells which: if its line came before
      // its reply, then commands come first.
      eventsComeFirst: !this.#earlyLines.some(({ words }) => words[0] === 'PSUBSCRIBE'),
      identify: ({ client, words }) => this.senders.identify(client, words),
      onChange: ({ type, ...change }, sent) => {
        const hasDetached = connection !== this.#connection;
        if (hasDetached) return;
        if (sent) onEffect(sent, change);
        // Only a primary accepts a client's write, so this server has been promoted.
        if (sent) this.#isReplica = false;
        write({ type, node, ...change, ...(this.#isReplica && { replicated: true }) });
      },
      // `KeyChanges` has lost track of a key, and needs a new reading.
      onLost: () => this.attachAgain(),
    });
    if (mayReplicate) this.#followReplication(replicationStreamIn(reading.replication));
    this.#attached.resolve();
  }

  /** Handles a line of MONITOR or a keyspace event. Returns false for an ordinary reply. */
  #intercept(value: RespValue): boolean {
    const isStatusLine = value.kind === '+';
    if (isStatusLine) {
      const line = monitorLineOf(value);
      if (line && this.#changes) this.#changes.onCommand(line);
      else if (line) this.#earlyLines.push(line);
      return line !== undefined;
    }
    const [type, , channel = '', key = ''] = textsOf(value);
    const [, db, event] = EVENT_CHANNEL.exec(channel) ?? [];
    if (type === 'pmessage' && db !== undefined && event !== undefined) {
      this.#changes?.onEvent({ db, key, event });
    }
    return type === 'pmessage';
  }

  /**
   * Polls whether the server is a replica, because MONITOR does not show when that changes. A
   * replica that begins to follow a new stream may have replaced all its keys without any event, so
   * the watch then restarts.
   */
  #followReplication(stream: string | undefined): void {
    this.#replicationConnection ??= new AdminConnection(this.#options.address, {
      onEnd: () => this.attachAgain(),
    });
    const onInfo = ([info]: readonly RespValue[]): void => {
      const replication = info?.text ?? '';
      const currentStream = replicationStreamIn(replication);
      if (currentStream !== undefined && currentStream !== stream) {
        this.attachAgain();
      } else {
        this.#isReplica = replication.includes('role:slave');
        this.#followReplication(currentStream);
      }
    };
    this.#timer = setTimeout(
      () => this.#replicationConnection?.send([encodeCommand('INFO', 'replication')], onInfo),
      REPLICATION_INTERVAL,
    );
  }

  /** Ends the watch, and begins a new one with a reading. */
  attachAgain(): void {
    if (this.#isClosed) return;
    const wasOn = this.#changes !== undefined;
    this.#detach();
    if (wasOn) this.#options.write({ type: 'watch', node: this.#options.node, state: 'off' });
    this.#timer = setTimeout(() => this.#attach(), wasOn ? 0 : RETRY_DELAY);
    this.#attached.resolve();
  }

  #detach(): void {
    clearTimeout(this.#timer);
    this.#connection?.close();
    this.#replicationConnection?.close();
    this.#connection = undefined;
    this.#replicationConnection = undefined;
    this.#changes = undefined;
    this.#earlyLines = [];
  }

  /** Resolves when all changes so far are written: the reply to a PING comes after their events. */
  caughtUp(): Promise<void> {
    return new Promise((resolve) =>
      this.#changes ? this.#connection?.send([encodeCommand('PING')], () => resolve()) : resolve(),
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#detach();
  }
}
