/** The variants of a recording, and the pairs of them that are raced. It grows during the test. */

import { missingFrom } from '../../../../history/call-queries.ts';
import type { Pair } from '../../../../model/app-request.ts';
import type { RecordedPair } from '../../../../model/stored/recorded-call.ts';
import { isPageView, routineWritesOf } from './candidate-pairs.ts';
import { standsFor } from './page-views.ts';
import type { RecordedRequest } from './recording.ts';
import type { Variant } from './replayer.ts';

export const haveSameItems = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && missingFrom(one, other).length === 0;

export class RacePlan {
  /** The page views that are not raced, each with the one that makes its writes in the same way. */
  readonly standIns = new Map<Variant, Variant>();
  /** A variant keeps its position, by which trials name it. */
  readonly variants: Variant[] = [];
  /** The digests of the pairs of two different requests. */
  readonly meetings = new Set<string>();
  /** For each variant, the requests that do not do its work on their own data. */
  readonly unfitHosts = new Map<Variant, ReadonlySet<RecordedRequest>>();
  readonly #pairs: RecordedPair[] = [];
  readonly #routine: readonly string[];
  /** By the route, the shapes of the aged writes that it has begun to make. */
  readonly #agedWrites = new Map<string, readonly string[]>();

  /** @param recorded a variant for each group of recorded requests */
  constructor(recorded: readonly Variant[]) {
    this.#routine = routineWritesOf(recorded);
    // A variant with the same queries as a known one is dropped. Their groups may have differed
    // only because one was recorded on a cold instance.
    const queriesOf = ({ profile }: Variant): string[] => [
      ...new Set(profile.first),
      ...new Set(profile.second),
    ];
    for (const variant of recorded) {
      const isKnown = this.variantsOf(variant.request).some((known) =>
        haveSameItems(queriesOf(known), queriesOf(variant)),
      );
      const standIn =
        this.isPageView(variant) &&
        this.variants.find((known) => this.isPageView(known) && standsFor(known, variant));
      if (standIn) this.standIns.set(variant, standIn);
      else if (!isKnown) this.addWithItself(variant);
    }
  }

  /**
   * The pairs in the order of their races. The first variant of every route comes before any
   * further variant. Among the first variants, a route comes late if it writes only what most
   * others write too, such as a session, because it seldom has a race that matters.
   */
  get pairs(): RecordedPair[] {
    const isCommon = (shape: string): boolean =>
      2 * this.variants.filter(({ writeShapes }) => writeShapes.includes(shape)).length >
      this.variants.length;
    const rankOfVariant = (position: number): number => {
      const variant = this.variants[position] as Variant;
      if (this.variantsOf(variant.request)[0] !== variant) return 2;
      return variant.writeShapes.every(isCommon) ? 1 : 0;
    };
    const rankOf = ({ pair }: RecordedPair): number => rankOfVariant(pair[0]);
    return this.#pairs.toSorted((one, other) => rankOf(one) - rankOf(other));
  }

  /** For each route that is raced with itself on the data of other routes, those routes. */
  get hosts(): Record<string, string[]> {
    const hosts: Record<string, string[]> = {};
    for (const { requests, state } of this.#pairs) {
      const host = state.request.route;
      if (requests.some(({ route }) => route === host)) continue;
      const [{ route }] = requests;
      hosts[route] = [...new Set([...(hosts[route] ?? []), host])];
    }
    return hosts;
  }

  isPageView(variant: Variant): boolean {
    return isPageView(variant, this.#routine);
  }

  variantsOf({ route }: RecordedRequest): Variant[] {
    return this.variants.filter(({ request }) => request.route === route);
  }

  /** The shapes of the routine writes, unless those are all the work that this variant does. */
  sideWritesOf({ writeShapes }: Variant): readonly string[] {
    return missingFrom(this.#routine, writeShapes).length > 0 ? this.#routine : [];
  }

  /** The shapes of its route's aged writes, unless this variant is there to race them. */
  agedWritesOf({ request, writeShapes }: Variant): string[] {
    return missingFrom(writeShapes, this.#agedWrites.get(request.route) ?? []);
  }

  addAgedWrites({ request: { route } }: Variant, shapes: readonly string[]): void {
    this.#agedWrites.set(route, [...new Set([...(this.#agedWrites.get(route) ?? []), ...shapes])]);
  }

  /**
   * Whether each of these is raced as an aged write already. A variant that always sends the same
   * statement does not count, since it may write another row, or do so inside a transaction.
   */
  hasAgedWrites(shapes: readonly string[]): boolean {
    return missingFrom([...this.#agedWrites.values()].flat(), shapes).length === 0;
  }

  #add(recorded: RecordedPair): void {
    const isRoutine = recorded.pair.some((at) => this.isPageView(this.variants[at] as Variant));
    this.#pairs.push({ ...recorded, ...(isRoutine && { isRoutine }) });
  }

  addWithItself(variant: Variant): void {
    const { request, state } = variant.profile.recorded;
    const position = this.variants.push(variant) - 1;
    this.#add({ pair: [position, position], requests: [request, request], state });
  }

  /** A further variant is raced with itself only if it has a write that is new for its route. */
  addVariant(variant: Variant): void {
    const known = this.variantsOf(variant.request).flatMap(({ writeShapes }) => writeShapes);
    if (missingFrom(known, variant.writeShapes).length > 0) this.addWithItself(variant);
    else this.variants.push(variant);
  }

  /**
   * A pair is identified by the positions of its variants. If those already identify another pair,
   * the second variant is listed once more, at a new position.
   */
  addPair(first: Variant, second: Variant, meeting: Omit<RecordedPair, 'pair'>): void {
    const one = this.variants.indexOf(first);
    const other = this.variants.indexOf(second);
    const isTaken =
      one === other || this.#pairs.some(({ pair }) => pair.includes(one) && pair.includes(other));
    const pair: Pair = [one, isTaken ? this.variants.push(second) - 1 : other];
    this.#add({ ...meeting, pair });
  }
}
