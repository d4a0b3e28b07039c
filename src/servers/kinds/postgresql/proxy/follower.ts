/** The interface between `server-watch.ts` and its followers. */
import type { Client } from 'pg';
import type { ChangeLine } from '../../../../model/stored/conversation.ts';
import type { Clock } from '../../../../model/time.ts';
import type { Sessions } from './sessions.ts';

export type LockChange = Omit<ChangeLine, 'type' | 'node' | 'key'>;

export interface FollowerContext {
  /** The watch's own connection to the server. */
  readonly client: Client;
  /** An SQL identifier for this lock's prepared statement, trigger and notification channel. */
  readonly name: string;
  /** The clients' recent statements, among which a follower finds the author of a change. */
  readonly sessions: Sessions;
  readonly clock: Clock;
  readonly write: (change: LockChange) => void;
}

/**
 * Writes the lock's changes since the last call. The first call reports its present state.
 * @throws if a change may have been missed
 */
export type Look = () => Promise<void>;
