/**
 * Turns the notifications of one connection to ZooKeeper into lines of the run's history: which of
 * the lock's znodes was created, overwritten, deleted or has expired, and through whose query.
 *
 * A notification has only a type and a path. So after each one, this class asks the server about
 * the znode (an inquiry). The reply has the owning session and a zxid (transaction id), with which
 * `ZookeeperWrites` can match the change to one of the queries that the proxy has seen.
 */
import type { ChangeKind } from '../../../model/stored/conversation.ts';
import type { Millis } from '../../../model/time.ts';
import type { Attributed } from '../../links/proxy/attribution.ts';
import type { KindContext } from '../../links/proxy/protocol.ts';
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
 * How long a follower that is cut off from its leader may still answer pings. In ZooKeeper's
 * settings, that is `syncLimit` plus one tick.
 */
const FOLLOWER_LAG: Millis = 3_000;

/** The owner that ZooKeeper reports for a znode that is not ephemeral. */
const NO_OWNER = 0n;
/** The argument of a read that sets no watch of its own. */
const NO_WATCH = flag(false);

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
  /** What happened to which path, such as `delete /orders`. */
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

const ignoreMissingZnode = (error: unknown): undefined => {
  if (error instanceof ZookeeperRefusal && error.code === NO_NODE) return undefined;
  throw error;
};

export class ZnodeChanges {
  readonly #connection: ZookeeperConnection;
  readonly #context: KindContext;
  readonly #writes: ZookeeperWrites;
  readonly #znodes = new Map<string, Znode>();
  #inquiries: Inquiry[] = [];
  /** False until `begin` has listed the existing znodes. */
  #isOn = false;
  /** The paths that have changed while `begin` lists the znodes. */
  readonly #pathsToReread = new Set<string>();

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
    // The lock's keys are given exactly or by patterns, and a pattern may match anywhere in the
    // tree.
    const roots = patterns.length > 0 ? ['/'] : exact.map(pathOfLock);
    await Promise.all(roots.map((path) => this.#readTree(path)));
    while (this.#pathsToReread.size > 0) {
      const paths = [...this.#pathsToReread];
      this.#pathsToReread.clear();
      await Promise.all(paths.map((path) => this.#readZnode(path)));
    }
    this.#connection.ended.throwIfAborted();
    this.#isOn = true;
    this.#context.write({ type: 'watch', state: 'on' });
    const oldestFirst = [...this.#znodes].sort(([left], [right]) => byNumber(left, right));
    const unknownAuthor = {};
    for (const [path, znode] of oldestFirst)
      this.#writeChangeLine(path, znode, 'created', unknownAuthor);
  }

  /** Writes the changes that still wait for their author, and records the end of the watch. */
  end(): void {
    this.#writes.attribution.flush();
    if (this.#isOn) this.#context.write({ type: 'watch', state: 'off' });
  }

  async #readZnode(path: string): Promise<void> {
    const stat = await this.#connection
      .ask('exists', text(path), NO_WATCH)
      .catch(ignoreMissingZnode);
    if (stat) this.#znodes.set(path, { owner: ownerIn(stat) });
    else this.#znodes.delete(path);
  }

  async #readTree(path: string): Promise<void> {
    if (path === '/zookeeper') return; // the server's own data
    if (path !== '/') await this.#readZnode(path);
    const reply = await this.#connection
      .ask('children', text(path), NO_WATCH)
      .catch(ignoreMissingZnode);
    const children = reply ? Array.from({ length: reply.int() }, reply.text) : [];
    await Promise.all(
      children.map((child) => this.#readTree(`${path === '/' ? '' : path}/${child}`)),
    );
  }

  #onEvent(name: WriteName | undefined, path: string): void {
    if (name === undefined) return;
    const belongsToLock = placeOf(this.#context.keys, path) !== undefined;
    if (!belongsToLock) return;
    if (!this.#isOn) {
      this.#pathsToReread.add(path);
      return;
    }
    const znode: Znode = name === 'create' ? {} : (this.#znodes.get(path) ?? {});
    if (name === 'delete') this.#znodes.delete(path);
    else this.#znodes.set(path, znode);
    const inquiry = this.#inquire(`${name} ${path}`, path, znode);
    const lag = this.#context.servers.length > 1 ? FOLLOWER_LAG : 0;
    // Some fields are getters, because the reply to the inquiry fills them in later.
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
    this.#writes.attribution.report(change, (attributed) =>
      this.#onAttributed(change, znode, attributed),
    );
  }

  /**
   * Asks the server about a znode that has changed. The reply has its owner, and a zxid that is not
   * below the change's. Notifications of all changes up to that zxid precede the reply. So the
   * connection's latest zxid (`seen`), before the inquiry and after its reply, bounds that of the
   * change.
   */
  #inquire(subject: string, path: string, znode: Znode): Inquiry {
    const inquiry: Inquiry = { subject, after: this.#connection.seen };
    this.#inquiries = this.#inquiries.filter(({ upTo }) => upTo === undefined);
    for (const earlier of this.#inquiries.filter((candidate) => candidate.subject === subject)) {
      earlier.isRepeated = true;
      inquiry.isRepeated = true;
    }
    this.#inquiries.push(inquiry);
    const completeInquiry = (stat?: ZookeeperMessage): void => {
      if (this.#connection.ended.aborted) return;
      // If the path was deleted or created again meanwhile, the reply is not about this znode.
      if (stat && this.#znodes.get(path) === znode) znode.owner = ownerIn(stat);
      inquiry.upTo = this.#connection.seen;
      this.#writes.attribution.review(); // the new facts may settle the author
    };
    this.#connection.send('exists', [text(path), NO_WATCH], {
      resolve: completeInquiry,
      reject: () => completeInquiry(),
    });
    return inquiry;
  }

  #onAttributed(
    change: ZnodeChange,
    znode: Znode,
    { author, suspects, isUnprompted }: Attributed<ZookeeperSuspect>,
  ): void {
    if (change.name === 'create') {
      // The znode may have been gone before we could read its owner. The owner is still certain if
      // all possible creators agree on it, and the proxy has missed no query.
      const owners = new Set(suspects.map((suspect) => suspect.ownerOf(change)));
      if (owners.size === 1 && this.#writes.attribution.knowsAllQueries) {
        znode.owner ??= [...owners][0];
      }
      this.#writeChangeLine(change.path, znode, 'created', author);
    } else if (znode.isRecorded) {
      const removal = isUnprompted && znode.owner !== NO_OWNER ? 'expired' : 'deleted';
      this.#writeChangeLine(
        change.path,
        znode,
        change.name === 'delete' ? removal : 'overwritten',
        author,
      );
    }
  }

  #writeChangeLine(
    path: string,
    znode: Znode,
    what: ChangeKind,
    author: Attributed<never>['author'],
  ): void {
    const place = placeOf(this.#context.keys, path);
    // A persistent znode outside a queue is a folder, such as the one that holds the queue.
    if (!place || (znode.owner === NO_OWNER && !place.queued)) return;
    znode.isRecorded = true;
    this.#context.write({
      type: 'change',
      ...place,
      what,
      ...author,
      ...(znode.owner !== NO_OWNER && { ephemeral: true }),
    });
  }
}
