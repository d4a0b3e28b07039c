/**
 * Finds out whether trials can share their servers and instances. For that, the data of `--setup`
 * must be restored under the running instances, and they must work on it as they did at first. An
 * application that keeps its data in a cache does not.
 *
 * The calls that show this are made by warm instances, which have loaded their code and opened
 * their connections. So they also show best which queries a usual call sends.
 */

import { isDeepStrictEqual } from 'node:util';
import { lastingWrites, targetOf } from '../../../../history/call-effects.ts';
import { missingFrom, signatureOf, usesRows } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import { type SavedData, StoreError } from '../../../../testbed/stores.ts';
import type { AppCall, FinishedCall } from '../../service/calls/calls.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import {
  commandsOf,
  makeState,
  type PreparedState,
  prepareAnew,
  restoreState,
} from '../../service/calls/prepared-state.ts';
import type { Learning } from './learning.ts';

/** The instances do not work on restored data. The message says why, as a clause. */
export class NoRestoreError extends Error {}

class FailedQueryError extends NoRestoreError {
  readonly call: FinishedCall;

  constructor(message: string, call: FinishedCall) {
    super(message);
    this.call = call;
  }
}

interface RestoreTest extends Learning {
  /** The state from which each call begins. Without one, the clients prepare for each. */
  readonly state?: PreparedState;
  /** The position of the `--request` that is learned. */
  readonly index: number;
  /** Whether the request changes the data of `--setup`. */
  readonly writes: boolean;
  readonly saved: SavedData;
  /** The tables and keys that a restore must leave alone, for the sake of other requests. */
  readonly remembered: readonly string[];
  /** The calls that were made one after the other on fresh data, beginning with the first. */
  readonly fresh: readonly [FinishedCall, ...FinishedCall[]];
}

export interface WarmCalls {
  /** Two calls of the same instance, each on restored data. */
  readonly first: readonly [FinishedCall, FinishedCall];
  /** The call of the other instance that followed the last of them. */
  readonly second: FinishedCall;
  /** The writes that only the very first call of an instance makes. */
  readonly firstOnly: readonly Exchange[];
  /** The tables and keys of which the instances keep something in memory. A restore leaves them alone. */
  readonly remembered: readonly string[];
  /** The request does not repeat its work on the state of an earlier preparation. */
  readonly needsPreparing?: true;
}

const failuresOf = ({ queries }: FinishedCall): Exchange[] =>
  queries.filter(({ reply }) => reply?.error);

/** @throws NoRestoreError if the call goes wrong in a way that no call on fresh data did */
const checkedCall = async (
  test: RestoreTest,
  instance: AppCall['instance'],
): Promise<FinishedCall> => {
  const call = await test.calls.observe(test.step, instance);
  const failure = failureAmong(await test.bed.invariants.settled());
  if (failure) {
    throw new NoRestoreError(
      `an invariant failed after a request on restored data (${failure.output})`,
    );
  }
  const usualFailures = test.fresh.flatMap(failuresOf).map(signatureOf);
  const failed = failuresOf(call).find((query) => !usualFailures.includes(signatureOf(query)));
  if (failed) {
    const message = `a query of ${test.bed.nameOf(failed.by)} failed on restored data (${failed.reply?.text})`;
    throw new FailedQueryError(message, call);
  }
  return call;
};

/** @throws NoRestoreError, StoreError */
const callOnRestoredData = async (
  test: RestoreTest,
  instance: string,
  remembered: readonly string[],
): Promise<FinishedCall> => {
  const { bed, index, state } = test;
  const restoring = { ...test, remembered: [...test.remembered, ...remembered] };
  if (state) await restoreState(restoring, [index, index], state);
  else await prepareAnew(restoring, [index, index]);
  const before = await bed.stores.fingerprint();
  const call = await checkedCall(test, instance);
  // An id generator keeps running, so a preparation may not bring back the row that the path names.
  if (test.fresh[0].reply.outcome === 'accepted' && call.reply.outcome !== 'accepted') {
    throw new NoRestoreError(
      `${bed.nameOf(instance)} accepted the request at first, but answered ${call.reply.inShort} on restored data`,
    );
  }
  const hasWritten = lastingWrites(call.sent).length > 0;
  if (test.writes && (!hasWritten || before === (await bed.stores.fingerprint()))) {
    throw new NoRestoreError(
      `${bed.nameOf(instance)} did not repeat its writes on restored data, perhaps because it has a cache`,
    );
  }
  return call;
};

/** @throws NoRestoreError, StoreError */
const makeWarmCalls = async (test: RestoreTest, afterWarmUp: SavedData): Promise<WarmCalls> => {
  const { fresh } = test;
  const earlier = await callOnRestoredData(test, VICTIM, []);

  // An instance may reserve a block of ids in a table, and keep it in memory. If a restore set that
  // table back, the other instance would get the same block, and one of two racing calls would fail
  // with a duplicate key. That would hide the race. So what only the very first call has written is
  // put back as it was after the warm-up, and later restores leave it alone.
  const warmSignatures = earlier.sent.map(signatureOf);
  const firstOnly = lastingWrites(fresh[0].queries).filter(
    (write) => missingFrom(warmSignatures, [signatureOf(write)]).length > 0,
  );
  const usualTargets = lastingWrites(earlier.sent).map(targetOf);
  const remembered = [...new Set(firstOnly.flatMap((write) => targetOf(write) ?? []))].filter(
    (target) => !usualTargets.includes(target),
  );
  if (remembered.length > 0) {
    await test.bed.stores.restore(afterWarmUp, (name) => remembered.includes(name));
  }

  await callOnRestoredData(test, RIVAL, remembered);
  const latest = await callOnRestoredData(test, VICTIM, remembered);
  // Both instances call on the same data, as in a trial.
  const second = await checkedCall(test, RIVAL);
  return { first: [earlier, latest], second, firstOnly, remembered };
};

/** The tables that only some calls on fresh data have written, and this one has not tried to. */
const rarelyWrittenTables = (fresh: readonly FinishedCall[], call: FinishedCall): string[] => {
  const tablesOf = (writes: readonly Exchange[]): string[] =>
    writes.filter(usesRows).flatMap((write) => targetOf(write) ?? []);
  const ofFresh = fresh.map(({ sent }) => tablesOf(lastingWrites(sent)));
  const ofCall = tablesOf([...lastingWrites(call.sent), ...failuresOf(call)]);
  return [...new Set(ofFresh.flat())].filter(
    (table) => !ofCall.includes(table) && !ofFresh.every((tables) => tables.includes(table)),
  );
};

/**
 * An instance may add a row once, at any time, and keep its id in memory. A write that refers to that
 * row fails after a restore has removed it. So if a query fails, the calls are tried once more, and
 * the tables that are rarely written stay as they were after the warm-up.
 * @throws NoRestoreError, StoreError
 */
const warmCallsOf = async (test: RestoreTest, afterWarmUp: SavedData): Promise<WarmCalls> => {
  try {
    return await makeWarmCalls(test, afterWarmUp);
  } catch (error) {
    const tables =
      error instanceof FailedQueryError ? rarelyWrittenTables(test.fresh, error.call) : [];
    if (tables.length === 0) throw error;
    await test.bed.stores.restore(afterWarmUp, (name) => tables.includes(name));
    const remembered = [...test.remembered, ...tables];
    const calls = await makeWarmCalls({ ...test, remembered }, afterWarmUp);
    return { ...calls, remembered: [...new Set([...calls.remembered, ...tables])] };
  }
};

/** Whether the calls on a prepared state have gone as the call after a real preparation did. */
const matchRealPreparation = ({ first }: WarmCalls, [prepared]: RestoreTest['fresh']): boolean => {
  // The very first call may overlap the jobs of its preparation, so only the SQL writes of the
  // calling instance count.
  const rowWritesOf = ({ queries }: FinishedCall): string[] =>
    lastingWrites(queries.filter(({ by }) => by === VICTIM))
      .filter(usesRows)
      .map(signatureOf);
  return first.every(
    (call) =>
      call.reply.inShort === prepared.reply.inShort &&
      call.reply.outcome === prepared.reply.outcome &&
      isDeepStrictEqual(rowWritesOf(call), rowWritesOf(prepared)),
  );
};

/**
 * If the request has a preparation, this also finds out whether restoring a prepared state can
 * replace it. Otherwise the result has `needsPreparing`.
 * @throws NoRestoreError, PreparationError, StoreError
 */
export const learnRestore = async (test: RestoreTest): Promise<WarmCalls> => {
  const { bed, states, index, fresh } = test;
  const afterWarmUp = await bed.stores.save();
  const commands = commandsOf(bed, [index, index]);
  if (commands === undefined) return warmCallsOf(test, afterWarmUp);
  // The user's commands may check what no restore reaches, such as a file that the preparation
  // empties.
  if (bed.options.state !== undefined || bed.options.verify?.length) {
    return { ...(await warmCallsOf(test, afterWarmUp)), needsPreparing: true };
  }
  const state = states.get(commands) ?? (await makeState(test, [index, index]));
  const onRestoredState = await warmCallsOf({ ...test, state }, afterWarmUp).catch(
    (error: unknown) => {
      if (!(error instanceof NoRestoreError || error instanceof StoreError)) throw error;
    },
  );
  if (onRestoredState && matchRealPreparation(onRestoredState, fresh)) {
    states.set(commands, state);
    return onRestoredState;
  }
  states.delete(commands);
  const prepared = await warmCallsOf(test, afterWarmUp);
  // The very first call may have differed only by writes that an instance makes once. So compare
  // again, with a warm call after a real preparation.
  const canReuseState = onRestoredState && matchRealPreparation(onRestoredState, prepared.first);
  return canReuseState ? prepared : { ...prepared, needsPreparing: true };
};
