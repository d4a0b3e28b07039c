/**
 * What the test has learned about an application's requests. The stored field `requests` is about
 * the queries of one call.
 */

import { z } from 'zod';
import { REQUEST_IDENTITIES } from '../app-request.ts';
import { callQuery } from './call-query.ts';
import { backgroundLock } from './interrupted-writes.ts';
import { recordedCall, recordedPair } from './recorded-call.ts';
import { count, elapsed, flag, type Stored, texts } from './stored.ts';

/** The tables and key patterns, such as `cart:*`, that a call uses. */
export interface DataAccess extends Stored<typeof dataAccess> {}
const dataAccess = z.object({
  reads: texts,
  writes: texts,
  /** It may use any others too, through a function, a view, a trigger or an unknown protocol. */
  isOpen: flag,
  /**
   * The request changes nothing on the data of `--setup`, although it may after another request.
   */
  isIdle: flag,
});

const profileOfOneRequest = z.object({
  /**
   * The queries at which a call can be held back. The list is empty if the test cannot tell one
   * call from the next.
   */
  requests: z.array(callQuery),
  /** The start of the call's first SQL transaction, if it has one. */
  begin: callQuery.exactOptional(),
  /** The signatures of a call on the data of `--setup`. */
  first: texts,
  /** The signatures of the call after it. */
  second: texts,
  /**
   * The second call was seen to change data too. Redeeming a voucher again, for example, does not.
   */
  repeats: z.boolean(),
  /** Absent if the test cannot make a new request of this kind, or has not tried to. */
  identity: z.enum(REQUEST_IDENTITIES).exactOptional(),
  /** The signatures of the queries that idle instances send, such as polls. */
  background: texts,
  /** The key patterns of those queries. The same command on another key belongs to a call. */
  idleKeys: texts.exactOptional(),
  /** The longest time between two queries of a call. */
  gap: elapsed,
  /** How long a usual call takes until it returns, if that was measured. */
  duration: elapsed.exactOptional(),
  /** The work goes on after the reply, perhaps in another instance. */
  isAsync: z.boolean(),
  /** Only workers do that work, so the other web instance has no part in a call. */
  isAsyncInWorkers: flag,
  /**
   * The polls with which the workers find the call's work. They are not among `requests`, since a
   * trap cannot tell them from the polls that find nothing.
   */
  jobPolls: z
    .array(z.object({ worker: z.string(), node: z.string(), shape: z.string() }))
    .exactOptional(),
  /** The tables and key patterns in which jobs wait, or are kept until they are done. */
  queues: texts.exactOptional(),
  /** The roles that ignore SIGTERM, each with the reason as a clause. */
  deafRoles: z.record(z.string(), z.string()).exactOptional(),
  /** The data can be restored under running instances. Otherwise each trial needs fresh servers. */
  restores: z.boolean(),
  /**
   * The tables and keys that a restore leaves alone. An instance writes them in its first call and
   * then remembers the result, as when it reserves a block of ids.
   */
  remembered: texts.exactOptional(),
  /**
   * The query with which each round of the application's loop begins. Only a self-driven
   * application has one. One round then counts as one call.
   */
  loop: callQuery.exactOptional(),
  /** The invariant also holds while a self-driven instance works. */
  isSteady: flag,
  /** The call reaches the work address. */
  callsWork: flag,
  /**
   * A second call has the same effect at the work address as the first, such as another deposit to
   * one account.
   */
  repeatsWork: flag,
  /** The call takes a lock that its queries show. */
  locks: flag,
  /** The longest time to live of such a lock. */
  lease: elapsed.exactOptional(),
  /** Stored profiles may have it, in place of the `taskLock` of their trial. */
  leader: backgroundLock.exactOptional(),
  /** The servers to which it speaks the protocol of PostgreSQL or MySQL. */
  sqlServers: texts.exactOptional(),
  /** Why `restores` is false, as a clause. A self-driven application has `whyNoLoop` instead. */
  whyNoRestore: z.string().exactOptional(),
  /** Why a self-driven application has no `loop`, as a clause. */
  whyNoLoop: z.string().exactOptional(),
  /** Why the test could not check whether a call changes the data, as a clause. */
  whyNoComparison: z.string().exactOptional(),
  /** The longest time between two writes of background jobs. Absent if they write nothing. */
  writesEvery: elapsed.exactOptional(),
  /** Its preparation leaves work behind, which pauses for up to this long between two queries. */
  preparationGap: elapsed.exactOptional(),
  /** It uses up something of its preparation that no restore brings back, such as a file. */
  needsPreparing: flag,
  /** How many HTTP requests its command sends. Absent unless that is more than one. */
  steps: count.exactOptional(),
  recorded: recordedCall.exactOptional(),
  /** Set only in a test of several `--request`s. */
  access: dataAccess.exactOptional(),
});

/** What the first run has learned by making calls one after the other. */
export interface CallProfile extends Stored<typeof callProfileSchema> {}
export const callProfileSchema = profileOfOneRequest.extend({
  /**
   * The pairs to race, the most promising first. Only the first profile of a recording has them.
   */
  recordedPairs: z.array(recordedPair).exactOptional(),
  /** This is the profile of the first `--request`, and these are the profiles of the others. */
  others: z.array(profileOfOneRequest).exactOptional(),
});
