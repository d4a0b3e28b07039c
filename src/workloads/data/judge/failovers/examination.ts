/** A trial that is under way, and what the examiners of the three failover trials share. */

import { ONLY_PAIR } from '../../../../model/app-request.ts';
import { followUpOf } from '../../../../model/call-profile.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { Round } from '../../play/rounds/round.ts';
import type { RoundStarter } from '../../play/rounds/round-starter.ts';
import type { Script, StoredTrial } from '../../play/rounds/steps.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { OverdueWork } from '../../service/calls/late-work.ts';
import type { PlayOrder } from '../../service/rows/observation.ts';
import type { RepeatCheck } from '../serial/repeat-check.ts';
import { mismatchIn, type Reading, type SerialAnswer } from '../serial/serial-answer.ts';
import type { SerialCheck } from '../serial/serial-check.ts';
import type { FailoverMarks } from '../trials/trial-outcome.ts';

export interface Examination {
  readonly bed: DataBed;
  readonly starter: RoundStarter;
  readonly step: string;
  readonly trial: StoredTrial;
  readonly script: Script;
  /** The profile of all requests, and that of the trial's own. */
  readonly profile: CallProfile;
  readonly request: CallProfile;
  /** Undefined if the serial check is off, or the trial is itself a serial order. */
  readonly check: SerialCheck | undefined;
  readonly repeatCheck: RepeatCheck;
  readonly overdueWork: OverdueWork;
  readonly playOrder: PlayOrder;
}

/** A round whose script has been played to its end. */
export interface EndedRound {
  readonly round: Round;
  readonly serial: SerialAnswer | undefined;
  /** Why correct data would prove nothing. */
  readonly whyUntested?: string | undefined;
  readonly marks?: FailoverMarks;
}

export const requestsOf = ({ trial: { data } }: Examination) => ({
  pair: data.pair ?? ONLY_PAIR,
  followUp: followUpOf(data),
  fault: data.fault,
});

/** Undefined if the serial check is off. */
export const readWork = async (
  examination: Examination,
  round: Round,
): Promise<Reading | undefined> => {
  const { check, profile } = examination;
  const evidence = check?.evidenceOf(requestsOf(examination), profile, await round.observe());
  return evidence && { evidence, mismatch: mismatchIn(evidence) };
};
