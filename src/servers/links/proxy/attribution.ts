/**
 * Works out which client query caused each change of a lock's key. The watches on etcd, Consul and
 * ZooKeeper report that a key has changed, but not who changed it.
 *
 * All clients write through the proxy. So a change was made by one of the suspects, or else by an
 * expiry. For example, if `orders` is deleted while only c1 has a delete under way, and its lease
 * cannot have run out, then c1 is the author. An author is named only if nothing else is possible.
 * A change waits briefly for replies that may settle the question.
 */
import { clockFrom, type Millis, nanosToMillis } from '../../../model/time.ts';

// Only differences between times matter here, so the clock's origin is arbitrary.
const clock = clockFrom('0');
/** The clock for all times in this file and its users. */
export const now = (): Millis => nanosToMillis(clock.now());

/**
 * How long a change waits for replies that may decide its author. It is below the delay that the
 * judge tolerates in the record of a change.
 */
const MAX_WAIT: Millis = 150;
/**
 * The reply to a query older than this is probably lost, so a change waits less for it. The short
 * wait is enough if a network fault has only delayed the query, since its reply then comes together
 * with the change.
 */
const OVERDUE_AFTER: Millis = 1_000;
const MAX_WAIT_IF_OVERDUE: Millis = 50;
/**
 * A query without a reply after this long is considered lost. No network fault delays it so long.
 */
const LOST_AFTER: Millis = 120_000;
const MAX_SUSPECTS = 1_000;

export interface SentQuery {
  /** The contender's name. */
  readonly by: string;
  readonly id: number;
  /**
   * When the proxy passed it on to the server. Undefined while a fault holds it back in the proxy.
   */
  readonly passedAt: Millis | undefined;
}

/** Whether a query made a change: certainly, possibly, or certainly not. */
export type Involvement = 'did' | 'may' | 'did-not';

export interface Suspect<Change> {
  readonly query: SentQuery;
  /** The server's revision or transaction id in the reply. Undefined while the outcome is open. */
  readonly position: bigint | undefined;
  involvement(change: Change): Involvement;
}

export interface ReportedChange {
  /** What happened to which key, such as `delete /orders`. One query does that only once. */
  readonly subject: string;
  /** The position (revision or transaction id) up to which the watch has reported all changes. */
  readonly after: bigint;
  /** True while the watch is still asking the server for details of the change. */
  readonly isIncomplete?: boolean;
  /** Whether it is a removal, and the lease or session may have run out by then. */
  mayBeExpiry(at: Millis): boolean;
}

export interface Attributed<KindSuspect> {
  /** The client and its query, each only if it is certain. */
  readonly author: { readonly by?: string; readonly request?: number };
  /** The queries that may have made the change. */
  readonly suspects: readonly KindSuspect[];
  readonly isUnprompted: boolean;
}

interface WaitingChange<Change, KindSuspect> {
  readonly change: Change;
  readonly at: Millis;
  readonly write: (attributed: Attributed<KindSuspect>) => void;
}

/** Names the client if all queries are its own, and the query too if there is only one. */
const authorAmong = ([first, ...others]: readonly SentQuery[]): Attributed<never>['author'] => {
  if (!first || others.some(({ by }) => by !== first.by)) return {};
  return others.length === 0 ? { by: first.by, request: first.id } : { by: first.by };
};

export class Attribution<
  Change extends ReportedChange,
  KindSuspect extends Suspect<Change> = Suspect<Change>,
> {
  /** For each suspect, the changes that it is known to have made, such as `delete /orders`. */
  readonly #suspects = new Map<KindSuspect, Set<string>>();
  readonly #waiting: WaitingChange<Change, KindSuspect>[] = [];
  #timer: NodeJS.Timeout | undefined;
  #knowsAllQueries = true;

  /** Whether every query so far could be read, so that the suspects are complete. */
  get knowsAllQueries(): boolean {
    return this.#knowsAllQueries;
  }

  get suspects(): readonly KindSuspect[] {
    return [...this.#suspects.keys()];
  }

  /** Adds a suspect. Beyond the limit, it drops the oldest answered one, or else the oldest. */
  add(suspect: KindSuspect): void {
    this.#suspects.set(suspect, new Set());
    if (this.#suspects.size <= MAX_SUSPECTS) return;
    const all = [...this.#suspects.keys()];
    const answered = all.find(({ position }) => position !== undefined);
    // An unanswered query may still change a key, and we would no longer know of it.
    if (!answered) this.noteUnknownQueries();
    this.#suspects.delete(answered ?? all[0] ?? suspect);
  }

  /** Drops a suspect that the server has refused, and that has therefore changed nothing. */
  clear(suspect: KindSuspect): void {
    this.#suspects.delete(suspect);
    this.review();
  }

  /**
   * Notes that some queries are unknown, for example because a connection cannot be parsed. From
   * then on, only a reply can prove an author.
   */
  noteUnknownQueries(): void {
    this.#knowsAllQueries = false;
  }

  /** Calls `write` once the author of the change is decided. Changes keep their order. */
  report(change: Change, write: (attributed: Attributed<KindSuspect>) => void): void {
    this.#waiting.push({ change, at: now(), write });
    this.review();
  }

  /** Writes the changes that are decided. Call it when a suspect or a change has new facts. */
  review(): void {
    this.#writeDecided({ mayWait: true });
  }

  /** Writes all changes with what is known now. */
  flush(): void {
    this.#writeDecided({ mayWait: false });
  }

  #writeDecided({ mayWait }: { readonly mayWait: boolean }): void {
    clearTimeout(this.#timer);
    for (let [next] = this.#waiting; next; [next] = this.#waiting) {
      const { attributed, maxWait } = this.#examine(next);
      const timeLeft = next.at + maxWait - now();
      if (mayWait && maxWait > 0 && timeLeft > 0) {
        // After a stall of this process, replies may be waiting in the sockets. `setImmediate` lets
        // them be read before the change is decided.
        this.#timer = setTimeout(() => setImmediate(() => this.review()), timeLeft + 1).unref();
        return;
      }
      this.#waiting.shift();
      // A query that has made this change cannot also explain a later one of the same subject.
      if (attributed.author.request !== undefined) {
        for (const suspect of attributed.suspects) {
          this.#suspects.get(suspect)?.add(next.change.subject);
        }
      }
      next.write(attributed);
    }
  }

  /**
   * Sorts the suspects by their part in a change. It also drops those that can explain no more
   * changes: lost queries, and those whose changes the watch has reported already.
   */
  #pruneAndGroupSuspects(change: Change, at: Millis): Record<Involvement, KindSuspect[]> {
    const involved: Record<Involvement, KindSuspect[]> = { did: [], may: [], 'did-not': [] };
    for (const [suspect, subjects] of this.#suspects) {
      const { passedAt = Number.POSITIVE_INFINITY } = suspect.query;
      const isLost = suspect.position === undefined && at - passedAt > LOST_AFTER;
      const isFullyReported = suspect.position !== undefined && suspect.position <= change.after;
      const wasSentBeforeChange = passedAt <= at;
      if (isLost || isFullyReported) {
        this.#suspects.delete(suspect);
      } else if (wasSentBeforeChange && !subjects.has(change.subject)) {
        involved[suspect.involvement(change)].push(suspect);
      }
    }
    return involved;
  }

  /**
   * Returns what is known about a change, and how long after it more facts are worth waiting for.
   */
  #examine({ change, at }: WaitingChange<Change, KindSuspect>): {
    attributed: Attributed<KindSuspect>;
    maxWait: Millis;
  } {
    const involved = this.#pruneAndGroupSuspects(change, at);
    const isProved = involved.did.length > 0;
    const suspects = isProved ? involved.did : involved.may;
    // Without a proof, the author follows by elimination, if no unseen query and no expiry can be
    // the cause.
    const isCertain = isProved || (this.#knowsAllQueries && !change.mayBeExpiry(at));
    const author = isCertain ? authorAmong(suspects.map(({ query }) => query)) : {};
    const attributed = {
      author,
      suspects,
      isUnprompted: this.#knowsAllQueries && suspects.length === 0,
    };
    const unansweredAges = suspects.flatMap(({ position, query }) =>
      position === undefined ? [at - (query.passedAt ?? at)] : [],
    );
    if (author.request !== undefined) return { attributed, maxWait: 0 };
    // Details of the change, or the reply to a recent query, should arrive any moment.
    if (change.isIncomplete || unansweredAges.some((age) => age < OVERDUE_AFTER)) {
      return { attributed, maxWait: MAX_WAIT };
    }
    // Any missing reply is overdue by now. It is worth a short wait only if not even the client is
    // known.
    const awaitsOverdueReply = unansweredAges.length > 0 && author.by === undefined;
    return { attributed, maxWait: awaitsOverdueReply ? MAX_WAIT_IF_OVERDUE : 0 };
  }
}
