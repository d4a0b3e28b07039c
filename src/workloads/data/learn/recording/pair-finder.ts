/**
 * Finds the data on which two recorded requests can meet. A client pays for an order, and later
 * cancels it. The payment is refused on the state just before the cancellation, but the
 * cancellation works on the state just before the payment, so the two are raced there. The payment
 * is then the *host*, and the cancellation is the *guest*.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { missingFrom, signatureOf } from '../../../../history/call-queries.ts';
import { plainName } from '../../../../history/queries/sql-names.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { furtherWritesIn, onlyMovesTimes, withoutAgedWrites } from './aged-writes.ts';
import { type Candidate, lookAlike, type Member } from './candidate-pairs.ts';
import { mayInfluence } from './influence.ts';
import { digestOfMeeting } from './meetings.ts';
import { haveSameItems, type RacePlan } from './race-plan.ts';
import { distinctShapesOf, locatorOf, type RecordedRequest } from './recording.ts';
import { hasUsualAnswer, type Replay } from './replay.ts';
import {
  locatorOfState,
  type ReplayedGroup,
  type Replayer,
  type RequestOnData,
  type State,
  type Variant,
} from './replayer.ts';
import { essentialAmong, writtenIn } from './written-names.ts';

const TRIES_FOR_LIMIT = 4;

/** A request that has done its work on some data. */
interface Working extends RequestOnData, Member {
  readonly replay: Replay;
  readonly writes: readonly string[];
}

/** `repeated`: a pair that does exactly the same is raced already. */
export type Fate = 'raced' | 'repeated' | 'unrelated' | 'without-data';

/**
 * For each run, the replay of each host on its own data, which serves all of its guests. Runs
 * cannot share these, because the answers to queries can be compared only within one run.
 */
const hostsByRun = new WeakMap<DataBed, Map<RecordedRequest, Working>>();

export class PairFinder {
  /** The variants whose latest replay has not done its work. */
  readonly failing = new Set<Variant>();
  readonly #replayer: Replayer;
  readonly #plan: RacePlan;
  #views: readonly string[] | undefined;

  constructor(replayer: Replayer, plan: RacePlan) {
    this.#replayer = replayer;
    this.#plan = plan;
  }

  /**
   * If a replay has moved a time that its variant does not, this sends the variant on its own data
   * again. If that write is all that is new there too, only the age of the data can be the cause.
   * The first variant that shows such a write is raced with it, and stands for all others.
   */
  async #learnAgedWrites(variant: Variant, replay: Replay): Promise<void> {
    const { profile } = variant;
    const known = this.#plan.agedWritesOf(variant);
    const mayHaveAged = furtherWritesIn(replay, profile).some(
      (write) => !known.includes(write.shape) && onlyMovesTimes(write, replay),
    );
    if (!mayHaveAged) return;
    const again = await this.#replayer.replay(variant);
    const further = furtherWritesIn(again, profile);
    if (!further.every((write) => onlyMovesTimes(write, again))) return;
    const shapes = distinctShapesOf(further);
    if (!this.#plan.hasAgedWrites(shapes)) {
      const aged = await this.#replayer.learn(variant, again, profile.recorded);
      if (typeof aged === 'string') return;
      this.#plan.addWithItself(aged);
    }
    this.#plan.addAgedWrites(variant, shapes);
  }

  /**
   * Undefined if the request does not do its work on this data.
   * @param isWork whether a write to this table or these keys counts as that work
   */
  async #tryOn(
    state: State,
    { request, variant }: Member,
    isWork = (name: string) => variant.profile.recorded.writes.includes(name),
  ): Promise<Working | undefined> {
    const { rhythm, writesLate, profile } = variant;
    const { recorded } = profile;
    const sending = { request, variant, state, rhythm, writesLate };
    const whole = await this.#replayer.replay(sending);
    await this.#learnAgedWrites(variant, whole);
    const working = { ...sending, agedWrites: this.#plan.agedWritesOf(variant) };
    const replay = withoutAgedWrites(whole, working.agedWrites);
    const ofWork = lastingWrites(replay.sent).filter(
      ({ shape }) => !this.#plan.sideWritesOf(variant).includes(shape),
    );
    const writes = essentialAmong(this.#replayer.writtenBy(working, replay));
    const hasWritten = ofWork.length > 0 && writes.some(isWork);
    if (!hasWritten || !hasUsualAnswer(replay.reply, recorded)) {
      this.failing.add(variant);
      return undefined;
    }
    this.failing.delete(variant);
    return { ...working, replay, writes };
  }

  async #tryAsHost(host: Member): Promise<Working | undefined> {
    const { request, variant } = host;
    const { bed } = this.#replayer;
    const hosts = hostsByRun.get(bed) ?? new Map<RecordedRequest, Working>();
    const known = hosts.get(request);
    if (known?.variant === variant) return known;
    const working = await this.#tryOn({ moment: 'before', request }, host);
    if (working) hostsByRun.set(bed, hosts.set(request, working));
    return working;
  }

  /**
   * A request that did not do its work in the recording seldom does it on the same data later, and
   * its guests then need no replays there. But the cause may have passed, as a rate limit does, so
   * it gets one try.
   */
  async #isUnfitHost(host: Member): Promise<boolean> {
    const { request, variant } = host;
    const { status, writes } = variant.profile.recorded;
    const written = writtenIn(request, this.#replayer.background);
    if (request.status === status && written.some((name) => writes.includes(name))) return false;
    const { unfitHosts } = this.#plan;
    if (unfitHosts.get(variant)?.has(request)) return true;
    if (await this.#tryAsHost(host)) return false;
    unfitHosts.set(variant, new Set(unfitHosts.get(variant)).add(request));
    return true;
  }

  /** On other data, a request may send other queries, and then needs a profile of its own. */
  async #variantOf(working: Working): Promise<Variant | undefined> {
    const { request, variant, replay, writes } = working;
    const same = this.#plan
      .variantsOf(request)
      .find(
        ({ profile: { first, recorded } }) =>
          haveSameItems(first, replay.queries.map(signatureOf)) &&
          hasUsualAnswer(replay.reply, recorded) &&
          missingFrom(writes, recorded.writes).length === 0,
      );
    if (same) return same;
    const learned = await this.#replayer.learn(working, replay, {
      ...variant.profile.recorded,
      writes,
    });
    if (typeof learned === 'string') {
      this.failing.add(variant);
      return undefined;
    }
    this.#plan.addVariant(learned);
    return learned;
  }

  /**
   * Learns the variant of a request that is sent a second time. The first click may insert a row,
   * and only further ones update it, or count the duplicates in another table.
   */
  async addRepeat(variant: Variant): Promise<void> {
    const { request, profile } = variant;
    if (!profile.repeats || haveSameItems(profile.first, profile.second)) return;
    const working = await this.#tryOn(
      { moment: 'after', request },
      { request, variant },
      () => true,
    );
    if (working) await this.#variantOf(working);
  }

  /**
   * Looks for a request of the group that works once but not twice, and races it with itself.
   *
   * For example, a client takes 10 of 100 units, and then 80. Both requests send the same queries,
   * but only a double click on the second meets the limit.
   */
  async addLimit({ requests, variant }: ReplayedGroup): Promise<void> {
    const { repeats, recorded } = variant.profile;
    if (!repeats || this.#plan.isPageView(variant)) return;
    for (const request of requests
      .filter((one) => one !== variant.request)
      .slice(-TRIES_FOR_LIMIT)
      .reverse()) {
      const working = await this.#tryOn({ moment: 'before', request }, { request, variant });
      if (
        !working ||
        !this.#replayer.whyBroken(
          working,
          await this.#replayer.sendAfter(working.replay, working),
          recorded,
        )
      )
        continue;
      const learned = await this.#replayer.learn(working, working.replay, recorded);
      if (
        typeof learned !== 'string' &&
        !haveSameItems(learned.profile.second, variant.profile.second)
      )
        this.#plan.addWithItself(learned);
      return;
    }
  }

  /**
   * Whether the rows and the reply may not show all that an answer leads to. A trigger may read any
   * row, and a command of the user may check data outside the servers, such as a file.
   */
  #mayHaveUnseenEffects({ profile }: Variant): boolean {
    const { state, verify = [] } = this.#replayer.bed.options;
    return profile.access?.isOpen === true || state !== undefined || verify.length > 0;
  }

  async #mayInfluence(writer: Working, other: Working, knownAfter?: Replay): Promise<boolean> {
    const after = knownAfter ?? (await this.#replayer.sendAfter(writer.replay, other));
    // The writer's routine writes do not count here. They are covered by one page view, which is
    // raced with every request.
    const routine = this.#plan.sideWritesOf(writer.variant);
    this.#views ??= await this.#findViews();
    return mayInfluence({
      writer: writer.replay,
      alone: other.replay,
      after,
      routine,
      views: this.#views,
      varying: this.#mayHaveUnseenEffects(other.variant) ? [] : other.variant.varying,
    });
  }

  /** Whether the guest still writes something after the host that a repeat of the host does not. */
  async #isOtherRequest(host: Working, guest: Working): Promise<boolean> {
    const writesAfterHost = async (next: Working): Promise<string[]> =>
      lastingWrites((await this.#replayer.sendAfter(host.replay, next)).queries).map(signatureOf);
    return missingFrom(await writesAfterHost(host), await writesAfterHost(guest)).length > 0;
  }

  async #addPair(host: Member, ofGuest: Working): Promise<Fate> {
    const { state } = ofGuest;
    const ofHost = await this.#tryAsHost(host);
    if (!ofHost) return 'without-data';
    const afterHost = await this.#replayer.sendAfter(ofHost.replay, ofGuest);
    const meeting = digestOfMeeting(host.request, ofGuest.request, [ofGuest.replay, afterHost]);
    if (meeting && this.#plan.meetings.has(meeting)) return 'repeated';
    const areRelated =
      (await this.#mayInfluence(ofHost, ofGuest, afterHost)) ||
      (await this.#mayInfluence(ofGuest, ofHost));
    if (!areRelated) return 'unrelated';
    const isRepeat =
      lookAlike(host.request, ofGuest.request) && !(await this.#isOtherRequest(ofHost, ofGuest));
    if (isRepeat) return 'unrelated';
    const first = await this.#variantOf(ofHost);
    const second = await this.#variantOf(ofGuest);
    if (!first || !second) return 'without-data';
    const requests = [locatorOf(host.request), locatorOf(ofGuest.request)] as const;
    this.#plan.addPair(first, second, { requests, state: locatorOfState(state) });
    if (meeting) this.#plan.meetings.add(meeting);
    return 'raced';
  }

  /**
   * Yields each host on whose data the other request works, with that guest's replay. Data on which
   * the guest writes exactly its usual tables comes first.
   */
  async *#meetingsOf([earlier, later]: Candidate): AsyncGenerator<[Member, Working]> {
    const unusual: [Member, Working][] = [];
    for (const [host, guest] of [
      [earlier, later],
      [later, earlier],
    ] as const) {
      if (await this.#isUnfitHost(host)) continue;
      const working = await this.#tryOn({ moment: 'before', request: host.request }, guest);
      if (!working) continue;
      if (haveSameItems(working.writes, guest.variant.profile.recorded.writes))
        yield [host, working];
      else unusual.push([host, working]);
    }
    yield* unusual;
  }

  async #add(candidate: Candidate): Promise<Fate> {
    for await (const [host, ofGuest] of this.#meetingsOf(candidate)) {
      const fate = await this.#addPair(host, ofGuest);
      if (fate !== 'without-data') return fate;
    }
    return 'without-data';
  }

  /**
   * Adds the first of these candidates whose requests affect each other.
   * @throws StoreError
   */
  async addAny(candidates: readonly Candidate[]): Promise<Fate> {
    let fate: Fate = 'without-data';
    for (const candidate of candidates) {
      const latest = await this.#add(candidate);
      if (latest === 'raced' || latest === 'repeated') return latest;
      if (latest === 'unrelated') fate = latest;
    }
    return fate;
  }

  async #findViews(): Promise<string[]> {
    const { stores } = this.#replayer.bed;
    const tables = (await stores.columns()).map(({ table }) => plainName(table));
    return (await stores.indirectNames()).filter((name) => !tables.includes(name));
  }
}
