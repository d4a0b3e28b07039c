/** Describes the user's service for a test of its data. */

import { profilesIn } from '../../../model/call-profile.ts';
import type { Source } from '../../../model/custom-lock.ts';
import type { ServiceOptions } from '../../../model/service.ts';
import type { CallProfile } from '../../../model/stored/call-profile.ts';
import type { Millis } from '../../../model/time.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import type { AppServer } from '../../../testbed/app-servers.ts';

/** The value of LOCK_TTL_MS, unless `--ttl` says otherwise. */
export const DEFAULT_TTL: Millis = 2_000;

export interface DataService {
  /** Its command, with `--load`, `--setup` and the invariants. */
  readonly source: Extract<Source, { readonly kind: 'program' }>;
  /** The topology of its stories. */
  readonly on: TopologyKind;
  readonly servers: readonly AppServer[];
  /** The value of LOCK_TTL_MS, from which the service may take the lease of its lock. */
  readonly ttl: Millis;
  /** It sends WAITAOF. */
  readonly waitsForDisk?: true | undefined;
  /** The test plays races and no faults, as with `--races-only`. */
  readonly isRacesOnly?: boolean | undefined;
  /** The test asks about nothing but failovers, so its races serve only to find a lock. */
  readonly isOnlyFailovers?: boolean | undefined;
  /** `--only` leaves out the situation `deploy`. */
  readonly isDeployLeftOut?: boolean | undefined;
  /** Undefined until the first run has learned the profile. */
  readonly profile?: CallProfile | undefined;
}

/**
 * Reports name a request by its entry in the options, which a recorded request lacks. So this adds
 * an entry for each, with only its route.
 */
export const withRecordedRoutes = (
  options: ServiceOptions,
  profile: CallProfile,
): ServiceOptions => {
  const requests = profilesIn(profile).flatMap(({ recorded }) => {
    const [method = '', path = ''] = recorded?.request.route.split(' ') ?? [];
    return recorded ? { name: recorded.request.route, http: { method, path } } : [];
  });
  return requests.length > 0 ? { ...options, requests } : options;
};

export const withProfile = (
  service: DataService,
  profile: CallProfile | undefined,
): DataService => {
  const { source } = service;
  const options = profile && source.service && withRecordedRoutes(source.service, profile);
  return { ...service, profile, source: options ? { ...source, service: options } : source };
};
