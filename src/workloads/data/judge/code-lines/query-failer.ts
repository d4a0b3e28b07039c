/** Makes one call on restored data, lets one of its queries fail, and reads the reaction. */

import { doesWorkOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { Pair, Side } from '../../../../model/app-request.ts';
import { commandOf } from '../../../../model/custom-lock.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Millis } from '../../../../model/time.ts';
import type { HeldQuery, Round } from '../../play/rounds/round.ts';
import type { RoundStarter } from '../../play/rounds/round-starter.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { watchOutput } from '../../service/calls/watch-output.ts';
import { HOMES } from '../../service/clients/clients.ts';
import { NOT_FAILED } from './hints.ts';
import { hasReadableTraces } from './language.ts';
import { ProjectCode } from './project-code.ts';
import { locationIn, type QueryLocation, type Reaction } from './read-location.ts';
import { holdsAnything, mayBeRetried, mayHaveLeaked } from './recovery.ts';

/**
 * Labels these calls in the history. No excerpt covers this step, so their queries appear in no
 * proof.
 */
const STEP = 'line-of-code';
/**
 * How much later than usual an error page may come. A handler that does not catch the error may
 * never reply.
 */
const LATE_REPLY: Millis = 5_000;
/** How long to wait for a log after the reply. Nothing shows that none will come. */
const LATE_LOG: Millis = 1_000;
const LOG_INTERVAL: Millis = 50;
/**
 * How many calls may pass until the failed connection is used again, since a pool may hand out its
 * other connections first. These calls are much quicker than a new run.
 */
const MOST_CALLS_TO_RECOVER = 8;

export interface QueryToFail {
  readonly at: CallQuery;
  /** The profile of the call that sends it. */
  readonly profile: CallProfile;
  readonly pair: Pair | undefined;
  readonly side: Side;
}

export interface FailedQuery {
  readonly location: QueryLocation;
  /** The run can go on to play trials. */
  readonly hasRecovered: boolean;
}

const replyLimitOf = ({ duration = 0 }: CallProfile): Millis => LATE_REPLY + 2 * duration;

export class QueryFailer {
  readonly #bed: DataBed;
  readonly #starter: RoundStarter;
  /** Numbers the errors, so that a late log of one is not taken for that of the next. */
  #failures = 0;

  constructor(bed: DataBed, starter: RoundStarter) {
    this.#bed = bed;
    this.#starter = starter;
  }

  #startRound({ pair, side }: QueryToFail): Promise<Round> {
    const trial = { fault: 'race', heldSide: side, ...(pair && { pair }) } as const;
    return this.#starter.start(STEP, [{ do: 'start', on: HOMES[side], side }], trial);
  }

  /** Lets the query fail, and returns the function that reads the reaction so far. */
  async #reject(
    { instance, trap, query: trapped }: HeldQuery,
    call: AppCall,
  ): Promise<() => Reaction> {
    const bed = this.#bed;
    const printed = watchOutput(bed.outputOf(instance));
    this.#failures += 1;
    const marker = `redlock-chaos failed query ${this.#failures} to find its line of code`;
    await trap.reject(marker);
    await trap.lift();
    const command = bed.source.kind === 'program' ? commandOf(bed.source, instance) : [];
    const isReadable = hasReadableTraces(command, bed.filesOf(instance));
    return () => {
      const { json = '', errorBody, outcome } = call.returned()?.reply ?? {};
      const errors = bed.sentBy(instance, call.from).filter(({ reply }) => reply?.error);
      const howFailed = errors.length === 1 ? 'alone' : 'with-others';
      return {
        marker,
        texts: [printed(), errorBody?.() ?? json],
        comments: trapped.comments ?? [],
        failed: errors.some(({ id }) => id === trapped.id) ? howFailed : 'not',
        isSwallowed: outcome === 'accepted' && instance === call.instance && !bed.isSelfDriven,
        hasReadableTraces: isReadable,
      };
    };
  }

  /** A trace may be printed in parts, so it counts once the output has stopped growing. */
  async #awaitLocation(instance: string, readReaction: () => Reaction): Promise<QueryLocation> {
    const bed = this.#bed;
    const code = new ProjectCode(bed.filesOf(instance), process.cwd());
    let earlier: Reaction | undefined;
    const isComplete = (): boolean => {
      const reaction = readReaction();
      const isAtRest = reaction.texts[0] === earlier?.texts[0];
      earlier = reaction;
      return isAtRest && locationIn(reaction, code).frames.length > 0;
    };
    await bed.until(isComplete, LATE_LOG, LOG_INTERVAL);
    return locationIn(readReaction(), code);
  }

  /**
   * Whether the run can go on after the failure. It makes further calls, since only they can show
   * that no lock in the instance's memory has stayed taken, and that the failed connection is back
   * in its pool.
   */
  async #hasRecovered(query: QueryToFail, call: AppCall, failed: Exchange): Promise<boolean> {
    const bed = this.#bed;
    const { profile } = query;
    if (this.#starter.isCold || !call.isOver() || mayBeRetried(bed, failed, call, profile))
      return false;
    if (holdsAnything(bed, bed.sentBy(failed.by, call.from))) return false;
    for (let made = 0; made < MOST_CALLS_TO_RECOVER; made += 1) {
      const round = await this.#startRound(query);
      await round.start({ instance: HOMES[query.side], side: query.side });
      const next = round.latest;
      const isOver = await bed.until(next.isOver, replyLimitOf(profile));
      if (!isOver || !doesWorkOf(profile.first, next.signatures())) return false;
      if (!mayHaveLeaked(bed, failed)) return true;
    }
    return false;
  }

  async fail(query: QueryToFail): Promise<FailedQuery> {
    const bed = this.#bed;
    const { at, profile, side } = query;
    const noLocation = { frames: [], hint: NOT_FAILED };
    const round = await this.#startRound(query);
    const hold = { at, holds: 'request', scope: 'connection' } as const;
    const caught = await round.startAndCatch({ instance: HOMES[side], side }, hold);
    const call = round.latest;
    if (!caught) return { location: noLocation, hasRecovered: call.isOver() };
    const readReaction = await this.#reject(caught, call);
    await bed.until(call.isOver, replyLimitOf(profile));
    // Background jobs send this query too. If the call has still done its work, the trap has caught
    // a job's query, which comes from another line.
    if (at.isShared && doesWorkOf(profile.first, call.signatures())) {
      return { location: noLocation, hasRecovered: false };
    }
    const location = await this.#awaitLocation(caught.instance, readReaction);
    const failed = bed.run.traffic.exchange(caught.query.id);
    const hasRecovered =
      failed !== undefined && (await this.#hasRecovered(query, call, failed).catch(() => false));
    return { location, hasRecovered };
  }
}
