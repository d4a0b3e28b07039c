/** Plays the trial that takes its lock from a background loop. */

import { lastingWrites } from '../../../history/call-effects.ts';
import { isGrant } from '../../../history/lock-uses.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { type CallProfile, type CallQuery, profilesOfTrial } from '../../../model/data.ts';
import type { LeaderLock } from '../../../model/interrupted-writes.ts';
import { list } from '../../../model/phrases.ts';
import type { Millis, Nanos } from '../../../model/time.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import { VICTIM } from '../../../model/trial.ts';
import { type AppCall, quietTimeOf } from '../calls/calls.ts';
import { nodesServing } from '../calls/serving-nodes.ts';
import { failOverWithoutLoss } from '../interrupted-writes/whole-failover.ts';
import {
  type AimedRound,
  type AimedTrialContext,
  failureOf,
  passOf,
  readWork,
} from '../interrupted-writes/work-reader.ts';
import { LaggingFailover } from '../lost-writes/lagging-failover.ts';
import { repeatedTablesIn } from '../serial/stored-work.ts';
import type { Round } from '../trials/round.ts';

/** An instance may ask for the lock only twice a minute. */
const ELECTION_LIMIT: Millis = 35_000;
/** The first requests after a failover may each meet a dead connection of the pool. */
const MOST_REQUESTS = 10;
const RETRY_PAUSE: Millis = 300;
/** The second write may have to wait for a row that the held one's transaction has locked. */
const TWIN_REPLY_LIMIT: Millis = 1_000;
const LOOK_INTERVAL: Millis = 50;

const NO_ELECTION = "no instance asked for the leader's lock after the failover";

export class LeaderTrial {
  readonly #context: AimedTrialContext;
  readonly #request: CallProfile;
  readonly #lock: LeaderLock;
  readonly #at: CallQuery;

  constructor(context: AimedTrialContext) {
    this.#context = context;
    this.#request = profilesOfTrial(context.profile, context.trial.data).held;
    this.#lock = this.#request.leader as LeaderLock;
    this.#at = context.trial.data.at as CallQuery;
  }

  /** Returns a function that kills the lock's primary, once its replica would lack the lock. */
  async #prepareFailover(round: Round): Promise<() => Promise<unknown>> {
    const { bed, nemesis, step } = this.#context;
    const { key, lease = 0, isPerRound } = this.#lock;
    const [node = ''] = nodesServing(this.#lock, bed.run.begin);
    // An advisory lock belongs to a connection, so no standby ever has it.
    if (key === undefined) return () => failOverWithoutLoss(node, this.#context, step);
    const failover = new LaggingFailover(bed, nemesis, step);
    await failover.cutReplication(undefined);
    if (!isPerRound) await round.wait(lease);
    return () => failover.replacePrimariesOf([node]);
  }

  /** Resolves to the first query since `from` that fits, or to undefined after the limit. */
  async #awaitQuery(fits: (query: Exchange) => boolean, from: Nanos, limit: Millis) {
    const { bed } = this.#context;
    const find = () => bed.instances.flatMap((one) => bed.sentBy(one, from)).find(fits);
    await bed.until(() => find() !== undefined, limit, LOOK_INTERVAL);
    return find();
  }

  /** Fails the lock's server over, and waits until an instance has got the lock from its successor. */
  async #changeLeader(failOver: () => Promise<unknown>) {
    const { bed } = this.#context;
    const { shape, key = '', lease = 0 } = this.#lock;
    const began = bed.now;
    await failOver();
    const promotedAt = bed.now;
    const formerPrimaries = bed.run.faults.all.flatMap(({ kind, nodes }) =>
      kind === 'kill' ? nodes : [],
    );
    const isNewAttempt = (query: Exchange): boolean =>
      query.shape === shape && keyFamilyOf(query) === key && !formerPrimaries.includes(query.node);
    const isNewGrant = (query: Exchange): boolean => isNewAttempt(query) && isGrant(query);
    const grant = await this.#awaitQuery(isNewGrant, began, Math.max(ELECTION_LIMIT, lease));
    const hasAnyAsked = (await this.#awaitQuery(isNewAttempt, began, 0)) !== undefined;
    return { hasAnyAsked, promotedAt, ...(grant && { grant: grant.id }) };
  }

  /** Sends a request, and holds back the write of whichever instance does its work. */
  async #holdWork(round: Round, scope: 'connection' | 'machine'): Promise<boolean> {
    // A statement that finds its work itself must have run, or it would see the other one's result.
    const hold = { at: this.#at, holds: 'commit', scope } as const;
    for (let tries = 0; tries < MOST_REQUESTS; tries += 1) {
      if ((await round.startHeld({ instance: VICTIM, side: 1 }, hold)) !== undefined) return true;
      if (lastingWrites((round.made.at(-1) as AppCall).queries()).length > 0) return false;
      await round.wait(RETRY_PAUSE);
    }
    return false;
  }

  /** Undefined if the loop's write did not come. */
  async play(round: Round): Promise<AimedRound | undefined> {
    const { bed, starter } = this.#context;
    const failOver = await this.#prepareFailover(round);
    // A held write would die with the lock's server, so on that server it is held afterwards.
    const isHeldThroughFailover = this.#at.node !== this.#lock.node;
    // All traffic of the old leader waits, or it might win its own lock back before the other asks.
    if (isHeldThroughFailover && !(await this.#holdWork(round, 'machine'))) return undefined;
    const { hasAnyAsked, ...change } = await this.#changeLeader(failOver);
    const turn = quietTimeOf(this.#request);
    if (!isHeldThroughFailover) {
      // Each loop gets the time to replace its dead connections.
      await round.wait(turn);
      if (!(await this.#holdWork(round, 'connection'))) return undefined;
    }
    const held = round.heldQuery as Exchange;
    const twin = await this.#awaitQuery(
      ({ shape, by }) => shape === held.shape && by !== held.by,
      (round.made.at(-1) as AppCall).from,
      Math.max(bed.invariants.settle, 2 * turn),
    );
    if (twin) await bed.until(() => twin.reply !== undefined, TWIN_REPLY_LIMIT);
    await round.release();
    await bed.until(() => !bed.isPending(held), bed.invariants.settle);
    starter.calls.resume();
    await round.finish();

    round.aimedFailover = { leaderChange: { ...change, ...(twin && { twin: twin.id }) } };
    // Without a second write, a false invariant could only come from a job that was forgotten.
    await (twin ? round.check('trial') : round.end('trial'));
    const reading = twin && (await readWork(this.#context, round));
    const tables = reading ? repeatedTablesIn(reading, 1) : [];
    const output = `two instances have stored the work of one request in ${list(tables)}`;
    const failure = reading && tables.length > 0 ? failureOf(output, reading) : undefined;
    const whyUntested = hasAnyAsked ? undefined : NO_ELECTION;
    return { round, serial: failure ?? passOf(this.#context), whyUntested };
  }
}
