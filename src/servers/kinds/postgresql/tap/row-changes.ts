/**
 * Turns the committed versions of a lock's row into the changes of an entry. The row may stay when
 * its lease is over, and the entry does not.
 */
import type { Millis } from '../../../../model/time.ts';
import type { LockRow } from '../lock-row.ts';
import type { LockChange } from './follower.ts';

export interface RowVersion extends LockRow {
  /** All of its fields. */
  readonly content: string;
  /**
   * The end of its lease by the server's clock, in Unix milliseconds. Infinite if it states none.
   */
  readonly end: number;
}

export interface Author {
  readonly by?: string;
  readonly request?: number;
  readonly shape?: string;
}

/** A release may write the present time, rounded up. */
const ROUNDING: Millis = 2;
/** An end that is longer ago marks a free row, and is no late grant. */
const LONG_AGO: Millis = 365 * 86_400_000;

export class RowChanges {
  readonly #write: (change: LockChange) => void;
  /** The shapes of the statements that were seen to take a free row, and to renew their own. */
  readonly #acquires = new Set<string | undefined>();
  readonly #renewals = new Set<string | undefined>();
  /** By contender: the holder that it wrote when it last took the row. */
  readonly #names = new Map<string | undefined, string>();
  #row: RowVersion | undefined;
  #owner: string | undefined;
  #isHeld = false;

  constructor(write: (change: LockChange) => void) {
    this.#write = write;
  }

  /** The server's clock shows this time. */
  passTo(now: number): void {
    if (!this.#isHeld || !this.#row || this.#row.end > now) return;
    this.#isHeld = false;
    this.#write({ what: 'expired' });
  }

  /**
   * `row`: undefined if it was deleted. `writtenAt` and `now` are the server's times of the
   * statement and of its commit.
   */
  committed(row: RowVersion | undefined, author: Author, writtenAt: number, now: number): void {
    this.passTo(writtenAt);
    const before = this.#row;
    const { shape, ...origin } = author;
    // A renewal from a clock that is behind may end in the past too.
    const endsNow =
      row &&
      this.#isHeld &&
      row.end <= writtenAt + ROUNDING &&
      !(shape && this.#renewals.has(shape));
    if (!row || row.isFree || endsNow || row.end < now - LONG_AGO) {
      if (this.#isHeld) this.#write({ what: 'deleted', ...origin });
      [this.#row, this.#isHeld] = [undefined, false];
      return;
    }
    this.#row = row;
    // A refused upsert may write the row back as it was.
    const hasEnd = Number.isFinite(row.end);
    if (
      before?.holder === row.holder &&
      (hasEnd ? before.end === row.end : before.content === row.content)
    ) {
      return;
    }
    const change = this.#changeOf(row, before?.holder === row.holder, author);
    if (!change) return;
    if (change.what !== 'renewed') {
      this.#owner = change.by;
      this.#names.set(change.by, row.holder);
    } else if (author.by === this.#owner && row.end >= (before?.end ?? 0)) {
      this.#renewals.add(shape);
    }
    if (change.what === 'created' && !change.resumes && row.end > now) this.#acquires.add(shape);
    this.#isHeld = true;
    this.#write({
      ...change,
      value: row.value,
      ...(hasEnd && { ttl: Math.max(0, Math.round(row.end - now)) }),
    });
    this.passTo(now);
  }

  /** Undefined if the write leaves the lock as it was, such as a waiter's count. */
  #changeOf(
    { holder, end }: RowVersion,
    hasSameHolder: boolean,
    { shape, ...origin }: Author,
  ): LockChange | undefined {
    const hasEnd = Number.isFinite(end);
    const mayBeOwner =
      this.#owner === undefined || origin.by === undefined || origin.by === this.#owner;
    const isOwner = origin.by !== undefined && origin.by === this.#owner;
    if (!this.#isHeld) {
      const resumes = hasSameHolder && mayBeOwner;
      return { what: 'created', ...origin, ...(resumes && { resumes }) };
    }
    if (!hasSameHolder) return { what: 'overwritten', ...origin };
    if (isOwner || (mayBeOwner && hasEnd)) return { what: 'renewed', ...origin };
    const isHeartbeat = this.#renewals.has(shape) && !this.#acquires.has(shape);
    const hasOtherName = (this.#names.get(origin.by) ?? holder) !== holder;
    if (hasOtherName) return hasEnd || isHeartbeat ? { what: 'renewed', ...origin } : undefined;
    // Contenders may share a name, or write none. Without an end, even the statement of a heartbeat
    // may then be a rightful takeover.
    if (hasEnd && isHeartbeat) return { what: 'renewed', ...origin };
    return { what: 'overwritten', ...(hasEnd && origin) };
  }
}
