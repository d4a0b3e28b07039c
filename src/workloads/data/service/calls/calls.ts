/**
 * Makes calls, and decides which queries belong to each call and when it is over.
 *
 * A call is over when it has returned and its work has come to rest. For example, a web process may
 * reply at once, while a worker does the job a second later.
 */

import { unsharedBackground, withoutBackground } from '../../../../history/background.ts';
import { signatureOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { ONLY_PAIR, type Pair, type Side } from '../../../../model/app-request.ts';
import { WORK_LIMIT } from '../../../../model/application.ts';
import { messageOf, TooLateError } from '../../../../model/errors.ts';
import { duration } from '../../../../model/phrases.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { HOMES, type Homes, type SendOptions, type Sessions } from '../clients/clients.ts';
import { PreparationError } from '../clients/preparation.ts';
import { type CallReply, noReply } from '../clients/reply.ts';
import { Turns } from '../clients/turns.ts';
import type { PlannedCall } from '../rows/observation.ts';
import type { Caller } from './callers.ts';
import { type DataBed, POLL_INTERVAL } from './data-bed.ts';
import { Endings } from './endings.ts';
import { jobStateIn } from './job-progress.ts';
import { watchOutput } from './watch-output.ts';

/** How long a call may take. It may have to wait for the lease of a dead lock holder. */
export const CALL_LIMIT: Millis = WORK_LIMIT;
/**
 * Work after the reply is over when no query has come for this long, on top of the usual gap
 * between queries.
 */
export const QUIET: Millis = 250;
/** Replaces `QUIET` if earlier calls have ended after exactly the same queries. */
const QUIET_AT_KNOWN_END: Millis = 30;
/** This much silence is enough if the workers have visibly done every job that was enqueued. */
const QUIET_AFTER_JOB: Millis = 120;
/** If the instances never come to rest, the call counts as over after this time. */
const QUIET_LIMIT: Millis = 5_000;

/**
 * The part of a profile that tells a call's queries from the background, and its pauses from its
 * end.
 */
export type Rhythm = Pick<
  CallProfile,
  'background' | 'idleKeys' | 'writesEvery' | 'gap' | 'isAsync'
> &
  Partial<Pick<CallProfile, 'requests' | 'preparationGap' | 'isAsyncInWorkers' | 'recorded'>>;

/** A call that has begun. Its functions report the current state. */
export interface AppCall {
  readonly instance: string;
  readonly side: Side;
  /** The position of its `--request`. */
  readonly requestIndex: number;
  readonly from: Nanos;
  /** When it returned, and how. Undefined until then. */
  readonly returned: () => { readonly at: Nanos; readonly reply: CallReply } | undefined;
  /** Everything that its instances have sent since it began, until the next preparation. */
  readonly sent: () => Exchange[];
  /** `sent` without the background. */
  readonly queries: () => Exchange[];
  /** `queries`, plus the queries that could belong to either this call or a background job. */
  readonly possibleQueries: () => Exchange[];
  readonly signatures: () => string[];
  /** What its instance has printed since it began. */
  readonly printed: () => string;
  readonly isOver: () => boolean;
  /** It counts as over only because its work after the reply has gone on for too long. */
  readonly isRestless: () => boolean;
  readonly abandon: () => void;
}

/** What a call has sent, as it stood when the call was over. */
export interface FinishedCall {
  readonly from: Nanos;
  readonly returnedAt: Nanos;
  readonly reply: CallReply;
  /** Everything from its start until it was over, with the background. */
  readonly sent: readonly Exchange[];
  /** The first query with which its own instance began a transaction, if any. */
  readonly begin: Exchange | undefined;
  /** `sent` without the background. */
  readonly queries: readonly Exchange[];
}

interface LaunchOptions extends Pick<SendOptions, 'followUp' | 'startsWhen' | 'takeTurn'> {
  readonly ignored?: string | undefined;
  readonly onReturn?: () => void;
}

/** The call of the side to which this instance usually belongs. */
export const callOn = (instance: string): PlannedCall => ({
  instance,
  side: instance === HOMES[2] ? 2 : 1,
});

export const quietTimeOf = ({ gap }: Pick<Rhythm, 'gap'>): Millis => QUIET + 1.5 * gap;

/** A service may send its last command without waiting for it, so that its reply overtakes that. */
const awaitsLastCommand = (call: AppCall, { requests: places = [] }: Rhythm): boolean => {
  const last = places.at(-1);
  return (
    last?.role === 'command' &&
    call.returned()?.reply.outcome === 'accepted' &&
    !call.queries().some(({ shape, reply }) => shape === last.shape && reply)
  );
};

/** Returns a function that resolves for all its callers once it has been called `count` times. */
const barrierFor = (count: number): (() => Promise<void>) => {
  const waiting: (() => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (waiting.push(resolve) < count) return;
      for (const resume of waiting) resume();
    });
};

export class Calls implements Disposable {
  /** The rhythm of each `--request`. The first also stands in for any that is not learned yet. */
  readonly rhythms: Rhythm[];
  readonly caller: Caller;
  readonly #bed: DataBed;
  /** The calls that have not returned, each with its instance. */
  readonly #underWay = new Map<AbortController, string>();
  /** The times in which a client was waiting for a reply or was preparing. */
  #busyTimes: { readonly from: Nanos; readonly to: Nanos }[] = [];
  readonly #endings = new Endings();
  #pair = ONLY_PAIR;
  /**
   * The calls since the latest preparation share this object. The next preparation sets its
   * `endedAt`.
   */
  #round: { readonly from: Nanos; endedAt?: Nanos } = { from: 0 };
  /**
   * Set if a call could not be sent, because it lacks a value from its preparation. `finish` throws
   * it.
   */
  #preparationError: PreparationError | undefined;
  /** When the test last let the application go on, after a held query or a fault. */
  #resumedAt: Nanos = 0;

  constructor(bed: DataBed, caller: Caller, rhythms: readonly Rhythm[]) {
    this.#bed = bed;
    this.caller = caller;
    this.rhythms = [...rhythms];
  }

  #rhythmOf(index: number): Rhythm {
    return this.rhythms[index] ?? (this.rhythms[0] as Rhythm);
  }

  /** Resolves when every instance can make a call, or take a job. */
  async awaitInstances(): Promise<void> {
    await Promise.all(this.#bed.instances.map((instance) => this.caller.ready(instance)));
  }

  get hasPreparation(): boolean {
    const { options } = this.#bed;
    return this.#pair.some(
      (index) => (options.requests?.[index]?.prepare ?? options.prepare) !== undefined,
    );
  }

  /** The name of the request that this side sends. Undefined with a single `--load`. */
  nameOf(side: Side): string | undefined {
    return this.#bed.options.requests?.[this.#pair[side - 1] as number]?.name;
  }

  #beginRound(pair: Pair): void {
    const from = this.#bed.now;
    this.#pair = pair;
    this.#round.endedAt = from;
    this.#round = { from };
    const { to: completeSince } = this.#bed.finishedTrials.forgotten;
    // The first time stays for `busySince`.
    this.#busyTimes = this.#busyTimes.filter(({ to }, index) => index === 0 || to >= completeSince);
    this.#preparationError = undefined;
  }

  /** Takes the place of `prepare`, when the data of an earlier preparation has been restored. */
  assign(pair: Pair, sessions: Sessions): void {
    this.#beginRound(pair);
    this.caller.assign(pair, sessions);
  }

  /**
   * Says which request each side sends in later calls, and lets them prepare. Call it whenever the
   * data has been restored, since that undoes a login.
   * @throws PreparationError
   */
  async prepare(pair: Pair, homes: Homes = HOMES): Promise<Sessions> {
    const bed = this.#bed;
    const from = bed.now;
    this.#beginRound(pair);
    const sessions = await this.caller.prepare(pair, homes);
    const endedAt = bed.now;
    this.#busyTimes.push({ from, to: endedAt });
    if (!this.hasPreparation) return sessions;
    // A preparation may leave work behind too, which must not be taken for that of a call.
    const rhythms = pair.map((index) => this.#rhythmOf(index));
    const gaps = rhythms.flatMap(
      ({ isAsync, gap, preparationGap }) => preparationGap ?? (isAsync ? gap : []),
    );
    const quiet = gaps.length > 0 ? quietTimeOf({ gap: Math.max(...gaps) }) : 0;
    const last = () => withoutBackground(bed.queriesOf(bed.instances, from), rhythms[0]).at(-1);
    await bed.until(() => this.#silenceAfter(last(), endedAt) >= quiet, QUIET_LIMIT);
    return sessions;
  }

  /**
   * Call it when a held query is let through or a fault ends. A job may go on then, long after its
   * call has returned, so the wait for silence begins anew.
   */
  resume(): void {
    if (this.#bed.workers.length > 0) this.#resumedAt = this.#bed.now;
  }

  /** Says that another client, such as a recorded one, has used the application until now. */
  addBusyTime(from: Nanos): void {
    this.#busyTimes.push({ from, to: this.#bed.now });
  }

  /**
   * Returns the planned instance, unless a request of the pair is sticky. Then the first instance
   * gets all calls.
   */
  instanceFor(planned: string): string {
    return this.#pair.some((index) => this.#rhythmOf(index).recorded?.isSticky)
      ? HOMES[1]
      : planned;
  }

  /** When a client first turned to the application. */
  get busySince(): Nanos {
    return this.#busyTimes[0]?.from ?? this.#bed.now;
  }

  /** When a client next turned to the application after this moment, or else the present. */
  firstBusyAfter(at: Nanos): Nanos {
    return this.#busyTimes.find(({ from }) => from >= at)?.from ?? this.#bed.now;
  }

  wasBusyAt(at: Nanos): boolean {
    return this.#busyTimes.some(({ from, to }) => from <= at && at <= to);
  }

  /**
   * If work goes on after the reply, any instance may do it, so the queries of all count, except
   * those of the instance `ignored`. `step` labels the call's lines in the run's history.
   */
  async begin(
    step: string,
    call: PlannedCall,
    options: Pick<LaunchOptions, 'ignored' | 'followUp'> = {},
  ): Promise<AppCall> {
    const instance = this.instanceFor(call.instance);
    // An instance that is busy with a call is known to have started, and may be unable to answer
    // the check for readiness.
    if (![...this.#underWay.values()].includes(instance)) await this.caller.ready(instance);
    return this.#launch(step, call, options);
  }

  /**
   * Begins these calls as nearly at the same moment as possible.
   * @param turns makes their HTTP requests go one at a time, in this order (see turns.ts)
   */
  async beginTogether(
    step: string,
    calls: readonly PlannedCall[],
    turns?: readonly number[],
  ): Promise<AppCall[]> {
    for (const { instance } of calls) await this.caller.ready(instance);
    const startsWhen = barrierFor(calls.length);
    const order = turns && new Turns(turns);
    return calls.map((call, index) =>
      this.#launch(
        step,
        call,
        order
          ? { takeTurn: () => order.take(index), onReturn: () => order.end(index) }
          : { startsWhen },
      ),
    );
  }

  #launch(
    step: string,
    { instance: planned, side }: PlannedCall,
    { ignored, onReturn, ...sending }: LaunchOptions,
  ): AppCall {
    const bed = this.#bed;
    const { caller } = this;
    const instance = this.instanceFor(planned);
    const from = bed.now;
    // A rhythm that is learned while the call goes on applies to it too.
    const index = this.#pair[side - 1] as number;
    const rhythm = (): Rhythm => this.#rhythmOf(index);
    // A round of a loop begins with the query at which its instance has been held.
    const heldQuery = bed.run.traffic.exchange(caller.restsAt(instance));
    const abandoned = new AbortController();
    let returned: ReturnType<AppCall['returned']>;
    this.#underWay.set(abandoned, instance);
    const round = this.#round;
    const request = this.nameOf(side);
    bed.write({ type: 'call', step, copy: instance, state: 'begins', ...(request && { request }) });
    void caller
      .call(instance, { ...sending, side, signal: AbortSignal.any([abandoned.signal, bed.signal]) })
      .catch((error: unknown) => {
        if (error instanceof PreparationError) this.#preparationError = error;
        return noReply(messageOf(error));
      })
      .then((reply) => {
        returned = { at: bed.now, reply };
        this.#busyTimes.push({ from, to: returned.at });
        onReturn?.();
        // After disposal `#underWay` is empty, so nothing more is written.
        if (this.#underWay.delete(abandoned)) {
          bed.write({ type: 'call', step, copy: instance, state: 'ends' });
        }
        bed.news.announce();
      });
    const sent = (): Exchange[] => {
      const candidates = rhythm().isAsyncInWorkers ? bed.workers : bed.instances;
      const helpingInstances = rhythm().isAsync
        ? candidates.filter((other) => other !== ignored)
        : [];
      // The query at which a self-driven instance now waits belongs to the next round of its loop.
      return bed
        .queriesOf([...new Set([instance, ...helpingInstances])], heldQuery?.at ?? from)
        .filter(({ id, at }) => id !== caller.restsAt(instance) && at <= (round.endedAt ?? at));
    };
    const queries = (): Exchange[] => withoutBackground(sent(), rhythm());
    const isAtRest = (returnedAt: Nanos): boolean =>
      rhythm().isAsync
        ? this.#isAtRest(call, rhythm(), returnedAt)
        : !awaitsLastCommand(call, rhythm()) || bed.since(returnedAt) > QUIET;
    const isOverdue = (returnedAt: Nanos): boolean =>
      bed.since(Math.max(returnedAt, this.#resumedAt)) >
      QUIET_LIMIT + (bed.workers.length > 0 ? bed.invariants.settle : 0) + quietTimeOf(rhythm());
    const call: AppCall = {
      instance,
      side,
      requestIndex: index,
      from: heldQuery?.at ?? from,
      returned: () => returned,
      sent,
      queries,
      possibleQueries: () => withoutBackground(sent(), unsharedBackground(rhythm())),
      signatures: () => queries().map(signatureOf),
      printed: watchOutput(bed.outputOf(instance)),
      isOver: () => returned !== undefined && (isAtRest(returned.at) || isOverdue(returned.at)),
      isRestless: () => returned !== undefined && isOverdue(returned.at) && !isAtRest(returned.at),
      abandon: () => abandoned.abort(),
    };
    return call;
  }

  /** Whether the work that a call has left behind is over. */
  #isAtRest(call: AppCall, rhythm: Rhythm, returnedAt: Nanos): boolean {
    const bed = this.#bed;
    const quiet = quietTimeOf(rhythm);
    const queries = call.queries();
    // Several jobs may be under way, so the last query alone does not tell.
    const isWaiting = (): boolean => queries.some((query) => bed.isPending(query));
    if (bed.workers.length === 0) {
      const silence = this.#silenceAfter(queries.at(-1), returnedAt);
      const quietAtKnownEnd = quiet - QUIET + QUIET_AT_KNOWN_END;
      const mayBeOver = silence > quietAtKnownEnd;
      return silence > quiet || (mayBeOver && !isWaiting() && this.#endings.isKnown(call));
    }
    // With workers, the progress of their jobs decides how long the silence must last.
    if (isWaiting()) return false;
    const replies = queries.map(({ reply }) => reply?.at ?? 0);
    const silence = bed.since(Math.max(returnedAt, this.#resumedAt, ...replies));
    if (silence <= QUIET_AFTER_JOB) return false;
    const { requests: places = [] } = rhythm;
    const queriesOfRound = withoutBackground(
      bed.queriesOf(bed.instances, this.#round.from),
      rhythm,
    );
    if (rhythm.isAsyncInWorkers && jobStateIn(queriesOfRound, places) === 'done') return true;
    // A worker that is slow, as on a busy machine, gets all the time of `--settle`.
    const isAwaited = jobStateIn(queries, places) === 'awaited';
    return silence > (isAwaited ? Math.max(quiet, bed.invariants.settle) : quiet);
  }

  /** For how long nothing has happened. It is negative while the last query lacks its reply. */
  #silenceAfter(last: Exchange | undefined, returnedAt: Nanos): Millis {
    return last && !last.reply ? -1 : this.#bed.since(Math.max(returnedAt, last?.reply?.at ?? 0));
  }

  /**
   * Waits until the call is over, or until `isCaught` says that a trap has sprung.
   * @returns false if that takes too long
   */
  async untilOver(call: AppCall, isCaught = (): boolean => false): Promise<boolean> {
    const bed = this.#bed;
    const began = bed.now;
    const hasReturned = () => isCaught() || call.returned() !== undefined;
    if (!(await bed.news.until(hasReturned, CALL_LIMIT))) return false;
    // The work after a reply ends without any news, and only after a silence longer than `gap`.
    const { gap } = this.#rhythmOf(call.requestIndex);
    const interval = Math.min(POLL_INTERVAL + gap / 4, QUIET_AT_KNOWN_END);
    const isOver = () => isCaught() || call.isOver();
    return bed.news.until(isOver, CALL_LIMIT - bed.since(began), interval);
  }

  /**
   * Waits until these calls are over.
   * @throws TooLateError, PreparationError
   */
  async finish(...calls: readonly AppCall[]): Promise<void> {
    for (const call of calls) {
      if (!(await this.untilOver(call))) {
        throw new TooLateError(
          `the request to ${this.#bed.nameOf(call.instance)} did not end within ${duration(CALL_LIMIT)}`,
        );
      }
    }
    if (this.#preparationError) throw this.#preparationError;
    for (const call of calls) {
      if (this.#rhythmOf(call.requestIndex).isAsync && !call.isRestless()) this.#endings.add(call);
    }
  }

  /**
   * Lets the side of this instance make a call, and waits until it is over.
   * @throws TooLateError
   */
  async make(step: string, instance: string): Promise<AppCall> {
    const call = await this.begin(step, callOn(instance));
    await this.finish(call);
    return call;
  }

  /** Call it when the call is over. */
  async summaryOf(call: AppCall): Promise<FinishedCall> {
    // Waits until the proxy has recorded what the queries have changed on the servers.
    await this.#bed.testbed.proxy.catchUp();
    const { at: returnedAt = 0, reply = noReply('') } = call.returned() ?? {};
    const begin = this.#bed
      .sentBy(call.instance, call.from)
      .find(
        ({ traits, at }) =>
          traits.transaction === 'begin' && traits.verb !== 'MULTI' && at < returnedAt,
      );
    return {
      from: call.from,
      returnedAt,
      reply,
      begin,
      sent: call.sent(),
      queries: call.queries(),
    };
  }

  /** @throws TooLateError */
  async observe(step: string, instance: string): Promise<FinishedCall> {
    return this.summaryOf(await this.make(step, instance));
  }

  /** Abandons the calls that are under way. */
  [Symbol.dispose](): void {
    for (const call of this.#underWay.keys()) call.abort();
    this.#underWay.clear();
  }
}
