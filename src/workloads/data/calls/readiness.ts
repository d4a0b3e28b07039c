/**
 * Observes whether an instance of the user's service has really started. An open port does not show
 * that: gunicorn opens its port first and loads the application afterwards, and many applications
 * run migrations or fill caches while they already listen. A request of that start must not be
 * taken for a part of a call.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { doneAt } from '../../../history/call-effects.ts';
import { abortedAfter, pause } from '../../../model/deadline.ts';
import { startLimitOf } from '../../../model/service.ts';
import type { Millis } from '../../../model/time.ts';
import type { DataBed } from './data-bed.ts';

/** An instance is idle if it has used almost no processor time for this long. */
const IDLE_TIME: Millis = 300;
/** The shares of one processor below which an instance is idle, and from which it is loading. */
const IDLE_SHARE = 0.1;
const LOADING_SHARE = 0.3;
const MIGRATION = /^(?:CREATE|ALTER|DROP)\b/;
/** The traffic of a start has ended when no new kind of request has come for this long. */
const END_OF_START: Millis = 200;
const HANG_UP_LIMIT: Millis = 1_000;
/** An instance that computes for longer than this after it has begun to answer is just busy. */
const LONGEST_LOADING: Millis = 60_000;

/**
 * Connects, and ends the connection without a byte. The kernel accepts connections for a process
 * that is still loading, but only a running server notices the end and hangs up too.
 */
const knock = async (host: string, port: number): Promise<'closed' | 'open' | 'served'> => {
  const socket = connect({ host, port });
  const signal = abortedAfter(HANG_UP_LIMIT);
  let isOpen = false;
  try {
    await once(socket, 'connect', { signal });
    isOpen = true;
    await once(socket.resume().end(), 'close', { signal });
    return 'served';
  } catch {
    // A reset is a server's way to hang up too.
    if (!isOpen) return 'closed';
    return signal.aborted ? 'open' : 'served';
  } finally {
    socket.destroy();
  }
};

/** Measures how much of one processor the instance uses during the next moment, from 0. */
const processorShareOf = async (
  { testbed: { contenders }, signal }: DataBed,
  instance: string,
  moment: Millis,
): Promise<number> => {
  const before = contenders.cpu(instance);
  await pause(moment, signal);
  return (contenders.cpu(instance) - before) / moment;
};

/** Whether the instance uses almost no processor during the next moment, and waits for none. */
export const isIdle = async (
  bed: DataBed,
  instance: string,
  moment = IDLE_TIME,
): Promise<boolean> =>
  (await processorShareOf(bed, instance, moment)) < IDLE_SHARE &&
  !bed.testbed.contenders.isRunnable(instance);

/** @param port 0 if the instance has none */
export const isServing = async (bed: DataBed, instance: string, port: number): Promise<boolean> => {
  if (!port) return isIdle(bed, instance);
  const answers = await Promise.all(['127.0.0.1', '::1'].map((host) => knock(host, port)));
  // A few servers keep a connection open after its client has ended it.
  return answers.includes('served') || (answers.includes('open') && isIdle(bed, instance));
};

/**
 * Resolves when the instance only repeats requests that it has sent before, such as polls. A
 * statement that changes the schema is always new.
 */
export const endOfStart = async (bed: DataBed, instance: string, limit: Millis): Promise<void> => {
  await bed.until(() => {
    const seen = new Set<string>();
    const lastNew = bed
      .sentBy(instance, 0)
      .filter(({ shape }) => MIGRATION.test(shape) || (!seen.has(shape) && seen.add(shape)))
      .at(-1);
    if (!lastNew) return true;
    const isMigrating = MIGRATION.test(lastNew.shape) && !lastNew.reply;
    return !isMigrating && bed.since(doneAt(lastNew)) > END_OF_START;
  }, limit);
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
  return (await Promise.all(bed.instances.map((copy) => endOfLoading(bed, copy, limit)))).includes(
    true,
  );
};
