/**
 * Finds the data on which two recorded requests can meet. A client pays for an order, and later
 * cancels it. The payment is refused on the data of the cancellation, but the cancellation works on
 * the data of the payment, so the two are raced there.
 */

import { lastingWrites } from '../../../history/call-effects.ts';
import { missingFrom, signatureOf } from '../../../history/call-requests.ts';
import { plainName } from '../../../history/queries/sql-names.ts';
import type { Pair } from '../../../model/app-request.ts';
import type { RecordedPair, RecordingFacts } from '../../../model/recording.ts';
import {
  type Candidate,
  candidatesAmong,
  isPageView,
  type Member,
  routineWritesOf,
} from './candidate-pairs.ts';
import type { ReplayedGroup } from './check-replays.ts';
import { mayInfluence } from './influence.ts';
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

/** A request that has done its work on some data. */
interface Working extends Situation, Member {
  readonly replay: Replay;
  readonly writes: readonly string[];
}

type Fate = 'raced' | 'unrelated' | 'without-data';

const areEqual = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && missingFrom(one, other).length === 0;

export class PairFinder {
  readonly #replayer: Replayer;
  readonly #variants: Variant[] = [];
  /** The variants that are raced with themselves. */
  readonly #distinct: Variant[] = [];
  readonly #mixed: RecordedPair[] = [];
  #routine: readonly string[] = [];
  #views: readonly string[] = [];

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

  /** The routine writes, unless they are all the work that this variant does. */
  #sideWritesOf({ writeShapes }: Variant): readonly string[] {
    return missingFrom(this.#routine, writeShapes).length > 0 ? this.#routine : [];
  }

  /** Undefined if the request does not do its work on this data. */
  async #tryOn(state: State, { request, variant }: Member): Promise<Working | undefined> {
    const working = { request, variant, state, rhythm: variant.rhythm };
    const { recorded } = variant.profile;
    const replay = await this.#replayer.replay(working);
    const ofWork = lastingWrites(replay.sent).filter(
      ({ shape }) => !this.#sideWritesOf(variant).includes(shape),
    );
    const writes = essentialAmong(this.#replayer.writtenBy(working, replay));
    const hasWritten = ofWork.length > 0 && writes.some((name) => recorded.writes.includes(name));
    return hasWritten && hasUsualAnswer(replay.reply, recorded)
      ? { ...working, replay, writes }
      : undefined;
  }

  /** On other data, a request may send other queries, and then needs a profile of its own. */
  async #variantOf(working: Working): Promise<Variant | undefined> {
    const { request, variant, replay, writes } = working;
    const known = this.#variantsOf(request);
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

  /** Call it when the writer has just been replayed. */
  async #mayInfluence(writer: Working, other: Working): Promise<boolean> {
    const after = await this.#replayer.sendNext(other);
    // One page view is raced with every request, and stands for the routine writes of all others.
    const routine = this.#sideWritesOf(writer.variant);
    return mayInfluence({
      writer: writer.replay,
      alone: other.replay,
      after,
      routine,
      views: this.#views,
    });
  }

  /** @param ofGuest the other request, on the data that the host has met */
  async #addPair(host: Member, ofGuest: Working): Promise<Fate> {
    const { state } = ofGuest;
    const ofHost = await this.#tryOn(state, host);
    if (!ofHost) return 'without-data';
    if (!(await this.#mayInfluence(ofHost, ofGuest))) {
      await this.#replayer.replay(ofGuest);
      if (!(await this.#mayInfluence(ofGuest, ofHost))) return 'unrelated';
    }
    const first = await this.#variantOf(ofHost);
    const second = await this.#variantOf(ofGuest);
    if (!first || !second) return 'without-data';
    const requests = [locatorOf(host.request), locatorOf(ofGuest.request)] as const;
    this.#mixed.push({ pair: this.#pairOf(first, second), requests, state: locatorOfState(state) });
    return 'raced';
  }

  /** Data on which the guest writes exactly its usual tables comes first. */
  async *#meetingsOf(candidates: readonly Candidate[]): AsyncGenerator<[Member, Working]> {
    const unusual: [Member, Working][] = [];
    for (const [host, guest] of candidates.flatMap(([earlier, later]): Candidate[] => [
      [earlier, later],
      [later, earlier],
    ])) {
      const working = await this.#tryOn({ moment: 'before', request: host.request }, guest);
      if (!working) continue;
      if (areEqual(working.writes, guest.variant.profile.recorded.writes)) yield [host, working];
      else unusual.push([host, working]);
    }
    yield* unusual;
  }

  async #addAny(candidates: readonly Candidate[]): Promise<Fate> {
    let fate: Fate = 'without-data';
    for await (const [host, ofGuest] of this.#meetingsOf(candidates)) {
      const latest = await this.#addPair(host, ofGuest);
      if (latest === 'raced') return latest;
      if (latest === 'unrelated') fate = latest;
    }
    return fate;
  }

  async #findViews(): Promise<string[]> {
    const { stores } = this.#replayer.bed;
    const tables = (await stores.columns()).map(({ table }) => plainName(table));
    return (await stores.indirectNames()).filter((name) => !tables.includes(name));
  }

  get #selfPairs(): RecordedPair[] {
    const rankOf = (variant: Variant): number => Number(isPageView(variant, this.#routine));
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
    this.#routine = routineWritesOf(this.#variants);
    this.#views = await this.#findViews();
    for (const variant of [...this.#variants]) await this.#addRepeat(variant);
    const { choices, unrelated } = candidatesAmong(replayed, recorded);
    const fates: Fate[] = [];
    for (const candidates of choices.slice(0, MOST_PAIRS_TRIED)) {
      if (this.#mixed.length >= MOST_PAIRS) break;
      fates.push(await this.#addAny(candidates));
    }
    return {
      variants: this.#variants,
      pairs: [...this.#selfPairs, ...this.#mixed],
      unrelatedPairs: unrelated + fates.filter((fate) => fate === 'unrelated').length,
      pairsWithoutData: fates.filter((fate) => fate === 'without-data').length,
      pairsOverLimit: choices.length - fates.length,
    };
  }
}
