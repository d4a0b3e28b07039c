/** Finds the calls to the work address that have taken effect too often, and what may excuse them. */

import { grouped } from '../../../../model/grouped.ts';
import type { WorkCall } from '../../../../testbed/work-address/call-ledger.ts';
import { effectsAmong } from '../../service/rows/work-calls.ts';
import { account, evenPart } from '../account/account.ts';

/** The effects of one route, if a trial has more of them than any sample. */
export interface Surplus {
  readonly effects: readonly [WorkCall, ...WorkCall[]];
  /** The most that a sample has. */
  readonly inTurn: number;
}

/** Groups effects by what they are about, such as an order. One without a subject stays alone. */
const bySubject = (effects: readonly WorkCall[]): [WorkCall, ...WorkCall[]][] => [
  ...grouped(effects, (effect) => effect.subject ?? effect).values(),
];

/**
 * Finds a route that took effect more often than in every sample, in all or for one subject. Ids
 * differ from run to run, so subjects are only counted, and never compared with those of a sample.
 * @param samples the calls that were made when the same requests ran one after the other
 */
export const surplusIn = (
  calls: readonly WorkCall[],
  samples: readonly (readonly WorkCall[])[],
): Surplus | undefined => {
  const surpluses = [...grouped(effectsAmong(calls), ({ route }) => route)].flatMap(
    ([route, effects]): Surplus[] => {
      const effectsPerSample = samples.map((sample) =>
        effectsAmong(sample).filter((effect) => effect.route === route),
      );
      const largestCount = (groups: readonly (readonly WorkCall[])[]): number =>
        Math.max(0, ...groups.map(({ length }) => length));
      // A route that no sample has, such as a refund after an error, repeats nothing of theirs.
      if (largestCount(effectsPerSample) === 0) return [];
      const inTurn = largestCount(effectsPerSample.flatMap(bySubject));
      return [
        ...bySubject(effects).map((alike) => ({ effects: alike, inTurn })),
        { effects, inTurn: largestCount(effectsPerSample) },
      ];
    },
  );
  return surpluses.find(({ effects, inTurn }) => {
    const tally = { stored: effects.length, copies: effects.length };
    const part = evenPart(effects[0].route, inTurn);
    return account([part], { confirmed: 0, failed: 1 }, () => tally).state === 'repeated';
  });
};

/**
 * A call by which the application would have avoided or undone the repeat with a real API. The work
 * address gives the same answer to everything, so the repeat proves no bug then.
 * - `lookup`: the instance that repeated the call had first read from the same route, as with
 *   `GET /charges?order=7`. A real API would have shown it the first charge.
 * - `undoing`: an effect of a route that no sample has, such as `POST /refunds`.
 */
export interface Precaution {
  readonly kind: 'lookup' | 'undoing';
  readonly route: string;
}

const pathOf = (route: string): string => route.slice(route.indexOf(' ') + 1);

export const precautionIn = (
  { effects }: Surplus,
  calls: readonly WorkCall[],
  samples: readonly (readonly WorkCall[])[],
): Precaution | undefined => {
  const [first] = effects;
  const last = effects.at(-1) ?? first;
  const later = calls.slice(calls.indexOf(first) + 1);
  const undoing = later.find(
    ({ isEffect, route }) => isEffect && !samples.flat().some((call) => call.route === route),
  );
  if (undoing) return { kind: 'undoing', route: undoing.route };
  // A lookup is a read just before the repeat. A read that follows each effect only checks its
  // result.
  const previous = later
    .slice(0, later.indexOf(last))
    .findLast(({ instance }) => instance === last.instance);
  if (!previous || previous.isEffect) return undefined;
  const isLookup =
    `${pathOf(previous.route)}/`.startsWith(`${pathOf(first.route)}/`) &&
    !isCheckOfResult(previous.route, first.route, samples);
  return isLookup ? { kind: 'lookup', route: previous.route } : undefined;
};

/** Whether some sample reads from this route after the effect, and not before it. */
const isCheckOfResult = (
  read: string,
  effect: string,
  samples: readonly (readonly WorkCall[])[],
): boolean =>
  samples.some((sample) => {
    const routes = sample.map(({ route }) => route);
    return routes.includes(effect) && routes.indexOf(read) > routes.indexOf(effect);
  });
