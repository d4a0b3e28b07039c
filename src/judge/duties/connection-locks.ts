/**
 * The duties of a lock that belongs to a connection to PostgreSQL. Only that connection can release
 * it, and a pool keeps it open or lends it to others.
 */

import type { Entry } from '../../history/entries.ts';
import { isPostgres } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import { NEVER } from '../../history/time-span.ts';
import type { HeldTurn, Turn } from '../../history/turns.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { span } from '../../model/phrases.ts';
import { lockNameOf } from '../../model/postgres-lock.ts';
import { BUSY_DELAY, CLEANUP_TIME } from '../../model/tolerances.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';

const STATEMENTS_SHOWN = 3;

const keptAfter = (turn: Turn, entry: Entry, run: RunState): Accusation | undefined => {
  const { asker, process, key, exited } = turn;
  const grant = entry.created.exchange;
  if (
    !grant ||
    !(turn.asked || turn.release) ||
    exited?.how !== 'done' ||
    turn.gaveUpRelease ||
    turn.died
  ) {
    return undefined;
  }
  const closed = run.traffic
    .connectionsOf(process, grant.at, NEVER)
    .find(({ connection, state }) => connection === grant.connection && state === 'closed');
  const until = Math.min(entry.ended?.earliestAt ?? entry.to, closed?.at ?? NEVER, run.entries.end);
  const idleUntil = turn.to + CLEANUP_TIME;
  // A process may hand its lock from one of its threads to the next.
  if (
    until < idleUntil ||
    run.turns.ofOwner(entry, exited.at, idleUntil).some((other) => other.asker !== asker)
  ) {
    return undefined;
  }
  const sent = run.traffic
    .lockRequestsOf(process, grant.at, idleUntil)
    .filter(({ id }) => id > grant.id);
  if (
    sent.some(
      ({ connection, reply }) =>
        connection === grant.connection && (reply?.at ?? NEVER) > idleUntil,
    )
  ) {
    return undefined;
  }
  const calmSince = Math.max(
    turn.to,
    ...run.faults
      .disturbing(process, 'servers', exited.at, idleUntil + BUSY_DELAY)
      .map(({ healedAt }) => healedAt),
  );
  const kept = until - calmSince - run.pauses.withTap(process, turn.to, until);
  const stray = sent.find(
    ({ at, unlocks, connection, reply }) =>
      at >= exited.at && unlocks && reply?.refused && connection !== grant.connection,
  );
  if (kept < (stray ? CLEANUP_TIME : BUSY_DELAY)) return undefined;
  const proof = [changeLine(entry.created, `on connection ${grant.connection}`), ...endLine(turn)];
  if (stray) {
    return {
      name: 'residue:wrong-connection',
      contenders: [asker],
      key,
      text: `${asker} took the lock on one connection, and sent its release on another. The first kept the lock for ${span(stray.at, until)} more.`,
      proof: [...proof, exchangeLine(stray, `on connection ${stray.connection}`)],
    };
  }
  // A lock may be kept on purpose until a rival asks for it.
  const rivalAsked = run.turns.all.some(
    (other) =>
      other.process !== process &&
      other.key === key &&
      other.to > turn.to &&
      other.from < until - BUSY_DELAY,
  );
  if (!rivalAsked || (turn.isInferred && !turn.release)) return undefined;
  return {
    name: 'residue:kept-by-connection',
    contenders: [asker],
    key,
    text: `${asker} had finished its release, and its open connection kept the lock for ${span(turn.to, until)} more.`,
    proof: [
      ...proof,
      ...sent
        .slice(-STATEMENTS_SHOWN)
        .map((one) => exchangeLine(one, `on connection ${one.connection}, and the lock stays`)),
    ],
  };
};

/** The first such breach. All later holds of its process rest on the lock that it left. */
export const keptByConnection = (run: RunState): Accusation | undefined => {
  if (!isPostgres(run.begin) || run.contract.leader || run.contract.oncePer) return undefined;
  for (const entry of run.entries.all.filter(({ created }) => created.ephemeral)) {
    for (const turn of run.turns.ofOwner(entry, entry.created.earliestAt, entry.to)) {
      const accusation =
        entry.created.earliestAt <= (turn.entered?.at ?? 0) && keptAfter(turn, entry, run);
      if (accusation) return accusation;
    }
  }
  return undefined;
};

const SESSION_LOCK = / pg_(?:try_)?advisory_lock /;

/**
 * PostgreSQL grants a session its own lock again. So two holders that were both granted it through
 * PgBouncer, without a fault, had shared a session.
 */
export function* sharedSession(run: RunState): Generator<Accusation> {
  if (run.begin.topology !== 'postgresql-pooled' || !hasOneHolder(run.contract)) return;
  const grantOf = ({ process, from, entered }: HeldTurn) => {
    const last = run.traffic
      .lockRequestsOf(process, from, entered.at)
      .findLast(({ shape }) => SESSION_LOCK.test(shape));
    return last?.reply && !last.reply.error && !last.reply.refused ? last : undefined;
  };
  const held = run.turns.held
    .filter(({ key }) => lockNameOf(key)?.form === 'advisory')
    .toSorted((one, other) => one.entered.line - other.entered.line);
  for (const [index, later] of held.entries()) {
    const earlier = held[index - 1];
    if (
      earlier?.exited?.how !== 'done' ||
      earlier.exited.line < later.entered.line ||
      earlier.process === later.process
    ) {
      continue;
    }
    const first = grantOf(earlier);
    const second = grantOf(later);
    if (!first || !second || run.faults.between(0, later.entered.line).length > 0) continue;
    yield {
      name: 'grant:shared-session',
      contenders: [later.asker, earlier.asker],
      key: later.key,
      text: `${earlier.asker} and ${later.asker} were both granted the lock of a session, which PgBouncer lends to any client between two transactions.`,
      proof: [
        exchangeLine(first),
        ...enterLine(earlier),
        exchangeLine(second),
        ...enterLine(later),
        ...endLine(earlier),
      ],
    };
  }
}
