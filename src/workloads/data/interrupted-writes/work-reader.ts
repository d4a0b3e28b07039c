/** Reads what a round has stored, and turns repeated or missing work into the trial's answer. */

import { ONLY_PAIR } from '../../../model/app-request.ts';
import { type CallProfile, followUpOf } from '../../../model/data.ts';
import type { TrialsOptions } from '../../../run/nemesis/trial-runner.ts';
import type { DataBed } from '../calls/data-bed.ts';
import { within } from '../facts/facts.ts';
import type { Mismatch } from '../serial/comparison.ts';
import { harmOf } from '../serial/difference.ts';
import {
  differenceIn,
  type Evidence,
  mismatchIn,
  type SerialAnswer,
} from '../serial/serial-answer.ts';
import type { SerialCheck } from '../serial/serial-check.ts';
import { AS_IN_TURN } from '../serial/serial-words.ts';
import type { StoredWork } from '../serial/stored-work.ts';
import type { Round } from '../trials/round.ts';
import type { RoundStarter } from '../trials/round-starter.ts';
import type { StoredTrial } from '../trials/script.ts';

/** What a trial needs that aims a failover at one write. */
export interface AimedTrialContext {
  readonly bed: DataBed;
  readonly starter: RoundStarter;
  readonly nemesis: TrialsOptions;
  /** The profile of all requests. */
  readonly profile: CallProfile;
  /** Undefined if the serial check is off. */
  readonly check: SerialCheck | undefined;
  readonly step: string;
  readonly trial: StoredTrial;
}

export interface AimedRound {
  readonly round: Round;
  readonly serial: SerialAnswer | undefined;
  /** Why correct data proves nothing here. */
  readonly whyUntested?: string | undefined;
}

export interface Reading extends StoredWork {
  readonly mismatch: Mismatch;
  readonly evidence: Evidence;
}

/** Undefined if a serial order explains the data, or the serial check is off. */
export const readWork = async (
  { check, profile, trial: { data } }: AimedTrialContext,
  round: Round,
): Promise<Reading | undefined> => {
  if (!check) return undefined;
  const requests = { pair: data.pair ?? ONLY_PAIR, followUp: followUpOf(data), fault: data.fault };
  const evidence = check.evidenceOf(requests, profile, await round.observe());
  const mismatch = mismatchIn(evidence);
  const { reference, queues } = evidence;
  const samples = reference.serial.map((sample) => within(sample, reference.isData));
  return mismatch && { mismatch, evidence, samples, queues };
};

export const passOf = ({ check }: AimedTrialContext): SerialAnswer | undefined =>
  check && { result: 'holds', output: AS_IN_TURN };

export const failureOf = (output: string, { evidence, mismatch }: Reading): SerialAnswer => ({
  result: 'broken',
  output,
  difference: differenceIn(evidence, mismatch),
  harm: harmOf(mismatch),
  tables: mismatch.tables,
});
