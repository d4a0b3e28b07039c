/**
 * Observes whether an instance of the user's service has really started. An open port does not show
 * that: gunicorn opens its port first and loads the application afterwards, and many applications
 * run migrations or fill caches while they already listen. A request of that start must not be
 * taken for a part of a call.
 */

import { once } from 'node:events';
import { connect } from 'node:net';
import { abortedAfter, pause } from '../../../model/deadline.ts';
import type { Millis } from '../../../model/time.ts';
import type { DataBed } from './data-bed.ts';

/** An instance is idle if it has used almost no processor time for this long. */
const IDLE_TIME: Millis = 300;
/** The traffic of a start has ended when no new kind of request has come for this long. */
const END_OF_START: Millis = 200;
const HANG_UP_LIMIT: Millis = 1_000;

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

/** Whether the instance uses almost no processor during the next moment, and waits for none. */
export const isIdle = async (
  { testbed: { contenders }, signal }: DataBed,
  instance: string,
  moment = IDLE_TIME,
): Promise<boolean> => {
  const before = contenders.cpu(instance);
  await pause(moment, signal);
  return contenders.cpu(instance) - before < moment / 10 && !contenders.isRunnable(instance);
};

/** @param port 0 if the instance has none */
export const isServing = async (bed: DataBed, instance: string, port: number): Promise<boolean> => {
  if (!port) return isIdle(bed, instance);
  const answers = await Promise.all(['127.0.0.1', '::1'].map((host) => knock(host, port)));
  // A few servers keep a connection open after its client has ended it.
  return answers.includes('served') || (answers.includes('open') && isIdle(bed, instance));
};

/** Resolves when the instance only repeats requests that it has sent before, such as polls. */
export const endOfStart = async (bed: DataBed, instance: string, limit: Millis): Promise<void> => {
  await bed.until(() => {
    const seen = new Set<string>();
    const lastNew = bed
      .requestsOf([instance], 0)
      .filter(({ shape }) => !seen.has(shape) && seen.add(shape))
      .at(-1);
    return lastNew === undefined || bed.since(lastNew.reply?.at ?? lastNew.at) > END_OF_START;
  }, limit);
};
