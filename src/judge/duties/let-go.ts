/** Let go: after its release, refusal or death, nothing of a contender keeps the others out for longer than the servers need. */
import { effectsOf, type FaultEffects } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import { type Nanos, nanos } from '../../model/time.ts';
import { BUSY_DELAY, REACTION_TIME, RECORDING_LAG } from '../../model/tolerances.ts';
import type { Entry } from './entries.ts';
import { type Evidence, lastWrite, renewalsOf, storesOf } from './evidence.ts';
import { type Accusation, askLine, changeLine, endLine, exchangeLine } from './proof.ts';
import { patienceOf, type Stall } from './stalls.ts';
import type { HeldTurn, Turn } from './turns.ts';

/** The turns of the entry's owner that were under way when it was created. */
const makersOf = (entry: Entry, evidence: Evidence): Turn[] => evidence.turnsAt(entry, evidence.earliest(entry.created));

/** The last turn of the entry's owner before this time. */
const lastTurn = (entry: Entry, before: Nanos, evidence: Evidence): Turn | undefined =>
  evidence.turnsAt(entry, evidence.earliest(entry.created), before).at(-1);

/** How the turn ended: its last request, and its exit or death. */
const endOf = (turn: Turn | undefined, before: Nanos, evidence: Evidence): Accusation['proof'] => {
  if (!turn) return [];
  const last = evidence.lockExchanges(turn.process, turn.from, Math.min(turn.to, before)).findLast(({ changes }) => changes.length === 0);
  return [...(last && last.at >= (turn.exited?.how === 'done' ? turn.exited.at : 0) ? [exchangeLine(last)] : []), ...endLine(turn, before)];
};

const stillRenewed = (entry: Entry, evidence: Evidence): Accusation | undefined => {
  const renewal = renewalsOf(entry).find(({ exchange, ttl }) => {
    const idleSince = (exchange?.at ?? 0) - nanos(ttl ?? Number.POSITIVE_INFINITY);
    return exchange && idleSince > entry.from && evidence.turnsAt(entry, idleSince, exchange.at + RECORDING_LAG).length === 0;
  });
  const turn = renewal && lastTurn(entry, renewal.at, evidence);
  // A self-driven program does not report an attempt, so it may still be about to enter.
  if (!renewal || !turn || renewal.at + RECORDING_LAG > evidence.end) return undefined;
  const [maker] = makersOf(entry, evidence);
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
    proof: [changeLine(entry.created), ...endOf(turn, renewal.at, evidence), changeLine(renewal, 'and nobody holds the lock')],
  };
};

/** The entry was made for an attempt that is over, or its owner has queued again behind it. */
const isAbandoned = (entry: Entry, { from, to }: Stall, evidence: Evidence): boolean => {
  const makers = makersOf(entry, evidence);
  const hasSuccessor = evidence
    .entriesOfKey(entry.key, to)
    .some((other) => other.owner === entry.owner && other.node === entry.node && other.from > entry.from);
  return makers.every((turn) => (turn.exited?.at ?? turn.to) <= from + BUSY_DELAY) || (entry.created.queued === true && hasSuccessor);
};

const blocking = (stall: Stall, evidence: Evidence): Accusation | undefined => {
  const { from, to, turns } = stall;
  const [waiter] = turns;
  if (to - from - evidence.paused(waiter.process, from, to) < patienceOf(evidence) + BUSY_DELAY) return undefined;
  const lasting = evidence.entriesOfKey(waiter.key, from + RECORDING_LAG).filter((entry) => entry.to >= to - RECORDING_LAG);
  if (storesOf(lasting).size <= (evidence.quorum === 1 ? 0 : evidence.stores.length - evidence.quorum)) return undefined;
  const [entry] = lasting;
  if (entry?.owner === undefined || evidence.run.begin.staysWhenFree || !evidence.isMutex) return undefined;
  const { owner, key, created } = entry;
  const hasNoEnd = !created.ephemeral && lastWrite(entry, to).ttl === undefined;
  const [turn] = makersOf(entry, evidence);
  if (!(hasNoEnd || (created.ephemeral && !turn?.died && isAbandoned(entry, stall, evidence)))) return undefined;
  const accused = {
    contenders: [owner, ...(waiter.process === owner ? [] : [waiter.asker])] as const,
    key,
    proof: [
      changeLine(created, hasNoEnd ? 'without an expiry' : undefined),
      ...endOf(turn, from, evidence),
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

const neverReleased = (turn: HeldTurn, releaseShapes: ReadonlySet<string>, evidence: Evidence): Accusation | undefined => {
  const { asker, process, key, entered, exited } = turn;
  if (exited?.how !== 'done' || turn.gaveUpRelease) return undefined;
  const own = evidence.ownEntries(turn, exited.at).filter(({ from }) => from < entered.at + RECORDING_LAG);
  const [entry] = own;
  if (!entry || storesOf(own).size < evidence.quorum || own.some(({ ended }) => ended?.what !== 'expired')) return undefined;
  const write = lastWrite(entry, exited.at);
  const timeLeft = entry.to - exited.at;
  // A lock may skip its release when its lease is nearly over by its own clock.
  if (timeLeft - evidence.paused(process, exited.at, entry.to) < Math.max(REACTION_TIME, (entry.to - evidence.earliest(write)) / 3))
    return undefined;
  const sent = evidence.lockExchanges(process, turn.asked ? exited.at : Math.max(entry.from, exited.at - RECORDING_LAG), entry.to);
  const isLinkWorking = sent.some(({ at, reply }) => at > exited.at && reply && !reply.error && reply.at + REACTION_TIME < entry.to);
  // A cancellation does not hinder the release that the program repeats. Nor does a slow link that has carried a later request in time.
  const hinders = ({ cancels, delaysLinks }: FaultEffects): boolean => !cancels && !(delaysLinks && isLinkWorking);
  const isDisturbed =
    evidence.faultsOn(process, exited.at, exited.at + REACTION_TIME).some(({ kind }) => hinders(effectsOf(kind))) ||
    evidence.hasLostConnection(process, Math.min(entry.from, entered.at), entry.to) ||
    evidence.turnsAt(entry, exited.at, entry.to).some(({ died }) => died && died.at < entry.to);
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

export function* letGo(evidence: Evidence, stalls: readonly Stall[]): Generator<Accusation | undefined> {
  for (const entry of evidence.entries) yield stillRenewed(entry, evidence);
  for (const stall of stalls) yield blocking(stall, evidence);
  const releases = evidence.entries.filter(({ ended, owner }) => ended?.what === 'deleted' && ended.by === owner);
  const releaseShapes = new Set(releases.flatMap(({ ended }) => ended?.exchange?.shape ?? []));
  if (releaseShapes.size > 0) for (const turn of evidence.holds) yield neverReleased(turn, releaseShapes, evidence);
}
