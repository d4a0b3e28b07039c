/**
 * Follows the job of a request after a fault has hit its worker. The client has its reply and does
 * not retry, so only the queue can have that job done again. Some queues need a minute for that,
 * and others have already forgotten the job. The stored data tells which of the two to expect.
 *
 * For example, BRPOP leaves nothing on the server, so there is nothing to wait for. BLMOVE leaves
 * the job in a second list, and the test waits until a worker has removed it from there.
 */

import { doneAt, lastingWrites } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { duration, list } from '../../../../model/phrases.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { JobFate } from '../../../../model/stored/data-lines.ts';
import { type Millis, type Nanos, nanosToMillis } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import type { StoredParts } from '../../../../testbed/stores.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { usualWritesOf } from '../../service/calls/job-progress.ts';

/** Each look reads all stored data. */
const LOOK_INTERVAL: Millis = 250;
const MOST_QUEUES_NAMED = 3;

/** The job is still stored after the wait, and the user has not said how long it may take. */
export class UnfinishedJobError extends Error {
  readonly job: JobFate;

  constructor(storedIn: readonly string[], waited: Millis) {
    super(
      `the job was not done again within ${duration(waited)}, and may still be stored in ${list(storedIn)}. State with --job-deadline how long that may take`,
    );
    this.job = { storedIn };
  }
}

/**
 * Where the job may still be stored: in the queues whose content differs from that before the
 * request. A key that was there before, and that no usual call names, is taken for the workers'
 * own, such as a list of their heartbeats. A server that the test cannot read, such as RabbitMQ,
 * may have the job too.
 */
export const tracesOfJob = (
  before: StoredParts,
  now: StoredParts,
  { queues = [], requests: places }: Pick<CallProfile, 'queues' | 'requests'>,
): string[] => {
  const usualNames = places.flatMap(({ touches = [], isFirstOnly }) =>
    isFirstOnly ? [] : touches,
  );
  const changed = [...now.checksums].flatMap(([part, checksum]) => {
    const name = queues.includes(part) ? part : keyFamilyOf({ keys: [part] });
    const earlier = before.checksums.get(part);
    return earlier !== checksum && (earlier === undefined || usualNames.includes(name)) ? name : [];
  });
  return [
    ...queues.filter((name) => changed.includes(name)),
    ...now.unreadServers.map((server) => `the server "${server}"`),
  ];
};

/**
 * The write with which a worker acknowledges its job: its last one to a queue, or else its last one
 * of all. Undefined if that write has not taken effect as often as in a usual job.
 * @param unanswered a query whose reply the test has dropped after the server had carried it out
 */
export const acknowledgementIn = (
  sent: readonly Exchange[],
  { requests: places, queues = [] }: CallProfile,
  worker: string,
  unanswered?: Exchange,
): Exchange | undefined => {
  const writes = usualWritesOf(places, worker);
  const usualAcknowledgement =
    writes.findLast(({ touches = [] }) => touches.some((name) => queues.includes(name))) ??
    writes.at(-1);
  const isAlike = ({ node, shape }: Pick<Exchange, 'node' | 'shape'>): boolean =>
    node === usualAcknowledgement?.node && shape === usualAcknowledgement.shape;
  return lastingWrites(sent, unanswered).filter(isAlike)[writes.filter(isAlike).length - 1];
};

export interface WatchedJob {
  /** The call that has enqueued the job, and its profile. */
  readonly call: AppCall;
  readonly profile: CallProfile;
  readonly worker: string;
  /** What was stored before that call. */
  readonly before: StoredParts;
  /** When the worker's query was held back. */
  readonly heldAt: Nanos;
  readonly unanswered: Exchange | undefined;
}

/** Resolves when the job is done, when the servers have no trace of it, or after `limit`. */
export const watchJob = async (bed: DataBed, job: WatchedJob, limit: Millis): Promise<JobFate> => {
  const { call, profile, worker, before, heldAt, unanswered } = job;
  let fate: JobFate = {};
  const isDecided = async (): Promise<boolean> => {
    // The data is read first, so a job that ends meanwhile is not taken for a lost one.
    const traces = tracesOfJob(before, await bed.stores.parts(), profile);
    const sent = call.queries().filter(({ by }) => bed.workerOf(by) === worker);
    const acknowledgement = acknowledgementIn(sent, profile, worker, unanswered);
    if (!acknowledgement) {
      fate = traces.length > 0 ? { storedIn: traces.slice(0, MOST_QUEUES_NAMED) } : {};
      return traces.length === 0;
    }
    // The time is negative if the worker acknowledges a job before doing it, and so did before it
    // was held back.
    const doneAfter = Math.ceil(nanosToMillis(doneAt(acknowledgement) - heldAt));
    fate = doneAfter >= 0 ? { doneAfter } : {};
    return true;
  };
  await bed.until(isDecided, limit, LOOK_INTERVAL);
  return fate;
};
