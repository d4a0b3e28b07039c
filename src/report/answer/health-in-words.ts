/** Says whether the user's health check notices the instances that one problem leaves stuck. */

import { grouped } from '../../model/grouped.ts';
import { HEALTH_RESULTS } from '../../model/health-check.ts';
import { asSentence, duration, list } from '../../model/phrases.ts';
import type {
  HealthWhileStuck,
  InstanceRecovery,
  RecoveryResult,
} from '../../model/stored/recovery-result.ts';
import type { AdviceParagraph } from '../outcome/advice-paragraph.ts';
import { rolesOf } from './failover-problem.ts';

interface StuckInstances {
  readonly recovery: Pick<RecoveryResult, 'failover'>;
  readonly instances: readonly InstanceRecovery[];
}

const clauseOf = ({ path, result, failure, afterMillis = 0 }: HealthWhileStuck): string => {
  const check = path === undefined ? "the container's health check" : `the health check ${path}`;
  if (result === 'passes') return `${check} still passes, so nothing would restart the instance`;
  if (result === 'passes-retry')
    return `${check} fails at first, but passes when it is asked again`;
  return result === 'fails'
    ? `${check} notices: asked after ${duration(afterMillis)}, it ${failure}`
    : `${check} proves nothing, since it ${failure} even without a fault`;
};

/** One instance that nothing restarts matters more than another that is restarted. */
const worstFirst = (one: HealthWhileStuck, other: HealthWhileStuck): number =>
  HEALTH_RESULTS.indexOf(one.result) - HEALTH_RESULTS.indexOf(other.result);

/** Empty if these are all of them. */
const someOf = (some: readonly string[], all: readonly string[]): string =>
  new Set(some).size < new Set(all).size ? list([...new Set(some)]) : '';

/** A sentence names its roles and its kinds of failover, unless it holds for all of them. */
export const healthInWords = (alike: readonly StuckInstances[]): string[] => {
  const places = alike.flatMap(({ recovery, instances }) =>
    [...grouped(instances, (one) => rolesOf([one]).join())].map(([role, ofRole]) => ({
      role,
      kind: recovery.failover,
      health: ofRole.flatMap(({ health }) => health ?? []).sort(worstFirst)[0],
    })),
  );
  const seen = places
    .flatMap(({ health, ...place }) => (health ? { ...health, ...place } : []))
    .filter(({ result }) => result !== 'unknown')
    .sort(worstFirst);
  const byResult = grouped(seen, ({ path, result, failure }) => [path, result, failure].join());
  return [...byResult.values()].map((same) => {
    const where = (['role', 'kind'] as const)
      .map((key) =>
        someOf(
          same.map((one) => one[key]),
          places.map((one) => one[key]),
        ),
      )
      .filter(Boolean)
      .join(' in ');
    const afterMillis = Math.max(...same.map((one) => one.afterMillis ?? 0));
    const clause = clauseOf({ ...same[0], afterMillis });
    return where ? `${where}: ${clause}.` : `${asSentence(clause)}.`;
  });
};

const NAME_IT = 'To see whether your health check notices this, name its path with --health.';

/** Only an instance that gets requests has a path. */
export const healthAdviceOf = (alike: readonly StuckInstances[]): AdviceParagraph[] => {
  const stuck = alike
    .flatMap(({ instances }) => instances)
    .filter(({ afterMillis, harm }) => afterMillis === undefined && harm !== 'hanging');
  const lacksCheck =
    stuck.some(({ failedRequests }) => failedRequests !== undefined) &&
    stuck.every(({ health }) => health === undefined);
  return lacksCheck ? [{ text: NAME_IT, rank: 'aside' }] : [];
};
