/**
 * Finds the *queues* of an application with workers: the keys and tables in which a job waits, or
 * is kept until it is done. For example, a worker sends `BLMOVE jobs processing`, and
 * `LREM processing` after its work. Both keys are queues then. After a worker has died, they show
 * whether the servers still have its job.
 */

import { withoutBackground } from '../../../history/background.ts';
import { lastingWrites } from '../../../history/call-effects.ts';
import { isSqlWork, isWork, locksIn } from '../../../history/call-requests.ts';
import type { Exchange } from '../../../history/traffic.ts';
import type { CallProfile } from '../../../model/data.ts';
import type { Nanos } from '../../../model/time.ts';
import { keyFamilyOf } from '../../../model/trap.ts';
import { namesIn } from './data-access.ts';

/** The commands that look into a collection for entries, take one out, or may do so. */
const TAKES_ENTRY =
  /^(?:B?[LRZ]POP|B?LMOVE|SPOP|[LSZ]REM|HDEL|XACK|XDEL|LTRIM|LRANGE|ZRANGE|script |function )/;

export interface QueueEvidence {
  /** Everything that the instances have sent since they started, and the workers' share of it. */
  readonly sent: readonly Exchange[];
  readonly isByWorker: (request: Exchange) => boolean;
  /** When the application got its first request. */
  readonly busySince: Nanos;
}

/** With these, a worker that has no job yet registers itself, or notes that it is alive. */
const REGISTERS = /^(?:[SZ]ADD|HM?SET|PUBLISH)/;

const keyQueuesIn = ({ sent, isByWorker, busySince }: QueueEvidence): string[] => {
  const commands = sent.filter((request) => isByWorker(request) && !isSqlWork(request));
  const registries = commands
    .filter(({ at, shape }) => at < busySince && REGISTERS.test(shape))
    .flatMap(namesIn);
  const lockKeys = [
    ...commands.filter(({ shape }) => /^SET ?NX/.test(shape)).flatMap(namesIn),
    ...locksIn(commands).flatMap(({ key, lease }) =>
      key && lease ? keyFamilyOf({ keys: [key] }) : [],
    ),
  ];
  return commands
    .filter(({ shape }) => TAKES_ENTRY.test(shape))
    .flatMap(namesIn)
    .filter((name) => !lockKeys.includes(name) && !registries.includes(name));
};

/** The tables that a call writes, and that instances query without any call, as at their start. */
const tableQueuesIn = ({ sent, isByWorker, busySince }: QueueEvidence, profile: CallProfile) => {
  const work = sent.filter(isWork);
  const ofCalls = withoutBackground(work, profile).filter(({ at }) => at >= busySince);
  const written = lastingWrites(ofCalls).filter(isSqlWork).flatMap(namesIn);
  const isOfCall = new Set(ofCalls);
  return work
    .filter((query) => !isOfCall.has(query) && (isByWorker(query) || query.at >= busySince))
    .filter(isSqlWork)
    .flatMap(namesIn)
    .filter((table) => written.includes(table));
};

/** Adds the queues to a profile, and marks the commands with which a worker manages them. */
export const withQueues = (profile: CallProfile, evidence: QueueEvidence): CallProfile => {
  const keys = keyQueuesIn(evidence);
  const requests = profile.requests.map((place, index) => {
    // An EXEC names no key, so the last command of its transaction stands for it.
    const { touches = [] } = (place.role === 'commit' && profile.requests[index - 1]) || place;
    const isQueue = place.worker !== undefined && touches.some((name) => keys.includes(name));
    return isQueue ? { ...place, isQueue } : place;
  });
  const queues = [...new Set([...keys, ...tableQueuesIn(evidence, profile)])];
  return { ...profile, requests, queues };
};
