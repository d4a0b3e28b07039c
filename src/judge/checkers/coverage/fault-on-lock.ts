/**
 * Decides whether one injected fault has tested the lock.
 * - `met`: the fault came while a lease that it can affect was running.
 * - `tested`: another contender then had a real chance to get in beside the holder.
 *
 * For example, a server that is killed and restarted during a hold has met the lock. It has tested
 * the lock only if a rival reached the restarted server before the holder left.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import type { Grant } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import type { ServerState } from '../../../history/server-state.ts';
import type { Outcome } from '../../../model/event.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import type { Nanos } from '../../../model/time.ts';
import { EVERYWHERE, LeftoverKeys } from './leftover-keys.ts';

/**
 * Each attempt is compared with only this many of the latest holds that the fault hit. An older
 * hold's keys are gone, and comparing all would take quadratic time.
 */
const HOLDS_COMPARED = 16;

/** One server's grant or refusal of an attempt. */
interface ServerAnswer {
  /** The node, or `EVERYWHERE` if the servers decide as one. */
  readonly node: string;
  readonly at: Nanos;
  readonly granted: boolean;
  /**
   * The answer shows how the lock behaves under the fault: it came after the fault was proved, or
   * from a node that the fault does not hit.
   */
  readonly isEvidence: boolean;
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
  readonly #leavesEnoughServers: boolean;
  /** A lease that the fault can affect was running or granted while it acted. */
  #metLease = false;
  #bystanders: readonly string[];
  /** The holds that later attempts can still test. */
  #hitHolds: HitHold[] = [];
  #isTested = false;

  /** `servers`: a live view, which changes with later faults. */
  constructor(fault: FaultSpan, servers: ServerState) {
    this.fault = fault;
    this.#servers = servers;
    this.#leavesEnoughServers = servers.enough;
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
   * Call it for each acquire that is under way at the start of the fault, and for each later one.
   */
  noteUse(contender: string, since: Nanos): void {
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
  noteGrant(grant: Grant): void {
    this.noteUse(grant.contender, grant.okAt);
    this.#metLease ||= grant.okAt < this.fault.healAt && this.#canAffect(grant);
  }

  /**
   * Whether the fault can affect this grant. Without recorded answers, its key may be on any node,
   * or on the new primary after a failover.
   */
  #canAffect({ answers }: Grant): boolean {
    const { nodes, kind } = this.fault;
    const { isReplicatedQuorum, primary } = this.#servers;
    // A fault of a contender names no nodes, and in a consensus cluster every node has every key.
    if (nodes.length === 0 || isReplicatedQuorum) return true;
    if (answers.length === 0) {
      return !effectsOf(kind).silencesNode || primary === undefined || nodes.includes(primary);
    }
    return answers.some(({ node, said }) => said === 'granted' && nodes.includes(node));
  }

  /** Call it for each open hold at the start of the fault, and for each later one. */
  noteHold(hold: Hold): void {
    this.noteUse(hold.contender, hold.enterAt);
    const isHit =
      hold.enterAt < this.fault.healAt && hold.grant !== undefined && this.#canAffect(hold.grant);
    // If the remaining servers can grant the lock, any later hold tests it under the fault.
    const canBeTested = this.#leavesEnoughServers || isHit;
    if (this.#isTested || !canBeTested) return;
    this.#hitHolds.push({ hold, keys: new LeftoverKeys() });
    const forgotten = this.#hitHolds.length > HOLDS_COMPARED ? this.#hitHolds.shift() : undefined;
    if (forgotten && this.#keptOut(forgotten)) this.#setTested();
  }

  /**
   * A holder that leaves because the lock reports a possible loss passes the test: no overlap can
   * follow.
   */
  noteExit(hold: Hold): void {
    const wasHit =
      hold.endAt > this.fault.injectAt && hold.grant !== undefined && this.#canAffect(hold.grant);
    if (!hold.lossReported || !wasHit) return;
    this.leftInTime = true;
    this.#setTested();
  }

  /** Call it with the outcome of each later acquire. `since`: the start of that attempt. */
  noteAttempt(event: Outcome, since: Nanos): void {
    if (this.#isTested) return;
    const answers = this.#serverAnswersTo(event).filter(({ at }) => at > this.fault.injectAt);
    for (const { hold, keys } of this.#hitHolds) {
      if (hold.key !== event.key) continue;
      // The holder's own attempts do not test its lock.
      const evidence =
        hold.contender === event.writer ? [] : answers.filter(({ isEvidence }) => isEvidence);
      const answerCountInHold = evidence.filter(
        ({ at }) => at >= hold.enterAt && at <= endOf(hold),
      ).length;
      if (answerCountInHold > 0 && this.#wasDecided(event, answerCountInHold)) {
        this.#setTested();
        return;
      }
      // Refusals by independent servers add up over several attempts. Where the servers decide as
      // one, a refusal counts only if it decided the attempt.
      if (this.#servers.areIndependent || this.#wasDecided(event, evidence.length)) {
        noteRefusals(hold, keys, evidence);
      }
      noteGrants(keys, event, answers, since);
    }
  }

  /**
   * Whether the `answerCount` answers that count as evidence were needed to decide the attempt. For
   * example, with five servers, three refusals prevent a majority (`refusalsToBlock`). If the
   * attempt has three other answers, those alone may have decided it, and the result is false.
   */
  #wasDecided({ type, answers = [] }: Outcome, answerCount: number): boolean {
    const { areIndependent, refusalsToBlock } = this.#servers;
    // The lock needs no majority, or it does not report which servers answered.
    if (refusalsToBlock === undefined || answers.length === 0) return true;
    const otherAnswerCount = answers.length - answerCount;
    if (otherAnswerCount >= refusalsToBlock) return false;
    if (!areIndependent || type === 'ok') return true;
    // A server without a recorded answer had no key that could refuse the attempt. If that is true
    // of most servers, they refused nobody, whatever the program reports.
    return answers.filter(({ said }) => said !== 'granted').length >= refusalsToBlock;
  }

  #setTested(): void {
    this.#isTested = true;
    this.#hitHolds = [];
  }

  #keptOut({ keys }: HitHold): boolean {
    return keys.keptOut(this.#servers.refusalsToBlock ?? 1);
  }

  /**
   * The grants and refusals that this attempt got from the servers. If none is recorded, its
   * outcome stands for one answer of all servers.
   */
  #serverAnswersTo(event: Outcome): readonly ServerAnswer[] {
    const { type, at, answers = [] } = event;
    if (answers.length === 0) {
      return type === 'ok' || this.#isRefusal(event)
        ? [{ node: EVERYWHERE, at, granted: type === 'ok', isEvidence: true }]
        : [];
    }
    const { nodes, provedAt } = this.fault;
    const { isReplicatedQuorum, areIndependent } = this.#servers;
    // A refusal with a `detail` was a server error, and says nothing about the key.
    return answers
      .filter(
        ({ said, detail }) => said === 'granted' || (said === 'refused' && detail === undefined),
      )
      .map(({ node, said, at }) => ({
        node: areIndependent ? node : EVERYWHERE,
        at,
        granted: said === 'granted',
        // Before the fault was proved, the nodes that it hits may have answered normally.
        isEvidence: at > provedAt || !(isReplicatedQuorum || nodes.includes(node)),
      }));
  }

  /** Whether a failed attempt without recorded answers was refused by the servers. */
  #isRefusal(event: Outcome): boolean {
    // No refusal can be assumed if the outcome is unknown, if too few servers are up, or if the
    // program still waits: it may hang on a dead connection.
    if (event.type !== 'fail' || event.waits || !this.#servers.enough) return false;
    // Nobody has looked at the servers, so the program's report is all that there is.
    if (event.answers === undefined) return true;
    // An empty list means that the servers were checked and showed no blocking key. If they did
    // show the holder's key at its grant, then something else made the program give up.
    return !this.#hitHolds.some(
      ({ hold }) => hold.grant !== undefined && hold.grant.answers.length > 0,
    );
  }

  /** The holds that the fault hit, and that no other contender has challenged. */
  get hitHolds(): readonly Hold[] {
    return this.#hitHolds.map(({ hold }) => hold);
  }

  get unchallengedHolders(): readonly string[] {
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

const noteRefusals = (hold: Hold, keys: LeftoverKeys, answers: readonly ServerAnswer[]): void => {
  for (const { node, at, granted } of answers) {
    if (!granted && isRefusedFor(hold, node, at)) keys.refused(node, at);
  }
};

/** Notes where an attempt was granted, since later refusals there may be due to its key. */
const noteGrants = (
  keys: LeftoverKeys,
  { type }: Outcome,
  answers: readonly ServerAnswer[],
  since: Nanos,
): void => {
  for (const { node, granted } of answers) {
    if (granted) keys.granted(node, since);
  }
  if (type === 'ok') keys.granted(EVERYWHERE, since);
};

/** Until when the holder was certainly inside. */
const endOf = ({ end, endAt, certainAt }: Hold): Nanos => {
  if (end === 'open') return Number.POSITIVE_INFINITY;
  return end === 'exit' ? endAt : certainAt;
};
