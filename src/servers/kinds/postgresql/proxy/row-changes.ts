/**
 * Translates the committed versions of a lock's row in PostgreSQL into the lock events that a run's
 * history has for every kind of server: created, renewed, overwritten, deleted and expired.
 *
 * The two do not map one to one, because a row may stay when its lease is over. An UPDATE of an
 * expired row is `created`, an UPDATE that clears the owner is `deleted`, and `expired` happens
 * without any write. Where the row alone does not tell, the class uses what the same shape of
 * statement was seen to do before.
 */
import type { Millis } from '../../../../model/time.ts';
import type { LockRow } from '../lock-row.ts';
import type { LockChange } from './follower.ts';

/** One committed state of the row. */
export interface RowVersion extends LockRow {
  /** All of its fields, as JSON. */
  readonly content: string;
  /** The end of its lease by the server's clock, in Unix milliseconds. Infinite if it has none. */
  readonly end: number;
}

/** Who wrote a version, as far as known: the client, its query's id, and the statement's shape. */
export interface Author {
  readonly by?: string;
  readonly request?: number;
  readonly shape?: string;
}

/** A release may set the end of the lease to the present time, rounded up by this much. */
const ROUNDING: Millis = 2;
/**
 * A lease that ended longer ago than this, for example in 1970, marks a free row. A more recent end
 * may belong to a grant that arrived after its lease was over.
 */
const LONG_AGO: Millis = 365 * 86_400_000;

export class RowChanges {
  readonly #write: (change: LockChange) => void;
  /** The shapes of the statements that were seen to take a free row. */
  readonly #acquireShapes = new Set<string | undefined>();
  /** The shapes of the statements with which an owner was seen to renew its lease. */
  readonly #renewalShapes = new Set<string | undefined>();
  /** For each client, the holder's name that it wrote when it last took the row. */
  readonly #holderNames = new Map<string | undefined, string>();
  #row: RowVersion | undefined;
  /**
   * The client process that took the row last, if that is known. It is identified by its
   * connection, whereas a row's `holder` is whatever name the client wrote.
   */
  #ownerClient: string | undefined;
  #isHeld = false;

  constructor(write: (change: LockChange) => void) {
    this.#write = write;
  }

  /** Reports an expiry if the lease has ended by `now`, a time of the server's clock. */
  advanceTo(now: number): void {
    if (!this.#isHeld || !this.#row || this.#row.end > now) return;
    this.#isHeld = false;
    this.#write({ what: 'expired' });
  }

  /**
   * Reports what a commit did to the lock. `row` is undefined if it was deleted. `writtenAt` and
   * `now` are the server's times of the statement and of its commit.
   */
  committed(row: RowVersion | undefined, author: Author, writtenAt: number, now: number): void {
    this.advanceTo(writtenAt);
    const before = this.#row;
    const { shape, ...recordedAuthor } = author;
    // An end in the past is a release, unless this shape is known to renew: a renewal from a clock
    // that is behind may end in the past too.
    const cutsLeaseShort =
      row &&
      this.#isHeld &&
      row.end <= writtenAt + ROUNDING &&
      !(shape && this.#renewalShapes.has(shape));
    const isReleased = !row || row.isFree || cutsLeaseShort || row.end < now - LONG_AGO;
    if (isReleased) {
      if (this.#isHeld) this.#write({ what: 'deleted', ...recordedAuthor });
      this.#row = undefined;
      this.#isHeld = false;
      return;
    }
    this.#row = row;
    const hasEnd = Number.isFinite(row.end);
    const hasSameHolder = before?.holder === row.holder;
    // A refused upsert may write the row back as it was.
    const isUnchanged =
      hasSameHolder && (hasEnd ? before.end === row.end : before.content === row.content);
    if (isUnchanged) return;
    const change = this.#changeOf(row, hasSameHolder, author);
    if (!change) return;
    this.#learnFrom(change, row, before, author, now);
    this.#isHeld = true;
    this.#write({
      ...change,
      value: row.value,
      ...(hasEnd && { ttl: Math.max(0, Math.round(row.end - now)) }),
    });
    this.advanceTo(now);
  }

  /** Remembers who owns the row, and whether the statement's shape acquires or renews. */
  #learnFrom(
    change: LockChange,
    row: RowVersion,
    before: RowVersion | undefined,
    { by, shape }: Author,
    now: number,
  ): void {
    if (change.what !== 'renewed') {
      this.#ownerClient = change.by;
      this.#holderNames.set(change.by, row.holder);
    } else if (by === this.#ownerClient && row.end >= (before?.end ?? 0)) {
      this.#renewalShapes.add(shape);
    }
    if (change.what === 'created' && !change.resumes && row.end > now) {
      this.#acquireShapes.add(shape);
    }
  }

  /**
   * Classifies a write after which the row is held. Undefined if it leaves the lock as it was, as
   * when a waiter raises a counter.
   */
  #changeOf(row: RowVersion, hasSameHolder: boolean, author: Author): LockChange | undefined {
    // The history names the client and its query, but not the shape.
    const { shape: _, ...recordedAuthor } = author;
    const hasEnd = Number.isFinite(row.end);
    const mayBeOwner =
      this.#ownerClient === undefined ||
      recordedAuthor.by === undefined ||
      recordedAuthor.by === this.#ownerClient;
    const isOwner = recordedAuthor.by !== undefined && recordedAuthor.by === this.#ownerClient;
    if (!this.#isHeld) {
      // `resumes` says that the last owner has extended its expired lease, and nobody came between.
      const resumes = hasSameHolder && mayBeOwner;
      return { what: 'created', ...recordedAuthor, ...(resumes && { resumes }) };
    }
    if (!hasSameHolder) return { what: 'overwritten', ...recordedAuthor };
    // If the author or the owner is unknown, a lease with a new end still counts as renewed.
    if (isOwner || (mayBeOwner && hasEnd)) return { what: 'renewed', ...recordedAuthor };
    return this.#changeByNonOwner(row, author);
  }

  /**
   * Classifies a write that keeps the holder's name, and that is not known to be the owner's.
   * Undefined if it leaves the lock as it was.
   */
  #changeByNonOwner(
    { holder, end }: RowVersion,
    { shape, ...recordedAuthor }: Author,
  ): LockChange | undefined {
    const hasEnd = Number.isFinite(end);
    const isRenewalOnlyShape = this.#renewalShapes.has(shape) && !this.#acquireShapes.has(shape);
    // The author took the row under another name before, so this write does not make it the holder.
    // For example, c2 once wrote `owner = 'b'`, and now updates a row that still says
    // `owner = 'a'`.
    const hasOtherName = (this.#holderNames.get(recordedAuthor.by) ?? holder) !== holder;
    if (hasOtherName)
      return hasEnd || isRenewalOnlyShape ? { what: 'renewed', ...recordedAuthor } : undefined;
    // From here on, the author may share the holder's name, or no client writes one. A statement
    // that was only ever seen to renew has then extended another client's lease.
    if (hasEnd && isRenewalOnlyShape) return { what: 'renewed', ...recordedAuthor };
    // Anything else is a takeover. If the lease has no end, we cannot tell whether the takeover is
    // rightful, so no author is named.
    return { what: 'overwritten', ...(hasEnd && recordedAuthor) };
  }
}
