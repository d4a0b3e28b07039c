/**
 * Turns the notifications of one connection to ZooKeeper into lines of the run's history: which of
 * the lock's znodes was created, overwritten, deleted or has expired, and through whose request.
 *
 * A notification has only a type and a path. So after each one, this class asks the server about
 * the znode (an inquiry). The reply has the owning session and a zxid (transaction id), with which
 * `ZookeeperWrites` can match the change to a client's request.
 */
import type { ChangeKind } from '../../../model/conversation.ts';
import type { Millis } from '../../../model/time.ts';
import type { Attributed } from '../../links/tap/attribution.ts';
import type { KindContext } from '../../links/tap/protocol.ts';
import { byNumber, pathOfLock } from './queue-order.ts';
import {
  flag,
  NO_NODE,
  text,
  type ZookeeperConnection,
  type ZookeeperMessage,
  ZookeeperRefusal,
} from './wire-client.ts';
import type { WriteName, ZnodeChange, ZookeeperSuspect, ZookeeperWrites } from './writes.ts';
import { placeOf } from './znode-place.ts';

/** The write behind each type of notification. */
const WRITES: Readonly<Record<number, WriteName>> = { 1: 'create', 2: 'delete', 3: 'setData' };
/**
 * How long a follower that is cut off from its leader may still answer pings: `syncLimit` and a
 * tick.
 */
const FOLLOWER_LAG: Millis = 3_000;

/** One znode, from its creation to its removal. */
interface Znode {
  /**
   * Its session, or 0 if it is not ephemeral. Undefined if several sessions tried to create it, and
   * it was gone before it could be read.
   */
  owner?: bigint | undefined;
  /** Whether the history has its creation. */
  isRecorded?: true;
}

/**
 * The question to the server about one change. The change's zxid lies above `after`, and is at most
 * `upTo`, which is undefined until the reply has come.
 */
interface Inquiry {
  readonly subject: string;
  readonly after: bigint;
  upTo?: bigint;
  /**
   * True if the same happened to the same path again, so that a zxid does not tell the two apart.
   */
  isRepeated?: true;
}

/** Reads `ephemeralOwner` from a znode's Stat, skipping the fields before it. */
const ownerIn = (stat: ZookeeperMessage): bigint => {
  for (const skip of [stat.long, stat.long, stat.long, stat.long, stat.int, stat.int, stat.int]) {
    skip();
  }
  return stat.long();
};

const unlessGone = (error: unknown): undefined => {
  if (error instanceof ZookeeperRefusal && error.code === NO_NODE) return undefined;
  throw error;
};

export class ZnodeChanges {
  readonly #connection: ZookeeperConnection;
  readonly #context: KindContext;
  readonly #writes: ZookeeperWrites;
  readonly #znodes = new Map<string, Znode>();
  #inquiries: Inquiry[] = [];
  #isOn = false;
  /** The paths that have changed while `begin` lists the znodes, and must be read again. */
  readonly #stale = new Set<string>();

  constructor(connection: ZookeeperConnection, context: KindContext, writes: ZookeeperWrites) {
    this.#connection = connection;
    this.#context = context;
    this.#writes = writes;
  }

  /**
   * Sets the watch, and reports the existing znodes as created.
   * @throws if the connection ends
   */
  async begin(): Promise<void> {
    await this.#connection.watchAll((type, path) => this.#onEvent(WRITES[type], path));
    const { exact, patterns } = this.#context.keys;
    await Promise.all(
      (patterns.length > 0 ? ['/'] : exact.map(pathOfLock)).map((path) => this.#readTree(path)),
    );
    while (this.#stale.size > 0) {
      const paths = [...this.#stale];
      this.#stale.clear();
      await Promise.all(paths.map((path) => this.#readZnode(path)));
    }
    this.#connection.ended.throwIfAborted();
    this.#isOn = true;
    this.#context.write({ type: 'watch', state: 'on' });
    const oldestFirst = [...this.#znodes].sort(([left], [right]) => byNumber(left, right));
    for (const [path, znode] of oldestFirst) this.#write(path, znode, 'created', {});
  }

  end(): void {
    this.#writes.attribution.flush();
    if (this.#isOn) this.#context.write({ type: 'watch', state: 'off' });
  }

  async #readZnode(path: string): Promise<void> {
    const stat = await this.#connection.ask('exists', text(path), flag(false)).catch(unlessGone);
    if (stat) this.#znodes.set(path, { owner: ownerIn(stat) });
    else this.#znodes.delete(path);
  }

  async #readTree(path: string): Promise<void> {
    if (path === '/zookeeper') return;
    if (path !== '/') await this.#readZnode(path);
    const reply = await this.#connection.ask('children', text(path), flag(false)).catch(unlessGone);
    const children = reply ? Array.from({ length: reply.int() }, reply.text) : [];
    await Promise.all(
      children.map((child) => this.#readTree(`${path === '/' ? '' : path}/${child}`)),
    );
  }

  #onEvent(name: WriteName | undefined, path: string): void {
    if (name === undefined || !placeOf(this.#context.keys, path)) return;
    if (!this.#isOn) {
      this.#stale.add(path);
      return;
    }
    const znode = (name === 'create' ? undefined : this.#znodes.get(path)) ?? {};
    if (name === 'delete') this.#znodes.delete(path);
    else this.#znodes.set(path, znode);
    const inquiry = this.#inquire(`${name} ${path}`, path, znode);
    const lag = this.#context.servers.length > 1 ? FOLLOWER_LAG : 0;
    const change: ZnodeChange = {
      name,
      path,
      subject: inquiry.subject,
      after: inquiry.after,
      get owner() {
        return znode.owner;
      },
      get upTo() {
        return inquiry.isRepeated ? undefined : inquiry.upTo;
      },
      get isIncomplete() {
        return inquiry.upTo === undefined;
      },
      mayBeExpiry: (at) => name === 'delete' && this.#writes.mayHaveExpired(znode.owner, at, lag),
    };
    this.#writes.attribution.report(change, (finding) => this.#onFinding(change, znode, finding));
  }

  /**
   * Asks the server about a znode that has changed. The reply has its owner, and a zxid that is not
   * below the change's. Notifications of all changes up to that zxid precede the reply.
   */
  #inquire(subject: string, path: string, znode: Znode): Inquiry {
    const inquiry: Inquiry = { subject, after: this.#connection.seen };
    this.#inquiries = this.#inquiries.filter(({ upTo }) => upTo === undefined);
    for (const earlier of this.#inquiries.filter((candidate) => candidate.subject === subject)) {
      earlier.isRepeated = true;
      inquiry.isRepeated = true;
    }
    this.#inquiries.push(inquiry);
    const settle = (stat?: ZookeeperMessage): void => {
      if (this.#connection.ended.aborted) return;
      if (stat && this.#znodes.get(path) === znode) znode.owner = ownerIn(stat);
      inquiry.upTo = this.#connection.seen;
      this.#writes.attribution.review();
    };
    this.#connection.send('exists', [text(path), flag(false)], {
      resolve: settle,
      reject: () => settle(),
    });
    return inquiry;
  }

  #onFinding(
    change: ZnodeChange,
    znode: Znode,
    { author, suspects, isUnprompted }: Attributed<ZookeeperSuspect>,
  ): void {
    if (change.name === 'create') {
      const owners = new Set(suspects.map((suspect) => suspect.ownerOf(change)));
      if (owners.size === 1 && this.#writes.attribution.knowsAllRequests) {
        znode.owner ??= [...owners][0];
      }
      this.#write(change.path, znode, 'created', author);
    } else if (znode.isRecorded) {
      const removal = isUnprompted && znode.owner !== 0n ? 'expired' : 'deleted';
      this.#write(change.path, znode, change.name === 'delete' ? removal : 'overwritten', author);
    }
  }

  #write(path: string, znode: Znode, what: ChangeKind, author: Attributed<never>['author']): void {
    const place = placeOf(this.#context.keys, path);
    // A persistent znode outside a queue is a folder, such as the one that holds the queue.
    if (!place || (znode.owner === 0n && !place.queued)) return;
    znode.isRecorded = true;
    this.#context.write({
      type: 'change',
      ...place,
      what,
      ...author,
      ...(znode.owner !== 0n && { ephemeral: true }),
    });
  }
}
