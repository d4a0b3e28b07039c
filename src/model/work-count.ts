/**
 * The count of a run of `recovery`: how much of the work that was confirmed to its clients is
 * stored after the failover. It has numbers and names, and none of the user's values.
 */

/** Something that each piece of work moves by the same step, such as the rows of a table. */
export interface Measure {
  /** Such as `rows of orders`, or `the sum of accounts.balance`. */
  readonly name: string;
  /** How many pieces of work it shows. */
  readonly stored: number;
  /** It is about only one of several requests, which was sent and confirmed this often. */
  readonly of?: Pick<CountedWork, 'sent' | 'confirmed'> & { readonly request: string };
}

export interface CountedWork {
  readonly kind: 'counted';
  /** The requests or jobs that the test has sent, whatever their replies. */
  readonly sent: number;
  readonly confirmed: number;
  /** There is at least one. The one that is furthest from the confirmed work comes first. */
  readonly measures: readonly Measure[];
  /** How many requests were under way together with another, because the fault had stalled them. */
  readonly overlapping?: number;
}

export type WorkCount =
  | CountedWork
  /** `why` is a clause. */
  | { readonly kind: 'uncounted'; readonly why: string };
