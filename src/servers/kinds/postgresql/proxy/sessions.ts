/**
 * The state that the parsers and the watch share for one PostgreSQL server. The parsers see the
 * clients' statements and replies, and the watch sees the lock change. Through this class, the
 * watch traces a change to one of the unsettled statements.
 */

import QuickLRU from 'quick-lru';
import type { Reply } from '../../../links/proxy/protocol.ts';
import type { SqlStatement } from './statement.ts';

/** A statement that was forwarded to the server. */
export interface SentStatement {
  readonly by: string;
  readonly queryId: number;
  readonly statement: SqlStatement;
  reply?: Reply;
}

/** One client connection. */
export interface ProxiedSession {
  readonly by: string;
  /** The oldest statement comes first. */
  unsettled: SentStatement[];
  /** Whether it has the lock, as far as the watch knows. */
  isHolder: boolean;
  /** Passes on the queries that waited for the watch. */
  resume(): void;
}

/**
 * The SQLSTATE of the notice by which our trigger marks the statement that changes the lock's row.
 * The client never sees that notice.
 */
export const MARK = 'RC000';

const REMEMBERED = 1_000;

export class Sessions {
  /** The sessions by the process id of their backends. PgBouncer invents these ids. */
  readonly byBackend = new QuickLRU<number, ProxiedSession>({ maxSize: REMEMBERED });
  /** The statements by the mark in the trigger's notice. */
  readonly byMark = new QuickLRU<string, SentStatement>({ maxSize: REMEMBERED });
  /** The sessions with unsettled statements. */
  readonly active = new Set<ProxiedSession>();
  /** Wakes the watch, which sets this callback, when there is something new to look at. */
  onNews: () => void = () => {};
  #awaitsLooks = false;

  /**
   * While this is on, a session's next query waits until the watch has looked at what its last one
   * did. So no lock is held too briefly to be seen.
   */
  awaitLooks(isOn: boolean): void {
    this.#awaitsLooks = isOn;
    if (!isOn) this.settle(this.answered());
  }

  /** Whether the session has an answered statement that the watch has yet to look at. */
  mustWait({ unsettled }: ProxiedSession): boolean {
    return unsettled.some(({ reply }) => reply);
  }

  sent(session: ProxiedSession, statement: SentStatement): void {
    session.unsettled.push(statement);
    this.active.add(session);
  }

  /** Notes a reply. The statement stays unsettled only if the watch must look at its effects. */
  replied(session: ProxiedSession, sent: SentStatement, reply: Reply): void {
    sent.reply = reply;
    // Any statement of the holder may release the lock, if only by a COMMIT. Another session can
    // take it only with `work`, which excludes transaction control, settings and pings.
    const mayChangeLock = session.isHolder || sent.statement.kind === 'work';
    if (this.#awaitsLooks && mayChangeLock) this.onNews();
    else this.#forget(session, (candidate) => candidate === sent);
  }

  /** Notes that the trigger on the lock's table has sent this random mark during this statement. */
  marked(mark: string, sent: SentStatement): void {
    this.byMark.set(mark, sent);
    this.onNews();
  }

  /**
   * Notes that a connection has closed. Its session stays active if it has unsettled `work`, which
   * may still be running in the server.
   */
  closed(session: ProxiedSession): void {
    // The session stays in `byBackend`, and this function would keep its whole connection in memory.
    session.resume = () => {};
    if (session.isHolder) this.onNews();
    if (!session.unsettled.some(({ statement }) => statement.kind === 'work')) {
      this.active.delete(session);
    }
  }

  /** The unsettled statements that have their reply. A look that begins now sees their effects. */
  answered(): ReadonlySet<SentStatement> {
    return new Set(
      [...this.active].flatMap(({ unsettled }) => unsettled.filter(({ reply }) => reply)),
    );
  }

  /** Forgets the statements whose effects a look has seen, and lets their sessions go on. */
  settle(seen: ReadonlySet<SentStatement>): void {
    const affected = [...this.active].filter(({ unsettled }) =>
      unsettled.some((sent) => seen.has(sent)),
    );
    for (const session of affected) {
      this.#forget(session, (sent) => seen.has(sent));
      session.resume();
    }
  }

  #forget(session: ProxiedSession, isSettled: (sent: SentStatement) => boolean): void {
    session.unsettled = session.unsettled.filter((sent) => !isSettled(sent));
    if (session.unsettled.length === 0) this.active.delete(session);
  }
}
