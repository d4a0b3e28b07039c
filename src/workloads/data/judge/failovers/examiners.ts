/** Chooses who judges a trial by its account, and not by a comparison of all its data. */

import { INTERRUPTED_WRITE } from '../../../../model/data.ts';
import { LOST_WRITE } from '../../../../model/lost-writes.ts';
import type { DataTrial } from '../../../../model/stored/data-trial.ts';
import type { Round } from '../../play/rounds/round.ts';
import type { EndedRound, Examination } from './examination.ts';
import { examineInterruption } from './examine-interruption.ts';
import { examineLeader } from './examine-leader.ts';
import { examineLostWrite } from './examine-lost-write.ts';

/** Resolves to the round alone if the query to hold back did not come. */
type Examiner = (examination: Examination) => Promise<EndedRound | { readonly round: Round }>;

export const examinerOf = ({ fault, ofLeader, inTurn }: DataTrial): Examiner | undefined => {
  if (inTurn) return undefined;
  if (fault === LOST_WRITE) return examineLostWrite;
  if (fault === INTERRUPTED_WRITE) return examineInterruption;
  return ofLeader ? examineLeader : undefined;
};

/** Its made-up idempotency keys would look to the other trials like values that vary. */
export const needsOwnSamples = ({ fault }: DataTrial): boolean => fault === LOST_WRITE;
