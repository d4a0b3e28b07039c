/**
 * A turn is one attempt to take the lock, with its hold and its release if it succeeds. A
 * self-driven program reports only its holds, so its turns have no `asked`. After the run,
 * inferred/infer-turns.ts may replace them by complete turns.
 */

import type { EventOf } from '../model/event.ts';
import { namingsIn } from '../model/job-lock.ts';
import type { Nanos } from '../model/time.ts';
import type { Grant } from './grant.ts';
import type { Hold } from './hold.ts';
import type { Moment, TimeSpan } from './time-span.ts';
import type { Exchange } from './traffic.ts';

export interface Turn {
  readonly asker: string;
  /** The process that the asker runs in, and whose connections it uses. */
  readonly process: string;
  readonly key: string;
  /**
   * The program has reported only the hold, and the rest was inferred from its queries. `key` is
   * then the key on the servers.
   */
  readonly isInferred?: true;
  /**
   * The earliest time at which the process may have begun to work under the lock, whereas
   * `earliestGrant` is when it began to ask. Only inferred turns have it.
   */
  readonly grantedAt?: Nanos;
  /** The query that released the lock, or tried to. Only inferred turns have it. */
  readonly release?: Exchange;
  /**
   * The start of the attempt. Absent for a hold whose attempt was neither reported nor inferred.
   */
  readonly asked?: Moment;
  /**
   * The earliest possible time of its grant: the start of its attempt, or else the time of its
   * process's previous hold of the key.
   */
  readonly earliestGrant: Nanos;
  /** The last refusal that the lock has reported, or the last attempt with an unknown outcome. */
  refused?: Moment;
  /** The asker no longer wanted the lock from then on: the test held it at a gate, or stopped it. */
  withdrewAt?: Nanos;
  grant?: Grant;
  /** Its first hold, which began at `entered`. */
  hold?: Hold;
  entered?: Moment;
  /** The holder is a reader. */
  shared?: boolean | undefined;
  /** The time in which the test kept the holder from leaving. */
  detained?: TimeSpan;
  /**
   * The end of the hold. `how` is `lost` if the lock reported its loss, `failed` if the work was
   * rejected, and `left` if the program had left earlier, at an unknown time. `since` is set if the
   * line was read late, and is the earliest time at which it was written.
   */
  exited?:
    | (Moment & {
        readonly how: 'done' | 'failed' | 'lost' | 'left' | 'died';
        readonly since?: Nanos | undefined;
      })
    | undefined;
  /** When an `inside` line last confirmed that the holder was still inside. */
  confirmedAt?: Nanos;
  /**
   * An extension has failed or gone unanswered. The lock has reported that, so it is up to the test
   * whether the holder stays inside.
   */
  wasRefusedExtension?: true;
  /** When its lease was last seen or reported to be extended. */
  extendedAt?: Nanos;
  /** The test extends the lease, and not the lock. */
  isExtendedOnDemand?: true;
  /** Its release was cancelled, and the program did not repeat it. */
  gaveUpRelease?: true;
  /** The last report of its program after the release had returned. */
  lateReport?: Moment & Pick<EventOf<'late-report'>, 'said'>;
  died?: Moment | undefined;
  readonly from: Nanos;
  /** When the asker was refused, finished its release, or died. `NEVER` until then. */
  to: Nanos;
}

export type HeldTurn = Turn & { readonly entered: Moment; readonly hold: Hold };

export const wasHeld = (turn: Turn): turn is HeldTurn => turn.entered !== undefined;

/**
 * Whether the turn is about this key on the servers. A self-driven program has its own name for a
 * key, such as `7` for `lock:job:7`, and the mapping may be unknown. So for its turns,
 * `namingsIn` looks for that name as a word of the server's key.
 */
export const isKeyOf = ({ key: ownName, asker, asked, isInferred }: Turn, key: string): boolean =>
  ownName === key ||
  (!asked && !isInferred && namingsIn([key], { writer: asker, key: ownName }).length > 0);

/** Whether the program itself has said when the attempt began, so that no other thread is meant. */
export const reportsItsAttempt = ({ asked, isInferred }: Turn): boolean =>
  asked !== undefined && !isInferred;
