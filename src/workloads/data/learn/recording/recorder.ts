/**
 * Makes one recording: it lets the client talk to the first instance, and keeps the requests that
 * can be raced.
 */

import { stripVTControlCharacters } from 'node:util';
import { withoutBackground } from '../../../../history/background.ts';
import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import { usesRows } from '../../../../history/call-queries.ts';
import { plainName } from '../../../../history/queries/sql-names.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import { messageOf, UsageError } from '../../../../model/errors.ts';
import { VICTIM } from '../../../../model/trial.ts';
import type { RequestHead } from '../../../../servers/http-passing.ts';
import { asStoreError, type SavedData, StoreError } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { portOf } from '../../service/clients/clients.ts';
import { isSafeMethod } from '../../service/clients/raw-request.ts';
import type { HttpAnswer } from '../../service/clients/reply.ts';
import { isOfJob, type JobFollower } from './job-follower.ts';
import { digestOfWrites, distinctShapesOf, type Recording } from './recording.ts';
import { type HandledRequest, RecordingProxy } from './recording-proxy.ts';
import * as words from './recording-words.ts';
import { RequestList } from './request-list.ts';
import { idsOf, RouteNamer } from './routes.ts';
import { hostForClient, LOOPBACK_IP, runClient, urlOf } from './run-client.ts';
import { Visits } from './visits.ts';
import { writtenIn } from './written-names.ts';

const LINES_OF_FAILED_CLIENT = 15;
/** An application answers with one of these if it does not know the host or the origin. */
const UNKNOWN_HOST_STATUSES = [400, 403, 404, 421];

/** The user's terminal. What is printed here is stored nowhere. */
export interface RecordingTerminal {
  say(line: string): void;
  /** Shows the address, and resolves when the user has finished. */
  awaitUser(url: string, signal: AbortSignal): Promise<void>;
}

/** Gets the number of routes that may have changed data. */
export type OnClientEnd = (routeCount: number) => void;

/** Why a request cannot be raced, whatever it has written. */
const whyUnfit = ({
  head,
  body,
  answer,
  isStream,
  hasWaited,
}: HandledRequest): string | undefined => {
  if (isStream) return words.IS_STREAM;
  if (hasWaited && (isSafeMethod(head.method) || !answer)) return words.IS_LONG_POLL;
  if (!answer || answer.status >= 500) return words.failedWhenRecorded(answer?.status);
  return body ? undefined : words.IS_TOO_LARGE;
};

class Recorder {
  readonly #bed: DataBed;
  readonly #terminal: RecordingTerminal;
  readonly #jobs: JobFollower;
  readonly #list: RequestList;
  readonly #routes = new RouteNamer();
  readonly #visits = new Visits();
  readonly #counts = { requests: 0, writing: 0 };
  readonly #host: string;
  readonly #statuses = new Set<number | undefined>();
  readonly #writes: Exchange[] = [];
  #hasOtherProtocol = false;
  #hasSeenJob = false;

  constructor(bed: DataBed, terminal: RecordingTerminal, jobs: JobFollower, host: string) {
    this.#host = host;
    this.#bed = bed;
    this.#terminal = terminal;
    this.#jobs = jobs;
    this.#list = new RequestList(bed.options);
  }

  /**
   * Whether a client that has achieved nothing at `localhost` may work at 127.0.0.1. The application
   * may accept only that host, or its pages may have it built in.
   */
  #mayNeedOtherHost(hasClientFailed: boolean): boolean {
    if (this.#host === LOOPBACK_IP || this.#bed.options.client === undefined) return false;
    const hasRefused = UNKNOWN_HOST_STATUSES.some((status) => this.#statuses.has(status));
    return this.#counts.writing === 0 && (hasRefused || hasClientFailed);
  }

  #noteUnread(head: RequestHead | undefined): void {
    if (head)
      this.#list.leaveOut(`${head.method} ${this.#routes.patternOf(head.url)}`, words.IS_WEBSOCKET);
    else this.#hasOtherProtocol = true;
  }

  /**
   * The proxy does not see every change, such as one by a module's command. The saved data still
   * shows that a write which returned nil has changed its key. `unseen` then explains that.
   */
  #writesOf(
    { sent, before, after }: HandledRequest,
    tables: readonly string[],
  ): { hasWritten: boolean; unseen?: string } {
    if (writtenIn({ sent, tables }, this.#jobs.background).length > 0) return { hasWritten: true };
    const silent = withoutBackground(sent, this.#jobs.background).filter(
      (query) =>
        mayWrite(query) && !usesRows(query) && query.reply?.refused && query.changes.length === 0,
    );
    if (silent.length === 0) return { hasWritten: false };
    const changed = this.#bed.stores.keysChangedBetween(before, after);
    // A script that names no key may write any.
    const hasChanged = silent.some(({ keys = [] }) =>
      changed.some((key) => keys.length === 0 || keys.includes(key)),
    );
    return hasChanged
      ? { hasWritten: true, unseen: words.HAS_UNSEEN_WRITE }
      : { hasWritten: false };
  }

  #keepOrLeaveOut(handled: HandledRequest, port: number): void {
    const { head, body = Buffer.alloc(0), answer, isStream, ...request } = handled;
    const { before, after, sent, hasWaited, repliedAt } = request;
    const { background } = this.#jobs;
    const changes = before === after ? [] : this.#bed.stores.changesBetween(before, after);
    const tables = changes.map(({ table }) => plainName(table));
    // The application may have waited for a request to its own address. That address has the port
    // of the recording, so a replay must replace it with the instance's.
    const message = { head, body, ...(hasWaited && { replacedPort: port }) };
    const route = this.#routes.routeOf(message, changes);
    const visit = this.#visits.add(message, answer);
    const unfit = whyUnfit(handled);
    const { hasWritten, unseen } = this.#writesOf(handled, tables);
    const why = this.#list.whySkipped(route, head) ?? unfit ?? unseen;
    for (const write of lastingWrites(sent)) this.#writes.push(write);
    this.#hasSeenJob ||= sent.some((query) => isOfJob(query, repliedAt));
    this.#counts.requests += 1;
    this.#statuses.add(answer?.status);
    if (hasWritten && !(hasWaited && unfit)) {
      this.#counts.writing += 1;
      if (this.#bed.options.record) this.#terminal.say(`  ${route} changed data`);
    }
    // An unsafe method is kept even without a write, since it may write after its turn, or on other
    // data.
    if (isSafeMethod(head.method) && !hasWritten && !isStream) return;
    if (why !== undefined) {
      this.#list.leaveOut(route, why, hasWritten && [words.IS_TOO_LARGE, unseen].includes(why));
      return;
    }
    const own = hasWaited
      ? []
      : withoutBackground(sent, background).filter((query) => !isOfJob(query, repliedAt));
    const { status, location } = answer as HttpAnswer;
    const redirect = location === undefined ? undefined : this.#routes.patternOf(location);
    this.#list.add({
      ...request,
      route,
      message,
      visit,
      status,
      redirect,
      tables,
      kind: [route, status, ...tables, ...distinctShapesOf(own)].join(),
      queries: digestOfWrites(own),
      ids: idsOf(head.url, changes),
    });
  }

  /** @returns how the client has failed, if it has */
  async #runClient(port: number, signal: AbortSignal): Promise<string | undefined> {
    const { client } = this.#bed.options;
    const address = { host: this.#host, port };
    if (client === undefined) return void (await this.#terminal.awaitUser(urlOf(address), signal));
    const { end, output } = await runClient(this.#bed, client, address, signal);
    if (end === 0) return undefined;
    const lines = stripVTControlCharacters(output)
      .split(/[\r\n]+/)
      .filter((line) => line.trim());
    if (lines.length > 0) this.#terminal.say('Your client has failed. Its last lines were:');
    for (const line of lines.slice(-LINES_OF_FAILED_CLIENT))
      this.#terminal.say(`  ${line.slice(0, 200)}`);
    return typeof end === 'number' ? `exit code ${end}` : end;
  }

  async #watchClient(saved: SavedData, onClientEnd: OnClientEnd | undefined) {
    const bed = this.#bed;
    const stop = new AbortController();
    const signal = AbortSignal.any([bed.signal, stop.signal]);
    await using proxy: RecordingProxy = await RecordingProxy.open({
      bed,
      saved,
      jobs: this.#jobs,
      instancePort: portOf(bed.shell),
      onHandled: (handled) => this.#keepOrLeaveOut(handled, proxy.port),
      onUnread: (head) => this.#noteUnread(head),
      onError: (error) => stop.abort(error),
    }).catch((cause: unknown) => {
      throw new UsageError(
        `the test cannot open the port for its recording (${messageOf(cause)})`,
        {
          hint: 'Stop the program that uses the port of --record-port, or choose another.',
          cause,
        },
      );
    });
    const failure = await this.#runClient(proxy.port, signal);
    onClientEnd?.(new Set(this.#list.requests.map(({ route }) => route)).size);
    // The last request may have left work behind.
    await pause(bed.invariants.settle, signal);
    const end = await proxy.finish();
    signal.throwIfAborted();
    return { failure, end, strays: withoutBackground(proxy.strays, this.#jobs.background) };
  }

  async record(saved: SavedData, onClientEnd: OnClientEnd | undefined): Promise<Recording> {
    const bed = this.#bed;
    const life = bed.lifeOf(VICTIM);
    const { failure, end, strays } = await this.#watchClient(saved, onClientEnd);
    if (bed.lifeOf(VICTIM) > life) this.#terminal.say(words.INSTANCE_ENDED);
    const { requests, leftOut, unusedPatterns } = this.#list;
    if (this.#counts.requests === 0) {
      throw words.noRequestError(bed.options, failure, this.#hasOtherProtocol);
    }
    if (this.#mayNeedOtherHost(failure !== undefined)) {
      this.#terminal.say(words.TRIES_LOOPBACK_IP);
      await bed.stores.restore(saved);
      return await new Recorder(bed, this.#terminal, this.#jobs, LOOPBACK_IP).record(
        saved,
        onClientEnd,
      );
    }
    if (failure !== undefined) bed.warn(words.clientFailed(failure));
    if (this.#hasOtherProtocol) bed.warn(words.OTHER_PROTOCOL);
    for (const pattern of unusedPatterns)
      bed.warn(`No recorded request matches the route "${pattern}".`);
    const hasIdleQueries = strays.length + this.#jobs.background.background.length > 0;
    return {
      requests,
      leftOut,
      strays,
      writes: this.#writes,
      background: this.#jobs.background,
      hasOtherActivity: hasIdleQueries || this.#hasSeenJob || bed.workers.length > 0,
      end,
      counts: this.#counts,
      generators: await bed.stores.generators(),
    };
  }
}

/**
 * Call it when all instances are ready.
 * @throws UsageError if the data cannot be saved, the client sends nothing, or the recording
 * exceeds a limit
 */
export const recordClient = async (
  bed: DataBed,
  jobs: JobFollower,
  terminal: RecordingTerminal,
  onClientEnd?: OnClientEnd,
): Promise<Recording> => {
  const saved = await bed.stores.save().catch(asStoreError);
  if (saved instanceof StoreError) throw words.noRestoreError(saved);
  return new Recorder(bed, terminal, jobs, hostForClient(bed)).record(saved, onClientEnd);
};
