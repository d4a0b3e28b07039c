/**
 * Finds the *queues* of an application with workers: the keys and tables in which a job waits, or
 * is kept until it is done. For example, a worker sends `BLMOVE jobs processing`, and
 * `LREM processing` after its work. Both keys are queues then. After a worker has died, they show
 * whether the servers still have its job.
 */

import { withoutBackground } from '../../../../history/background.ts';
import { lastingWrites, mayWrite, transactionOf } from '../../../../history/call-effects.ts';
import { isWork, usesRows } from '../../../../history/call-queries.ts';
import { locksIn } from '../../../../history/lock-uses.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Nanos } from '../../../../model/time.ts';
import { keyFamilyOf } from '../../../../model/trap.ts';
import { namesIn } from '../../service/rows/data-access.ts';

/** The commands that look into a collection for entries, take one out, or may do so. */
const TAKES_ENTRY =
  /^(?:B?[LRZ]POP|B?LMOVE|SPOP|[LSZ]REM|HDEL|XACK|XDEL|LTRIM|LRANGE|ZRANGE|script$|function$)/;

export interface QueueEvidence {
  /** Everything that the instances have sent since they started. */
  readonly sent: readonly Exchange[];
  readonly isByWorker: (query: Exchange) => boolean;
  /** When the application got its first request. */
  readonly busySince: Nanos;
}

/** With these, a worker that has no job yet registers itself, or notes that it is alive. */
const REGISTERS = /^(?:[SZ]ADD|HM?SET|PUBLISH)/;

/** The keys from which workers take entries, except their locks and their lists of workers. */
const keyQueuesIn = ({ sent, isByWorker, busySince }: QueueEvidence): string[] => {
  const commands = sent.filter((query) => isByWorker(query) && !usesRows(query));
  const registries = commands
    .filter(({ at, traits }) => at < busySince && REGISTERS.test(traits.verb))
    .flatMap(namesIn);
  const lockKeys = [
    ...commands.filter(({ traits }) => traits.takesLock).flatMap(namesIn),
    ...locksIn(commands).flatMap(({ key, lease }) =>
      key && lease ? keyFamilyOf({ keys: [key] }) : [],
    ),
  ];
  return commands
    .filter(({ traits }) => TAKES_ENTRY.test(traits.verb))
    .flatMap(namesIn)
    .filter((name) => !lockKeys.includes(name) && !registries.includes(name));
};

/** The tables that a call writes, and that instances query without any call, as at their start. */
const tableQueuesIn = ({ sent, isByWorker, busySince }: QueueEvidence, profile: CallProfile) => {
  const work = sent.filter(isWork);
  const ofCalls = withoutBackground(work, profile).filter(({ at }) => at >= busySince);
  const written = lastingWrites(ofCalls).filter(usesRows).flatMap(namesIn);
  const callQueries = new Set(ofCalls);
  return work
    .filter((query) => !callQueries.has(query) && (isByWorker(query) || query.at >= busySince))
    .filter(usesRows)
    .flatMap(namesIn)
    .filter((table) => written.includes(table));
};

/** The writes that take effect together with this query, because they share its transaction. */
const writesWith = (query: Exchange, sent: readonly Exchange[]): Exchange[] => {
  const transaction = transactionOf(query, sent);
  return (transaction.some(({ commits }) => commits) ? transaction : [query]).filter(mayWrite);
};

/**
 * Adds the queues to a profile, and marks the places at which a worker only manages a queue. If the
 * workers write only the tables that they poll, those tables must hold the application's own data
 * too, so no SQL statement is marked.
 */
export const withQueues = (profile: CallProfile, evidence: QueueEvidence): CallProfile => {
  const keys = keyQueuesIn(evidence);
  const queues = [...new Set([...keys, ...tableQueuesIn(evidence, profile)])];
  const ofWorkers = evidence.sent.filter(evidence.isByWorker);
  const ofJobs = withoutBackground(ofWorkers.filter(isWork), profile);
  const isAboutQueue = (query: Exchange): boolean =>
    namesIn(query).some((name) => queues.includes(name));
  const writesOtherTables = lastingWrites(ofJobs).some(
    (write) => write.at >= evidence.busySince && usesRows(write) && !isAboutQueue(write),
  );
  // The `shape` of a commit's place is that of a statement in its transaction.
  const managesQueue = ({ worker, shape, touches }: CallQuery): boolean => {
    const query = ofJobs.findLast(
      (candidate) =>
        candidate.shape === shape && (!touches || namesIn(candidate).join() === touches.join()),
    );
    if (!worker || !query || !isAboutQueue(query)) return false;
    return (
      !usesRows(query) || (writesOtherTables && writesWith(query, ofWorkers).every(isAboutQueue))
    );
  };
  const places = profile.requests.map((place) =>
    managesQueue(place) ? { ...place, isQueue: true as const } : place,
  );
  return { ...profile, requests: places, queues };
};
