/** Sums up for the report what a sweep of the data has tried and found. */

import { profilesIn } from '../../../../model/call-profile.ts';
import { grouped } from '../../../../model/grouped.ts';
import { rolesOf } from '../../../../model/roles.ts';
import { hasInvariant } from '../../../../model/service.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { DataFacts, PairFacts, RoleFacts } from '../../../../model/stored/data-facts.ts';
import { faultsOfAllRoles, joinedFaults } from '../../../../model/test-facts.ts';
import type { DataService } from '../../service/data-service.ts';
import { pairsOf } from '../plan/pairs.ts';
import { failedMeasurementInWords, type Takeover, timeoutsOf } from '../plan/plan-faults.ts';
import type { DataSearchRules } from './data-search.ts';
import { type PairSweep, talliesOf, workersAmong } from './pair-sweep.ts';

interface SweepState {
  readonly profile: CallProfile;
  readonly service: DataService;
  readonly pairs: readonly PairSweep[];
  readonly rules: DataSearchRules;
  readonly takeovers: readonly Takeover[];
  /** Why the latest trial without an answer has none. */
  readonly doubt: string | undefined;
  readonly showsLock: boolean;
}

export const roleFactsOf = (
  worker: string | undefined,
  pairs: readonly PairSweep[],
  service: DataService,
): RoleFacts => ({
  name: worker ?? rolesOf(service.source)[0]?.name ?? '',
  ...(worker !== undefined && { isWorker: true }),
  faults: pairs.map(({ tallies }) => tallies.get(worker)?.faults ?? {}).reduce(joinedFaults, {}),
});

const pairFactsOf = (pairs: readonly PairSweep[], profile: CallProfile): PairFacts => {
  const unfinished = pairs
    .toSorted((one, other) => Number(other.isSelf) - Number(one.isSelf))
    .filter(({ isRaced }) => !isRaced)
    .map(({ inWords }) => inWords);
  return {
    requests: profilesIn(profile).length,
    raced: pairs.length - unfinished.length,
    skipped: pairsOf(profile).skipped,
    ...(unfinished.length > 0 && { unfinished }),
  };
};

export const factsOfSweep = (sweep: SweepState): DataFacts => {
  const { profile, service, pairs, takeovers } = sweep;
  const unmeasured = takeovers.find((takeover) => takeover.kind === 'unmeasured');
  const doubt = unmeasured
    ? `Some faults were not tried, since ${failedMeasurementInWords(unmeasured.cause)}.`
    : sweep.doubt;
  const roles = workersAmong(pairs).map((worker) => roleFactsOf(worker, pairs, service));
  const faults = faultsOfAllRoles(roles);
  const leftOut = talliesOf(pairs).reduce((sum, tally) => sum + tally.leftOut, 0);
  const [claimKeptFor] = takeovers.flatMap((takeover) => takeover.claimKeptFor ?? []);
  const { seenOnce, serialFacts, occurrences } = sweep.rules;
  const routesFullySearchedFor = (kind: 'race' | 'fault'): string[] =>
    [...grouped(pairs, ({ route }) => route)].flatMap(([route, ofRoute]) =>
      ofRoute.every((pair) => pair.isSearchedFor(kind)) ? route : [],
    );
  const profiles = profilesIn(profile);
  return {
    requests: profiles.reduce((sum, { requests: places }) => sum + places.length, 0),
    faults,
    ...(rolesOf(service.source).length > 1 && { roles }),
    ...(profile.others && { pairs: pairFactsOf(pairs, profile) }),
    ...(service.source.service?.verifySerial && { serial: serialFacts }),
    ...(hasInvariant(service.source.service ?? {}) && { hasInvariant: true }),
    ...(!sweep.showsLock && { showsNoLock: true }),
    ...(leftOut > 0 && { leftOut }),
    ...(Number(faults['delay']?.held) > 0 && { heldFor: timeoutsOf(profile, service) }),
    ...(seenOnce.length > 0 && { seenOnce }),
    ...(occurrences.length > 0 && { occurrences }),
    searched: { race: routesFullySearchedFor('race'), fault: routesFullySearchedFor('fault') },
    ...(doubt !== undefined && { doubt }),
    ...(claimKeptFor !== undefined && { claimKeptFor }),
  };
};
