/** Judges the trial `lost-write`. The README of this folder has its steps and its verdicts. */

import { FOLLOW_UPS } from '../../../../model/app-request.ts';
import { hasWorkEffects } from '../../../../model/call-profile.ts';
import { isShortfall } from '../../../../model/lost-writes.ts';
import type { LostWrites } from '../../../../model/stored/lost-writes.ts';
import type { Nanos } from '../../../../model/time.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { decidingWriteOf } from '../../play/failovers/forgotten.ts';
import { playScript } from '../../play/rounds/interpreter.ts';
import type { Round } from '../../play/rounds/round.ts';
import { REQUEST_AND_FOLLOW_UP } from '../../play/rounds/script.ts';
import { withRepeat } from '../serial/repeat-answer.ts';
import { type EndedRound, type Examination, requestsOf } from './examination.ts';
import { type Harm, isBug } from './forgotten-work.ts';
import { answerOnLostWrites, marksOf } from './lost-write-answer.ts';
import { LostWriteAudit } from './lost-write-audit.ts';
import { rehearse, startRound, suitsInvariants, usualOf } from './rehearsal.ts';

const WORKERS_ARE_AWAY =
  'no worker came back after the failover, so its job may only be waiting; see the group recovery';

/** Either follow-up is judged by what both usually do. */
const takeSamples = async (examination: Examination): Promise<void> => {
  const { starter, profile, request, check, repeatCheck, playOrder } = examination;
  const requests = requestsOf(examination);
  for (const followUp of request.identity ? FOLLOW_UPS : []) {
    await check?.prepare({ ...requests, followUp }, REQUEST_AND_FOLLOW_UP, profile, playOrder);
  }
  if (profile.callsWork || hasWorkEffects(profile)) {
    await repeatCheck.sample(requests, REQUEST_AND_FOLLOW_UP, starter.isCold, playOrder);
  }
};

/** The one harm that the proof is about. */
const mainHarmOf = (
  { shortfall, surplus }: Harm,
  hasRepeatedCall: boolean,
): Pick<LostWrites, 'harm' | 'tables'> => {
  if (hasRepeatedCall) {
    const tables = surplus?.kind === 'repeated' ? surplus.tables : [];
    return { harm: 'repeated', tables: [...tables, WORK_NODE] };
  }
  if (surplus && (isBug(surplus) || !shortfall)) {
    return { harm: surplus.kind, tables: surplus.tables };
  }
  return shortfall ? { harm: shortfall.kind, tables: shortfall.tables } : {};
};

type RepeatedCall = Awaited<ReturnType<LostWriteAudit['repeatedCall']>>;

const lostWritesOf = (audit: LostWriteAudit, round: Round, repeated: RepeatedCall): LostWrites => {
  const { forgotten, harm, failover } = audit;
  const mainHarm = mainHarmOf(harm, repeated !== undefined);
  // The rehearsal undoes keys after the job is done, so it says nothing about a lost job.
  const deciding = isShortfall(mainHarm.harm) ? undefined : decidingWriteOf(forgotten);
  return {
    writes: forgotten.writes.map(({ id }) => id),
    ...(deciding && { deciding: deciding.id }),
    isConfirmed: forgotten.isConfirmed,
    promotedAt: failover.promotedAt as Nanos,
    ...(failover.followUps && { followedUpAt: round.latest.from }),
    ...mainHarm,
    ...(harm.shortfall && { waited: harm.shortfall.waited }),
  };
};

const answerOn = (
  examination: Examination,
  { forgotten, harm, afterFailover, afterFollowUp }: LostWriteAudit,
  { failure }: Round,
  repeated: RepeatedCall,
): Pick<EndedRound, 'serial' | 'marks'> => {
  const hasFailedInvariant = failure?.result === 'broken';
  const facts = afterFailover && {
    afterFailover,
    afterFollowUp,
    harm,
    hasFailedInvariant,
    usual: usualOf(examination).usual,
    isConfirmed: forgotten.isConfirmed,
    forgotten: forgotten.families,
    isAsync: examination.request.isAsync === true,
  };
  const serial = facts && answerOnLostWrites(facts);
  const marks = { ...(facts && marksOf(facts)) };
  if (!repeated) return { serial, marks };
  const { options } = examination.bed;
  const answer = withRepeat(serial, { ...repeated, hitsWork: false, hasFailedInvariant, options });
  const warnings = answer?.result === 'holds' && serial?.warnings;
  return { serial: answer && { ...answer, ...(warnings && { warnings }) }, marks };
};

/** Every experiment comes first, since an instance may be stuck after the failover. */
export const examineLostWrite = async (examination: Examination): Promise<EndedRound> => {
  await takeSamples(examination);
  const rehearsed = await rehearse(examination);
  const round = await startRound(examination, examination.step, rehearsed);
  const audit = new LostWriteAudit(examination, round, rehearsed);
  await playScript(examination.script, round, audit.failover);
  if (audit.areWorkersAway) return { round, serial: undefined, whyUntested: WORKERS_ARE_AWAY };

  const { isConfirmed, writes } = audit.forgotten;
  const { followUp } = usualOf(examination);
  const repeated = await audit.repeatedCall();
  const witness = await audit.witness();
  const lostWrites = { ...lostWritesOf(audit, round, repeated), followUp };
  round.failoverFacts = {
    lostWrites: witness.kind === 'none' ? lostWrites : { ...lostWrites, witness },
  };
  // What a failed request leaves behind is judged in the trial in which its client retries.
  const isJudged = isConfirmed || followUp === 'retry';
  const checksInvariants = isJudged && suitsInvariants(examination, rehearsed);
  await (checksInvariants ? round.check('trial') : round.end('trial'));
  const answer = isJudged ? answerOn(examination, audit, round, repeated) : undefined;
  return {
    round,
    serial: answer?.serial,
    marks: { ...answer?.marks, ...(writes.length === 0 && { hadNothingToForget: true }) },
    whyUntested: witness.kind === 'none' ? witness.why : undefined,
  };
};
