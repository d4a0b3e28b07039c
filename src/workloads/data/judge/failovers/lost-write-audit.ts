/** Reads the data of a trial `lost-write` whenever its script asks, and keeps what has gone wrong. */

import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { LossWitness } from '../../../../model/stored/lost-writes.ts';
import { type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { hasArrived, hasChangedData, type Try, tryOf } from '../../play/failovers/client.ts';
import { type Audit, Failover } from '../../play/failovers/failover.ts';
import { type Forgotten, lossOf, replicatedIn } from '../../play/failovers/forgotten.ts';
import { hasWorkerTakenJob, haveWorkersReturned } from '../../play/failovers/workers.ts';
import type { Round } from '../../play/rounds/round.ts';
import { REQUEST_AND_FOLLOW_UP } from '../../play/rounds/script.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import { logsOfAttemptsIn } from '../account/usual-work.ts';
import { nameOfMissing, unmadeWritesOf } from '../serial/missing-work.ts';
import { type Reading, usualWorkIn } from '../serial/serial-answer.ts';
import { type Examination, readWork, requestsOf } from './examination.ts';
import {
  type Harm,
  isKeptDespite,
  type Shortfall,
  type Surplus,
  surplusesIn,
  tablesLackingWork,
} from './forgotten-work.ts';
import { type Rehearsed, suitsInvariants, usualOf } from './rehearsal.ts';
import { hasMetLoss, type NoWitness, type Setting, witnessOf } from './witness.ts';

export class LostWriteAudit implements Audit {
  harm: Harm = {};
  afterFailover: Reading | undefined;
  afterFollowUp: Reading | undefined;
  /** Work is missing that the workers have had no chance to do. */
  areWorkersAway = false;
  readonly failover: Failover;
  readonly #examination: Examination;
  readonly #round: Round;
  readonly #rehearsed: Rehearsed | undefined;

  constructor(examination: Examination, round: Round, rehearsed: Rehearsed | undefined) {
    const { bed, request } = examination;
    this.#examination = examination;
    this.#round = round;
    this.#rehearsed = rehearsed;
    this.failover = new Failover({ bed, round, request, suspects: rehearsed?.blamed, audit: this });
  }

  async witness(): Promise<LossWitness | NoWitness> {
    const { bed, trial, request } = this.#examination;
    const { followUps, replacements, promotedAt = 0 } = this.failover;
    const call = this.#round.made[0] as AppCall;
    const { reply, queries } = tryOf(call);
    const successors = replacements.map(({ successor }) => successor);
    const harms = [...Object.values(this.harm), await this.repeatedCall()];
    return witnessOf({
      ...this.#setting,
      request: { reply, queries: queries.filter(({ at }) => at < promotedAt) },
      places: request.requests,
      laggingReplica: trial.data.laggingReplica,
      successors,
      followUp: followUps?.judged,
      onSuccessor: bed
        .queriesOf(bed.instances, call.from)
        .filter((query) => successors.includes(query.node) && !followUps?.undone.includes(query)),
      hasHarm: harms.some(Boolean) || (await this.#hasFalseInvariant()),
    });
  }

  get #setting(): Setting {
    const isReplicated = replicatedIn(this.#examination.bed);
    return { forgotten: this.forgotten, rehearsed: this.#rehearsed, isReplicated };
  }

  get forgotten(): Forgotten {
    return this.failover.forgotten as Forgotten;
  }

  get #loss() {
    return lossOf(this.forgotten, this.#examination.request);
  }

  /** A key that has expired before the follow-up would not have prevented a repeat anyway. */
  get #hasExpired(): boolean {
    const { made, latest } = this.#round;
    const { blamed } = this.forgotten;
    const lasted = nanosToMillis(latest.from - (made[0] as AppCall).from);
    return blamed.length > 0 && blamed.every(({ lifetime }) => lifetime < lasted);
  }

  #read(): Promise<Reading | undefined> {
    return readWork(this.#examination, this.#round);
  }

  async #hasFalseInvariant(): Promise<boolean> {
    if (!suitsInvariants(this.#examination, this.#rehearsed)) return false;
    return failureAmong(await this.#examination.bed.invariants.ask())?.result === 'broken';
  }

  #surplusIn(reading: Reading | undefined): Surplus | undefined {
    const { blamed, isConfirmed } = this.forgotten;
    if (!isConfirmed || !this.#round.hasFollowUp) return undefined;
    const [surplus] = surplusesIn(reading, {
      ...usualOf(this.#examination),
      blamed,
      series: this.#rehearsed?.series,
      loss: this.#loss,
      lacking: this.harm.shortfall?.tables,
    });
    return surplus && this.#hasExpired ? { ...surplus, doubt: 'expired' } : surplus;
  }

  /** The test can put a key back after a try that has failed, but cannot take back its calls. */
  async repeatedCall() {
    if (this.#hasExpired) return undefined;
    const { workCalls = [], ...observed } = await this.#round.observe();
    const [, firstTry, ...laterTries] = this.#round.made;
    const isUndone = (at: Nanos): boolean =>
      at >= (firstTry?.from ?? at) && at < (laterTries.at(-1)?.from ?? 0);
    const observation = { ...observed, workCalls: workCalls.filter(({ at }) => !isUndone(at)) };
    const trial = { ...requestsOf(this.#examination), observation };
    const { repeatCheck } = this.#examination;
    const repeat = repeatCheck.repeatIn(trial, REQUEST_AND_FOLLOW_UP, observation);
    return repeat && { repeat, trial };
  }

  /** Waiting cannot change the verdict once the data has too much. */
  readonly #isComplete = async (): Promise<boolean> => {
    const reading = await this.#read();
    const lacksWork = tablesLackingWork(reading, this.#loss).length > 0;
    return !(lacksWork && !this.#surplusIn(reading)) && !(await this.#hasFalseInvariant());
  };

  /** Resolves to the time that it has waited in vain. */
  #await(isDone: () => Promise<boolean>) {
    const { bed, profile, request, overdueWork } = this.#examination;
    const { made, hasFollowUp } = this.#round;
    const promotedAt = this.failover.promotedAt as Nanos;
    return overdueWork.await(bed, {
      isAsync: request.isAsync,
      isDone,
      nameOfMissing: () => nameOfMissing(LOST_WRITE, made, unmadeWritesOf(bed, made, profile)),
      hasChance: () => hasFollowUp || haveWorkersReturned(bed, request, promotedAt),
    });
  }

  #shortfallOf(waited: number): Shortfall {
    const reading = this.afterFailover;
    const loss = this.#loss;
    const tables = tablesLackingWork(reading, loss);
    const logs = reading ? logsOfAttemptsIn(usualWorkIn(reading.evidence)) : [];
    const isWork = (table: string): boolean => isKeptDespite(loss, table) && !logs.includes(table);
    const isStored =
      reading?.evidence.trial.changes.some(({ table }) => isWork(table)) ??
      hasChangedData(this.#round.latest.queries(), [WORK_NODE]);
    const mayFollow =
      this.#examination.request.isAsync && isStored && !tables.some(loss.hasForgotten);
    return { kind: mayFollow ? 'late' : 'missing', tables, waited };
  }

  /**
   * If the data is complete although the job was forgotten, then the data says nothing about that job,
   * and only the workers can show that it has come back.
   */
  async #awaitWorkOfRequest(): Promise<boolean> {
    const { bed, request, check } = this.#examination;
    const { job, writes, isConfirmed } = this.forgotten;
    const mayLackOnlyJob = job === 'forgotten' && bed.workers.length > 0 && check !== undefined;
    const lacksOnlyJob = isConfirmed && mayLackOnlyJob && (await this.#isComplete());
    const isTaken = async () => hasWorkerTakenJob(bed, this.#round.latest, request, writes);
    // A request that has failed is the client's to repeat, so none of its work is owed yet.
    const waited = isConfirmed
      ? await this.#await(lacksOnlyJob ? isTaken : this.#isComplete)
      : undefined;
    this.afterFailover = await this.#read();
    if (waited === undefined) return true;
    this.areWorkersAway = !haveWorkersReturned(bed, request, this.failover.promotedAt as Nanos);
    this.harm = lacksOnlyJob ? { jobMissingFor: waited } : { shortfall: this.#shortfallOf(waited) };
    // A client that has its confirmation need not try again, so a retry must not mend an invariant.
    return !this.areWorkersAway && !(this.harm.shortfall && (await this.#hasFalseInvariant()));
  }

  async awaitWork(): Promise<boolean> {
    if (!this.#round.hasFollowUp) return this.#awaitWorkOfRequest();
    // If work is missing already, the data will not become complete.
    if (!this.harm.shortfall) await this.#await(this.#isComplete);
    this.afterFollowUp = await this.#read();
    this.harm = { ...this.harm, surplus: this.#surplusIn(this.afterFollowUp) };
    return false;
  }

  async isToBeJudged(attempt: Try): Promise<boolean> {
    const { forgotten, afterFailover } = this;
    if (!forgotten.isConfirmed || this.harm.shortfall) {
      const usual = afterFailover && usualWorkIn(afterFailover.evidence);
      return hasArrived(attempt, usual && logsOfAttemptsIn(usual));
    }
    // A try may do its harm, and fail afterwards.
    return (
      hasMetLoss(attempt, this.#setting) ||
      this.#surplusIn(await this.#read()) !== undefined ||
      (await this.repeatedCall()) !== undefined
    );
  }
}
