/** Says which harms the run of one failover shows. */

import { type FailoverName, failoverNameOf } from '../../model/failovers.ts';
import { byHarm, type Harm, worstHarm } from '../../model/harm.ts';
import type { RecoveryFacts } from '../../model/stored/recovery-facts.ts';
import type { RecoveryResult } from '../../model/stored/recovery-result.ts';
import type { RunResult } from '../../model/verdict.ts';
import { measuresOff, miscountOf } from '../../model/work-count.ts';

export type FailoverRun = RunResult & { readonly recovery: RecoveryResult };

/** A run that names no instance has not got as far as its roll call. */
export const isPlayed = (run: RunResult): run is FailoverRun =>
  Number(run.recovery?.instances.length) > 0;

/** What a harm was done to. One run may show several, and each is another problem. */
export type Aspect =
  | 'instances'
  | 'left-lock'
  | 'early-quit'
  | 'lock'
  | 'invariant'
  | 'count'
  | 'uncounted'
  | 'so-far'
  | 'chain';

export interface FailoverHarm {
  readonly aspect: Aspect;
  readonly harm: Harm;
  readonly run: FailoverRun;
}

type Found = readonly [Aspect, Harm] | false | undefined;

const ofInstances = (recovery: RecoveryResult, isOutOfTime: boolean): Found => {
  const { outcome, instances, leftLocks, isSlow, usesFormerPrimary, isProvisional } = recovery;
  const stuck = instances.filter(({ afterMillis }) => afterMillis === undefined);
  if (outcome === 'open') return ['instances', isOutOfTime ? 'cut-short' : 'unanswered'];
  if (outcome === 'late' && stuck.length === 0) return ['instances', 'too-slow'];
  if (outcome === 'recovered') {
    if (usesFormerPrimary || isProvisional) return ['so-far', 'unanswered'];
    return isSlow && ['instances', 'slow'];
  }
  if (outcome === 'unprepared' && leftLocks) return ['left-lock', 'blocked'];
  if (stuck.length === 0) return [outcome === 'stuck' ? 'instances' : 'early-quit', 'blocked'];
  return ['instances', worstHarm(stuck.map(({ harm }) => harm ?? 'outage'))];
};

/** A bare total cannot tell repeated work from a log of attempts. */
const ofCount = ({ work, falseInvariant }: RecoveryResult, ifUnconfirmed: Harm): Found => {
  const miscount = miscountOf(work);
  if (!miscount) return undefined;
  const harm = miscount === 'sum-differs' ? 'wrong-data' : miscount;
  if (falseInvariant?.source) return ['count', falseInvariant.isUnconfirmed ? ifUnconfirmed : harm];
  const isProved =
    harm === 'lost' ||
    harm === 'not-done' ||
    measuresOff(work).some(({ repeated }) => repeated !== undefined);
  return ['count', isProved ? harm : 'unanswered'];
};

const ofUncounted = ({ work, outcome }: RecoveryResult): Found =>
  outcome === 'recovered' &&
  work?.kind === 'uncounted' &&
  work.reason !== 'nothing-to-count' && [
    'uncounted',
    work.reason === 'out-of-time' ? 'cut-short' : 'unanswered',
  ];

export const factOn = <Fact extends { readonly failover: FailoverName }>(
  { recovery }: FailoverRun,
  facts: readonly Fact[] | undefined,
): Fact | undefined => facts?.find(({ failover }) => failover === failoverNameOf(recovery));

/** The worst comes first. */
export const harmsIn = (run: FailoverRun, facts?: RecoveryFacts): FailoverHarm[] => {
  const { recovery, failure } = run;
  const { falseInvariant, overlap, keepsInvariants } = recovery;
  const ifUnconfirmed = factOn(run, facts?.unconfirmed)?.isOutOfTime ? 'cut-short' : 'seen-once';
  const inChain = factOn(run, facts?.troubleInChains);
  const found: Found[] = [
    ofInstances(recovery, facts !== undefined && failure !== undefined),
    ofCount(recovery, ifUnconfirmed),
    ofUncounted(recovery),
    falseInvariant &&
      !(falseInvariant.source && miscountOf(recovery.work)) && [
        'invariant',
        falseInvariant.isUnconfirmed ? ifUnconfirmed : 'wrong-data',
      ],
    overlap && ['lock', keepsInvariants && overlap.class !== 'bug' ? 'none' : 'overlap'],
    inChain && ['chain', inChain.isOnlySlow ? 'none' : 'seen-once'],
  ];
  return found
    .flatMap((one) => (one ? { aspect: one[0], harm: one[1], run } : []))
    .sort((one, other) => byHarm(one.harm, other.harm));
};
