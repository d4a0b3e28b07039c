/** Writes the holds of a service into a live history, as its witness shows them. */
import { InfrastructureError } from '../../model/errors.ts';
import type { ServiceOptions, ServiceTraits } from '../../model/service.ts';
import type { Millis } from '../../model/time.ts';
import type { LiveHistory } from '../testbed/live-history.ts';
import { LogWitness } from './log-witness.ts';
import { RequestWitness } from './request-witness.ts';
import { ServiceHolds } from './service-holds.ts';
import { recogniseLog } from './service-log.ts';

const POLL_INTERVAL: Millis = 5;

export interface WitnessOptions {
  readonly service: ServiceTraits;
  readonly options: ServiceOptions;
  readonly history: LiveHistory;
  readonly copies: readonly string[];
  /** The folder of their output. */
  readonly logs: string;
  /** How many servers must grant a key. */
  readonly quorum: number;
}

export interface ServiceWitness extends Disposable {
  readonly holds: ServiceHolds;
  /** Brings the history up to date. */
  look(): void;
}

export const openWitness = async ({ service, options, history, copies, logs, quorum }: WitnessOptions): Promise<ServiceWitness> => {
  const { log, locks } = service;
  const { watch, clock } = history;
  const reading = log && (await recogniseLog(log.sample, options));
  if (log && !reading) throw new InfrastructureError('the lines that the service logged in its preflight cannot be read any more');
  const holds = new ServiceHolds(history.workLog);
  const logWitness = log && reading && new LogWitness({ copies, logs, log, reading, locks, holds, clock });
  const requestWitness = !log && locks ? new RequestWitness(locks, quorum, holds) : undefined;
  const stopListening = watch.onEvent((event) => {
    if (event.type === 'death') holds.died(event.contender);
    if (event.type === 'request') logWitness?.requested(event);
    requestWitness?.see(event);
  });
  const look = (): void => {
    logWitness?.poll();
    watch.look();
  };
  const timer = setInterval(look, POLL_INTERVAL);
  let isOpen = true;
  return {
    holds,
    look,
    [Symbol.dispose]() {
      if (!isOpen) return;
      isOpen = false;
      clearInterval(timer);
      stopListening();
      logWitness?.[Symbol.dispose]();
    },
  };
};
