/** The time that a server of unknown protocol gets to become ready. */
import type { Millis } from '../../../model/time.ts';

/**
 * How long a server may need from its first answer to a knock until it serves its clients: it may
 * read its log, or wait for an election. Nothing but a client shows that, so a client that fails
 * within this time is not blamed.
 */
export const READINESS_LIMIT: Millis = 30_000;
