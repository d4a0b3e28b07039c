/**
 * Learns from the serial orders how a recorded request is refused. A form refuses with a page or a
 * redirect, whose status says nothing. But the request that comes first in an order does its work,
 * so its reply shows what a success looks like.
 *
 * A reply counts as a refusal only if its request has left out a write, and it also looks different.
 * A second "like" that changes nothing and gets the same page as the first is accepted.
 */

import type { Observation, ObservedCall } from './observation.ts';

/** One reply cannot show which of its words are random. */
const LEAST_REPLIES = 2;

const featuresOf = ({ looks }: ObservedCall): string[] => [...(looks?.features ?? [])];

const has = ({ looks }: ObservedCall, feature: string): boolean =>
  looks?.features.has(feature) === true;

const commonFeaturesOf = (calls: readonly ObservedCall[]): string[] => {
  const [first] = calls;
  if (!first || calls.length < LEAST_REPLIES) return [];
  return featuresOf(first).filter((feature) => calls.every((call) => has(call, feature)));
};

const targetsOf = ({ writes }: ObservedCall): string[] =>
  writes.flatMap(({ table, shape, isOfJob }) => (isOfJob ? [] : (table ?? shape)));

/** What the serial orders show about the replies to one request. */
const lessonFrom = (firsts: readonly ObservedCall[], all: readonly ObservedCall[]) => {
  const targets = firsts
    .flatMap(targetsOf)
    .filter((target) => firsts.every((call) => targetsOf(call).includes(target)));
  const usualTargets = [...new Set(targets)];
  const hasWorked = (call: ObservedCall): boolean =>
    usualTargets.every((target) => targetsOf(call).includes(target));
  const successes = all.filter(hasWorked);
  const ofAnySuccess = new Set(successes.flatMap(featuresOf));
  const ofEverySuccess = commonFeaturesOf(successes);
  const ofRefusals = commonFeaturesOf(all.filter((call) => !hasWorked(call))).filter(
    (feature) => !ofAnySuccess.has(feature),
  );
  const hasRandomWords = [...ofAnySuccess].some(
    (feature) => successes.filter((call) => has(call, feature)).length === 1,
  );
  return {
    hasWorked,
    looksRefused: (call: ObservedCall): boolean =>
      ofEverySuccess.some((feature) => !has(call, feature)) ||
      ofRefusals.some((feature) => has(call, feature)),
    looksNew: (call: ObservedCall): boolean =>
      !hasRandomWords && featuresOf(call).some((feature) => !ofAnySuccess.has(feature)),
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
 * Returns two functions that correct the outcomes of calls.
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
  // An API that answers a repeat with another body may mean "done already", which is no refusal.
  const inTurn = (call: ObservedCall): ObservedCall => {
    const lesson = lessonOf(call);
    const isRefusal =
      call.looks?.isForBrowser && lesson?.looksRefused(call) && !lesson.hasWorked(call);
    return isRefusal ? asRefused(call) : call;
  };
  // Some refusals occur only in a race, as that of an optimistic lock does.
  const atOnce = (call: ObservedCall, _: number, calls: readonly ObservedCall[]): ObservedCall => {
    const lesson = lessonOf(call);
    const mayHaveWritesOfOther = calls.some(
      (other) => other !== call && other.instance === call.instance,
    );
    if (!lesson || (lesson.hasWorked(call) && !mayHaveWritesOfOther)) return call;
    return lesson.looksRefused(call) || lesson.looksNew(call)
      ? { ...inTurn(call), outcome: 'unknown' }
      : call;
  };
  return { inTurn, atOnce };
};
