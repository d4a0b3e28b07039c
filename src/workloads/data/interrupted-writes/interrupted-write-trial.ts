/** Plays one trial `interrupted-write`. The README of this folder has its steps and its verdicts. */

import { effectOf, lastingWrites, mayWrite, transactionOf } from '../../../history/call-effects.ts';
import { usesRows } from '../../../history/call-queries.ts';
import type { Exchange } from '../../../history/traffic.ts';
import { type CallProfile, type CallQuery, profilesOfTrial } from '../../../model/data.ts';
import { isKeyName, KEY_PREFIX } from '../../../model/data-names.ts';
import type { Interruption } from '../../../model/interrupted-writes.ts';
import { duration, list } from '../../../model/phrases.ts';
import { timeIn } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import { VICTIM } from '../../../model/trial.ts';
import type { AppCall } from '../calls/calls.ts';
import { failureAmong } from '../calls/invariants.ts';
import { awaitLateWork } from '../calls/late-work.ts';
import { effectsIn, sendsWait } from '../plan/plan-data.ts';
import { type SerialAnswer, tablesOwedIn, withDifference } from '../serial/serial-answer.ts';
import {
  isAmong,
  isCounted,
  jobTablesOf,
  missingTablesIn,
  repeatedTablesIn,
  usualTablesOf,
} from '../serial/stored-work.ts';
import { type Warning, warningFrom } from '../serial/warning.ts';
import type { Round } from '../trials/round.ts';
import { type Hold, scriptOf } from '../trials/script.ts';
import { Client, type Patience } from './client.ts';
import { LeftKeys } from './left-keys.ts';
import { failOverWithoutLoss } from './whole-failover.ts';
import {
  type AimedRound,
  type AimedTrialContext,
  failureOf,
  passOf,
  type Reading,
  readWork,
} from './work-reader.ts';

/** Sentinel needs about ten seconds to make a restarted primary a replica. */
const ERRORS_AFTER_FAILOVER: Millis = 40_000;
const ERRORS_AFTER_CLOSE: Millis = 10_000;
/** Most queues try a failed job again within this time, which spares the trial a real failover. */
const JOB_AFTER_CLOSE: Millis = 35_000;
const LOOK_INTERVAL: Millis = 200;

const RETRY_FAILED = 'the request kept failing after the fault; see the group recovery';

interface Harm {
  readonly interruption: Interruption;
  readonly answer: SerialAnswer;
}

/** A request whose write has been cut off. */
interface CutRequest {
  readonly call: AppCall;
  readonly query: Exchange;
  readonly client: Client;
  readonly keys: LeftKeys;
  /** The client had its reply before the fault, so the write belongs to the request's job. */
  readonly isOfJob: boolean;
  readonly promotion: Pick<Interruption, 'promotedAt'>;
}

const namesWrittenBy = ({ keys = [], traits: { writes = [], target } }: Exchange): string[] =>
  [keys, writes, target ?? []].flat();

export class InterruptedWriteTrial {
  readonly #context: AimedTrialContext;
  /** The profile of the trial's request. */
  readonly #request: CallProfile;
  readonly #at: CallQuery;
  readonly #isRealFailover: boolean;
  readonly #warnings: Warning[] = [];
  /** A repeat that is a bug unless the service writes these tables for each of its attempts. */
  #doubtfulRepeat: { readonly harm: Harm; readonly laterWrite: CallQuery } | undefined;

  constructor(context: AimedTrialContext) {
    const { profile, trial } = context;
    this.#context = context;
    this.#request = profilesOfTrial(profile, trial.data).held;
    this.#at = trial.data.at as CallQuery;
    this.#isRealFailover = trial.fault !== undefined;
  }

  /**
   * A closed connection only finds the moments that matter, so it gets a short wait. The real
   * failover that follows a failure waits for the whole deadline.
   */
  #patienceFor(isOfJob = false): Patience {
    const { bed } = this.#context;
    const forJob = Math.min(
      JOB_AFTER_CLOSE,
      timeIn('--job-deadline', bed.options.jobDeadline) ?? Infinity,
    );
    const settle = Math.max(bed.invariants.settle, isOfJob ? forJob : 0);
    if (this.#isRealFailover) {
      return {
        withErrors: ERRORS_AFTER_FAILOVER,
        awaitLate: (isDone) => awaitLateWork(bed, { isAsync: true, isDone }),
      };
    }
    return {
      withErrors: ERRORS_AFTER_CLOSE,
      awaitLate: async (isDone) =>
        (await bed.until(isDone, settle, LOOK_INTERVAL)) ? undefined : settle,
    };
  }

  /** Undefined if the query did not come. */
  async #cutOff(round: Round, hold: Hold): Promise<CutRequest | undefined> {
    const { bed, starter, step } = this.#context;
    const keys = await LeftKeys.watch(bed, this.#request);
    if ((await round.startHeld({ instance: VICTIM, side: 1 }, hold)) === undefined)
      return undefined;
    const call = round.made[0] as AppCall;
    const query = round.heldQuery as Exchange;
    const isOfJob = hold.at.worker !== undefined || call.returned() !== undefined;
    const failover =
      this.#isRealFailover && (await failOverWithoutLoss(query.node, this.#context, step));
    const promotion = failover ? { promotedAt: bed.now } : {};
    await round.drop();
    await round.release();
    if (failover && sendsWait(this.#request)) await failover.restartFormerPrimaries();
    starter.calls.resume();
    const profile = this.#request;
    const client = new Client({ bed, round, profile, keys, patience: this.#patienceFor() });
    return { call, query, client, keys, isOfJob, promotion };
  }

  /** Undefined if the query to interrupt did not come. */
  async play(round: Round): Promise<AimedRound | undefined> {
    const holds = this.#context.trial.data.beforeReply ? 'reply' : 'request';
    const cut = await this.#cutOff(round, { at: this.#at, holds, scope: 'connection' });
    if (!cut) return undefined;
    const seen = await this.#harmAfter(round, cut);
    const harm = seen === 'failing' ? undefined : seen;
    if (!harm) await this.#warnOfLastingKeys(cut.keys);

    const { interruption } = harm ?? this.#doubtfulRepeat?.harm ?? {};
    round.aimedFailover = { interruption: { ...cut.promotion, ...interruption } };
    // The test has waited for the rows of an interrupted job, but not for the rest of its work.
    const checksInvariants = seen === undefined && !cut.isOfJob;
    if (checksInvariants) await this.#awaitInvariants();
    await (checksInvariants ? round.check('trial') : round.end('trial'));
    const pass = passOf(this.#context);
    const { answer = pass && { ...pass, warnings: this.#warnings } } =
      harm ?? (await this.#settleDoubt()) ?? {};
    return { round, serial: answer, whyUntested: seen === 'failing' ? RETRY_FAILED : undefined };
  }

  /** The request is judged alone first, so that a proof needs no second request if it can do without. */
  async #harmAfter(round: Round, cut: CutRequest): Promise<Harm | 'failing' | undefined> {
    const isOver = await cut.client.awaitReply();
    const harm = isOver ? await this.#harmOfRequest(round, cut) : undefined;
    // No client repeats a request that has been confirmed before the fault.
    if (harm || cut.isOfJob || this.#doubtfulRepeat) return harm;
    return this.#followUp(round, cut);
  }

  async #awaitInvariants(): Promise<void> {
    const { invariants } = this.#context.bed;
    if (!this.#isRealFailover) return;
    await this.#patienceFor().awaitLate(async () => !failureAmong(await invariants.ask()));
  }

  async #harmOfRequest(round: Round, cut: CutRequest): Promise<Harm | undefined> {
    const { bed, trial } = this.#context;
    await cut.client.finish();
    let reading = await readWork(this.#context, round);
    const hasRepeat = (): boolean =>
      reading !== undefined && repeatedTablesIn(reading, 1).length > 0;
    const showsRepeat = async (): Promise<boolean> => {
      reading = await readWork(this.#context, round);
      return hasRepeat();
    };
    if (cut.isOfJob && trial.data.beforeReply) {
      // A queue usually pauses before it tries a failed job again.
      const limit = this.#isRealFailover ? ERRORS_AFTER_CLOSE : 0;
      await bed.until(showsRepeat, limit + bed.invariants.settle, LOOK_INTERVAL);
      await round.finish();
      reading = await readWork(this.#context, round);
    }
    if (reading && hasRepeat()) return this.#harmOfRepeat(reading, cut);
    return this.#harmOfMissingWork(round, cut, reading);
  }

  /** Gives the work of the latest request the time to be done late, if that request was confirmed. */
  async #harmOfMissingWork(
    round: Round,
    cut: CutRequest,
    atFirst: Reading | undefined,
  ): Promise<Harm | undefined> {
    const call = round.made.at(-1) as AppCall;
    if (!atFirst || call.returned()?.reply.outcome !== 'accepted') return undefined;
    const attempted = call.possibleQueries().filter(mayWrite).flatMap(namesWrittenBy);
    const owedIn = ({ evidence, mismatch }: Reading): string[] =>
      tablesOwedIn(evidence, mismatch, attempted);
    let reading: Reading | undefined = atFirst;
    let names = owedIn(atFirst);
    const isDone = async (): Promise<boolean> => {
      reading = await readWork(this.#context, round);
      names = reading ? owedIn(reading) : [];
      return names.length === 0;
    };
    const waited =
      names.length > 0 ? await this.#patienceFor(cut.isOfJob).awaitLate(isDone) : undefined;
    if (!reading) return undefined;
    const isByRetry = call !== cut.call;
    if (waited === undefined) {
      const missing = isByRetry ? [] : missingTablesIn(reading);
      return missing.length > 0 ? this.#warn(reading, 'missing', missing) : undefined;
    }
    const output = `the ${isByRetry ? 'retry' : 'request'} was confirmed, and its work in ${list(names)} was still missing after ${duration(waited)}`;
    return {
      interruption: { harm: 'missing', names, waited, ...(isByRetry && { isByRetry }) },
      answer: failureOf(output, reading),
    };
  }

  /**
   * Whether these are all tables that the request writes, or all its keys if it writes no table, or
   * the user has named one of them.
   */
  #isMainWork(tables: readonly string[], { samples }: Reading): boolean {
    const usual = usualTablesOf(samples);
    const main = usual.every(isKeyName) ? usual : usual.filter((table) => !isKeyName(table));
    return (
      tables.length > 0 &&
      (main.every((table) => tables.includes(table)) ||
        tables.some((table) => isCounted(table, this.#context.bed.options.count)))
    );
  }

  /** The tables and keys of the write whose reply was lost, or of the transaction that it commits. */
  #namesOfLostReply({ query, call }: CutRequest): string[] {
    if (!this.#context.trial.data.beforeReply) return [];
    const transaction = transactionOf(query, call.sent());
    return lastingWrites(transaction, query)
      .filter((write) => effectOf(write, transaction) === query)
      .flatMap(namesWrittenBy);
  }

  #harmOfRepeat(reading: Reading, cut: CutRequest): Harm | undefined {
    const names = repeatedTablesIn(reading, 1);
    const output = `one request has stored its work in ${list(names)} more than once`;
    const answer = failureOf(output, reading);
    const harm: Harm = { interruption: { harm: 'repeated', names }, answer };
    if (this.#isMainWork(names, reading)) return harm;
    const written = this.#namesOfLostReply(cut);
    const hasRepeatedJob =
      written.length > 0 &&
      !usesRows(cut.query) &&
      jobTablesOf(reading.samples).some((table) => names.includes(table));
    if (hasRepeatedJob) return harm;
    this.#warn(reading, 'repeated', names);
    if (!names.some((table) => isAmong(table, written))) return undefined;
    const laterWrite = this.#laterWrite();
    // The closed connection before this failover has settled the doubt.
    if (!laterWrite || this.#isRealFailover) return harm;
    this.#doubtfulRepeat = { harm, laterWrite };
    return undefined;
  }

  /** The last write of the same sender to the same server, unless that is the interrupted one. */
  #laterWrite(): CallQuery | undefined {
    const { worker, node } = this.#at;
    const last = effectsIn(this.#request.requests).findLast(
      (at) => at.worker === worker && at.node === node && !at.isQueue && !at.isFirstOnly,
    );
    const isInterrupted = (['shape', 'count', 'followedBy'] as const).every(
      (field) => last?.[field] === this.#at[field],
    );
    return isInterrupted ? undefined : last;
  }

  /**
   * A log of attempts looks like repeated work. But it also gets a second row if a later write fails,
   * when the service knows that the first row is there. So that is tried in a further round.
   */
  async #settleDoubt(): Promise<Harm | undefined> {
    const { bed, starter, step, trial } = this.#context;
    if (!this.#doubtfulRepeat || starter.isCold) return undefined;
    const { harm, laterWrite: at } = this.#doubtfulRepeat;
    const script = scriptOf(trial, { topology: 'other' });
    const round = await starter.start(`${step}-serial`, script, trial.data);
    const cut = await this.#cutOff(round, { at, holds: 'request', scope: 'connection' });
    if (!cut) return undefined;
    await cut.client.awaitReply();
    await cut.client.finish();
    const isRepeatedAgain = async (): Promise<boolean> => {
      const reading = await readWork(this.#context, round);
      const tables = reading ? repeatedTablesIn(reading, 1) : [];
      return harm.interruption.names?.every((table) => tables.includes(table)) === true;
    };
    const limit = cut.isOfJob ? bed.invariants.settle : 0;
    return (await bed.until(isRepeatedAgain, limit, LOOK_INTERVAL)) ? undefined : harm;
  }

  /** Sends the retry, and a new request if that is another one and a lock is still taken. */
  async #followUp(round: Round, cut: CutRequest): Promise<Harm | 'failing' | undefined> {
    const { client, keys } = cut;
    const harmOfBlock = (interruption: Interruption): Harm => {
      const { names = [] } = interruption;
      const output = `${list(names)} has no expiry, and keeps later requests out`;
      const harm = names.map((key) => KEY_PREFIX + keyFamilyOf({ keys: [key] }));
      return { interruption, answer: { result: 'broken', output, harm } };
    };
    const retry = await client.followUp('retry');
    if (retry === 'failing') return retry;
    if (retry !== 'served') return harmOfBlock(retry);

    // The serial orders show what a retry may add. Without an idempotency key, it is a new request.
    const reading = await readWork(this.#context, round);
    const served = round.made.filter((call) => lastingWrites(call.queries()).some(usesRows));
    const names = reading && served.length <= 2 ? repeatedTablesIn(reading, 2) : [];
    if (reading && this.#isMainWork(names, reading)) {
      const output = `a request and its retry have stored their work in ${list(names)} more often than they do without a fault`;
      const interruption = { harm: 'repeated', names, isByRetry: true } as const;
      return { interruption, answer: failureOf(output, reading) };
    }
    const isConfirmedByRetry = cut.call.returned()?.reply.outcome !== 'accepted';
    const missing = isConfirmedByRetry && (await this.#harmOfMissingWork(round, cut, reading));
    if (missing) return missing;
    if (!this.#request.identity || (await keys.lastingLocks()).length === 0) return undefined;
    const next = await client.followUp('new');
    return typeof next === 'object' ? harmOfBlock(next) : undefined;
  }

  #warn({ evidence, mismatch }: Reading, how: 'repeated' | 'missing', tables: string[]): undefined {
    const what = list(tables);
    const seen =
      how === 'repeated' ? `writes to ${what} again` : `succeeds without its write to ${what}`;
    const excuse =
      how === 'repeated'
        ? 'That is right for a log of attempts, so it proves no bug. If that table must be exact, name it with --count.'
        : 'That proves no bug, since its reply may not promise that write, the key expires anyway, or --count leaves it out.';
    const warning = {
      kind: 'half-done',
      title: `If a connection breaks, a request ${seen}`,
      text: `If its connection breaks at a write, a request ${seen}. ${excuse}`,
    } as const;
    this.#warnings.push(withDifference(warning, evidence, mismatch));
  }

  async #warnOfLastingKeys(keys: LeftKeys): Promise<void> {
    for (const key of await keys.withoutExpiry()) {
      const family = keyFamilyOf({ keys: [key] });
      const text = `If its connection breaks between two commands, a request leaves ${family} without its usual expiry. That kept no request out, but a rate limit would in the end refuse every one. Set the value and its expiry in one command, one MULTI or one script.`;
      const difference = { rows: [], order: [], ignorable: [], hasFault: true } as const;
      this.#warnings.push(
        warningFrom({ kind: 'no-expiry', text }, [KEY_PREFIX + family], difference),
      );
    }
  }
}
