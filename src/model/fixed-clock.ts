/**
 * The test moves a server's clock with a library that it loads into that server. A statically linked
 * program loads none, and a program in Go bypasses it on arm64. Only the proof of a step shows that.
 */

import { UsageError } from './errors.ts';

/** Stored reports have only this text, so it must not change. */
export const FIXED_CLOCK =
  "the test cannot move this server's clock: this build of it ignores the library that does so, as the public images of etcd and Consul do";

/** Ends a run as one whose scenario does not fit, so that it is listed as not tested. */
export class FixedClockError extends UsageError {
  constructor() {
    super(FIXED_CLOCK);
  }
}
