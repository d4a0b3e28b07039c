/**
 * The messages between `testLock`, which runs in the user's test process, and the child process
 * that makes the runs. The options are documented in `test-lock.ts`.
 */

import type { ContractFlags } from '../../model/contract.ts';
import type { Millis } from '../../model/time.ts';
import type { TopologyKind } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { ServiceFlags } from '../requests/service-flags.ts';

export interface LockTestRequest extends ServiceFlags, ContractFlags {
  /** A module's path, or a program with its arguments. */
  readonly lock: string | readonly string[];
  /** The scenarios to run. If absent, everything that `redlock-chaos test` does is run. */
  readonly scenarios?: readonly string[];
  readonly require?: readonly string[];
  readonly ignore?: readonly string[];
  readonly for?: Millis;
  readonly on?: TopologyKind | 'mysql';
  readonly data?: string;
  readonly ttl?: Millis;
  readonly env?: Readonly<Record<string, string>>;
  readonly setup?: string;
  readonly setupTimeout?: Millis;
  readonly infra?: 'auto' | 'docker' | 'local';
  readonly accept?: Readonly<Record<string, string | undefined>>;
  readonly retries?: number;
}

export interface LockTestAnswer {
  readonly runs: readonly RunResult[];
  /**
   * Why the test fails; absent if it passes. After `proved nothing`, a retry may give an answer.
   */
  readonly failure?: { readonly kind: 'lock failed' | 'proved nothing'; readonly message: string };
}
