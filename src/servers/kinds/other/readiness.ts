import type { Millis } from '../../../model/time.ts';

/**
 * How long a server of unknown protocol may need from its first response to the test until it
 * serves its clients: it may read its log, or wait for an election. Only a real client can tell
 * when it is done, so a client that fails within this time is not blamed.
 */
export const READINESS_LIMIT: Millis = 30_000;
