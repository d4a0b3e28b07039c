/**
 * Decides whether one injected fault has tested the lock of programs that report only their work,
 * and not their attempts at the lock.
 *
 * The fault has `met` the lock if it came while an instance was at work in a hold. It has tested
 * the lock if another instance could then have taken over that work. The evidence is that another
 * instance took new work meanwhile, waited for the same key, or asked a server for it.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import { canEndLeases, effectsOf } from '../../../model/fault-kinds.ts';
import { processOf } from '../../../model/incarnation.ts';
import { list } from '../../../model/phrases.ts';
import { isContenderName } from '../../../model/scenario.ts';
import type { Nanos } from '../../../model/time.ts';
import { NewWork } from './new-work.ts';
import type { AnsweredRival } from './service-keys.ts';

interface RunAtFault {
  /** The scenario expects that no instance gets the lock. */
  readonly isOutage: boolean;
  /** Enough servers are left to grant a lock. */
  readonly hasEnoughServers: boolean;
  /** Contenders whose programs have not been started. */
  readonly unstarted: ReadonlySet<string>;
  /**
   * The instances choose their own keys, and no queue hands out jobs. Only another instance's query
   * for a held key can then show whether that lock was lost.
   */
  readonly needsRival: boolean;
  /** The locks have a lease, and the history does not show their keys. */
  readonly isUnwatched: boolean;
}

export class FaultOnWork {
  readonly fault: FaultSpan;
  /**
   * The fault can harm only the locks that existed at its start. Later leases count by the stepped
   * clock, or come from servers that it did not hit.
   */
  readonly #harmsOnlyExistingLocks: boolean;
  readonly #silencesServer: boolean;
  /**
   * The fault may have removed keys that the history does not show. A queue may hand out a job that
   * lost its lock only at its next check, so the loss can stay unnoticed.
   */
  readonly #mayLoseUnseen: boolean;
  /** The fault may have removed keys, and only a rival's query for the same key can show that. */
  readonly #needsRival: boolean;
  /** An outage tests the instances that ask during it, whether or not one was at work. */
  readonly #isOutage: boolean;
  /**
   * For a fault of network links: the contenders that own them, as long as none of their programs
   * has started.
   */
  #unstartedTargets: readonly string[];
  /** The contenders that the fault hit, until one of them is known to have been at work. */
  #idleTargets: readonly string[];
  /** The jobs that the fault hit, by their holder's name, such as `c1/job-7`. */
  readonly #hitJobs = new Set<string>();
  readonly #newWork = new NewWork();
  /**
   * Keys whose last holder was hit, and left while the servers could have let another instance in.
   * If a waiter then takes such a key, the fault has tested the lock.
   */
  readonly #leftKeys = new Set<string>();
  /** For each hold whose key the fault may have removed: the first query of a rival after it. */
  readonly #rivalQueries = new Map<Hold, AnsweredRival>();
  /** Keys whose holder died after its SIGTERM. Their takeover is the test. */
  readonly #orphanedKeys = new Set<string>();
  #isTested = false;

  constructor(
    fault: FaultSpan,
    { isOutage, needsRival, hasEnoughServers, unstarted, isUnwatched }: RunAtFault,
  ) {
    this.#isOutage = isOutage;
    this.fault = fault;
    const { movesNodeClock, evictsKeys, silencesNode } = effectsOf(fault.kind);
    this.#harmsOnlyExistingLocks =
      (movesNodeClock ?? evictsKeys) === true || (silencesNode !== undefined && !hasEnoughServers);
    const mayLoseKeys = this.#harmsOnlyExistingLocks && canEndLeases(fault.kind);
    this.#mayLoseUnseen = isUnwatched && mayLoseKeys;
    this.#needsRival = needsRival && mayLoseKeys;
    this.#silencesServer = silencesNode !== undefined;
    const owners = ownersOfLinks(fault);
    this.#unstartedTargets = owners.every((owner) => unstarted.has(owner)) ? owners : [];
    this.#idleTargets = fault.targets.filter(isContenderName);
  }

  /**
   * The fault hit work, or was an outage. If it was aimed at particular instances, one of them must
   * have been running and at work.
   */
  get met(): boolean {
    return (
      (this.#isOutage || this.#hitJobs.size + this.#orphanedKeys.size > 0) &&
      this.#unstartedTargets.length === 0 &&
      this.#idleTargets.length === 0
    );
  }

  started(contender: string, at: Nanos): void {
    if (at < this.fault.healAt && this.#unstartedTargets.includes(contender)) {
      this.#unstartedTargets = [];
    }
  }

  opened({ key }: Hold): void {
    this.#isTested ||= this.#orphanedKeys.has(key);
  }

  /** An instance began new work, which shows that the servers were granting locks. */
  tookNewWork(hold: Hold): void {
    const { kind, provedAt, healAt } = this.fault;
    // After a step of a clock, new work counts only until the healing. A clock that is set right
    // again revives the expired keys that nobody has read.
    if (hold.enterAt > provedAt && (!effectsOf(kind).movesNodeClock || hold.enterAt < healAt)) {
      this.#newWork.taken(hold);
    }
  }

  /**
   * Another instance was waiting for this key when its holder left, so the lock had kept it out.
   */
  waitedFor(key: string): void {
    this.#isTested ||= this.#leftKeys.has(key);
  }

  /** A server has answered another instance's query for the key of an open hold. */
  askedDuring(rival: AnsweredRival): void {
    const { hold, at } = rival;
    if (at <= this.fault.provedAt || !this.#mayHaveHit(hold)) return;
    // If the key may be gone, the answer need not have been a refusal. `judgeRivalQueries` decides
    // that later.
    if (!this.#needsRival) this.#isTested = true;
    else if (!this.#rivalQueries.has(hold)) this.#rivalQueries.set(hold, rival);
  }

  /**
   * Counts the fault as tested if one rival's query was decisive. A rival that got the key just as
   * its holder left is not. Call it after the last line of the history.
   */
  judgeRivalQueries(isDecisive: (rival: AnsweredRival) => boolean): void {
    this.#isTested ||= [...this.#rivalQueries.values()].some(isDecisive);
  }

  #mayHaveHit({ enterAt }: Hold): boolean {
    const { provedAt, healedAt } = this.fault;
    return enterAt < (this.#harmsOnlyExistingLocks ? Math.min(provedAt, healedAt) : healedAt);
  }

  /**
   * A hold has ended. `showsRivals`: the history has the queries for the hold's key, so a rival can
   * be seen directly. Otherwise a handover has to do, in which another instance takes the key right
   * after its release (see `waitedFor`).
   */
  closed(hold: Hold, hasEnoughServers: boolean, showsRivals: boolean): void {
    this.#leftKeys.delete(hold.key);
    const { injectAt, provedAt } = this.fault;
    if (hold.endAt <= injectAt || !this.#mayHaveHit(hold)) return;
    if (this.#idleTargets.includes(processOf(hold.contender))) this.#idleTargets = [];
    if (
      hold.end === 'death' &&
      effectsOf(this.fault.kind).terminates &&
      this.fault.targets.includes(processOf(hold.contender))
    ) {
      this.#orphanedKeys.add(hold.key);
    }
    // Only an `exit` proves that a program had worked until then.
    if (hold.end !== 'exit') return;
    this.#hitJobs.add(hold.contender);
    const couldAdmitRival = hold.endAt > provedAt && (hasEnoughServers || !this.#silencesServer);
    const acceptsHandover = !(this.#needsRival && showsRivals);
    if (couldAdmitRival && acceptsHandover) this.#leftKeys.add(hold.key);
    this.#isTested ||= !this.#needsRival && this.#newWork.wasTakenDuring(hold);
  }

  /**
   * Why the fault has tested nothing; undefined if it has tested the lock. A fault whose effect was
   * never proved is reported elsewhere.
   * @param remedy what to do if no instance was working
   */
  whyUntested(remedy: string): string | undefined {
    const { words, provedAt } = this.fault;
    if (this.#unstartedTargets.length > 0) {
      return `"${words}" came while no instance was working: ${list(this.#unstartedTargets)} had not been let in yet. ${remedy}`;
    }
    if (!this.met) return `"${words}" came while no instance was working. ${remedy}`;
    if (this.#mayLoseUnseen) {
      return `Nothing shows whether the jobs kept their locks through "${words}". Give \`key\` or \`who\` the name that stands in the lock's key on Redis, such as the job's id.`;
    }
    if (this.#isOutage || this.#isTested || !Number.isFinite(provedAt)) return undefined;
    if (this.#orphanedKeys.size > 0) {
      return `After "${words}" no instance took over ${list([...this.#orphanedKeys].slice(0, 3))} before the run ended. Add --delivery to wait for each job.`;
    }
    if (this.#needsRival) {
      return `After "${words}" no other instance was refused a key that was held, so nothing shows whether its holder kept it. Add a --load that asks for the same key each time, or use a longer lease.`;
    }
    return `After "${words}" nobody else took new work before ${list([...this.#hitJobs].slice(0, 3))} had left: is the work too short? Let a job last about 10 s.`;
  }
}
