/**
 * The messages between `testLock`, which runs in the user's test process, and the child process
 * that makes the runs. The options are documented in `test-lock.ts`.
 */

import type { OptionWith, ParsedOptions } from '../../model/options/table.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { ServiceFlags } from '../requests/service-flags.ts';

export interface LockTestOrder
  extends Pick<ParsedOptions, Exclude<OptionWith<{ api: unknown }>, 'accept' | keyof ServiceFlags>>,
    ServiceFlags {
  /** A module's path, or a program with its arguments. */
  readonly lock: string | readonly string[];
  /** The scenarios to run. If absent, everything that `redlock-chaos test` does is run. */
  readonly scenarios?: readonly string[];
  readonly accept?: Readonly<Record<string, string | undefined>>;
}

export interface LockTestAnswer {
  readonly runs: readonly RunResult[];
  /**
   * Why the test fails; absent if it passes. After `proved nothing`, a retry may give an answer.
   */
  readonly failure?: { readonly kind: 'lock failed' | 'proved nothing'; readonly message: string };
}
