/** The first line of a history. */

import { z } from 'zod';
import { DELIVERIES } from '../delivery.ts';
import type { Expectation, Reference } from '../expectation.ts';
import { expectationSchema, referenceSchema } from '../expectation-schema.ts';
import { FAILOVER_IDS } from '../failovers.ts';
import { JOB_TRIALS } from '../job-trials.ts';
import { QUESTION_IDS } from '../question.ts';
import { WITNESSES } from '../service.ts';
import { isThreshold } from '../threshold.ts';
import type { Origin } from '../time.ts';
import { FAILING_TOPOLOGIES } from '../topology.ts';
import { contractSchema } from './contract.ts';
import { foundLockSchema } from './found-lock.ts';
import {
  checkedBy,
  elapsed,
  flag,
  millis,
  positiveMillis,
  type Stored,
  texts,
  unchecked,
} from './stored.ts';

/**
 * How the protected data is written if it is in the lock's own database.
 * - `commit`: the lock and the holder's writes are one transaction. Its commit is the release, so
 *   only that confirms the writes, after `exit`.
 * - `compare`: optimistic concurrency without holders. A write is refused if the value has changed
 *   since it was read. An acquire is the whole attempt to store a change, from the read to the
 *   write.
 */
export type StorageMode = Stored<typeof storageMode>;
const storageMode = z.enum(['commit', 'compare']);

export interface CoverageDemand extends Stored<typeof coverageDemand> {}
const coverageDemand = z.object({
  /**
   * True if every fault must come while a lease is running. A list demands that only of the faults
   * of these steps.
   */
  faultsMeetLiveLock: z.union([z.boolean(), texts]),
});

/** It has all that the judge needs to know about the run. */
export interface Begin extends Stored<typeof begin> {}
export const begin = z.object({
  type: z.literal('begin'),
  version: z.number(),
  scenario: z.string(),
  /** The user has written the scenario, so messages may speak of its steps and their fields. */
  isOwnScenario: flag,
  lock: z.string(),
  /** The arrangement of servers, by its name in scenarios. */
  topology: z.string(),
  /** How many servers must grant a lock there, and which must be up. */
  deciding: z.object({
    grants: z.enum(['one', 'majority']),
    needs: z.enum(['one', 'primary', 'majority']),
  }),
  /** Where the servers ran: `docker`, `local` or `external`. */
  infra: z.string(),
  seed: z.string(),
  /** The user's question that the story answers, such as what happens if the holder dies. */
  asked: z
    .object({ question: z.enum(QUESTION_IDS), mild: flag, worker: z.string().exactOptional() })
    .exactOptional(),
  /** The run plays this kind of failover, and is judged only by whether each instance works again. */
  failover: z.enum(FAILOVER_IDS).exactOptional(),
  /** The failover hits only this one of the program's servers. `nodes` has only its nodes. */
  failingServer: z.string().exactOptional(),
  /** The topology of the server that fails over. Default: `topology`. */
  failingTopology: z.enum(FAILING_TOPOLOGIES).exactOptional(),
  /** Each instance must work this soon after the failover. */
  recoverWithin: millis.exactOptional(),
  keys: texts,
  /** Further keys of a lock with several holders. Their entries count as those of the first key. */
  otherKeys: texts.exactOptional(),
  /** What the lock promises. Absent for a mutex. */
  contract: contractSchema.exactOptional(),
  /** The lease asked for; absent for a lock without one. */
  ttl: positiveMillis.exactOptional(),
  /**
   * For a lock without a ttl that ends with its owner's session: how long that session lasts
   * without a sign of life.
   */
  session: positiveMillis.exactOptional(),
  /**
   * How long the servers may keep the lock after its `session` has passed, if the preflight read
   * that from them.
   */
  lockDelay: elapsed.exactOptional(),
  /**
   * Only the holders' own lines show who has the lock, because no server shows it or its key has
   * several holders. `session` is then the longest time for which the lock outlived a killed or
   * stopped holder in the preflight, and is absent if the lock never ended.
   */
  unseen: flag,
  /** The preflight could read the servers, and did not find the lock there. */
  notFound: flag,
  /** The lock was measured to end with its holder's connection, even before its `session` does. */
  endsWithConnection: flag,
  /** Holders renew the lock or its session by themselves. */
  renewed: flag,
  /**
   * The resource checked fencing tokens, so that a lost update counts even if two holds overlapped.
   */
  fenced: flag,
  /** Set if the protected data is in the lock's own database, and not in the ledger. */
  stores: storageMode.exactOptional(),
  contenders: texts,
  /**
   * The key stays on the servers when the lock is free, so its presence does not mean that somebody
   * has the lock.
   */
  staysWhenFree: flag,
  /**
   * The contenders are instances of a self-driven program. Its log tells only who held which lock,
   * and not who asked for it.
   */
  work: flag,
  /**
   * What a self-driven program locks on Redis, if its locks have a lease. `key`: each instance
   * chooses its keys. `job`: a queue hands out the jobs.
   */
  lockPer: z.enum(['key', 'job']).exactOptional(),
  /**
   * Set if the program is a service. It names the evidence of its holds, such as its log. The times
   * of their lines then decide whether two holds overlap.
   */
  witness: z.enum(WITNESSES).exactOptional(),
  /**
   * Set if the service is judged by its work alone. The field `session` then has its measured
   * lease, and `ApplicationTraits` explains the other measurements.
   * - `leads`: its holder is a leader, and leaves only if it loses its lock.
   * - `unkept`: the test does not prolong any holder's work, as with the command `hunt`.
   */
  application: z
    .object({
      interval: elapsed,
      backOff: elapsed.exactOptional(),
      isLeaseSeen: flag,
      hangsUpAfter: millis.exactOptional(),
      leads: flag,
      unkept: flag,
    })
    .exactOptional(),
  /**
   * Each key of its work is a job. `deadline`: how long a job may wait for its next try. `trial`:
   * the run plays this scenario, and is judged only by what becomes of the jobs.
   */
  jobs: z
    .object({
      promise: z.enum(DELIVERIES).exactOptional(),
      deadline: positiveMillis,
      trial: z.enum(JOB_TRIALS).exactOptional(),
    })
    .exactOptional(),
  /**
   * The lock behind an application's holds. The judge then infers its attempts and releases from
   * its queries.
   */
  foundLock: foundLockSchema.exactOptional(),
  /**
   * The run checks the user's invariants. `trials`: it tests the data, and records no holds.
   * `isApart`: the data has a server of its own. `roles`: the names of the application's roles.
   */
  data: z.object({ trials: flag, isApart: flag, roles: texts.exactOptional() }).exactOptional(),
  /**
   * No key on the servers is named after the program's holds. Otherwise `observed` lines show the
   * lock of each open hold.
   */
  unwatched: flag,
  /**
   * The history has a `gap` for every pause of a holder, including pauses of its program. Absent if
   * it has only those of contenders.
   */
  allGaps: flag,
  /** There was no fault, and holders were to work for longer than their lease. */
  longWork: flag,
  /**
   * The run waits this much longer when the lock misses a deadline, and a lock that comes in that
   * time is only slow. Absent if the deadlines are final.
   */
  overtime: millis.exactOptional(),
  /**
   * The lease that was requested from a lock whose key does not expire when the lease ends. The end
   * of the lease may be stored in the key's value instead.
   */
  askedTtl: positiveMillis.exactOptional(),
  /** The servers that hold the lock's keys. */
  nodes: texts,
  expectation: checkedBy<Expectation>(expectationSchema(z.object)),
  /** How the run would come out with the built-in lock of the same kind. */
  reference: checkedBy<Reference>(referenceSchema).exactOptional(),
  thresholds: z.array(z.string().refine(isThreshold)),
  /** What the run must have seen in order to count, beside contention and a grant. */
  coverage: coverageDemand,
  origin: unchecked<Origin>(),
  /** Wall-clock time at the origin, for people. ISO 8601. */
  startedAt: unchecked<string>(),
});
