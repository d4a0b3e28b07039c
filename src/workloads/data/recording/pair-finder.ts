/**
 * Finds the data on which two recorded requests can meet. A client pays for an order, and later
 * cancels it. The payment is refused on the data of the cancellation, but the cancellation works on
 * the data of the payment, so the two are raced there.
 */

import { missingFrom, signatureOf } from '../../../history/call-requests.ts';
import type { Pair } from '../../../model/app-request.ts';
import type { RecordedPair, RecordingFacts } from '../../../model/recording.ts';
import { type Candidate, candidatesAmong, isPageView, type Member } from './candidate-pairs.ts';
import type { ReplayedGroup } from './check-replays.ts';
import { locatorOf, type RecordedRequest } from './recording.ts';
import { hasUsualAnswer, type Replay } from './replay.ts';
import {
  locatorOfState,
  type Replayer,
  type Situation,
  type State,
  type Variant,
} from './replayer.ts';
import { essentialAmong } from './written-names.ts';

/** The search comes before the first race, so it must not take long. */
const MOST_PAIRS = 200;
const MOST_PAIRS_TRIED = 600;

export interface FoundPairs
  extends Pick<RecordingFacts, 'unrelatedPairs' | 'pairsWithoutData' | 'pairsOverLimit'> {
  readonly variants: readonly Variant[];
  readonly pairs: readonly RecordedPair[];
}

/** A request that does its work on some data. Without a replay, that was known before. */
interface Working extends Situation, Member {
  readonly replay?: Replay;
}

const areEqual = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && missingFrom(one, other).length === 0;

export class PairFinder {
  readonly #replayer: Replayer;
  readonly #variants: Variant[] = [];
  /** The variants that are raced with themselves. */
  readonly #distinct: Variant[] = [];
  readonly #mixed: RecordedPair[] = [];
  /** What page views write. A request that writes nothing else has not done its work. */
  #routineWrites: readonly string[] = [];

  constructor(replayer: Replayer) {
    this.#replayer = replayer;
  }

  #variantsOf({ route }: RecordedRequest): Variant[] {
    return this.#variants.filter(({ request }) => request.route === route);
  }

  /** Requests may differ only because the first of them has met a cold instance, or fewer rows. */
  #addRecorded(variant: Variant): void {
    const queriesOf = ({ profile }: Variant): string[] => [...new Set(profile.first)];
    if (
      this.#variantsOf(variant.request).some((known) =>
        areEqual(queriesOf(known), queriesOf(variant)),
      )
    )
      return;
    this.#variants.push(variant);
    this.#distinct.push(variant);
  }

  /** Undefined if the request does not do its work on this data. */
  async #tryOn(state: State, { request, variant }: Member): Promise<Working | undefined> {
    const working = { request, variant, state, rhythm: variant.rhythm };
    if (request === variant.request && state.request === request && state.moment === 'before')
      return working;
    const { recorded } = variant.profile;
    const replay = await this.#replayer.replay(working);
    const own = recorded.writes.filter((name) => !this.#routineWrites.includes(name));
    const written = this.#replayer.writtenBy(working, replay);
    const hasWritten = (own.length > 0 ? own : recorded.writes).some((name) =>
      written.includes(name),
    );
    return hasWritten && hasUsualAnswer(replay.reply, recorded)
      ? { ...working, replay }
      : undefined;
  }

  /** On other data, a request may send other queries, and then needs a profile of its own. */
  async #variantOf(working: Working): Promise<Variant | undefined> {
    const { request, variant, replay } = working;
    if (!replay) return variant;
    const known = this.#variantsOf(request);
    const writes = essentialAmong(this.#replayer.writtenBy(working, replay));
    const same = known.find(
      ({ profile: { first, recorded } }) =>
        areEqual(first, replay.requests.map(signatureOf)) &&
        hasUsualAnswer(replay.reply, recorded) &&
        missingFrom(writes, recorded.writes).length === 0,
    );
    if (same) return same;
    const learned = await this.#replayer.learn(working, replay, {
      ...variant.profile.recorded,
      writes,
    });
    if (typeof learned === 'string') return undefined;
    this.#variants.push(learned);
    const knownShapes = known.flatMap(({ writeShapes }) => writeShapes);
    if (missingFrom(knownShapes, learned.writeShapes).length > 0) this.#distinct.push(learned);
    return learned;
  }

  /** The first click may insert a row, and only further ones update it. */
  async #addRepeat(variant: Variant): Promise<void> {
    const { request, profile } = variant;
    if (!profile.repeats || areEqual(profile.first, profile.second)) return;
    const working = await this.#tryOn({ moment: 'after', request }, { request, variant });
    if (working) await this.#variantOf(working);
  }

  /** A pair is known by the positions of its profiles, so a profile may need a second position. */
  #pairOf(first: Variant, second: Variant): Pair {
    const variants = this.#variants;
    if (!variants.includes(first)) variants.push(first);
    const one = variants.indexOf(first);
    const other = variants.indexOf(second);
    const isTaken =
      one === other || this.#mixed.some(({ pair }) => pair.includes(one) && pair.includes(other));
    return [one, other === -1 || isTaken ? variants.push(second) - 1 : other];
  }

  /** @returns whether the guest works on the data that the host has met */
  async #addPair(host: Member, guest: Member): Promise<boolean> {
    const state = { moment: 'before', request: host.request } as const;
    const ofGuest = await this.#tryOn(state, guest);
    const ofHost = ofGuest && (await this.#tryOn(state, host));
    if (!ofGuest || !ofHost) return false;
    const first = await this.#variantOf(ofHost);
    const second = await this.#variantOf(ofGuest);
    if (!first || !second) return false;
    const requests = [locatorOf(host.request), locatorOf(guest.request)] as const;
    this.#mixed.push({ pair: this.#pairOf(first, second), requests, state: locatorOfState(state) });
    return true;
  }

  async #addAny(candidates: readonly Candidate[]): Promise<void> {
    for (const [earlier, later] of candidates) {
      if ((await this.#addPair(earlier, later)) || (await this.#addPair(later, earlier))) return;
    }
  }

  get #selfPairs(): RecordedPair[] {
    const rankOf = (variant: Variant): number => Number(isPageView(variant, this.#variants));
    return this.#distinct
      .toSorted((one, other) => rankOf(one) - rankOf(other))
      .map((variant) => {
        const { request, state } = variant.profile.recorded;
        const position = this.#variants.indexOf(variant);
        return { pair: [position, position], requests: [request, request], state };
      });
  }

  /** @throws BrokenInTurnError, StoreError */
  async find(
    replayed: readonly ReplayedGroup[],
    recorded: readonly RecordedRequest[],
  ): Promise<FoundPairs> {
    for (const { variant } of replayed) this.#addRecorded(variant);
    this.#routineWrites = this.#variants
      .filter((variant) => isPageView(variant, this.#variants))
      .flatMap(({ profile }) => profile.recorded.writes);
    for (const variant of [...this.#variants]) await this.#addRepeat(variant);
    const { choices, unrelated } = candidatesAmong(replayed, recorded);
    let tried = 0;
    for (const candidates of choices.slice(0, MOST_PAIRS_TRIED)) {
      if (this.#mixed.length >= MOST_PAIRS) break;
      await this.#addAny(candidates);
      tried += 1;
    }
    return {
      variants: this.#variants,
      pairs: [...this.#selfPairs, ...this.#mixed],
      unrelatedPairs: unrelated,
      pairsWithoutData: tried - this.#mixed.length,
      pairsOverLimit: choices.length - tried,
    };
  }
}
