/** Says what the result of a failover is worth if other failovers came before it in its chain. */

import { relative } from 'node:path';
import type { TroubleInChain } from '../../../model/recovery.ts';
import { nanosToMillis } from '../../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../../model/tolerances.ts';
import type { RunResult } from '../../../model/verdict.ts';
import { countInWords, miscountOf } from '../../../model/work-count.ts';

export const hasEndedWell = ({ recovery, failure }: RunResult): boolean =>
  failure === undefined &&
  recovery?.outcome === 'recovered' &&
  !recovery.falseInvariant &&
  !miscountOf(recovery.work);

/** What went wrong only in the chain. Undefined if nothing did, or if it has happened alone too. */
export const troubleInChain = (
  lap: RunResult,
  alone: RunResult,
): Omit<TroubleInChain, 'failover'> | undefined => {
  const { work, falseInvariant, instances = [], outcome } = lap.recovery ?? {};
  if (!hasEndedWell(alone) || lap.failure !== undefined) return undefined;
  const folder = relative(process.cwd(), lap.folder);
  if (falseInvariant) return { text: 'an invariant was false', folder };
  if (work && miscountOf(work)) return { text: `the count was ${countInWords(work)}`, folder };
  if (outcome === 'late') return { text: 'an instance missed the limit', folder };
  const idle = instances.find(({ afterMillis }) => afterMillis === undefined);
  const isQuickAlone =
    !alone.recovery?.isSlow && !alone.recovery?.instances.some((one) => one.isStandby);
  const wait = nanosToMillis(TIME_TO_FOLLOW) / 1_000;
  return idle && isQuickAlone
    ? { text: `${idle.name} had not recovered within ${wait} s` }
    : undefined;
};
