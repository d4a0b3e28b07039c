/**
 * Stands between the client and the first instance, and lets the requests take turns, so that each
 * change of the data has one owner. A request that waits, as a long poll does, gives up its turn.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { mayWrite } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { VICTIM } from '../../../../model/trial.ts';
import {
  type Field,
  fieldsOf,
  framedBodyOf,
  headOf,
  type RequestHead,
} from '../../../../servers/http-passing.ts';
import { Slots } from '../../../../testbed/slots.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { isIdle } from '../../service/calls/readiness.ts';
import { HttpForwarder } from '../../service/clients/http-forwarder.ts';
import type { RawAnswer } from '../../service/clients/raw-request.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import type { JobFollower } from './job-follower.ts';
import type { RecordedRequest } from './recording.ts';
import { headersForClient } from './redirects.ts';
import { LARGEST_BODY } from './request-list.ts';

/** A request keeps others waiting for at most this long, even if its instance is busy. */
const LONGEST_TURN: Millis = 2_000;
/**
 * The proxy checks whether the instance is idle only once a request has taken this long. That check
 * takes time, and most replies come sooner.
 */
const PROMPT_REPLY: Millis = 50;

export interface HandledRequest
  extends Pick<
    RecordedRequest,
    'before' | 'after' | 'sent' | 'from' | 'repliedAt' | 'to' | 'hasWaited'
  > {
  readonly head: RequestHead;
  /** Undefined if it is too large to keep. */
  readonly body: Buffer | undefined;
  readonly answer: RawAnswer | undefined;
  readonly isStream: boolean;
}

interface ProxyOptions {
  readonly bed: DataBed;
  readonly jobs: JobFollower;
  readonly instancePort: number;
  /** The data before the first request. */
  readonly saved: SavedData;
  readonly onHandled: (request: HandledRequest) => void;
  readonly onUnread: (upgrade: RequestHead | undefined) => void;
  readonly onError: (error: unknown) => void;
}

export class RecordingProxy implements AsyncDisposable {
  /** The queries that came while no request had its turn. */
  readonly strays: Exchange[] = [];
  readonly #options: ProxyOptions;
  readonly #turns = new Slots(1);
  readonly #underWay = new Set<Promise<void>>();
  #forwarder!: HttpForwarder;
  #saved: SavedData;
  #lastTurnEndedAt: Nanos;

  private constructor(options: ProxyOptions) {
    this.#options = options;
    this.#saved = options.saved;
    this.#lastTurnEndedAt = options.bed.now;
  }

  static async open(options: ProxyOptions): Promise<RecordingProxy> {
    const { bed, instancePort, onUnread, onError } = options;
    const proxy = new RecordingProxy(options);
    const onRequest = (incoming: IncomingMessage, response: ServerResponse): void => {
      const handling = proxy
        .#handle(incoming, response)
        .catch(onError)
        .finally(() => proxy.#underWay.delete(handling));
      proxy.#underWay.add(handling);
    };
    proxy.#forwarder = await HttpForwarder.open({
      instancePort,
      port: bed.options.recordPort,
      onRequest,
      onUnread,
    });
    bed.testbed.guard?.leadClientThrough(proxy.port, instancePort);
    return proxy;
  }

  get port(): number {
    return this.#forwarder.port;
  }

  async #save(): Promise<SavedData> {
    this.#saved = await this.#options.bed.stores.save(this.#saved);
    return this.#saved;
  }

  #sentSince(from: Nanos): Exchange[] {
    const { bed } = this.#options;
    return bed.queriesOf(bed.instances, from).filter(({ at }) => at >= from);
  }

  /**
   * Resolves when the request is over, or must give way to the requests behind it. It must if it
   * takes too long, or if its instance is idle, since it may then be waiting for one of them.
   */
  async #endOfTurn(from: Nanos, isOver: () => boolean): Promise<void> {
    const { bed } = this.#options;
    const isInTheWay = async (): Promise<boolean> =>
      this.#turns.hasQueue &&
      bed.since(from) > PROMPT_REPLY &&
      (bed.since(from) > LONGEST_TURN || (await isIdle(bed, VICTIM)));
    await bed.until(() => isOver() || isInTheWay(), Number.POSITIVE_INFINITY);
  }

  async #handle(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { bed, jobs, instancePort, onHandled } = this.#options;
    const head = headOf(incoming);
    const isSafe = isSafeMethod(head.method);
    const chunks: Buffer[] = [];
    let size = 0;
    const framedBody = framedBodyOf(incoming, (bytes) => {
      size += bytes.length;
      if (size <= LARGEST_BODY) chunks.push(bytes);
    });
    // A page asks for hundreds of files at once. So a safe request that directly follows another
    // turn reuses the latest saved data, instead of saving it again.
    const isOneOfMany = isSafe && this.#turns.isFull;
    using turn = await this.#turns.take();
    const before = isOneOfMany ? this.#saved : await this.#save();
    this.#noteStrays();
    const from = bed.now;
    let isStream = false;
    let fields: Field[] = [];
    let repliedAt: Nanos | undefined;
    const answered = this.#forwarder
      .forward({
        head,
        body: framedBody,
        response,
        // A browser that leaves a page hangs up on a write that the application still carries out.
        outlivesClient: () => !isSafe && !isStream && incoming.complete,
        headersFor: (reply) => {
          fields = fieldsOf(reply.rawHeaders);
          isStream = /^text\/event-stream/i.test(reply.headers['content-type'] ?? '');
          return headersForClient(reply, {
            request: incoming.headers,
            port: this.port,
            isPortFixed: bed.options.recordPort !== undefined,
            instancePort,
            allowsRedirect: async (target) =>
              (await bed.testbed.guard?.allowsRedirect(target)) ?? true,
          });
        },
      })
      .finally(() => {
        repliedAt = bed.now;
      });
    await Promise.race([
      answered,
      this.#endOfTurn(from, () => isStream || repliedAt !== undefined),
    ]);
    const hasWaited = repliedAt === undefined;
    if (hasWaited) {
      this.#lastTurnEndedAt = bed.now;
      await this.#save();
      turn[Symbol.dispose]();
    }
    const answer = await answered;
    // A request that has given up its turn needs a new one to save the data.
    using _ = hasWaited ? await this.#turns.take() : undefined;
    await bed.testbed.proxy.catchUp();
    const times = { from, repliedAt: repliedAt ?? from };
    const mayHaveWritten = !isSafe || this.#sentSince(from).some(mayWrite);
    if (mayHaveWritten && !(isSafe && hasWaited)) await jobs.awaitJobs(from, times.repliedAt);
    const after = mayHaveWritten ? await this.#save() : before;
    this.#lastTurnEndedAt = bed.now;
    const body = size > LARGEST_BODY ? undefined : Buffer.concat(chunks);
    onHandled({
      ...times,
      to: bed.now,
      head,
      body,
      answer: answer && { ...answer, fields },
      before,
      after,
      sent: this.#sentSince(from),
      hasWaited,
      isStream,
    });
  }

  #noteStrays(): void {
    for (const query of this.#sentSince(this.#lastTurnEndedAt)) this.strays.push(query);
  }

  /** Waits for the requests that have arrived, except for waiting requests such as long polls. */
  async finish(): Promise<SavedData> {
    using _ = await this.#turns.take();
    this.#noteStrays();
    return await this.#save();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#forwarder[Symbol.dispose]();
    await Promise.all(this.#underWay);
  }
}
