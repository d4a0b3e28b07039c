/**
 * The preflight of a custom lock on servers that the test can read.
 *
 * Two instances take part. The first takes the lock twice. Its first hold shows the key. During its
 * second hold, the second instance asks for the lock too, and experiments on the lease follow.
 */

import {
  type CustomLock,
  type LockTraits,
  PREFLIGHT_TTL,
  type Source,
  sourceInWords,
} from '../../../model/custom-lock.ts';
import { blamesProgram, InfrastructureError, ProgramError } from '../../../model/errors.ts';
import type { EventOf } from '../../../model/event.ts';
import { encodeLease, fixedAt } from '../../../model/lease.ts';
import type { ContenderSettings } from '../../../model/scenario.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { checkLinksAreUsed } from './bypass-checks.ts';
import { type FirstHold, inspectFirstHold } from './first-hold.ts';
import {
  checkConfined,
  firstEnter,
  HOLD_LIMIT,
  isExit,
  isFromEventsFile,
  reportedTraits,
  UNGATED_HOLD,
} from './first-instance.ts';
import { changedKeys, observedLeaseOf, releasedBeforeEnter } from './observed-keys.ts';
import {
  APPLICATION,
  APPLICATION_WITH_EVENTS,
  type ApplicationFound,
  type LockPreflightOptions,
  type UnseenLock,
} from './outcome.ts';
import { FIRST_INSTANCE, PreflightBed, type PreflightOptions } from './preflight-bed.ts';
import { inspectSecondHold, type SeenTraits } from './second-hold.ts';
import { checkSecondInstanceAsks } from './second-instance.ts';
import type { Keys, ServersInUse } from './server-inspector.ts';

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
  const { contenders, servers } = bed;
  const observed = async (traits: LockTraits): Promise<ObservedLock> => ({
    kind: 'observed',
    customLock: { source, on, traits },
    servers: await servers.serversInUse(traits.key),
  });
  const keysBefore = await servers.keys();
  await contenders.gate(FIRST_INSTANCE, 'exit', 'closed', HOLD_LIMIT);
  contenders.go();
  const start = await firstEnter(bed, name, source, options);
  if (start.kind === 'application') return start;
  const { enter } = start;
  await checkLinksAreUsed(bed, name, options.say);
  if (isFromEventsFile(enter)) return APPLICATION_WITH_EVENTS;
  const traitsIfReleasedEarly =
    options.contract?.reentrant &&
    (await inspectInnerRelease(bed, name, keysBefore, enter, options));
  if (traitsIfReleasedEarly) return observed(traitsIfReleasedEarly);
  const hold = await inspectFirstHold(bed, name, on, keysBefore, enter, options);
  if (hold.kind === 'unseen') return hold;
  const completed = await completeTraits(bed, name, on, hold, options);
  return completed.kind === 'unseen' ? completed : observed(completed.traits);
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

/**
 * Finds the remaining traits. A lock that cannot be taken again gets no second hold, so its
 * `sameValue` and `fenced` are not examined, and stay false.
 */
const completeTraits = async (
  bed: PreflightBed,
  name: string,
  on: TopologyKind,
  hold: FirstHold,
  options: PreflightOptions,
): Promise<SeenTraits | UnseenLock> => {
  if (hold.keepsLock) return { kind: 'seen', traits: traitsOfKeptLock(hold) };
  if (hold.reported.contract?.oncePer) {
    return { kind: 'seen', traits: await inspectPeriodicHold(bed, name, hold) };
  }
  return inspectSecondHold(bed, name, on, hold, options);
};

/**
 * A reentrant lock is acquired twice and released once before the instance enters. If that inner
 * release has removed the key, the lock has broken the very promise under test. A run must then
 * judge it, so the preflight must not refuse it.
 * @returns the traits of such a lock, or undefined if nothing shows that it has removed its key
 */
const inspectInnerRelease = async (
  bed: PreflightBed,
  name: string,
  keysBefore: Keys,
  enter: EventOf<'enter'>,
  { contract }: PreflightOptions,
): Promise<LockTraits | undefined> => {
  // A key that is new or changed shows that the lock is still held.
  if (changedKeys(keysBefore, await bed.servers.keys()).length > 0) return undefined;
  // A program that does not wait for the test leaves within this time. That explains a missing key
  // too.
  await bed.rest(UNGATED_HOLD);
  if (bed.events.some(isExit)) return undefined;
  const reported = await reportedTraits(bed.contenders, name, contract);
  const released = releasedBeforeEnter(reported.word, bed.events, enter);
  return released && { ...reported, ...released, sameValue: false, fenced: false };
};

/**
 * The traits of a lock that stays taken after its release. A run must prove that bug, with a lease
 * that is long enough to show it.
 */
const traitsOfKeptLock = ({ reported, key, keysDuringHold }: FirstHold): LockTraits => {
  const lease = observedLeaseOf([keysDuringHold], key);
  return {
    ...reported,
    key,
    ...encodeLease(lease.kind === 'requested' ? fixedAt(PREFLIGHT_TTL) : lease),
    keepsLock: true,
    sameValue: false,
    fenced: false,
  };
};

/**
 * With `--once-per`, the lock is not granted again before the next period, so the first hold must
 * show all its traits.
 */
const inspectPeriodicHold = async (
  bed: PreflightBed,
  name: string,
  { reported, key, keysDuringHold }: FirstHold,
): Promise<LockTraits> => {
  await checkSecondInstanceAsks(bed, name, reported.word);
  return {
    ...reported,
    key,
    ...encodeLease(observedLeaseOf([keysDuringHold], key)),
    sameValue: false,
    fenced: false,
  };
};
