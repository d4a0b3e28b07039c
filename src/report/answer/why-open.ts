/** Says in a few words why a cell of the failovers has no result. Its problem has the sentence. */

import type { Aspect, FailoverHarm } from '../../judge/recovery/failover-harms.ts';
import type { UntriedReason } from '../../model/recovery.ts';
import type { RunResult } from '../../model/verdict.ts';

const OUT_OF_TIME = 'out of time';

export const WHY_UNTRIED: Readonly<Record<UntriedReason, string>> = {
  'left-out': 'left out',
  impossible: 'not possible',
  unsupported: 'not supported',
  failed: 'not started',
  'out-of-time': OUT_OF_TIME,
};

export const whyEnded = (isOutOfTime = false): string =>
  isOutOfTime ? OUT_OF_TIME : 'ended early';

/** A result stores its reason only as a sentence, so this goes by its words. The first counts. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/did not keep coming|work is too rare/, 'too slow before the fault'],
  [/sent nothing to|saw no work/, 'no work seen'],
  [/began to refuse/, 'requests refused'],
  [/so none could hang/, 'no query was hit'],
  [/when the test ended|ended before the failover/, 'ended early'],
  [/a fresh instance did not keep working/, 'a restart did not help'],
  [/had not recovered/, 'not back, cause unknown'],
  [/were not seen|could not keep up/, 'queries not recorded'],
  [/the test itself stood still/, 'machine too busy'],
];

/** For a run that has not shown whether its instances work again. */
export const whyUndecided = ({ failure, recovery }: RunResult): string => {
  if (failure !== undefined) return 'the run broke off';
  if (recovery?.isUnused) return 'server not used';
  return REASONS.find(([words]) => words.test(recovery?.text ?? ''))?.[1] ?? 'too little evidence';
};

const OPEN_ASPECTS: Readonly<Partial<Record<Aspect, string>>> = {
  'so-far': 'works only so far',
  uncounted: 'work not counted',
  count: 'maybe repeated',
};

/** Undefined if the harm is a result. */
export const whyOpen = ({ aspect, harm, run }: FailoverHarm, isOutOfTime?: boolean) => {
  if (harm === 'cut-short') return whyEnded(isOutOfTime || aspect !== 'instances');
  return harm === 'unanswered' ? (OPEN_ASPECTS[aspect] ?? whyUndecided(run)) : undefined;
};
