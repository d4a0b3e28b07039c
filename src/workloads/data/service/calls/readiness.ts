/**
 * Observes whether an instance of the user's service has really started. An open port does not show
 * that: gunicorn opens its port first and loads the application afterwards, and many applications
 * run migrations or fill caches while they already listen. A query of that start must not be taken
 * for a part of a call.
 */

import { connect } from 'node:net';
import { doneAt } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { pause } from '../../../../model/deadline.ts';
import { firstOfEach } from '../../../../model/grouped.ts';
import { startLimitOf } from '../../../../model/service.ts';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { OWN_PORT_HINT, wrongPortInWords } from '../../../../testbed/drivers/slow-start.ts';
import type { DataBed } from './data-bed.ts';

/** An instance is idle if it has used almost no processor time for this long. */
const IDLE_TIME: Millis = 300;
/** The shares of one processor below which an instance is idle, and from which it is loading. */
const IDLE_SHARE = 0.1;
const LOADING_SHARE = 0.3;
const MIGRATION = /^(?:CREATE|ALTER|DROP)\b/;
/** The traffic of a start has ended when no new kind of query has come for this long. */
const QUIET_AFTER_START: Millis = 200;
/** A worker's start is over when no new kind of query has come for this long, and it is idle. */
const QUIET_AFTER_WORKER_START: Millis = 300;
/**
 * After this long without a new kind of query, two more kinds of worker count as started: one that
 * polls so fast that it is never idle, and an idle one that has not asked for a job, since it may
 * never talk to a server.
 */
const LONGEST_PAUSE_IN_START: Millis = 2_000;
/** Listing the sockets of the machine takes too long for every knock. */
const PORT_LOOK_INTERVAL: Millis = 2_000;
const HANG_UP_LIMIT: Millis = 1_000;
/** An instance that computes for longer than this after it has begun to answer is just busy. */
const LONGEST_LOADING: Millis = 60_000;

/**
 * Connects, and ends the connection without a byte. The kernel accepts connections for a process
 * that is still loading, but only a running server notices the end and hangs up too.
 */
const knock = (host: string, port: number): Promise<'closed' | 'open' | 'served'> =>
  new Promise((resolve) => {
    const socket = connect({ host, port, timeout: HANG_UP_LIMIT });
    let isOpen = false;
    socket.once('connect', () => {
      isOpen = true;
      socket.resume().end();
    });
    socket.once('timeout', () => {
      resolve(isOpen ? 'open' : 'closed');
      socket.destroy();
    });
    // An error on an open connection is a reset, which is also a way in which a server hangs up.
    socket.on('error', () => {}).once('close', () => resolve(isOpen ? 'served' : 'closed'));
  });

/** The share of one processor that the instance uses during the next `period`. */
const processorShareOf = async (
  { testbed: { contenders }, signal }: DataBed,
  instance: string,
  period: Millis,
): Promise<number> => {
  const before = contenders.cpu(instance);
  await pause(period, signal);
  return (contenders.cpu(instance) - before) / period;
};

/** Whether the instance uses almost no processor during `period`, and is not waiting for one. */
export const isIdle = async (
  bed: DataBed,
  instance: string,
  period = IDLE_TIME,
): Promise<boolean> =>
  (await processorShareOf(bed, instance, period)) < IDLE_SHARE &&
  !bed.testbed.contenders.isRunnable(instance);

export const areIdle = async (
  bed: DataBed,
  instances: readonly string[],
  period: Millis,
): Promise<boolean> =>
  (await Promise.all(instances.map((instance) => isIdle(bed, instance, period)))).every(Boolean);

/**
 * Knocks at the ports of the instances. Each knock costs the application a connection, and often a
 * thread, so an instance gets another only if something may have ended it since the last.
 */
export class ServingCheck {
  readonly #bed: DataBed;
  /** The address at which each instance has answered its last knock. */
  readonly #hosts = new Map<string, string>();
  /** For each instance that is not in doubt, its `upsetsOf` when it was last seen serving. */
  readonly #upsetsWhenServing = new Map<string, number>();

  constructor(bed: DataBed) {
    this.#bed = bed;
  }

  /** @param port 0 if the instance has none */
  async isServing(instance: string, port: number): Promise<boolean> {
    if (!port) return isIdle(this.#bed, instance);
    const knownHost = this.#hosts.get(instance);
    const hosts = knownHost ? [knownHost] : ['127.0.0.1', '::1'];
    const answers = await Promise.all(hosts.map((host) => knock(host, port)));
    const servingHost = hosts[answers.indexOf('served')];
    if (servingHost) {
      this.#hosts.set(instance, servingHost);
      return true;
    }
    this.#hosts.delete(instance);
    // A few servers keep a connection open after its client has ended it.
    return answers.includes('open') && isIdle(this.#bed, instance);
  }

  async isStillServing(instance: string, port: number): Promise<boolean> {
    const upsets = this.#bed.upsetsOf(instance);
    if (this.#upsetsWhenServing.get(instance) === upsets) return true;
    const isServing = await this.isServing(instance, port);
    if (isServing) this.#upsetsWhenServing.set(instance, upsets);
    return isServing;
  }

  /** Call it when these instances have handled a request, which may have crashed them. */
  doubt(...instances: readonly string[]): void {
    for (const instance of instances) this.#upsetsWhenServing.delete(instance);
  }
}

/**
 * Tells the user of an instance that has come to rest on another port. The wait goes on, since that
 * may be the port of its metrics, and its own may follow.
 */
export class WrongPortWatch {
  readonly #bed: DataBed;
  #isOver: boolean;
  #lookedAt: Nanos;

  constructor(bed: DataBed) {
    this.#bed = bed;
    this.#isOver = bed.hasWorkedBefore;
    this.#lookedAt = bed.now;
  }

  /** Call it while the instance does not serve on its port. */
  async look(instance: string, port: number): Promise<void> {
    const bed = this.#bed;
    if (this.#isOver || bed.since(this.#lookedAt) < PORT_LOOK_INTERVAL) return;
    this.#lookedAt = bed.now;
    const observe = () => wrongPortInWords(bed.testbed.contenders.groups.get(instance), port);
    const wrongPort = observe() && (await isIdle(bed, instance)) && observe();
    if (!wrongPort) return;
    this.#isOver = true;
    bed.say(
      `${bed.nameOf(instance)} ${wrongPort}, but the test is waiting for it on port ${port}. ${OWN_PORT_HINT}`,
    );
  }
}

export const changesSchema = ({ shape }: Exchange): boolean => MIGRATION.test(shape);

const firstOfEachShape = (sent: readonly Exchange[]): Exchange[] =>
  firstOfEach(sent, ({ shape }) => shape);

/**
 * Resolves when the instance only repeats queries that it has sent before, such as polls. A
 * statement that changes the schema is always new.
 */
export const endOfStart = async (bed: DataBed, instance: string, limit: Millis): Promise<void> => {
  await bed.until(() => {
    const sent = bed.sentBy(instance, 0);
    const firsts = new Set(firstOfEachShape(sent));
    const lastNew = sent.findLast((query) => changesSchema(query) || firsts.has(query));
    if (!lastNew) return true;
    const isMigrating = changesSchema(lastNew) && !lastNew.reply;
    return !isMigrating && bed.since(doneAt(lastNew)) > QUIET_AFTER_START;
  }, limit);
};

/**
 * Returns a function to poll, which tells whether the latest start of a worker is over. A worker
 * has no port, so the evidence is its processor time and its queries. The test must not go on too
 * early: many workers requeue unfinished jobs when they start, and would do that to a later trial's
 * job.
 */
export const endOfWorkerStart = (bed: DataBed, instance: string): (() => Promise<boolean>) => {
  let busyAt = bed.now;
  return async () => {
    const isResting = await isIdle(bed, instance);
    if (!isResting) busyAt = bed.now;
    const sent = bed.sentBy(instance, bed.endOfLastLife(instance));
    const lastNew = firstOfEachShape(sent).at(-1);
    if (!lastNew) return bed.since(busyAt) > LONGEST_PAUSE_IN_START;
    const calmFor = bed.since(doneAt(lastNew));
    const repeatedQueries = sent.filter(({ line }) => line > lastNew.line).length;
    const asksForJobs = sent.at(-1)?.listens === true || repeatedQueries > 1;
    if (isResting)
      return calmFor > (asksForJobs ? QUIET_AFTER_WORKER_START : LONGEST_PAUSE_IN_START);
    return asksForJobs && calmFor > LONGEST_PAUSE_IN_START;
  };
};

/**
 * Some servers answer every request with an error until they have loaded the application. Call this
 * if an instance does not behave as it should, to wait for as long as it is computing.
 * @returns whether it was computing
 */
const endOfLoading = async (bed: DataBed, instance: string, limit: Millis): Promise<boolean> => {
  const isCalm = async (): Promise<boolean> =>
    (await processorShareOf(bed, instance, IDLE_TIME)) < LOADING_SHARE;
  if (await isCalm()) return false;
  using _ = bed.showStart(instance);
  await bed.until(isCalm, limit);
  await endOfStart(bed, instance, limit);
  return true;
};

/** @returns whether any instance was still loading */
export const endOfLoadingAll = async (bed: DataBed): Promise<boolean> => {
  const limit = Math.min(startLimitOf(bed.options), LONGEST_LOADING);
  return (
    await Promise.all(bed.instances.map((instance) => endOfLoading(bed, instance, limit)))
  ).includes(true);
};
