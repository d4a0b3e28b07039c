/**
 * Learns from the serial orders how a recorded request is refused. A form refuses with a page or a
 * redirect, whose status says nothing. But the request that comes first in an order does its work,
 * so its reply shows what a success looks like.
 *
 * A reply counts as a refusal only if its request has left out a write, and it also looks
 * different. A second "like" that changes nothing and gets the same page as the first is accepted.
 */

import type { Observation, ObservedCall } from '../../service/rows/observation.ts';

/** One reply cannot show which of its words are random. */
const LEAST_REPLIES = 2;

type Part = 'head' | 'words' | 'cookies';

/**
 * Compares one part of a reply with the replies to the calls that did, and did not, do their work.
 */
const comparerOf = (
  part: Part,
  successes: readonly ObservedCall[],
  failures: readonly ObservedCall[],
) => {
  const featuresOf = ({ looks }: ObservedCall): string[] => [...(looks?.[part] ?? [])];
  const has = ({ looks }: ObservedCall, feature: string): boolean =>
    looks?.[part].has(feature) === true;
  const commonTo = (calls: readonly ObservedCall[]): string[] =>
    calls.length < LEAST_REPLIES
      ? []
      : featuresOf(calls[0] as ObservedCall).filter((feature) =>
          calls.every((call) => has(call, feature)),
        );
  const ofAnySuccess = new Set(successes.flatMap(featuresOf));
  const ofEverySuccess = commonTo(successes);
  const ofFailuresOnly = commonTo(failures).filter((feature) => !ofAnySuccess.has(feature));
  const hasRandomFeatures = [...ofAnySuccess].some(
    (feature) => successes.filter((call) => has(call, feature)).length === 1,
  );
  const lacksAnything = (call: ObservedCall): boolean =>
    ofEverySuccess.some((feature) => !has(call, feature));
  const isLikeFailures = (call: ObservedCall): boolean =>
    ofFailuresOnly.some((feature) => has(call, feature));
  const hasUnseenFeature = (call: ObservedCall): boolean =>
    !hasRandomFeatures && featuresOf(call).some((feature) => !ofAnySuccess.has(feature));
  return {
    isLikeFailures,
    differs: (call: ObservedCall): boolean =>
      lacksAnything(call) || isLikeFailures(call) || hasUnseenFeature(call),
  };
};

const targetsOf = ({ writes }: ObservedCall): string[] =>
  writes.filter(({ isOfJob }) => !isOfJob).map(({ table, shape }) => table ?? shape);

/**
 * What the serial orders show about the replies to one request.
 * @param firstCalls the calls that came first in their order, and so did their work
 */
const lessonFrom = (firstCalls: readonly ObservedCall[], allCalls: readonly ObservedCall[]) => {
  const ofFirstCalls = firstCalls.map(targetsOf);
  const usualTargets = [...new Set(ofFirstCalls[0])].filter((target) =>
    ofFirstCalls.every((targets) => targets.includes(target)),
  );
  const usualWriteCountOf = (call: ObservedCall): number => {
    const targets = targetsOf(call);
    return usualTargets.filter((target) => targets.includes(target)).length;
  };
  const hasWorked = (call: ObservedCall): boolean =>
    usualWriteCountOf(call) === usualTargets.length;
  const compare = (part: Part) =>
    comparerOf(
      part,
      allCalls.filter(hasWorked),
      allCalls.filter((call) => !hasWorked(call)),
    );
  const parts = { head: compare('head'), words: compare('words'), cookies: compare('cookies') };
  return {
    hasWorked,
    hasVainWrite: ({ vainWrites = [] }: ObservedCall): boolean =>
      firstCalls.some(({ writes }) => writes.some(({ shape }) => vainWrites.includes(shape))),
    refusesVisibly: allCalls.some((call) => !hasWorked(call) && parts.head.differs(call)),
    // The words of a page count only if the call has made none of its usual writes. They also
    // differ after a success, as when a cart then says "items".
    isRefusal: (call: ObservedCall): boolean =>
      !hasWorked(call) &&
      (parts.head.differs(call) ||
        (usualWriteCountOf(call) === 0 && parts.words.isLikeFailures(call))),
    isUnlikeSuccess: (call: ObservedCall): boolean =>
      Object.values(parts).some(({ differs }) => differs(call)),
  };
};

const mayBeRefusal = ({ looks, outcome }: ObservedCall): boolean =>
  looks !== undefined && outcome === 'accepted';

const asRefused = (call: ObservedCall): ObservedCall => ({
  ...call,
  outcome: 'refused',
  inShort: `${call.inShort} (refused)`,
});

/**
 * Returns two functions that correct the outcome of a call: `inTurn` for samples, and `atOnce` for
 * trials.
 * @param isOneRequest both sides send the same request
 */
export const refusalsLearnedFrom = (samples: readonly Observation[], isOneRequest: boolean) => {
  const [ofFirstSide, ofSecondSide] = [1, 2].map((side) => {
    const lastCallsOf = (observations: readonly Observation[]): ObservedCall[] =>
      observations
        .flatMap(({ calls }) => calls.slice(-1))
        .filter((call) => mayBeRefusal(call) && (isOneRequest || call.side === side));
    return lessonFrom(
      lastCallsOf(samples.filter(({ calls }) => calls.length === 1)),
      lastCallsOf(samples),
    );
  });
  const lessonOf = (call: ObservedCall) => {
    const lesson = call.side === 1 ? ofFirstSide : ofSecondSide;
    return mayBeRefusal(call) ? lesson : undefined;
  };
  // Only replies to a browser are corrected. An API that answers a second request with another body
  // may mean "done already", which is no refusal.
  const inTurn = (call: ObservedCall): ObservedCall =>
    call.looks?.isForBrowser && lessonOf(call)?.isRefusal(call) ? asRefused(call) : call;
  // Some refusals occur only in a race, as that of an optimistic lock does, so no sample shows
  // them. If a call may lack a write, any reply that is unlike a success gets the outcome
  // `unknown`.
  const atOnce = (call: ObservedCall, _: number, calls: readonly ObservedCall[]): ObservedCall => {
    const lesson = lessonOf(call);
    const mayHaveWritesOfOther = calls.some(
      (other) => other !== call && other.instance === call.instance,
    );
    if (!lesson || (lesson.hasWorked(call) && !mayHaveWritesOfOther)) return call;
    if (lesson.isUnlikeSuccess(call)) return { ...inTurn(call), outcome: 'unknown' };
    const lacksWrite = !lesson.hasWorked(call) || lesson.hasVainWrite(call);
    const mayRefuseSilently = call.looks?.location !== undefined && !lesson.refusesVisibly;
    return lacksWrite && mayRefuseSilently ? { ...call, mayHideRefusal: true } : call;
  };
  return { inTurn, atOnce };
};
