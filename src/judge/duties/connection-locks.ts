/**
 * Finds the bugs of locks that belong to a PostgreSQL connection, such as advisory locks. Only the
 * connection that took such a lock can release it, and connection pools get in the way:
 * - `keptByConnection`: the program has finished its release, but an open connection keeps the
 *   lock.
 * - `grantedToBoth`: PgBouncer lends one session to two clients, or the lock of a transaction is
 *   taken outside of any.
 */

import type { Entry } from '../../history/entries.ts';
import { isPostgres } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { HeldTurn, Turn } from '../../history/turn.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { span } from '../../model/phrases.ts';
import { lockNameOf } from '../../model/postgres-lock.ts';
import { BUSY_DELAY, CLEANUP_TIME } from '../../model/tolerances.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';

const STATEMENTS_SHOWN = 3;

/**
 * Whether `turn.to` is the end of the release. Without a recorded attempt or release, it is only
 * the end of the hold.
 */
const hasKnownEndOfRelease = ({ asked, release }: Turn): boolean => Boolean(asked || release);

/**
 * Accuses the turn's holder if its entry stayed on the server well after its release. The release
 * had finished at `turn.to`.
 */
const keptAfterRelease = (turn: Turn, entry: Entry, run: RunState): Accusation | undefined => {
  const { asker, process, key, exited } = turn;
  const grant = entry.created.exchange;
  // Only a holder that finished both its work and its release must be rid of the lock.
  const wasReleaseCutShort = turn.gaveUpRelease || turn.died;
  if (!grant || !hasKnownEndOfRelease(turn) || exited?.how !== 'done' || wasReleaseCutShort) {
    return undefined;
  }
  const closed = run.traffic
    .connectionsOf(process, grant.at, NEVER)
    .find(({ connection, state }) => connection === grant.connection && state === 'closed');
  // The lock certainly stayed until its own end, that of its connection, or that of the record.
  const keptUntil = Math.min(
    entry.ended?.earliestAt ?? entry.to,
    closed?.at ?? NEVER,
    run.entries.end,
  );
  const cleanupDeadline = turn.to + CLEANUP_TIME;
  if (keptUntil < cleanupDeadline) return undefined;
  // A process may hand its lock from one of its threads to the next.
  const isWantedByOtherThread = run.turns
    .ofOwner(entry, exited.at, cleanupDeadline)
    .some((other) => other.asker !== asker);
  if (isWantedByOtherThread) return undefined;
  const sent = run.traffic
    .lockQueriesOf(process, grant.at, cleanupDeadline)
    .filter(({ id }) => id > grant.id);
  // A statement that is still running on the lock's connection may be the release.
  const isStillBusy = sent.some(
    ({ connection, reply }) =>
      connection === grant.connection && (reply?.at ?? NEVER) > cleanupDeadline,
  );
  if (isStillBusy) return undefined;
  // The lock is not to blame for the time of a fault that hit this process or the server, nor for a
  // pause of the process or of the proxy.
  const undisturbedSince = Math.max(
    turn.to,
    ...run.faults
      .disturbing(process, 'servers', exited.at, cleanupDeadline + BUSY_DELAY)
      .map(({ healedAt }) => healedAt),
  );
  const pausedFor = run.pauses.timePausedWithProxy(process, turn.to, keptUntil);
  const keptFor = keptUntil - undisturbedSince - pausedFor;
  const releaseOnOtherConnection = sent.find(
    ({ at, unlocks, connection, reply }) =>
      at >= exited.at && unlocks && reply?.refused && connection !== grant.connection,
  );
  // A release that was refused on another connection shows the mistake directly, so the lock need
  // not have stayed as long to prove it.
  const allowedTime = releaseOnOtherConnection ? CLEANUP_TIME : BUSY_DELAY;
  if (keptFor < allowedTime) return undefined;
  const proof = [changeLine(entry.created, `on connection ${grant.connection}`), ...endLine(turn)];
  if (releaseOnOtherConnection) {
    return {
      name: 'residue:wrong-connection',
      contenders: [asker],
      key,
      text: `${asker} took the lock on one connection, and sent its release on another. The first kept the lock for ${span(releaseOnOtherConnection.at, keptUntil)} more.`,
      proof: [
        ...proof,
        exchangeLine(
          releaseOnOtherConnection,
          `on connection ${releaseOnOtherConnection.connection}`,
        ),
      ],
    };
  }
  // A lock may be kept on purpose until a rival asks for it.
  const rivalAsked = run.turns.all.some(
    (other) =>
      other.process !== process &&
      other.key === key &&
      other.to > turn.to &&
      other.from < keptUntil - BUSY_DELAY,
  );
  // An application does not report its releases, so one of its queries must show the release.
  const isReleaseUnseen = turn.isInferred && !turn.release;
  if (!rivalAsked || isReleaseUnseen) return undefined;
  return {
    name: 'residue:kept-by-connection',
    contenders: [asker],
    key,
    text: `${asker} had finished its release, and its open connection kept the lock for ${span(turn.to, keptUntil)} more.`,
    proof: [
      ...proof,
      ...sent
        .slice(-STATEMENTS_SHOWN)
        .map((query) =>
          exchangeLine(query, `on connection ${query.connection}, and the lock stays`),
        ),
    ],
  };
};

/**
 * The first lock that a connection kept after its release. Later ones are not judged, because all
 * later holds of that process may have re-entered the lock that it left behind.
 */
export const keptByConnection = (run: RunState): Accusation | undefined => {
  // The lock of an election, or of work that is due once in each period, may stay on purpose.
  const mayStayTaken = run.contract.leader || run.contract.oncePer;
  if (!isPostgres(run.begin) || mayStayTaken) return undefined;
  const connectionLocks = run.entries.all.filter(({ created }) => created.ephemeral);
  for (const entry of connectionLocks) {
    for (const turn of run.turns.ofOwner(entry, entry.created.earliestAt, entry.to)) {
      const enteredOnThisEntry = entry.created.earliestAt <= (turn.entered?.at ?? 0);
      const accusation = enteredOnThisEntry && keptAfterRelease(turn, entry, run);
      if (accusation) return accusation;
    }
  }
  return undefined;
};

const TAKES_LOCK = / pg_(?:try_)?advisory_(?:xact_)?lock /;

/** Whether its connection has sent no BEGIN since its last COMMIT or ROLLBACK. */
const isOutsideTransaction = ({ by, at, id, connection }: Exchange, run: RunState): boolean =>
  run.traffic
    .sentBy(by, 0, at)
    .findLast(
      (query) =>
        query.connection === connection &&
        query.id < id &&
        (query.commits || query.traits.transaction),
    )?.traits.transaction !== 'begin';

type Explanation = Pick<Accusation, 'name' | 'title' | 'text' | 'advice'>;

const whyGrantedToBoth = (
  holders: string,
  grant: Exchange,
  { key, entered }: HeldTurn,
  run: RunState,
): Explanation | undefined => {
  if (grant.traits.takesLock === 'transaction') {
    if (!isOutsideTransaction(grant, run)) return undefined;
    return {
      name: 'continuity:early-release',
      title: 'It takes the lock of a transaction without a transaction, so the lock ends at once',
      text: `${holders} were both granted the lock. No BEGIN came before the statement that took it, so it ended with that statement.`,
      advice:
        'Send BEGIN first, and keep that transaction open during the work. Or use pg_advisory_lock, which belongs to the connection.',
    };
  }
  // PostgreSQL grants a lock again to the session that already has it.
  const isPooled = run.begin.topology === 'postgresql-pooled';
  const hadFault = run.faults.between(0, entered.line).length > 0;
  if (!isPooled || hadFault || lockNameOf(key)?.form !== 'advisory') return undefined;
  return {
    name: 'grant:shared-session',
    text: `${holders} were both granted the lock of a session, which PgBouncer lends to any client between two transactions.`,
  };
};

/** Explains two overlapping holders that were both granted an advisory lock. */
export function* grantedToBoth(run: RunState): Generator<Accusation> {
  if (!isPostgres(run.begin) || !hasOneHolder(run.contract)) return;
  // The last statement that asked for the lock before the hold, if that statement succeeded.
  const grantOf = ({ process, from, entered }: HeldTurn) => {
    const last = run.traffic
      .lockQueriesOf(process, from, entered.at)
      .findLast(({ shape }) => TAKES_LOCK.test(shape));
    return last?.reply && !last.reply.error && !last.reply.refused ? last : undefined;
  };
  const held = run.turns.held.toSorted((one, other) => one.entered.line - other.entered.line);
  const latestByKey = new Map<string, HeldTurn>();
  for (const later of held) {
    const earlier = latestByKey.get(later.key);
    latestByKey.set(later.key, later);
    // The earlier holder must be another process, which finished its work after the later entered.
    if (
      earlier?.exited?.how !== 'done' ||
      earlier.exited.line < later.entered.line ||
      earlier.process === later.process
    ) {
      continue;
    }
    const earlierGrant = grantOf(earlier);
    const laterGrant = grantOf(later);
    if (!earlierGrant || !laterGrant) continue;
    const holders = `${earlier.asker} and ${later.asker}`;
    const explanation = whyGrantedToBoth(holders, earlierGrant, later, run);
    if (!explanation) continue;
    yield {
      ...explanation,
      contenders: [later.asker, earlier.asker],
      key: later.key,
      proof: [
        exchangeLine(earlierGrant),
        ...enterLine(earlier),
        exchangeLine(laterGrant),
        ...enterLine(later),
        ...endLine(earlier),
      ],
    };
  }
}
