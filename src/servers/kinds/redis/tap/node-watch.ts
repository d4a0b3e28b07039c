/**
 * Watches the lock's keys on one Redis of our own. One connection gets both MONITOR and the
 * keyspace events, so each command arrives next to its real effects. The watch attaches again
 * whenever it loses that connection.
 */
import type { ChangeLine } from '../../../../model/conversation.ts';
import type { Millis } from '../../../../model/time.ts';
import type { Address } from '../../../../model/topology.ts';
import type { KeyWatch, KindContext } from '../../../links/tap/protocol.ts';
import { AdminConnection } from './admin-connection.ts';
import { KeyChanges } from './key-changes.ts';
import { type MonitorLine, monitorLineOf } from './monitor-line.ts';
import { encodeCommand, isError, type RespValue, textsOf } from './resp-reader.ts';
import { Senders, type SentCommand } from './senders.ts';
import { parseSnapshot, snapshotCommand } from './snapshot.ts';

const RETRY: Millis = 25;
const ROLE_INTERVAL: Millis = 200;
const NOTIFICATIONS = 'notify-keyspace-events';
/**
 * Redis closes a subscriber whose output exceeds 32 MB by default. MONITOR repeats a binary value
 * of 512 MB in up to 2 GB.
 */
const OUTPUT_LIMIT = `pubsub ${2 ** 31 + 2 ** 28} 0 0`;
const EVENT_CHANNEL = /^__keyevent@(\d+)__:(.+)$/;

export interface NodeWatchOptions extends Pick<KindContext, 'keys' | 'write'> {
  readonly node: string;
  readonly address: Address;
  readonly mayReplicate: boolean;
  readonly onEffect: (sent: SentCommand, change: Pick<ChangeLine, 'what'>) => void;
}

/**
 * The primary's stream that a replica follows. Undefined for a primary, and while the replica's
 * link is down.
 */
const streamIn = (replication: string): string | undefined =>
  replication.includes('master_link_status:up')
    ? /master_replid:(\w+)/.exec(replication)?.[1]
    : undefined;

export class NodeWatch implements KeyWatch {
  readonly senders = new Senders();
  readonly attached: Promise<void>;
  readonly #options: NodeWatchOptions;
  #onAttempt = (): void => {};
  #connection: AdminConnection | undefined;
  /** A subscribed connection may not ask for INFO. */
  #roleConnection: AdminConnection | undefined;
  /** Present while the watch is on. */
  #changes: KeyChanges | undefined;
  /** What has come since MONITOR began, until the subscription is confirmed. */
  #earlyLines: MonitorLine[] = [];
  #isReplica = false;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: NodeWatchOptions) {
    this.#options = options;
    this.attached = new Promise((resolve) => {
      this.#onAttempt = resolve;
    });
    options.keys.onFollow((key) => this.#changes?.reveal(key));
    this.#attach();
  }

  #attach(): void {
    const { address, keys } = this.#options;
    const connection = new AdminConnection(address, {
      takes: (value) => this.#take(value),
      onEnd: () => this.attachAgain(),
    });
    this.#connection = connection;
    connection.send([encodeCommand('CONFIG', 'GET', NOTIFICATIONS)], ([setting]) => {
      this.senders.forgetAnswered();
      const commands = [
        // A replica in a cluster lets the script read only after this. Other servers answer with an
        // error.
        encodeCommand('READONLY'),
        snapshotCommand(keys),
        encodeCommand('CONFIG', 'SET', NOTIFICATIONS, `${textsOf(setting)[1] ?? ''}EA`),
        encodeCommand('CONFIG', 'SET', 'client-output-buffer-limit', OUTPUT_LIMIT),
        encodeCommand('MONITOR'),
        encodeCommand('PSUBSCRIBE', '__keyevent@*__:*'),
      ];
      connection.send(commands, ([, snapshot, ...others]) => {
        if (!snapshot || [snapshot, ...others].some(isError)) this.attachAgain();
        else this.#begin(snapshot);
      });
    });
  }

  #begin(reply: RespValue): void {
    const { node, keys, write, mayReplicate, onEffect } = this.#options;
    const snapshot = parseSnapshot(reply);
    this.#isReplica = snapshot.replication.includes('role:slave');
    this.senders.attachments += 1;
    write({ type: 'watch', node, state: 'on' });
    const connection = this.#connection;
    this.#changes = new KeyChanges(snapshot, {
      keys,
      // The reply to a command stands where its events would.
      eventsComeFirst: !this.#earlyLines.some(({ words }) => words[0] === 'PSUBSCRIBE'),
      identify: ({ client, words }) => this.senders.identify(client, words),
      onChange: ({ type, ...change }, sent) => {
        if (connection !== this.#connection) return;
        if (sent) onEffect(sent, change);
        // Only a primary lets a contender write.
        this.#isReplica &&= !sent;
        write({ type, node, ...change, ...(this.#isReplica && { replicated: true }) });
      },
      onLost: () => this.attachAgain(),
    });
    if (mayReplicate) this.#followRole(streamIn(snapshot.replication));
    this.#onAttempt();
  }

  #take(value: RespValue): boolean {
    if (value.kind === '+') {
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
   * MONITOR shows no change of role. A replica that begins to follow a stream may have replaced all
   * its keys, without any event.
   */
  #followRole(stream: string | undefined): void {
    this.#roleConnection ??= new AdminConnection(this.#options.address, {
      onEnd: () => this.attachAgain(),
    });
    const onInfo = ([info]: readonly RespValue[]): void => {
      const replication = info?.text ?? '';
      const now = streamIn(replication);
      if (now !== undefined && now !== stream) {
        this.attachAgain();
      } else {
        this.#isReplica = replication.includes('role:slave');
        this.#followRole(now);
      }
    };
    this.#timer = setTimeout(
      () => this.#roleConnection?.send([encodeCommand('INFO', 'replication')], onInfo),
      ROLE_INTERVAL,
    );
  }

  /** Ends the watch, and begins a new one with a snapshot. */
  attachAgain(): void {
    if (this.#isClosed) return;
    const wasOn = this.#changes !== undefined;
    this.#detach();
    if (wasOn) this.#options.write({ type: 'watch', node: this.#options.node, state: 'off' });
    this.#timer = setTimeout(() => this.#attach(), wasOn ? 0 : RETRY);
    this.#onAttempt();
  }

  #detach(): void {
    clearTimeout(this.#timer);
    this.#connection?.close();
    this.#roleConnection?.close();
    [this.#connection, this.#roleConnection, this.#changes, this.#earlyLines] = [
      undefined,
      undefined,
      undefined,
      [],
    ];
  }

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
