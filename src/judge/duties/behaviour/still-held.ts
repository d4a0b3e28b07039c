/**
 * Finds a lock that stays taken after its release has returned, although no fault has come yet.
 * Elections and once-per-period locks are exempt, because they stay taken on purpose.
 */

import { leftoversIn } from '../../../history/leftovers.ts';
import { isFor } from '../../../history/meaning.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { reportsItsAttempt, wasHeld } from '../../../history/turn.ts';
import type { Wait } from '../../../history/waits.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { namesKey } from '../../../model/conversation.ts';
import { span } from '../../../model/phrases.ts';
import { millisToNanos, type Nanos } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY } from '../../../model/tolerances.ts';
import { mayConcernLock } from '../allowances.ts';
import {
  type Accusation,
  askLine,
  changeLine,
  endLine,
  enterLine,
  exchangeLine,
} from '../proof.ts';

const firstFaultAt = ({ faults }: RunState): Nanos => faults.all[0]?.injectAt ?? NEVER;

/** In two holds, the server refused the release and kept the holder's own key. */
const refusedReleases = (run: RunState): Accusation | undefined => {
  const refusals = leftoversIn(run).flatMap(({ entry, turns, from, to }) => {
    const turn = turns.findLast(wasHeld);
    if (turn?.exited?.how !== 'done' || from > firstFaultAt(run)) return [];
    const release = run.traffic
      .lockQueriesOf(turn.process, turn.entered.at, from)
      .findLast((query) => isFor('release', query) && query.node === entry.node);
    return release?.meaning?.outcome === 'refused' ? [{ turn, release, entry, to }] : [];
  });
  const [first] = refusals;
  const second = refusals.find(({ turn }) => turn !== first?.turn);
  if (!first || !second) return undefined;
  const { turn, release, entry, to } = first;
  const [otherKey] = namesKey(release, entry.key) ? [] : (release.keys ?? []);
  const mistake = otherKey
    ? `${turn.asker} took ${entry.key}, but its release named ${otherKey}`
    : `The server refused the release of ${turn.asker}, although the key was its own`;
  return {
    name: 'residue:still-held',
    contenders: [turn.asker],
    key: turn.key,
    text: `${mistake}. The key stayed for ${span(release.at, to)} more. That happened twice, without a fault.`,
    advice: otherKey && 'Release the same key that the acquire has set.',
    proof: [
      changeLine(entry.created),
      ...endLine(turn),
      ...[first, second].map((refusal) => exchangeLine(refusal.release, 'and the key stays')),
    ],
  };
};

/**
 * A rival began to ask after the release, had no competitor, and was kept out. So neither a backoff
 * nor a missed signal nor a split vote explains its wait. This works on any server.
 */
const keptOut = (stall: Wait, run: RunState): Accusation | undefined => {
  const { to, turns } = stall;
  const [rival] = turns;
  const holder = run.turns.held.findLast(
    ({ key, entered }) => key === rival.key && entered.at < rival.from,
  );
  if (holder?.exited?.how !== 'done' || holder.to > rival.from) return undefined;
  if (!reportsItsAttempt(rival) || holder.process === rival.process) return undefined;
  const hasCompetitor = run.turns.all.some(
    (turn) => turn.asker !== rival.asker && turn.to > holder.to && turn.from < to - BUSY_DELAY,
  );
  if (hasCompetitor || firstFaultAt(run) < to) return undefined;
  // A query that the rival sent well before the end of its wait shows that it really asked.
  const hasAsked = run.traffic
    .sentBy(rival.process, rival.from, to - BUSY_DELAY)
    .some(mayConcernLock);
  const keptOutFor =
    to - rival.from - run.pauses.timePausedWithProxy(rival.process, rival.from, to);
  // The rival may sleep between two attempts (`BACKOFF`), and some servers keep a lock closed for a
  // while after its session has ended (`lockDelay`).
  if (!hasAsked || keptOutFor < BACKOFF + millisToNanos(run.begin.lockDelay ?? 0)) return undefined;
  const hasKeyGone =
    run.entries.ofTurn(holder, holder.entered.at).length > 0 &&
    run.entries.ofTurn(holder, rival.from).length === 0;
  if (run.entries.wereWatched && hasKeyGone) return undefined;
  // The holder's last query about the lock after it has left is its release.
  const release = run.traffic.sentBy(holder.process, holder.exited.at, to).findLast(mayConcernLock);
  return {
    name: 'residue:still-held',
    contenders: [holder.asker, rival.asker],
    key: holder.key,
    text: `${holder.asker} finished its release${release ? '' : ' without sending a request'}. ${rival.asker} asked afterwards, and stayed out for ${span(rival.from, to)} without any fault.`,
    proof: [
      ...enterLine(holder),
      ...endLine(holder),
      ...(release ? [exchangeLine(release)] : []),
      ...askLine(rival).map((line) => ({ ...line, outcome: `waits for ${span(line.at, to)}` })),
    ],
  };
};

export function* freeAfterRelease(
  run: RunState,
  stalls: readonly Wait[],
): Generator<Accusation | undefined> {
  if (run.contract.leader || run.contract.oncePer) return;
  if (hasOneHolder(run.contract)) yield refusedReleases(run);
  for (const stall of stalls) yield keptOut(stall, run);
}
