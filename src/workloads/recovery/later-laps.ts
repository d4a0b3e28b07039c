/** Says what the result of a failover is worth if other failovers came before it in its chain. */

import { relative } from 'node:path';
import type { TroubleInChain } from '../../model/stored/recovery-facts.ts';
import { nanosToMillis } from '../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../model/tolerances.ts';
import type { RunResult } from '../../model/verdict.ts';
import { countInWords, miscountOf } from '../../model/work-count.ts';

const hasRightData = ({ recovery, failure }: RunResult): boolean =>
  failure === undefined && !recovery?.falseInvariant && !miscountOf(recovery?.work);

const hasEndedWell = (result: RunResult): boolean =>
  hasRightData(result) && result.recovery?.outcome === 'recovered';

/**
 * Whether a later lap has the result that its failover would have alone.
 * @param isCured its stuck instances have worked again without a restart (see `Cure`)
 */
export const countsInChain = (lap: RunResult, isCured: boolean): boolean => {
  const outcome = lap.recovery?.outcome;
  const isOwnHarm = isCured && (outcome === 'unprepared' || outcome === 'late');
  return hasEndedWell(lap) || (isOwnHarm && hasRightData(lap));
};

type Trouble = Omit<TroubleInChain, 'failover'>;

const troubleOf = (lap: RunResult, alone: RunResult): Trouble | undefined => {
  const { work, falseInvariant, instances = [], outcome } = lap.recovery ?? {};
  if (falseInvariant) return { text: 'an invariant was false' };
  if (work && miscountOf(work)) return { text: `the count was ${countInWords(work)}` };
  if (outcome === 'late') return { text: 'an instance missed the limit' };
  const idle = instances.find(({ afterMillis }) => afterMillis === undefined);
  // A chain waits only briefly, and so cannot tell a slow instance or a standby from a stuck one.
  const isQuickAlone =
    !alone.recovery?.isSlow && !alone.recovery?.instances.some((one) => one.isStandby);
  const wait = nanosToMillis(TIME_TO_FOLLOW) / 1_000;
  return idle && isQuickAlone
    ? { text: `${idle.name} had not recovered within ${wait} s`, isOnlySlow: true }
    : undefined;
};

/** What went wrong only in the chain. Undefined if nothing did, or if it has happened alone too. */
export const troubleInChain = (lap: RunResult, alone: RunResult): Trouble | undefined => {
  const trouble =
    hasEndedWell(alone) && lap.failure === undefined ? troubleOf(lap, alone) : undefined;
  return trouble && { ...trouble, folder: relative(process.cwd(), lap.folder) };
};
