/**
 * Plays the trial on healthy servers, with some keys undone by hand in place of the failover. A
 * request may write a session, a rate limit and an idempotency key, and a failover forgets all
 * three. Only these experiments show which of them matters.
 */

import type { AppCall } from '../calls/calls.ts';
import type { DataBed } from '../calls/data-bed.ts';
import type { Result } from '../serial/comparison.ts';
import type { Round } from '../trials/round.ts';
import { REQUEST_AND_FOLLOW_UP } from '../trials/script.ts';
import { tryOf } from './client.ts';
import type { Comparer, Rehearsed } from './comparer.ts';
import { replicatedIn, replicatedWritesOf } from './forgotten.ts';
import {
  familiesChangedBy,
  familiesOfWrite,
  familyOfKey,
  findDecidingFamilies,
  GRAVITY,
  type KeyFamily,
} from './forgotten-keys.ts';
import { type Loss, surplusesIn } from './harm.ts';
import { isCounter } from './shared-numbers.ts';
import { isBug, type Surplus } from './surplus.ts';
import type { Try } from './witness.ts';

/** Enough requests for a flag, or a turn among a few workers, to come round again. */
const SERIES_LENGTH = 8;

const NO_LOSS: Loss = { shapes: [], hasForgotten: () => false };
const [FIRST_CALL, FOLLOW_UP] = REQUEST_AND_FOLLOW_UP;

interface RehearsalOptions {
  readonly bed: DataBed;
  /** Undefined if the serial check is off. */
  readonly comparer: Comparer | undefined;
  /** Restores the data. */
  readonly startRound: () => Promise<Round>;
  /** Whether an invariant is false, or a call to the work address has been repeated. */
  readonly failsOtherCheck: (round: Round) => Promise<boolean>;
}

interface Experiment {
  readonly gravity: number;
  readonly followUp: Try;
}

export class Rehearsal {
  readonly #options: RehearsalOptions;
  #series: Result | undefined;

  constructor(options: RehearsalOptions) {
    this.#options = options;
  }

  async play(): Promise<Rehearsed> {
    const { families } = await this.#sendRequest();
    let withoutAll: Experiment | undefined;
    const blamed = await findDecidingFamilies(families, async (undone) => {
      const experiment = await this.#experimentWithout(undone);
      withoutAll ??= experiment;
      return experiment.gravity;
    });
    const usual = this.#options.comparer?.usual;
    const met = withoutAll?.followUp.queries.flatMap(familiesOfWrite) ?? [];
    return {
      blamed,
      series: this.#series,
      changesKeys: families.length > 0,
      createsCounter: families.some(
        (family) =>
          family.isCreated &&
          !Number.isFinite(family.lifetime) &&
          usual &&
          isCounter(family, usual),
      ),
      showsBug: withoutAll?.gravity === GRAVITY.bug,
      reply: withoutAll?.followUp.reply?.inShort,
      decidingKeysMet: blamed.map(({ name }) => name).filter((name) => met.includes(name)),
    };
  }

  /** Sends the request on restored data, and returns the keys that it has changed. */
  async #sendRequest() {
    const { bed, startRound } = this.#options;
    const round = await startRound();
    const saved = await bed.stores.saveKeys();
    const readKeys = await bed.stores.watchKeys();
    await round.start(FIRST_CALL);
    await round.finish();
    const writes = replicatedWritesOf(round.made[0] as AppCall, replicatedIn(bed));
    return { round, saved, families: familiesChangedBy(writes, await readKeys()) };
  }

  async #playSeries(comparer: Comparer): Promise<Result> {
    const round = await this.#options.startRound();
    while (round.made.length < SERIES_LENGTH) {
      await round.start(FIRST_CALL);
      await round.finish();
    }
    return (await comparer.compare(round)).evidence.trial;
  }

  async #experimentWithout(undone: readonly KeyFamily[]): Promise<Experiment> {
    const { bed, comparer, failsOtherCheck } = this.#options;
    const { round, saved } = await this.#sendRequest();
    const names = undone.map(({ name }) => name);
    await bed.stores.restoreKeys(saved, (key) => names.includes(familyOfKey(key)));
    const before = await comparer?.compare(round);
    await round.start(FOLLOW_UP);
    await round.finish();
    const followUp = tryOf(round.made[1] as AppCall);
    const after = await comparer?.compare(round);
    const hasFailed = await failsOtherCheck(round);
    if (!comparer || !before || !after)
      return { followUp, gravity: hasFailed ? GRAVITY.bug : GRAVITY.none };

    const surpluses = (): Surplus[] =>
      surplusesIn(
        comparer.evidenceOfFollowUp(before, after, NO_LOSS, {
          blamed: undone,
          series: this.#series,
        }),
      );
    if (surpluses().some(({ kind }) => kind === 'number'))
      this.#series ??= await this.#playSeries(comparer);
    if (hasFailed || surpluses().some(isBug)) return { followUp, gravity: GRAVITY.bug };
    return { followUp, gravity: surpluses().length > 0 ? GRAVITY.warning : GRAVITY.none };
  }
}
