/**
 * A programming mistake that the recorded requests of a trial prove, such as releasing a lock
 * before the commit. The other files of this folder each recognise some of them.
 */

import type { Exchange } from '../../history/traffic.ts';

export interface CallMistake {
  /** Replaces the general title of the bug. */
  readonly title?: string;
  /** Replaces the general advice. */
  readonly advice?: string;
  /** The requests that prove it, each with a remark. An empty remark only shows the request. */
  readonly remarks: readonly (readonly [Exchange, string])[];
}
