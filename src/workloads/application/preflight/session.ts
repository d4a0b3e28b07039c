/** Starts an application on fresh servers for its preflight, and removes everything afterwards. */

import { PREFLIGHT_TTL, type Source, sourceInWords } from '../../../model/custom-lock.ts';
import { RedlockChaosError } from '../../../model/errors.ts';
import type { ServiceOptions, ServiceTraits } from '../../../model/service.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { shortLockName } from '../../../report/text/lock-name.ts';
import {
  FIRST_INSTANCE,
  PreflightBed,
  type PreflightOptions,
  SECOND_INSTANCE,
} from '../../lock/preflight/preflight-bed.ts';
import { openWitness, type ServiceWitness } from '../witness/witnesses.ts';
import { StoppedWorkError } from './stopped-preflight.ts';
import type { ServiceContext } from './watch-service.ts';

export interface PreflightSubject {
  readonly program: Extract<Source, { readonly kind: 'program' }>;
  readonly on: TopologyKind;
  readonly settings: PreflightOptions;
  /** An earlier start has shown that the program reports its holds in the events file. */
  readonly writesEvents: boolean;
}

export interface PreflightSession extends PreflightSubject, ServiceContext {
  readonly witness: ServiceWitness;
}

interface Launch {
  readonly instances: 1 | 2;
  /** Decides which witness is opened before the first instance starts. */
  readonly witnessedAs: ServiceTraits;
}

/** A call to the work address must be answered even before it is known to be the witness. */
export const ONE_INSTANCE: Launch = {
  instances: 1,
  witnessedAs: { hasOwnWork: true, callsWork: true },
};

const NO_ADDED_DELAYS = { hold: [0, 0], think: [0, 0], retry: [0, 0] } as const;

/** Starts writing the holds of both instances into the history of the preflight. */
export const openWitnessOn = (
  bed: PreflightBed,
  service: ServiceTraits,
  options: ServiceOptions,
): Promise<ServiceWitness> =>
  openWitness({
    service,
    options,
    history: bed.history,
    instances: [FIRST_INSTANCE, SECOND_INSTANCE],
    addresses: bed.work,
    logs: bed.logs,
    quorum: 1,
  });

/**
 * Runs `examine` on a new test bed. If that refuses the program, the program's output is kept for
 * the user.
 */
export const onFreshServers = async <Result>(
  subject: PreflightSubject,
  { instances, witnessedAs }: Launch,
  examine: (session: PreflightSession) => Promise<Result>,
): Promise<Result> => {
  const { program, on, settings } = subject;
  const { contract, environment, say, signal, ttl: askedTtl = PREFLIGHT_TTL } = settings;
  const { service: options = {}, command } = program;
  const source = { ...program, service: options };
  await using bed = await PreflightBed.open(settings);
  let witness: ServiceWitness | undefined;
  const beforeFirstInstance = async (): Promise<void> => {
    witness = await openWitnessOn(bed, witnessedAs, options);
  };
  try {
    const workload = { contenders: instances, ttl: askedTtl, ...NO_ADDED_DELAYS };
    await bed.prepare(source, on, workload, beforeFirstInstance);
    if (!witness) throw new Error('the test bed has no witness');
    return await examine({
      ...subject,
      bed,
      witness,
      name: shortLockName(sourceInWords(source)),
      options,
      contract,
      argumentsAndVariables: [...command, ...Object.values(environment)],
      askedTtl,
      say,
      signal,
    });
  } catch (error) {
    const isRefusal = error instanceof RedlockChaosError && !(error instanceof StoppedWorkError);
    if (isRefusal && !signal.aborted) say(`Your program's output is in ${bed.keepLogs()}.`);
    throw bed.withCause(error);
  } finally {
    witness?.[Symbol.dispose]();
  }
};
