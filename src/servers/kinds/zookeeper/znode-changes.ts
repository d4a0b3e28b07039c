/**
 * Turns the notifications of one connection to ZooKeeper into the changes of the lock's keys. A
 * notification has only a type and a path.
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
  ZookeeperRefusal,
  type ZookeeperReply,
} from './wire-client.ts';
import type { WriteName, ZnodeChange, ZookeeperSuspect, ZookeeperWrites } from './writes.ts';
import { placeOf } from './znode-place.ts';

const WRITES: Readonly<Record<number, WriteName>> = { 1: 'create', 2: 'delete', 3: 'setData' };
/** A follower that is cut off from its leader answers pings for up to `syncLimit` and a tick. */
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

/** A change, while the server is asked about its znode. */
interface Inquiry {
  readonly subject: string;
  readonly after: bigint;
  upTo?: bigint;
  /** The same happened to the same path again, so a zxid does not tell the two apart. */
  isRepeated?: true;
}

/** Skips the fields of a Stat that precede `ephemeralOwner`. */
const ownerIn = (stat: ZookeeperReply): bigint => {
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
  /** The paths that have changed while the znodes are listed. */
  readonly #stale = new Set<string>();

  constructor(connection: ZookeeperConnection, context: KindContext, writes: ZookeeperWrites) {
    this.#connection = connection;
    this.#context = context;
    this.#writes = writes;
  }

  /**
   * Sets the watch, and writes what exists.
   * @throws if the connection ends
   */
  async begin(): Promise<void> {
    await this.#connection.watchAll((type, path) => this.#onEvent(WRITES[type], path));
    const { exact, patterns } = this.#context.keys;
    await Promise.all(
      (patterns.length > 0 ? ['/'] : exact.map(pathOfLock)).map((path) => this.#list(path)),
    );
    while (this.#stale.size > 0) {
      const paths = [...this.#stale];
      this.#stale.clear();
      await Promise.all(paths.map((path) => this.#look(path)));
    }
    this.#connection.ended.throwIfAborted();
    this.#isOn = true;
    this.#context.write({ type: 'watch', state: 'on' });
    const oldestFirst = [...this.#znodes].sort(([one], [other]) => byNumber(one, other));
    for (const [path, znode] of oldestFirst) this.#write(path, znode, 'created', {});
  }

  end(): void {
    this.#writes.attribution.flush();
    if (this.#isOn) this.#context.write({ type: 'watch', state: 'off' });
  }

  async #look(path: string): Promise<void> {
    const stat = await this.#connection.ask('exists', text(path), flag(false)).catch(unlessGone);
    if (stat) this.#znodes.set(path, { owner: ownerIn(stat) });
    else this.#znodes.delete(path);
  }

  async #list(path: string): Promise<void> {
    if (path === '/zookeeper') return;
    if (path !== '/') await this.#look(path);
    const reply = await this.#connection.ask('children', text(path), flag(false)).catch(unlessGone);
    const children = reply ? Array.from({ length: reply.int() }, reply.text) : [];
    await Promise.all(children.map((child) => this.#list(`${path === '/' ? '' : path}/${child}`)));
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
   * The reply has the znode's owner, and a zxid that is not below the change's. Notifications of
   * all changes up to that zxid precede it.
   */
  #inquire(subject: string, path: string, znode: Znode): Inquiry {
    const inquiry: Inquiry = { subject, after: this.#connection.seen };
    this.#inquiries = this.#inquiries.filter(({ upTo }) => upTo === undefined);
    for (const other of this.#inquiries.filter((one) => one.subject === subject)) {
      [other.isRepeated, inquiry.isRepeated] = [true, true];
    }
    this.#inquiries.push(inquiry);
    const settle = (stat?: ZookeeperReply): void => {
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
      if (owners.size === 1 && this.#writes.attribution.seesAll) znode.owner ??= [...owners][0];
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
