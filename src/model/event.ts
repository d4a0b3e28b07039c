/**
 * The lines of a history. The judge reads nothing else. Each type of line has its schema in
 * `stored/`, and `src/history/FORMAT.md` refers users to those schemas.
 */

import type { Begin } from './stored/begin-line.ts';
import type { ConductorLine } from './stored/conductor-lines.ts';
import type { ContenderLine } from './stored/contender-lines.ts';
import type { ConversationLine } from './stored/conversation.ts';
import type { DataLine } from './stored/data-lines.ts';
import type { RecoveryLine } from './stored/recovery-lines.ts';
import type { Stamp } from './stored/stamp.ts';

export const HISTORY_VERSION = 2;

/** What PTTL says of a key without expiry. */
export const FOR_EVER = -1;

/** A line without the fields of `Stamp`. */
export type Body =
  Begin | ContenderLine | ConductorLine | RecoveryLine | ConversationLine | DataLine;

export type HistoryEvent = Stamp & Body;

export type EventOf<T extends Body['type']> = Stamp & Extract<Body, { type: T }>;

/** The line that reports the outcome of an operation. */
export type Outcome = EventOf<'ok' | 'fail' | 'info'>;
