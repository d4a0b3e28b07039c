/** The preflight of the data. Calls in turn show that the invariant holds without a rival, and which requests a call sends. */

import { locksIn, missingFrom, signatureOf, useOf } from '../../history/call-requests.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { CallProfile, CallRequest } from '../../model/data.ts';
import { pause } from '../../model/deadline.ts';
import { UsageError } from '../../model/errors.ts';
import { type Millis, millis, type Nanos } from '../../model/time.ts';
import { RIVAL, VICTIM } from '../../model/trial.ts';
import type { Caller } from './callers.ts';
import { type AppCall, Calls } from './calls.ts';
import { COPIES, type DataBed } from './data-bed.ts';
import { failureAmong } from './invariants.ts';
import type { SavedData } from './stores.ts';

/** Copies are watched for this long before the first call and after it, which covers a poll each second. */
const WATCH: Millis = 1_100;

/** Where a trap finds each request in the next call. */
export const callRequestsOf = (requests: readonly Exchange[]): CallRequest[] => {
  const ofLocks = locksIn(requests).flatMap(({ acquire, release }) => [acquire, release]);
  const placeOf = ({ by, node, shape, line }: Exchange): CallRequest => ({
    node,
    shape,
    count: requests.filter((one) => one.by === by && one.node === node && one.shape === shape && one.line <= line).length,
  });
  return requests.flatMap((request, index) => {
    const writes = useOf(request) !== 'read' && !ofLocks.includes(request) && { writes: true as const };
    if (useOf(request) !== 'commit') return { ...placeOf(request), ...writes };
    const statement = requests.slice(0, index).findLast(({ connection }) => connection === request.connection);
    return statement ? { ...placeOf(statement), followedBy: request.shape, ...writes } : [];
  });
};

const longestGap = (from: Nanos, requests: readonly Exchange[]): Millis =>
  Math.ceil(millis(Math.max(0, ...requests.map(({ at }, index) => at - (requests[index - 1]?.at ?? from)))));

/** What one call on the data of `--setup` shows. */
export const profileOfCall = (requests: readonly Exchange[]): Pick<CallProfile, 'requests' | 'first' | 'locks' | 'lease'> => {
  const locks = locksIn(requests);
  const lease = Math.max(0, ...locks.map((lock) => lock.lease ?? 0));
  return {
    requests: callRequestsOf(requests),
    first: requests.map(signatureOf),
    ...(locks.length > 0 && { locks: true }),
    ...(lease > 0 && { lease }),
  };
};

/** @throws UsageError unless every invariant holds */
export const checkSetup = async ({ invariants }: DataBed, step: string): Promise<void> => {
  const failure = await invariants.verify(step, 'setup');
  if (!failure) return;
  const { invariant, result, output } = failure;
  throw new UsageError(
    `the invariant "${invariant.replaceAll(/\s+/g, ' ')}" ${result === 'broken' ? 'is false' : 'cannot run'} after --setup (${output})`,
    {
      hint: 'It must hold on the data that --setup leaves, before any call.',
    },
  );
};

const checkEffect = (call: AppCall, isUnchanged: boolean): void => {
  if (call.requests().length > 0 && !isUnchanged) return;
  const what = call.requests().length === 0 ? "sent no request to the test's servers" : 'changed no data';
  throw new UsageError(`the first call ${what}, so no invariant could fail (--load: ${call.returned()?.outcome})`, {
    hint: 'Check the route of --load, the rows that --setup leaves for it, and that the application uses the addresses of the test.',
  });
};

/** Undefined unless both copies do their work again on restored data. An application that caches its data does not. */
const callAfterRestore = async (bed: DataBed, calls: Calls, step: string, saved: SavedData, writes: readonly string[]) => {
  let made: { from: Nanos; requests: Exchange[] } | undefined;
  for (const copy of [RIVAL, VICTIM]) {
    if (
      !(await saved.restore().then(
        () => true,
        () => false,
      ))
    )
      return undefined;
    const [before, call] = [await bed.stores.fingerprint(), await calls.make(step, copy)];
    if (failureAmong(await bed.invariants.settled()) || before === (await bed.stores.fingerprint())) return undefined;
    if (missingFrom(call.signatures(), writes).length > 0) return undefined;
    await bed.testbed.tap.catchUp();
    made = { from: call.from, requests: call.requests() };
  }
  return made;
};

/** Undefined if the invariant fails for calls in turn. @throws UsageError */
export const learnCalls = async (bed: DataBed, caller: Caller, step: string): Promise<CallProfile | undefined> => {
  const { stores, invariants, signal } = bed;
  await Promise.all(COPIES.map((copy) => caller.ready(copy)));
  await checkSetup(bed, step);
  const idleFrom = bed.now;
  const [saved] = await Promise.all([stores.save(), pause(WATCH, signal)]);
  const background = [...new Set(bed.requestsOf(COPIES, idleFrom).map(signatureOf))];
  using calls = new Calls(bed, caller, { background, gap: WATCH / 2, isAsync: true });

  const [initial, first] = [await stores.fingerprint(), await calls.make(step, VICTIM)];
  // The work of a queue may begin late.
  const hasEffect = async (): Promise<boolean> => initial === undefined || initial !== (await stores.fingerprint());
  checkEffect(first, !(await bed.until(hasEffect, invariants.settle)));
  const cold = { from: first.from, requests: first.requests() };
  const returnedAt = first.returned()?.at ?? 0;
  const later = cold.requests.filter(({ at, by }) => at > returnedAt || by !== VICTIM);
  calls.rhythm = { background, isAsync: later.length > 0, gap: longestGap(returnedAt, later) };
  if (await invariants.verify(step, 'turns')) return undefined;

  const [afterFirst, second] = [await stores.fingerprint(), (await calls.make(step, RIVAL)).signatures()];
  const repeats = afterFirst !== (await stores.fingerprint());
  await calls.make(step, VICTIM);
  const lags = failureAmong(await invariants.ask()) && { lags: true as const };
  if (await invariants.verify(step, 'turns')) return undefined;

  const writes = cold.requests.filter((request) => useOf(request) === 'write').map(signatureOf);
  const warm = saved && (await callAfterRestore(bed, calls, step, saved, writes));
  const { from, requests } = warm ?? cold;
  const gap = Math.max(calls.rhythm.gap, longestGap(from, requests));
  return { ...calls.rhythm, ...profileOfCall(requests), ...lags, gap, second, repeats, restores: warm !== undefined };
};
