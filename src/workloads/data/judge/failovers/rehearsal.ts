/**
 * Plays the trial `lost-write` on healthy servers, with some keys undone by hand in place of the
 * failover. A request may write a session, a rate limit and an idempotency key, and a failover
 * forgets all three. Only these experiments show which of them matters.
 */

import { type Try, tryOf } from '../../play/failovers/client.ts';
import { type Loss, replicatedIn, replicatedWritesOf } from '../../play/failovers/forgotten.ts';
import {
  familiesChangedBy,
  familiesOfWrite,
  familyOfKey,
  findDecidingFamilies,
  GRAVITY,
  type KeyFamily,
} from '../../play/failovers/forgotten-keys.ts';
import type { Round } from '../../play/rounds/round.ts';
import { REQUEST_AND_FOLLOW_UP } from '../../play/rounds/script.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import { usualIn } from '../account/usual-work.ts';
import type { Result } from '../serial/comparison.ts';
import { type Examination, readWork, requestsOf } from './examination.ts';
import { isBug, type Surplus, surplusesIn } from './forgotten-work.ts';
import { isCounter } from './shared-numbers.ts';

/** Enough requests for a flag, or a turn among a few workers, to come round again. */
const SERIES_LENGTH = 8;

const NO_LOSS: Loss = { shapes: [], hasForgotten: () => false };
const [FIRST_CALL, FOLLOW_UP] = REQUEST_AND_FOLLOW_UP;

interface Setting {
  /** Each round begins with an earlier request, which the replica has. */
  readonly hasEarlierRequest: boolean;
}

export interface Rehearsed extends Setting {
  /** The families whose loss does harm. Empty if undoing all keys does none. */
  readonly blamed: readonly string[];
  /** The data after several usual requests in a row. Undefined if they were not played. */
  readonly series: Result | undefined;
  readonly changesKeys: boolean;
  /** The request has created a counter that never expires. */
  readonly createsCounter: boolean;
  readonly showsBug: boolean;
  /** How the follow-up has ended when all keys were undone, such as `201`. */
  readonly reply: string | undefined;
  /** The blamed families that it has read or written then. */
  readonly decidingKeysMet: readonly string[];
}

/** The samples of the trial's request with all their keys, and the follow-up that it sends. */
export const usualOf = (examination: Examination) => {
  const { pair, followUp = 'retry' } = requestsOf(examination);
  return { usual: usualIn(examination.check?.samplesOf(pair) ?? []), followUp };
};

export const startRound = (
  { starter, script, trial }: Examination,
  step: string,
  setting: Setting | undefined,
): Promise<Round> =>
  setting?.hasEarlierRequest
    ? starter.startAfter(FIRST_CALL, step, script, trial.data)
    : starter.start(step, script, trial.data);

/** An invariant may rely on the user's fixed key, as in "there is at most one payment". */
export const suitsInvariants = ({ trial, request }: Examination, setting: Setting | undefined) =>
  !setting?.hasEarlierRequest && (trial.data.followUp !== 'new' || request.identity === 'job');

const playRehearsal = async (examination: Examination, setting: Setting): Promise<Rehearsed> => {
  const { bed, step, repeatCheck } = examination;
  const start = (): Promise<Round> => startRound(examination, `${step}-serial`, setting);
  const send = async (round: Round, call = FIRST_CALL): Promise<void> => {
    await round.start(call);
    await round.finish();
  };
  const sendRequest = async () => {
    const round = await start();
    const saved = await bed.stores.saveKeys();
    const readKeys = await bed.stores.watchKeys();
    await send(round);
    const writes = replicatedWritesOf(round.latest, replicatedIn(bed));
    return { round, saved, families: familiesChangedBy(writes, await readKeys()) };
  };
  const playSeries = async (): Promise<Result | undefined> => {
    const round = await start();
    while (round.made.length < SERIES_LENGTH) await send(round);
    return (await readWork(examination, round))?.evidence.trial;
  };
  const failsOtherCheck = async (round: Round): Promise<boolean> => {
    const observation = await round.observe();
    if (repeatCheck.repeatIn(requestsOf(examination), REQUEST_AND_FOLLOW_UP, observation))
      return true;
    if (!suitsInvariants(examination, setting)) return false;
    return failureAmong(await bed.invariants.settled())?.result === 'broken';
  };

  let series: Result | undefined;
  let withoutAll: { readonly gravity: number; readonly followUp: Try } | undefined;
  const gravityWithout = async (undone: readonly KeyFamily[]): Promise<number> => {
    const { round, saved } = await sendRequest();
    await bed.stores.restoreKeys(saved, (key) =>
      undone.some(({ name }) => name === familyOfKey(key)),
    );
    await send(round, FOLLOW_UP);
    const followUp = tryOf(round.latest);
    const reading = await readWork(examination, round);
    const hasFailed = await failsOtherCheck(round);
    const surpluses = (): Surplus[] =>
      surplusesIn(reading, { ...usualOf(examination), blamed: undone, series, loss: NO_LOSS });
    if (surpluses().some(({ kind }) => kind === 'number')) series ??= await playSeries();
    const unlessBug = surpluses().length > 0 ? GRAVITY.warning : GRAVITY.none;
    const gravity = hasFailed || surpluses().some(isBug) ? GRAVITY.bug : unlessBug;
    withoutAll ??= { gravity, followUp };
    return gravity;
  };

  const { families } = await sendRequest();
  const blamed = (await findDecidingFamilies(families, gravityWithout)).map(({ name }) => name);
  const met = withoutAll?.followUp.queries.flatMap(familiesOfWrite) ?? [];
  const { usual } = usualOf(examination);
  return {
    ...setting,
    blamed,
    series,
    changesKeys: families.length > 0,
    createsCounter: families.some(
      (family) => family.isCreated && !Number.isFinite(family.lifetime) && isCounter(family, usual),
    ),
    showsBug: withoutAll?.gravity === GRAVITY.bug,
    reply: withoutAll?.followUp.reply?.inShort,
    decidingKeysMet: blamed.filter((name) => met.includes(name)),
  };
};

/**
 * A service may seed a missing counter from its rows. That repairs the loss of the very first number,
 * but not a counter that has only gone back, as any in production would.
 * @returns undefined if the data cannot be restored, or there is no Redis
 */
export const rehearse = async (examination: Examination): Promise<Rehearsed | undefined> => {
  const { bed, starter } = examination;
  if (starter.isCold || bed.stores.redisServers.length === 0) return undefined;
  const onFreshData = await playRehearsal(examination, { hasEarlierRequest: false });
  if (onFreshData.showsBug || !onFreshData.createsCounter) return onFreshData;
  const later = await playRehearsal(examination, { hasEarlierRequest: true });
  return later.showsBug ? later : onFreshData;
};
