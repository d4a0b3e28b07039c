/** The servers whose protocol the tap reads, or whose keys it watches. It is apart from `kinds.ts`, so that the tap's thread loads little. */
import type { KindTaps } from './links/tap/tap-host.ts';

/** By role. The tap counts bursts on all other servers. */
export const KIND_TAPS: KindTaps = {};
