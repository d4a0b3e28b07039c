/**
 * Opens the witness that the preflight has chosen, connects it to the history, and polls it. The
 * judge needs an `enter` and an `exit` for each hold, and an unmodified application does not write
 * those itself.
 */

import type { FailWork } from '../../../faults/fault.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { EventOf, HistoryEvent } from '../../../model/event.ts';
import { type ServiceOptions, type ServiceTraits, witnessOf } from '../../../model/service.ts';
import { every } from '../../../model/ticks.ts';
import { type Millis, nanosToMillis } from '../../../model/time.ts';
import { RECORDING_LAG } from '../../../model/tolerances.ts';
import type { LiveHistory } from '../../../testbed/live-history.ts';
import type { WorkAddresses } from '../../../testbed/work-address/work-addresses.ts';
import { LogWitness } from './log-witness.ts';
import { QueryWitness } from './query-witness.ts';
import { LATE_END, ServiceHolds } from './service-holds.ts';
import { recogniseLog } from './service-log.ts';
import { WorkWitness } from './work-witness.ts';

const POLL_INTERVAL: Millis = 5;

export interface WitnessOptions {
  readonly service: ServiceTraits;
  readonly options: ServiceOptions;
  readonly history: LiveHistory;
  readonly instances: readonly string[];
  readonly addresses: WorkAddresses;
  /** The folder that has the output of the instances. */
  readonly logs: string;
  /** How many servers must grant a key. */
  readonly quorum: number;
}

export interface ServiceWitness extends Disposable {
  readonly holds: ServiceHolds;
  /** Brings the history up to date. */
  look(): void;
  /** Records that the leaders who log nothing during their terms are still leading. */
  confirmLeaders(): void;
  /**
   * Marks the hold as the one under test. If it is a call to the work address, that is not answered
   * until `finish`.
   */
  keep(enter: EventOf<'enter'>): void;
  /** Answers the call of a kept hold, which ends it. */
  finish(enter: EventOf<'enter'>): void;
  /** Answers this hold's call to the work address only after the given time. */
  prolong(enter: Pick<HistoryEvent, 'writer'>, time: Millis): void;
  readonly failWork: FailWork;
  /** Whether the instance's log has yet to say that it follows a leader. */
  isUnannounced(instance: string): boolean;
}

export const openWitness = async ({
  service,
  options,
  history,
  instances,
  addresses,
  logs,
  quorum,
}: WitnessOptions): Promise<ServiceWitness> => {
  // `log` is set only if the log is the witness.
  const { log, locks } = service;
  const { watch, clock } = history;
  const witnessKind = witnessOf(service);
  const reading = log && (await recogniseLog(log.sample, options));
  if (log && !reading) {
    throw new InfrastructureError(
      'the lines that the service logged in its first run cannot be read any more',
    );
  }
  const holds = new ServiceHolds(history.workLog);
  const logWitness =
    log && reading && new LogWitness({ instances, logs, log, reading, locks, holds, clock });
  const queryWitness =
    witnessKind === 'requests' && locks ? new QueryWitness(locks, quorum, holds) : undefined;
  const workWitness =
    witnessKind === 'work'
      ? new WorkWitness({ addresses, options, holds, clock, onChange: () => watch.look() })
      : undefined;
  const stopListening = watch.onEvent((event) => {
    if (event.type === 'death') holds.died(event.contender);
    if (event.type === 'request') logWitness?.seeQuery(event);
    // `rerun`: the instance's command has ended, and is started again.
    if (event.type === 'rerun') logWitness?.ended(event.writer);
    // The work address reports each change at once, so it is not polled. Only an overlap needs a
    // later look. The end of a hold is seen at most `LATE_END` late, so two holds that are both
    // still open after that time really overlap.
    if (event.type === 'enter' && workWitness) {
      setTimeout(look, nanosToMillis(LATE_END) + POLL_INTERVAL).unref();
    }
    queryWitness?.see(event);
  });
  let isOpen = true;
  // A silent leader logs when it begins and ceases to lead, and nothing in between.
  const hasSilentLeader = log?.leader === 'silent';
  // If the end of every hold is seen, then an open hold proves that its holder is still inside.
  const seesEveryEnd = workWitness !== undefined || hasSilentLeader;
  const look = (): void => {
    if (!isOpen) return;
    const lookedAt = clock.now();
    logWitness?.poll();
    watch.look();
    // Node.js runs timers before it reads sockets, so a caller's hang-up may still be unread here.
    // `setImmediate` lets it be read before an overlap is confirmed.
    if (seesEveryEnd) setImmediate(() => isOpen && holds.confirmOverlaps(lookedAt));
  };
  const confirmLeaders = (): void => {
    look();
    if (!hasSilentLeader) return;
    // The leader has not logged an end. A line is read at most `RECORDING_LAG` late, so the leader
    // was still inside that long ago.
    for (const hold of holds.all) {
      holds.confirm(hold, Math.max(hold.since, clock.now() - RECORDING_LAG));
    }
  };
  const needsPolling = !workWitness || logWitness !== undefined;
  const timer = needsPolling ? every(POLL_INTERVAL, look) : undefined;
  return {
    holds,
    look,
    confirmLeaders,
    keep({ writer, key }) {
      history.workLog.note({ who: writer, key }, 'kept', clock.now());
      const hold = holds.named(writer);
      if (hold) workWitness?.keep(hold);
    },
    finish({ writer, op }) {
      const hold = holds.named(writer);
      // The name `writer` may by now belong to a later hold. `op` is the id of this very hold.
      if (hold && history.workLog.inside.has(op)) workWitness?.finish(hold);
    },
    prolong({ writer }, time) {
      const hold = holds.named(writer);
      if (hold) workWitness?.prolong(hold, time);
    },
    failWork: (instance, how) => workWitness?.fail(instance, how),
    isUnannounced: (instance) => logWitness?.isUnannounced(instance) ?? false,
    [Symbol.dispose]() {
      if (!isOpen) return;
      confirmLeaders();
      isOpen = false;
      timer?.[Symbol.dispose]();
      stopListening();
      logWitness?.[Symbol.dispose]();
      workWitness?.[Symbol.dispose]();
      // The instances work on for a moment, and nothing will show when these holds end.
      for (const hold of holds.all) holds.abandon(hold);
    },
  };
};
