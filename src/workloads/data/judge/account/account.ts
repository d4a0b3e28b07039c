/**
 * Says whether the work of some requests is whole, missing or repeated, as Jepsen asks what became
 * of each operation. A confirmed request has each of its usual rows exactly once. One that has
 * failed owes nothing, but may not have a row twice either. The README of this folder explains the
 * excuses, with an example for each.
 */

export interface Range {
  readonly least: number;
  readonly most: number;
}

/** Another table that the same request, or the same job, writes. */
export interface OtherTable {
  readonly name: string;
  readonly isWrittenLater: boolean;
  /** Doing the work again would change it again, unlike a status that is only set. */
  readonly recurs: boolean;
}

/** One measure of the usual work, such as the rows of a table or one write to it. */
export interface Part {
  /** Its table, its family of keys, or its route. Several parts may measure one table. */
  readonly name: string;
  readonly kind: 'added' | 'updated' | 'call';
  /** How much the first request leaves. */
  readonly first: Range;
  /** How much each further request adds. */
  readonly further: Range;
  /** The most that a retry adds. */
  readonly retry: number;
  /** Whether each attempt may add a row. Undefined if nothing has shown that, or the opposite. */
  readonly logsAttempts?: boolean | undefined;
  /** Beside other work, no confirmation promises it, as with a key that expires. */
  readonly isOptional?: boolean;
  /** A second request is confirmed without it, and has no idempotency key to explain that. */
  readonly mayBeThrottled?: boolean;
  /** Set unless it is known to be an idempotency key that keeps a follow-up from it. */
  readonly guard?: 'throttle' | 'no-new-request' | undefined;
  readonly others?: readonly OtherTable[];
}

/** A group of requests that share their rows in the count. A request is confirmed if any of its tries is. */
export interface Requests {
  readonly confirmed: number;
  readonly failed: number;
  readonly retries?: number;
  /**
   * What is known to have happened to them. An `interruption` has ended an attempt early. With
   * `forgotten-keys`, a follow-up has come after a failover had forgotten what would stop it.
   */
  readonly hazard?: 'interruption' | 'forgotten-keys' | undefined;
  /** The last try was refused. */
  readonly isRefused?: boolean;
}

/** What those requests have left of one part. */
export interface Tally {
  readonly stored: number;
  /** As much of that as could be a repeat. */
  readonly copies: number;
  /** The further rows, or the reply that came with them, differ from the usual ones. */
  readonly isOdd?: boolean;
  /** The last try has sent its write, so no throttle has held it back. */
  readonly wasAttempted?: boolean;
}

/**
 * Why a difference proves no bug.
 * - `optional`: the part is not promised.
 * - `attempts`: not all of the work was repeated, so the further rows may only record an attempt.
 * - `throttle`: a usual new request is kept from that write too.
 * - `no-new-request`: without one, an idempotency key and a throttle look the same.
 */
export type Excuse = 'optional' | 'attempts' | 'throttle' | 'no-new-request';

export interface Difference {
  readonly name: string;
  /** The work of how many requests it amounts to. */
  readonly requests: number;
  readonly excuse: Excuse | undefined;
}

export interface Account {
  /** It is `unknown` if each difference has an excuse. */
  readonly state: 'whole' | 'missing' | 'repeated' | 'unknown';
  readonly missing: readonly Difference[];
  readonly repeated: readonly Difference[];
}

interface Line {
  readonly part: Part;
  readonly tally: Tally;
  readonly missing: number;
  readonly repeated: number;
}

/** A part of which every request leaves the same amount, and a retry nothing. */
export const evenPart = (name: string, step: number): Part => {
  const amount = { least: step, most: step };
  return { name, kind: 'added', first: amount, further: amount, retry: 0 };
};

const lineOf = (part: Part, requests: Requests, tally: Tally): Line => {
  const { first, further, retry, logsAttempts } = part;
  const { confirmed, failed, retries = 0, hazard } = requests;
  const amountOf = (count: number, bound: keyof Range): number =>
    count === 0 ? 0 : first[bound] + (count - 1) * further[bound];
  const inRequests = (amount: number): number => Math.max(0, Math.ceil(amount / (first.most || 1)));
  const allowed = amountOf(confirmed + failed, 'most') + retries * retry;
  // A follow-up that gets past a forgotten key meets no error that it could record.
  const isLog = logsAttempts || (tally.isOdd && hazard !== 'forgotten-keys');
  return {
    part,
    tally,
    missing: inRequests(amountOf(confirmed, 'least') - tally.stored),
    repeated: isLog ? 0 : inRequests(tally.copies - allowed),
  };
};

const excuseForMissing = (
  { part, tally }: Line,
  lines: readonly Line[],
  { hazard }: Requests,
): Excuse | undefined => {
  const stored = lines.filter((line) => line.part.kind !== 'call');
  const lacksAll = stored.every((line) =>
    lines.some((other) => other.missing > 0 && other.part.name === line.part.name),
  );
  if (part.isOptional && (!lacksAll || part.kind === 'call')) return 'optional';
  // The interrupted attempt may have used up a throttle. But work that is done only once must be
  // whole if it is there at all.
  const isDoneOnce = stored.every((line) => line.part.mayBeThrottled);
  const isThrottled = part.mayBeThrottled && !tally.wasAttempted && (lacksAll || !isDoneOnce);
  return hazard === 'interruption' && isThrottled ? 'throttle' : undefined;
};

/** An attempt that was stopped leaves its log, and not the work that comes after it. */
const mayRecordAttempt = (
  { part, tally }: Line,
  lines: readonly Line[],
  { hazard, isRefused }: Requests,
): boolean => {
  const unrepeated = (part.others ?? []).filter(({ name }) =>
    lines.every((line) => line.part.name !== name || line.repeated === 0),
  );
  if (hazard === 'interruption') return unrepeated.length > 0;
  if (part.kind === 'updated') return false;
  const skipped = unrepeated.filter(({ recurs }) => recurs);
  return isRefused || skipped.some(({ isWrittenLater }) => isWrittenLater || tally.isOdd);
};

const excuseForRepeat = (
  line: Line,
  lines: readonly Line[],
  requests: Requests,
): Excuse | undefined => {
  const { logsAttempts } = line.part;
  const guard = requests.hazard === 'forgotten-keys' ? line.part.guard : undefined;
  if (guard === 'throttle') return guard;
  if (logsAttempts === false) return undefined;
  return mayRecordAttempt(line, lines, requests) ? 'attempts' : guard;
};

/** The names of the differences that have no excuse, each once. */
export const provedAmong = (differences: readonly Difference[]): string[] =>
  namesOf(differences.filter(({ excuse }) => excuse === undefined));

export const namesOf = (differences: readonly Difference[]): string[] => [
  ...new Set(differences.map(({ name }) => name)),
];

const stateOf = (missing: readonly Difference[], repeated: readonly Difference[]) => {
  if (provedAmong(repeated).length > 0) return 'repeated';
  if (provedAmong(missing).length > 0) return 'missing';
  return missing.length + repeated.length > 0 ? 'unknown' : 'whole';
};

export const account = <Measured extends Part>(
  usualWork: readonly Measured[],
  requests: Requests,
  rows: (part: Measured) => Tally,
): Account => {
  const lines = usualWork.map((part) => lineOf(part, requests, rows(part)));
  const differencesOf = (how: 'missing' | 'repeated', excuseFor: typeof excuseForRepeat) =>
    lines
      .filter((line) => line[how] > 0)
      .map((line) => ({
        name: line.part.name,
        requests: line[how],
        excuse: excuseFor(line, lines, requests),
      }));
  const missing = differencesOf('missing', excuseForMissing);
  const repeated = differencesOf('repeated', excuseForRepeat);
  return { state: stateOf(missing, repeated), missing, repeated };
};
