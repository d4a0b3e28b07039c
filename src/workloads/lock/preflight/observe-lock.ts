/**
 * The preflight of a custom lock on servers that the test can read.
 *
 * Two instances take part. The first takes the lock twice. Its first hold shows the key. During its
 * second hold, the second instance asks for the lock too, and experiments on the lease follow.
 */

import {
  type CustomLock,
  PREFLIGHT_TTL,
  type Source,
  sourceInWords,
} from '../../../model/custom-lock.ts';
import { blamesProgram, InfrastructureError, ProgramError } from '../../../model/errors.ts';
import type { ContenderSettings } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { inspectFirstHold } from './first-hold.ts';
import { checkConfined, firstEnter } from './first-instance.ts';
import { keepInside } from './moves.ts';
import {
  APPLICATION,
  type ApplicationFound,
  type LockPreflightOptions,
  type UnseenLock,
} from './outcome.ts';
import { FIRST_INSTANCE, PreflightBed, type ServersInUse } from './preflight-bed.ts';
import { inspectSecondHold } from './second-hold.ts';

/**
 * The preflight itself decides when an instance acquires and releases, so `hold` and `think` take
 * no time.
 */
const CONTENDER_SETTINGS: ContenderSettings = {
  contenders: 1,
  ttl: PREFLIGHT_TTL,
  hold: [0, 0],
  think: [0, 0],
  retry: [20, 60],
};

export interface ObservedLock {
  readonly kind: 'observed';
  readonly customLock: CustomLock;
  readonly servers: ServersInUse;
}

export type Observation = ObservedLock | UnseenLock | ApplicationFound;

/** @throws UsageError naming a mistake in the lock, InfrastructureError if the lock does not run */
export const observeLock = async (
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<Observation> => {
  const name = sourceInWords(source);
  await using bed = await PreflightBed.open(options);
  const outcome = await observeOn(bed, source, on, options).catch(
    (error: unknown) => ({ kind: 'failed', cause: bed.withCause(bed.explained(error)) }) as const,
  );
  if (outcome.kind !== 'observed' && !options.signal.aborted) {
    // A program that calls the work address is an application, whatever else has happened.
    if (bed.hasCalls) return APPLICATION;
    // If the server has refused a confined lock access to a key, that is the real cause.
    await checkConfined(bed, name);
  }
  if (outcome.kind === 'failed') throw withLockName(outcome.cause, name);
  return outcome;
};

const observeOn = async (
  bed: PreflightBed,
  source: Source,
  on: TopologyKind,
  options: LockPreflightOptions,
): Promise<Observation> => {
  const name = sourceInWords(source);
  await bed.prepare(source, on, CONTENDER_SETTINGS);
  const keysBefore = await bed.servers.keys();
  await keepInside(bed, FIRST_INSTANCE);
  bed.contenders.go();
  const start = await firstEnter(bed, name, source, options);
  if (start.kind === 'application') return start;
  const hold = await inspectFirstHold(bed, name, on, keysBefore, start.enter, options);
  const outcome =
    hold.kind === 'released' ? await inspectSecondHold(bed, name, on, hold, options) : hold;
  if (outcome.kind === 'unseen') return outcome;
  const { traits } = outcome;
  const servers = await bed.serversInUse(traits.key);
  return { kind: 'observed', customLock: { source, on, traits }, servers };
};

/** Makes sure that the message of an infrastructure error says which lock it is about. */
const withLockName = (cause: unknown, name: string): unknown => {
  if (!(cause instanceof InfrastructureError) || cause.message.startsWith(name)) return cause;
  const SameError = blamesProgram(cause) ? ProgramError : InfrastructureError;
  return new SameError(`${name}: ${cause.message}`, {
    cause,
    choices: cause.choices,
    suggests: cause.suggests,
    ...(cause.hint !== undefined && { hint: cause.hint }),
  });
};
