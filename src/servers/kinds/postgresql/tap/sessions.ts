/**
 * What the connections of one server tell its watch, so that a change can be traced to its
 * statement.
 */
import type { Reply } from '../../../links/tap/protocol.ts';
import { RecentMap } from '../../../links/tap/recent-map.ts';
import type { SqlStatement } from './statement.ts';

/** A statement that has left the tap. */
export interface SentStatement {
  readonly by: string;
  readonly request: number;
  readonly statement: SqlStatement;
  reply?: Reply;
}

export interface TappedSession {
  readonly by: string;
  /** Its statements whose effects the watch may not have seen yet, the oldest first. */
  unsettled: SentStatement[];
  /** It has the lock, as far as the watch knows. */
  isHolder: boolean;
  isClosed: boolean;
  /** Passes on the requests that waited for the watch. */
  resume(): void;
}

/**
 * The SQLSTATE of the notice by which the trigger marks the statement that changes the lock's row.
 * The tap removes the notice.
 */
export const MARK = 'RC000';

const REMEMBERED = 1_000;

export class Sessions {
  /** By the process id of their backends. PgBouncer invents these ids. */
  readonly byBackend = new RecentMap<number, TappedSession>(REMEMBERED);
  readonly byMark = new RecentMap<string, SentStatement>(REMEMBERED);
  /** The sessions with unsettled statements. */
  readonly active = new Set<TappedSession>();
  /** Called when there is something new to look at. */
  onNews: () => void = () => {};
  #awaitsLooks = false;

  /**
   * While this is on, a session's next request waits until the watch has looked at what its last
   * one did. So no hold is too short to be seen.
   */
  awaitLooks(isOn: boolean): void {
    this.#awaitsLooks = isOn;
    if (!isOn) this.settle(this.answered());
  }

  mustWait({ unsettled }: TappedSession): boolean {
    return unsettled.some(({ reply }) => reply);
  }

  sent(session: TappedSession, statement: SentStatement): void {
    session.unsettled.push(statement);
    this.active.add(session);
  }

  replied(session: TappedSession, sent: SentStatement, reply: Reply): void {
    sent.reply = reply;
    if (this.#awaitsLooks && (session.isHolder || sent.statement.kind === 'work')) this.onNews();
    else this.#forget(session, (other) => other === sent);
  }

  marked(mark: string, sent: SentStatement): void {
    this.byMark.set(mark, sent);
    this.onNews();
  }

  /** A statement without a reply may still run. */
  closed(session: TappedSession): void {
    session.isClosed = true;
    if (session.isHolder) this.onNews();
    if (!session.unsettled.some(({ statement }) => statement.kind === 'work')) {
      this.active.delete(session);
    }
  }

  /** A look that begins now sees the effects of these statements. */
  answered(): ReadonlySet<SentStatement> {
    return new Set(
      [...this.active].flatMap(({ unsettled }) => unsettled.filter(({ reply }) => reply)),
    );
  }

  settle(seen: ReadonlySet<SentStatement>): void {
    for (const session of [...this.active].filter(({ unsettled }) =>
      unsettled.some((sent) => seen.has(sent)),
    )) {
      this.#forget(session, (sent) => seen.has(sent));
      session.resume();
    }
  }

  #forget(session: TappedSession, isSettled: (sent: SentStatement) => boolean): void {
    session.unsettled = session.unsettled.filter((sent) => !isSettled(sent));
    if (session.unsettled.length === 0) this.active.delete(session);
  }
}
