/**
 * Decides for one fault whether it hit a live lock, and whether another contender could then have
 * overlapped with the holder.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import type { Grant, Hold } from '../../../history/holds.ts';
import type { ServerState } from '../../../history/server-state.ts';
import type { Outcome } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/life.ts';
import type { Nanos } from '../../../model/time.ts';
import { EVERYWHERE, LeftoverKeys } from './leftover-keys.ts';

/**
 * Each attempt is compared with the holds that the fault hit. An older hold's keys are gone, and
 * comparing all would take quadratic time.
 */
const HOLDS_COMPARED = 16;

interface ServerAnswer {
  /** The node, or `EVERYWHERE` if the servers decide as one. */
  readonly node: string;
  readonly at: Nanos;
  readonly granted: boolean;
  /** The answer came after the fault was proved, or from a node that it does not hit. */
  readonly counts: boolean;
}

/** A hold that the fault may have hit, and the keys that it left on the servers. */
interface HitHold {
  readonly hold: Hold;
  readonly keys: LeftoverKeys;
}

/**
 * A fault may take away the deciding servers: the only one, the primary, or a majority. Then the
 * lock is tested only in two cases. Either enough servers to grant the lock answered another
 * contender during a hold that the fault hit. Or the keys left by that hold still kept another
 * contender out.
 */
export class FaultOnLock {
  readonly fault: FaultSpan;
  /** A holder was told that the lock may be lost, and left. */
  leftInTime = false;
  readonly #servers: ServerState;
  readonly #leavesEnough: boolean;
  /** A lease that the fault can affect was running or granted while it acted. */
  #metLease = false;
  #bystanders: readonly string[];
  #hitHolds: HitHold[] = [];
  /** Set once it is certain that the lock was tested. */
  #isTested = false;

  /** `servers`: a live view, which changes with later faults. */
  constructor(fault: FaultSpan, servers: ServerState) {
    this.fault = fault;
    this.#servers = servers;
    this.#leavesEnough = servers.enough;
    this.#bystanders = ownersOfLinks(fault);
  }

  get met(): boolean {
    return this.#metLease && this.#bystanders.length === 0;
  }

  /**
   * The contenders whose own links the fault hit, if none of them has held or asked for a lock
   * while it acted.
   */
  get bystanders(): readonly string[] {
    return this.#bystanders;
  }

  /**
   * Call it for each request that is under way at the start of the fault, and for each later one.
   */
  checkUse(contender: string, since: Nanos): void {
    if (since < this.fault.healAt && this.#bystanders.includes(processOf(contender))) {
      this.#bystanders = [];
    }
  }

  get tested(): boolean {
    return this.#isTested || this.#hitHolds.some((hitHold) => this.#keptOut(hitHold));
  }

  /** Later lines cannot change the result. */
  get settled(): boolean {
    return this.met && this.#isTested;
  }

  /** Call it for each live grant at the start of the fault, and for each later one. */
  checkGrant(grant: Grant): void {
    this.checkUse(grant.contender, grant.okAt);
    this.#metLease ||= grant.okAt < this.fault.healAt && this.#concerns(grant);
  }

  /**
   * Whether the fault can affect this grant. Without recorded answers, its key may be on any node,
   * or on the new primary after a failover.
   */
  #concerns({ answers }: Grant): boolean {
    const { nodes, kind } = this.fault;
    const { isReplicatedQuorum, primary } = this.#servers;
    if (nodes.length === 0 || isReplicatedQuorum) return true;
    if (answers.length === 0) {
      return !effectsOf(kind).silencesNode || primary === undefined || nodes.includes(primary);
    }
    return answers.some(({ node, said }) => said === 'granted' && nodes.includes(node));
  }

  /** Call it for each open hold at the start of the fault, and for each later one. */
  checkHold(hold: Hold): void {
    this.checkUse(hold.contender, hold.enterAt);
    const isHit =
      hold.enterAt < this.fault.healAt && hold.grant !== undefined && this.#concerns(hold.grant);
    if (this.#isTested || !(this.#leavesEnough || isHit)) return;
    this.#hitHolds.push({ hold, keys: new LeftoverKeys() });
    const forgotten = this.#hitHolds.length > HOLDS_COMPARED ? this.#hitHolds.shift() : undefined;
    if (forgotten && this.#keptOut(forgotten)) this.#setTested();
  }

  /**
   * A holder that leaves because the lock reports a possible loss passes the test: no overlap can
   * follow.
   */
  left(hold: Hold): void {
    const wasHit =
      hold.endAt > this.fault.injectAt && hold.grant !== undefined && this.#concerns(hold.grant);
    if (!hold.lossReported || !wasHit) return;
    this.leftInTime = true;
    this.#setTested();
  }

  /** `since`: the start of the attempt. */
  attempted(event: Outcome, since: Nanos): void {
    if (this.#isTested) return;
    const answers = this.#answers(event).filter(({ at }) => at > this.fault.injectAt);
    for (const { hold, keys } of this.#hitHolds) {
      if (hold.key !== event.key) continue;
      const counted = hold.contender === event.writer ? [] : answers.filter(({ counts }) => counts);
      const duringHold = counted.filter(({ at }) => at >= hold.enterAt && at <= endOf(hold)).length;
      if (duringHold > 0 && this.#wasDecided(event, duringHold)) {
        this.#setTested();
        return;
      }
      const refusals =
        this.#servers.areIndependent || this.#wasDecided(event, counted.length)
          ? counted.filter(({ granted }) => !granted)
          : [];
      for (const { node, at } of refusals) {
        if (isRefusedFor(hold, node, at)) keys.refused(node, at);
      }
      for (const { node, granted } of answers) {
        if (granted) keys.granted(node, since);
      }
      if (event.type === 'ok') keys.granted(EVERYWHERE, since);
    }
  }

  /**
   * Whether this many answers were enough to decide the attempt. Servers without a recorded answer
   * had no key that could refuse it. If that is true of most, the servers refused nobody, whatever
   * a program reports.
   */
  #wasDecided({ type, answers = [] }: Outcome, answered: number): boolean {
    const { areIndependent, toKeepOut } = this.#servers;
    if (toKeepOut === undefined || answers.length === 0) return true;
    const withoutGrant = answers.filter(({ said }) => said !== 'granted').length;
    return (
      answers.length - answered < toKeepOut &&
      (!areIndependent || type === 'ok' || withoutGrant >= toKeepOut)
    );
  }

  #setTested(): void {
    this.#isTested = true;
    this.#hitHolds = [];
  }

  #keptOut({ keys }: HitHold): boolean {
    return keys.keptOut(this.#servers.toKeepOut ?? 1);
  }

  /** The answers to this attempt that could have granted it. */
  #answers(event: Outcome): readonly ServerAnswer[] {
    const { type, at, answers = [] } = event;
    if (answers.length === 0) {
      return type === 'ok' || this.#isRefusal(event)
        ? [{ node: EVERYWHERE, at, granted: type === 'ok', counts: true }]
        : [];
    }
    const { nodes, provedAt } = this.fault;
    const { isReplicatedQuorum, areIndependent } = this.#servers;
    return answers
      .filter(
        ({ said, detail }) => said === 'granted' || (said === 'refused' && detail === undefined),
      )
      .map(({ node, said, at }) => ({
        node: areIndependent ? node : EVERYWHERE,
        at,
        granted: said === 'granted',
        // Before the fault was proved, the nodes that it hits may have answered normally.
        counts: at > provedAt || !(isReplicatedQuorum || nodes.includes(node)),
      }));
  }

  /** Whether a failed attempt without recorded answers was refused by the servers. */
  #isRefusal(event: Outcome): boolean {
    // A program that is still waiting without a blocking key may hang on a dead connection.
    if (event.type !== 'fail' || event.waits || !this.#servers.enough) return false;
    // So may a program that gave up. An empty list of answers means that the servers were checked
    // and had no blocking key.
    return (
      event.answers === undefined ||
      !this.#hitHolds.some(({ hold }) => hold.grant !== undefined && hold.grant.answers.length > 0)
    );
  }

  /** Holders that no other contender could have met. */
  get unchallenged(): readonly string[] {
    return [...new Set(this.#hitHolds.map(({ hold }) => hold.contender))];
  }
}

/**
 * Whether the node refused an attempt because of this holder's key. Without recorded answers, the
 * key may be on any node.
 */
const isRefusedFor = ({ grant }: Hold, node: string, at: Nanos): boolean =>
  grant !== undefined &&
  at < grant.leaseEnd &&
  (node === EVERYWHERE ||
    grant.answers.length === 0 ||
    grant.answers.some((answer) => answer.node === node && answer.said === 'granted'));

const endOf = ({ end, endAt, certainAt }: Hold): Nanos =>
  end === 'open' ? Number.POSITIVE_INFINITY : end === 'exit' ? endAt : certainAt;
