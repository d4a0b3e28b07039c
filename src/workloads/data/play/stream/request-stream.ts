/**
 * Sends a web service a steady stream of its requests, and records how each ends.
 *
 * The requests go out one at a time, to the instances in turn. So they never compete for a lock,
 * and a failure can only come from the fault. If a request hangs, the stream goes on without it, as
 * further clients would, and gives it up later. Only then can requests overlap.
 */

import { SIDES, type Side } from '../../../../model/app-request.ts';
import { abortedAfter, pause } from '../../../../model/deadline.ts';
import { NAME_ANOTHER_REQUEST } from '../../../../model/refused-addresses.ts';
import { startLimitOf } from '../../../../model/service.ts';
import type { Gap } from '../../../../model/stored/contender-lines.ts';
import type { LoadLine } from '../../../../model/stored/recovery-lines.ts';
import { every } from '../../../../model/ticks.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { newJobNumber } from '../../../../testbed/drivers/service-process.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { isUnavailable, untilAvailable } from '../../service/calls/late-start.ts';
import { endOfLoadingAll } from '../../service/calls/readiness.ts';
import { HOMES } from '../../service/clients/clients.ts';
import { type CallReply, noReply } from '../../service/clients/reply.ts';
import { pauseAfterRequest, USUAL_PAUSE } from './pace.ts';

/** A request hangs if it takes this long, and three times as long as it did without a fault. */
const SHORTEST_HANG: Millis = 1_000;
/** A request is given up after so many such times, so no more than these are open at once. */
const MOST_OPEN_REQUESTS = 10;
const MOST_RETRIES = 8;

export interface StreamedRequest {
  readonly name: string;
  /** Whether `{job}` gives each sending an idempotency key. Any other request is never retried. */
  readonly isRetrySafe?: boolean;
  send(side: Side, signal: AbortSignal, job?: string): Promise<CallReply>;
  /** Makes one login that the request does not need yet. Absent if it never logs in again. */
  logInAside?(signal: AbortSignal): Promise<void>;
}

interface Sending {
  readonly request: StreamedRequest;
  readonly side: Side;
  readonly job?: string | undefined;
}

interface StreamSending extends Sending {
  readonly number: number;
  readonly from: Nanos;
}

export class RequestStream implements AsyncDisposable {
  readonly #bed: DataBed;
  readonly #record: (line: LoadLine | Gap) => void;
  readonly #isGentle: boolean;
  readonly #stop = new AbortController();
  readonly #requests: StreamedRequest[] = [];
  readonly #unaskedInstances = new Set<string>();
  readonly #sentCounts = new Map<string, number>();
  readonly #openRequests = new Set<Promise<void>>();
  #sent: SentRequest[] = [];
  /** The first of those that have failed, and can be retried. */
  #failed: StreamSending[] = [];
  /** Called after each request of the stream that is confirmed. */
  onConfirmed = (): void => {};
  /** How many requests have begun while another was still open. */
  overlapping = 0;
  /** How many requests were confirmed so far, also outside the stream. */
  confirmedCount = 0;
  #isPaused = false;
  #hangTime = SHORTEST_HANG;
  #flow: Promise<void> | undefined;
  #error: unknown;

  constructor(bed: DataBed, record: (line: LoadLine | Gap) => void, { isGentle = false } = {}) {
    this.#bed = bed;
    this.#isGentle = isGentle;
    this.#record = record;
  }

  /**
   * Tries whether the request can be sent again and again, and adds it if so.
   * @returns why it cannot, as a clause
   * @throws PreparationError
   */
  async add(request: StreamedRequest): Promise<string | undefined> {
    const bed = this.#bed;
    // The first request loads code and opens connections, so it may be slow, or even fail.
    const first = await untilAvailable(
      bed,
      () => this.#tryOut(request),
      ({ failure }) => isUnavailable(failure),
    );
    if (first.failure) await endOfLoadingAll(bed);
    const { failure, longest } = await this.#tryOut(request);
    if (failure) {
      const advice = isUnavailable(failure)
        ? 'if the service needs longer to get ready, raise --start-timeout'
        : NAME_ANOTHER_REQUEST;
      return `"${request.name}" fails even without a fault (${failure.inShort}); ${advice}`;
    }
    this.#hangTime = Math.max(this.#hangTime, Math.ceil(3 * longest));
    this.#requests.push(request);
    return undefined;
  }

  async #tryOut(request: StreamedRequest): Promise<{ failure?: CallReply; longest: Millis }> {
    const bed = this.#bed;
    let longest = 0;
    let failure: CallReply | undefined;
    for (const side of SIDES) {
      const from = bed.now;
      const reply = await this.#send({ request, side }, startLimitOf(bed.options));
      bed.signal.throwIfAborted();
      if (reply.outcome === 'unknown') failure = reply;
      longest = Math.max(longest, bed.since(from));
    }
    return { ...(failure && { failure }), longest };
  }

  /** Starts the stream, or resumes it with a new list of requests. */
  start(): void {
    this.#sent = [];
    this.overlapping = 0;
    this.#failed = [];
    this.resume();
    if (this.#requests.length > 0) this.#flow ??= this.#sendUntilStopped();
  }

  get requestNames(): string[] {
    return this.#requests.map(({ name }) => name);
  }

  /** What the stream has sent so far. */
  get sent(): readonly SentRequest[] {
    return [...this.#sent];
  }

  get sentCount(): number {
    return this.#sent.length;
  }

  get hasEnded(): boolean {
    return this.#stop.signal.aborted;
  }

  /**
   * Sends a request several times outside the stream, to the instances in turn.
   * @returns how often it was accepted
   */
  async sendApart(name: string, count: number): Promise<number> {
    const request = this.#requests.find((candidate) => candidate.name === name) as StreamedRequest;
    const sides = SIDES.filter((side) => !this.#unaskedInstances.has(HOMES[side]));
    let accepted = 0;
    for (let sent = 0; sent < count; sent += 1) {
      const side = sides[sent % sides.length] ?? 1;
      const { outcome } = await this.#send({ request, side });
      if (outcome === 'accepted') accepted += 1;
    }
    return accepted;
  }

  /**
   * Sends the first failed requests again with the same bytes, as their clients would. A service
   * that has kept an idempotency key without its work then confirms what it has never stored.
   * @returns how many of them were confirmed
   */
  async retryFailed(): Promise<number> {
    let confirmed = 0;
    for (const sending of this.#failed.splice(0)) {
      if (this.#unaskedInstances.has(HOMES[sending.side])) continue;
      const { outcome } = await this.#sendAndList(sending, sending.job);
      if (outcome === 'accepted') confirmed += 1;
    }
    return confirmed;
  }

  /**
   * Makes each login that the stream may need later.
   * @returns whether there is any
   */
  async logInAside(): Promise<boolean> {
    const limit = startLimitOf(this.#bed.options);
    for (const request of this.#requests) await request.logInAside?.(this.#signalFor(limit));
    return this.#requests.some((request) => request.logInAside);
  }

  /** Resolves when the open requests have ended or hang. Disposing of the result resumes the stream. */
  async pause(): Promise<Disposable> {
    this.#isPaused = true;
    await this.#bed.until(() => this.#openRequests.size === 0, this.#hangTime);
    return { [Symbol.dispose]: () => this.resume() };
  }

  resume(): void {
    this.#isPaused = false;
  }

  /** Resolves when each request that is open now has ended, or has been given up. */
  async awaitReplies(): Promise<void> {
    await Promise.all(this.#openRequests);
  }

  askToWork(instance: string, isAsked: boolean): void {
    if (isAsked) this.#unaskedInstances.delete(instance);
    else this.#unaskedInstances.add(instance);
  }

  #signalFor(limit: Millis): AbortSignal {
    return abortedAfter(limit, AbortSignal.any([this.#stop.signal, this.#bed.signal]));
  }

  async #send(
    { request, side, job }: Sending,
    limit: Millis = MOST_OPEN_REQUESTS * this.#hangTime,
  ): Promise<CallReply> {
    const signal = this.#signalFor(limit);
    // The command of a `--load` throws when it is given up.
    const reply = await request.send(side, signal, job).catch((error: unknown) => {
      if (!signal.aborted) throw error;
      return noReply('the test has given the request up');
    });
    if (reply.outcome === 'accepted') this.confirmedCount += 1;
    return reply;
  }

  async #sendAndList(sending: StreamSending, retriedJob?: string): Promise<CallReply> {
    const { request, side, number, from } = sending;
    const listed = { name: request.name, instance: HOMES[side], number, from, retriedJob };
    const sent = this.#sent;
    const index = sent.push(listed) - 1;
    const reply = await this.#send(sending);
    if (reply.outcome === 'accepted') {
      sent[index] = { ...listed, confirmedAt: this.#bed.now };
      this.onConfirmed();
    }
    return reply;
  }

  /** While our own process stands still, an instance gets no request and cannot show its recovery. */
  #recordStalls(): Disposable {
    let from = this.#bed.now;
    return every(USUAL_PAUSE, () => {
      const to = this.#bed.now;
      if (this.#bed.since(from) > SHORTEST_HANG) this.#record({ type: 'gap', from, to, cpu: 0 });
      from = to;
    });
  }

  /** A fresh instance gets the usual pace again, since it is compared with the start of the old one. */
  get #isInLongWait(): boolean {
    const { rollCall, begin, faults } = this.#bed.run;
    // At the usual pace, the jobs that pile up in a long outage could outlast the wait for them.
    if (begin.failover === 'long-outage' && faults.lasting.length > 0) return true;
    return rollCall.isExperimenting && !rollCall.step('overdue') && !rollCall.step('end');
  }

  async #sendUntilStopped(): Promise<void> {
    using _ = this.#recordStalls();
    const { signal } = this.#stop;
    const turns = this.#requests.flatMap((request) => SIDES.map((side) => ({ request, side })));
    while (!signal.aborted) {
      for (const { request, side } of turns) {
        const isAsked = !this.#isPaused && !this.#unaskedInstances.has(HOMES[side]);
        if (isAsked && !signal.aborted) await this.#sendUnlessItHangs(request, side);
        const pace = { isGentle: this.#isGentle, isInLongWait: this.#isInLongWait };
        await pause(pauseAfterRequest(turns.length, pace), signal).catch(() => {});
      }
    }
  }

  async #sendUnlessItHangs(request: StreamedRequest, side: Side): Promise<void> {
    if (this.#openRequests.size > 0) this.overlapping += 1;
    const ended = new AbortController();
    const sending = this.#sendAndRecord(request, side)
      .catch((error: unknown) => {
        this.#error ??= error;
        this.#stop.abort();
      })
      .finally(() => {
        this.#openRequests.delete(sending);
        ended.abort();
      });
    this.#openRequests.add(sending);
    await pause(this.#hangTime, ended.signal).catch(() => {});
  }

  async #sendAndRecord(request: StreamedRequest, side: Side): Promise<void> {
    const bed = this.#bed;
    const instance = HOMES[side];
    const number = (this.#sentCounts.get(instance) ?? 0) + 1;
    this.#sentCounts.set(instance, number);
    const from = bed.now;
    const job = request.isRetrySafe ? newJobNumber() : undefined;
    const sending = { request, side, job, number, from };
    const reply = await this.#sendAndList(sending);
    const isToRetry = reply.outcome === 'unknown' && request.isRetrySafe;
    if (isToRetry && this.#failed.length < MOST_RETRIES) this.#failed.push(sending);
    const isEnding = this.#stop.signal.aborted || bed.signal.aborted;
    if (isEnding && bed.since(from) < this.#hangTime) return;
    this.#record({
      type: 'load',
      instance,
      number,
      request: request.name,
      from,
      outcome: reply.outcome,
      reply: reply.inShort,
      ...(reply.steps.length === 0 && { isIndirect: true }),
      ...(isEnding && reply.outcome === 'unknown' && { isCutOff: true }),
    });
  }

  /** @throws the error that has kept a request from being sent */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await Promise.all([this.#flow, ...this.#openRequests]);
    if (this.#error !== undefined) throw this.#error;
  }
}

/** One request of the stream. */
export interface SentRequest {
  readonly name: string;
  readonly instance: string;
  /** As in its line of the history. */
  readonly number: number;
  /** For a retry, this is when its first try began, since that may have stored its rows. */
  readonly from: Nanos;
  readonly confirmedAt?: Nanos;
  /** Set for a retry, to the value of `{job}` that it shares with its first try. */
  readonly retriedJob?: string | undefined;
}
