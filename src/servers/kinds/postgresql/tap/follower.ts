/** What the watch of a server shares with the follower of each lock. */
import type { Client } from 'pg';
import type { ChangeLine } from '../../../../model/conversation.ts';
import type { Clock } from '../../../../model/time.ts';
import type { Sessions } from './sessions.ts';

export type LockChange = Omit<ChangeLine, 'type' | 'node' | 'key'>;

export interface FollowerContext {
  readonly client: Client;
  /** An identifier for this lock's statement, trigger and channel. */
  readonly name: string;
  readonly sessions: Sessions;
  readonly clock: Clock;
  readonly write: (change: LockChange) => void;
}

/**
 * Writes the lock's changes since the last call. The first call lists what is there.
 * @throws if a change may have been missed
 */
export type Look = () => Promise<void>;
