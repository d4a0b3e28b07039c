/**
 * Gives the jobs of a trial the deadline for late work before the trial is judged. It waits only
 * while a usual write has not been made, and the data would fail without it. So a lost update or a
 * surplus, in which every write has been made, costs no time.
 */

import { lastingWrites } from '../../../../history/call-effects.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { type DataFault, replacesPrimary } from '../../../../model/data.ts';
import { coversPattern, isKeyName } from '../../../../model/data-names.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { Millis } from '../../../../model/time.ts';
import { without } from '../../../../model/without.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { updatesKey } from '../../learn/requests/guarded-writes.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { failureAmong } from '../../service/calls/invariants.ts';
import type { OverdueWork } from '../../service/calls/late-work.ts';
import { differsOnlyInBookkeeping } from './bookkeeping.ts';
import { differenceInWords } from './difference.ts';
import {
  type Evidence,
  mismatchIn,
  type SerialAnswer,
  warningOn,
  withDifference,
} from './serial-answer.ts';
import { notDone, pairInWords } from './serial-words.ts';

const shapeOf = ({ shape, followedBy = shape }: Pick<CallQuery, 'shape' | 'followedBy'>): string =>
  followedBy;

const requestOf = (profile: CallProfile, { requestIndex }: AppCall): CallProfile =>
  profilesIn(profile)[requestIndex] ?? profile;

/** Beside an SQL database, a command of Redis may write data only if it follows a read of its key. */
const dataWritesOf = (profile: CallProfile): CallQuery[] =>
  profile.requests.filter((place) => {
    const { role, node, isQueue, isFirstOnly } = place;
    const mayHaveData = !profile.sqlServers?.length || node === WORK_NODE;
    const isData = (role === 'command' && !isQueue && mayHaveData) || updatesKey(place, profile);
    return !isFirstOnly && (role === 'statement' || role === 'write' || isData);
  });

/** A call that has failed or was refused before it wrote any data owes none. */
const owesWork = (
  call: AppCall,
  made: readonly AppCall[],
  usual: readonly CallQuery[],
): boolean => {
  if (call.returned()?.reply.outcome === 'accepted') return true;
  const next = made.find(({ instance, from }) => instance === call.instance && from > call.from);
  const own = call
    .sent()
    .filter(({ by, at }) => by === call.instance && !(next && at >= next.from));
  return lastingWrites(own).some(({ shape }) => usual.some((place) => shapeOf(place) === shape));
};

/** The usual writes of these calls that no instance has made. */
export const unmadeWritesOf = (
  bed: Pick<DataBed, 'queriesOf' | 'instances' | 'now'>,
  made: readonly AppCall[],
  profile: CallProfile,
): CallQuery[] => {
  const owing = made.filter((call) => owesWork(call, made, dataWritesOf(requestOf(profile, call))));
  const owed = owing.flatMap((call) => {
    const request = requestOf(profile, call);
    const isFirst = owing.find(({ requestIndex }) => requestIndex === call.requestIndex) === call;
    // A further call may rightly write less, as when it finds a row that the first has added.
    const isRepeated = (place: CallQuery): boolean =>
      request.second.some((signature) => signature.endsWith(` ${shapeOf(place)}: done`));
    return dataWritesOf(request).filter((place) => isFirst || isRepeated(place));
  });
  const written = lastingWrites(bed.queriesOf(bed.instances, made[0]?.from ?? bed.now));
  return without<Pick<CallQuery, 'shape'>>(owed, written, shapeOf) as CallQuery[];
};

/** A failover forgets a job, whereas another fault may leave it to be tried again. */
export const nameOfMissing = (
  fault: DataFault,
  made: readonly AppCall[],
  unmade: readonly CallQuery[],
): string =>
  JSON.stringify([
    replacesPrimary(fault),
    [...new Set(made.map(({ requestIndex }) => requestIndex))].sort(),
    [...new Set(unmade.map(shapeOf))].sort(),
  ]);

const mayChange = ({ node, touches }: CallQuery, table: string): boolean => {
  if (node === WORK_NODE || touches === undefined) return node !== WORK_NODE || table === node;
  return touches.some((name) =>
    isKeyName(table) ? coversPattern(table, name) : table.split('.').includes(name),
  );
};

/** How many of the tables that differ from the serial orders would be changed by these writes. */
const shareOfDifference = (
  evidence: Evidence,
  unmade: readonly CallQuery[],
): 'none' | 'some' | 'all' => {
  const mismatch = mismatchIn(evidence);
  // No late work can change a reply.
  if (!mismatch || mismatch.hasOtherReplies || differsOnlyInBookkeeping(evidence, mismatch))
    return 'none';
  const lacking = mismatch.tables.filter((table) => unmade.some((one) => mayChange(one, table)));
  if (lacking.length === 0) return 'none';
  return lacking.length === mismatch.tables.length ? 'all' : 'some';
};

/** After a failover, a row that stays pending in a polled table is work that is not done. */
const wouldFail = (evidence: Evidence): boolean => {
  const mismatch = mismatchIn(evidence);
  const warning = mismatch && warningOn(evidence, mismatch);
  return !warning || (warning.kind === 'queue' && replacesPrimary(evidence.fault));
};

/** A rival that tries again may be accepted more often than the serial orders have been so far. */
const hasSamples = ({ trial, reference }: Evidence): boolean => {
  const accepted = trial.calls.filter(({ outcome }) => outcome === 'accepted').length;
  return reference.serial.some(({ calls }) => calls.length >= accepted);
};

interface PlayedCalls {
  readonly fault: DataFault;
  readonly made: readonly AppCall[];
  /** The profile of all requests. */
  readonly profile: CallProfile;
  /** Reads the data. Undefined if the serial check is off. */
  readonly evidenceNow: (() => Promise<Evidence>) | undefined;
}

export interface VainWait {
  readonly waited: Millis;
  readonly unmade: readonly CallQuery[];
}

/** @returns undefined if no work is missing in the end */
export const awaitMissingWork = async (
  bed: DataBed,
  overdueWork: OverdueWork,
  { fault, made, profile, evidenceNow }: PlayedCalls,
): Promise<VainWait | undefined> => {
  if (!made.some((call) => requestOf(profile, call).isAsync)) return undefined;
  let unmade: CallQuery[] = [];
  const isDone = async (): Promise<boolean> => {
    unmade = unmadeWritesOf(bed, made, profile);
    if (unmade.length === 0) return true;
    const evidence = await evidenceNow?.();
    if (evidence && !hasSamples(evidence)) return false;
    if (evidence && shareOfDifference(evidence, unmade) === 'none') return true;
    if (evidence && wouldFail(evidence)) return false;
    return failureAmong(await bed.invariants.ask())?.result !== 'broken';
  };
  const waited = await overdueWork.await(bed, {
    isAsync: true,
    isDone,
    nameOfMissing: () => nameOfMissing(fault, made, unmade),
  });
  return waited === undefined ? undefined : { waited, unmade };
};

/**
 * A failover that takes a lock away also forgets the jobs that were enqueued meanwhile. If the data
 * lacks only their writes, the lock is not to blame. Undefined if anything else differs.
 */
export const answerOnForgottenJobs = (
  { waited, unmade }: VainWait,
  evidence: Evidence,
): SerialAnswer | undefined => {
  const mismatch = mismatchIn(evidence);
  if (!mismatch || !wouldFail(evidence) || shareOfDifference(evidence, unmade) !== 'all')
    return undefined;
  const name = pairInWords(evidence.requests.map((request) => request.name));
  const text = notDone(name, differenceInWords(mismatch), waited);
  return {
    result: 'holds',
    output: text.text,
    warnings: [withDifference(text, evidence, mismatch)],
  };
};
