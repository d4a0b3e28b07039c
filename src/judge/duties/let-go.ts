/** Let go: after its release, refusal or death, nothing of a contender keeps the others out for longer than the servers need. */

import type { Entry } from '../../history/entries.ts';
import { lastWrite, renewalsOf, storesOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { HeldTurn, Turn } from '../../history/turns.ts';
import { hasOneHolder } from '../../model/contract.ts';
import { effectsOf, type FaultEffects } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { BUSY_DELAY, REACTION_TIME, RECORDING_LAG } from '../../model/tolerances.ts';
import { type Accusation, askLine, changeLine, endLine, exchangeLine } from './proof.ts';
import { patienceOf, type Stall } from './stalls.ts';

/** The turns of the entry's owner that were under way when it was created. */
const makersOf = (entry: Entry, run: RunState): Turn[] => run.turns.ofOwner(entry, entry.created.earliestAt);

/** The last turn of the entry's owner before this time. */
const lastTurn = (entry: Entry, before: Nanos, run: RunState): Turn | undefined =>
  run.turns.ofOwner(entry, entry.created.earliestAt, before).at(-1);

/** How the turn ended: its last request, and its exit or death. */
const endOf = (turn: Turn | undefined, before: Nanos, run: RunState): Accusation['proof'] => {
  if (!turn) return [];
  const last = run.traffic
    .lockRequestsOf(turn.process, turn.from, Math.min(turn.to, before))
    .findLast(({ changes }) => changes.length === 0);
  return [...(last && last.at >= (turn.exited?.how === 'done' ? turn.exited.at : 0) ? [exchangeLine(last)] : []), ...endLine(turn, before)];
};

const stillRenewed = (entry: Entry, run: RunState): Accusation | undefined => {
  const renewal = renewalsOf(entry).find(({ exchange, ttl }) => {
    const idleSince = (exchange?.at ?? 0) - nanos(ttl ?? Number.POSITIVE_INFINITY);
    return exchange && idleSince > entry.from && run.turns.ofOwner(entry, idleSince, exchange.at + RECORDING_LAG).length === 0;
  });
  const turn = renewal && lastTurn(entry, renewal.at, run);
  // A self-driven program does not report an attempt, so it may still be about to enter.
  if (!renewal || !turn || renewal.at + RECORDING_LAG > run.entries.end) return undefined;
  const [maker] = makersOf(entry, run);
  const wasReentered = maker !== undefined && !maker.entered && maker.asker === turn.asker && turn.entered !== undefined;
  return {
    name: 'residue:still-renewed',
    contenders: [turn.asker],
    key: turn.key,
    text: `${turn.asker} still renewed its key ${span(turn.to, renewal.at)} after its ${turn.entered ? 'release' : 'attempt'} had ended.`,
    advice: wasReentered
      ? 'Undo an attempt that fails or is cancelled: it may have been granted. The next hold re-entered that grant, and released only its own.'
      : turn.entered
        ? undefined
        : 'Stop the renewal whenever an attempt ends, also with an error. The key then expires.',
    proof: [changeLine(entry.created), ...endOf(turn, renewal.at, run), changeLine(renewal, 'and nobody holds the lock')],
  };
};

/** The entry was made for an attempt that is over, or its owner has queued again behind it. */
const isAbandoned = (entry: Entry, { from, to }: Stall, run: RunState): boolean => {
  const makers = makersOf(entry, run);
  const hasSuccessor = run.entries
    .ofKey(entry.key, to)
    .some((other) => other.owner === entry.owner && other.node === entry.node && other.from > entry.from);
  return makers.every((turn) => (turn.exited?.at ?? turn.to) <= from + BUSY_DELAY) || (entry.created.queued === true && hasSuccessor);
};

const blocking = (stall: Stall, run: RunState): Accusation | undefined => {
  const { from, to, turns } = stall;
  const [waiter] = turns;
  if (to - from - run.pauses.withTap(waiter.process, from, to) < patienceOf(run) + BUSY_DELAY) return undefined;
  const lasting = run.entries.ofKey(waiter.key, from + RECORDING_LAG).filter((entry) => entry.to >= to - RECORDING_LAG);
  if (storesOf(lasting).size <= (run.servers.grantsNeeded === 1 ? 0 : run.entries.stores.length - run.servers.grantsNeeded))
    return undefined;
  const [entry] = lasting;
  if (entry?.owner === undefined || run.begin.staysWhenFree || !hasOneHolder(run.contract)) return undefined;
  const { owner, key, created } = entry;
  const hasNoEnd = !created.ephemeral && lastWrite(entry, to).ttl === undefined;
  const [turn] = makersOf(entry, run);
  if (!(hasNoEnd || (created.ephemeral && !turn?.died && isAbandoned(entry, stall, run)))) return undefined;
  const accused = {
    contenders: [owner, ...(waiter.process === owner ? [] : [waiter.asker])] as const,
    key,
    proof: [
      changeLine(created, hasNoEnd ? 'without an expiry' : undefined),
      ...endOf(turn, from, run),
      ...askLine(waiter).map((line) => ({ ...line, outcome: `waits for ${span(line.at, to)}` })),
    ],
  };
  const harm = `It kept ${waiter.asker} out for ${span(from, to)}, while nobody held the lock and no fault was on.`;
  return hasNoEnd
    ? {
        ...accused,
        name: 'residue:no-expiry',
        text: `${owner} left ${key} behind without an expiry. ${harm}`,
      }
    : {
        ...accused,
        name: 'residue:abandoned-entry',
        text: `${owner} left its entry in ${key} behind, and its session keeps that alive. ${harm}`,
      };
};

const neverReleased = (turn: HeldTurn, releaseShapes: ReadonlySet<string>, run: RunState): Accusation | undefined => {
  const { asker, process, key, entered, exited } = turn;
  if (exited?.how !== 'done' || turn.gaveUpRelease) return undefined;
  const own = run.entries.ofTurn(turn, exited.at).filter(({ from }) => from < entered.at + RECORDING_LAG);
  const [entry] = own;
  if (!entry || storesOf(own).size < run.servers.grantsNeeded || own.some(({ ended }) => ended?.what !== 'expired')) return undefined;
  const write = lastWrite(entry, exited.at);
  const timeLeft = entry.to - exited.at;
  // A lock may skip its release when its lease is nearly over by its own clock.
  if (timeLeft - run.pauses.withTap(process, exited.at, entry.to) < Math.max(REACTION_TIME, (entry.to - write.earliestAt) / 3))
    return undefined;
  const sent = run.traffic.lockRequestsOf(process, turn.asked ? exited.at : Math.max(entry.from, exited.at - RECORDING_LAG), entry.to);
  const isLinkWorking = sent.some(({ at, reply }) => at > exited.at && reply && !reply.error && reply.at + REACTION_TIME < entry.to);
  // A cancellation does not hinder the release that the program repeats. Nor does a slow link that has carried a later request in time.
  const hinders = ({ cancels, delaysLinks }: FaultEffects): boolean => !cancels && !(delaysLinks && isLinkWorking);
  const isDisturbed =
    run.faults.disturbing(process, 'servers', exited.at, exited.at + REACTION_TIME).some(({ kind }) => hinders(effectsOf(kind))) ||
    run.traffic.disconnectsOf(process, Math.min(entry.from, entered.at), entry.to).length > 0 ||
    run.turns.ofOwner(entry, exited.at, entry.to).some(({ died }) => died && died.at < entry.to);
  if (isDisturbed || sent.some(({ shape }) => releaseShapes.has(shape)) || !entry.ended) return undefined;
  return {
    name: 'residue:never-released',
    contenders: [asker],
    key,
    text: `${asker} left, and sent no release. Its key kept everybody out for ${span(exited.at, entry.to)}, until it expired.`,
    proof: [changeLine(entry.created), ...endLine(turn), changeLine(entry.ended, 'no release was sent')],
    faultsSince: entry.from - BUSY_DELAY,
  };
};

export function* letGo(run: RunState, stalls: readonly Stall[]): Generator<Accusation | undefined> {
  for (const entry of run.entries.all) yield stillRenewed(entry, run);
  for (const stall of stalls) yield blocking(stall, run);
  const releases = run.entries.all.filter(({ ended, owner }) => ended?.what === 'deleted' && ended.by === owner);
  const releaseShapes = new Set(releases.flatMap(({ ended }) => ended?.exchange?.shape ?? []));
  if (releaseShapes.size > 0) for (const turn of run.turns.held) yield neverReleased(turn, releaseShapes, run);
}
