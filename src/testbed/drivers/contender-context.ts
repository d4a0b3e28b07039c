/**
 * What a contender needs to start the user's code, whether that is a module, a lock program or a
 * service.
 */

import { MUTEX } from '../../model/contract.ts';
import { type CustomLockAssignment, isLockVisibleOnServers } from '../../model/custom-lock.ts';
import type { ContenderSettings } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { LockServers } from '../../model/topology.ts';
import type { ClientAddresses } from '../../servers/kind.ts';
import type { ProgramFamily } from './program-family.ts';

/** What a contender needs to run a program. The process that hosts the contender provides it. */
export interface ProgramHost {
  readonly family: ProgramFamily;
  /** Writes into the contender's log. */
  readonly log: (text: string) => void;
}

export interface ContenderContext {
  readonly host: ProgramHost | undefined;
  readonly name: string;
  readonly incarnation: number;
  readonly history: string;
  readonly workload: Pick<ContenderSettings, 'ttl' | 'contenders' | 'roles' | 'contract' | 'cold'>;
  readonly servers: LockServers;
}

export const isVisibleOnServers = ({ on, traits }: CustomLockAssignment): boolean =>
  isLockVisibleOnServers(on, traits);

/** The environment variables that the test gives every program. */
export const variablesOf = (
  { name, workload }: Pick<ContenderContext, 'name' | 'workload'>,
  { lockName, workLog }: CustomLockAssignment,
  { addresses, ttl }: { readonly addresses: ClientAddresses; readonly ttl: Millis },
): Record<string, string> => {
  const { permits, oncePer } = workload.contract ?? MUTEX;
  const { shared, timer = 0 } = workload.roles?.[name] ?? {};
  return {
    ...addresses.variables,
    LOCK_KEY: lockName,
    LOCK_TTL_MS: String(ttl),
    CONTENDER: name,
    REDLOCK_CHAOS_EVENTS: workLog,
    ...(permits && { LOCK_PERMITS: String(permits) }),
    ...(oncePer && { LOCK_PERIOD_MS: String(oncePer.length), TIMER_OFFSET_MS: String(timer) }),
    ...(shared && { LOCK_SHARED: '1' }),
  };
};
