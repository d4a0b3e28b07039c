/** Keep it: a holder does not lose its lock by its own doing, and a later hold is no weaker than an earlier one. */

import type { Entry } from '../../history/entries.ts';
import { lastWrite, renewalsOf } from '../../history/entries.ts';
import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/grant.ts';
import { lossOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Exchange } from '../../history/traffic.ts';
import type { HeldTurn } from '../../history/turns.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { span } from '../../model/phrases.ts';
import { isContenderName } from '../../model/scenario.ts';
import { nanos } from '../../model/time.ts';
import { nearlyAll, OUTPUT_DELAY, REACTION_TIME, RECORDING_LAG } from '../../model/tolerances.ts';
import { workedOnAfter } from './allowances.ts';
import type { WatchedLoss } from './losses.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';

/** Whether faults hit some servers during the hold, and spared the holder and a quorum. A server that confirmed a renewal after its fault is spared. */
const metMinorityFault = ({ turn, entry, change }: WatchedLoss, run: RunState): boolean => {
  const faults = run.faults.disturbing(turn.process, 'servers', turn.from, change.at);
  const renewals = run.entries.ofTurn(turn, turn.from, change.at).flatMap(renewalsOf);
  const hasRecovered = (server: string, { healedAt }: FaultSpan): boolean =>
    renewals.some(({ node, exchange }) => node === server && exchange?.reply && exchange.at > healedAt && exchange.reply.at < change.at);
  const hit = new Set(faults.flatMap((fault) => run.servers.hitBy(fault).filter((server) => !hasRecovered(server, fault))));
  // Any pause can make the last renewal time out. An earlier one matters only if it took much of the lease.
  const lastRenewedAt = Math.max(turn.from, lastWrite(entry, change.at).earliestAt - RECORDING_LAG);
  const wasHeldUp =
    faults.some(({ targets }) => targets.some(isContenderName)) ||
    run.pauses.withTap(turn.process, lastRenewedAt, change.at) > 0 ||
    run.pauses.withTap(turn.process, turn.from, change.at) > (run.lock.lease ?? 0) / 10;
  return run.servers.grantsNeeded > 1 && hit.size > 0 && run.entries.stores.length - hit.size >= run.servers.grantsNeeded && !wasHeldUp;
};

const earlyRelease = (loss: WatchedLoss, run: RunState): Accusation | undefined => {
  const { turn, entry, change } = loss;
  const { asker, process, key, entered, exited } = turn;
  if (change.what !== 'deleted' || change.by !== process || change.earliestAt < entered.at || exited?.how === 'left') return undefined;
  // A lock may give its key up when it cannot renew it, if it tells its holder at once.
  // Without a fault it has no reason to. A later confirmed renewal, or finished work, shows that the holder got no signal.
  const isUnprovoked = turn.asked && run.faults.disturbing(process, 'servers', turn.from, change.at).length === 0;
  const isMisled = isUnprovoked && (turn.extendedAt ?? 0) > change.earliestAt;
  const reaction = isMisled ? OUTPUT_DELAY : RECORDING_LAG + (isUnprovoked && exited?.how === 'done' ? 0 : REACTION_TIME);
  const isSilent = workedOnAfter(turn, change.at, run) > reaction && !turn.wasRefusedExtension;
  if (!isSilent && !(turn.asked && metMinorityFault(loss, run))) return undefined;
  return {
    name: 'continuity:early-release',
    contenders: [asker],
    key,
    text: `${asker} deleted its own key while it held the lock${isSilent ? ', and worked on' : ', although a majority of the servers answered it'}.`,
    advice: isSilent ? undefined : 'A renewal has succeeded if a majority confirms it. Do not release the lock because one server fails.',
    proof: [...enterLine(turn), changeLine(lastWrite(entry, change.at)), changeLine(change, 'and the key is gone'), ...endLine(turn)],
  };
};

/** The requests that kept an entry alive during a hold. */
const keepAlives = (entry: Entry, { process, entered, exited }: HeldTurn, run: RunState): Exchange[] => {
  const end = Math.min(entry.to, exited?.at ?? run.entries.end);
  const heartbeats = entry.created.ephemeral
    ? run.traffic.sentBy(process, entered.at, end).filter(({ topic }) => topic === 'heartbeat')
    : [];
  return [
    ...renewalsOf(entry).flatMap(({ exchange }) => (exchange && exchange.at > entered.at && exchange.at < end ? exchange : [])),
    ...heartbeats,
  ];
};

/** A request that a holder sent by itself after its key had expired, and that changed nothing: a renewal that came too late. */
const lateRenewal = (entry: Entry, turn: HeldTurn, run: RunState): Exchange | undefined => {
  const { process, entered, exited } = turn;
  if (entry.ended?.what !== 'expired' || exited?.how !== 'done' || turn.isExtendedOnDemand) return undefined;
  const isAlone = run.turns.ofOwner(entry, entered.at, exited.at).length === 1;
  if (!turn.asked || !isAlone || run.traffic.disconnectsOf(process, entered.at, exited.at).length > 0) return undefined;
  const since = entry.ended.earliestAt;
  return run.traffic.lockRequestsOf(process, since, exited.at).find(({ reply, changes }) => reply && !reply.error && changes.length === 0);
};

const stoppedRenewing = ({ turn, entry, change }: WatchedLoss, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered } = turn;
  if (change.what !== 'expired' || turn.isExtendedOnDemand || workedOnAfter(turn, change.at, run) <= 0) return undefined;
  const renewals = keepAlives(entry, turn, run);
  const since = renewals.at(-1)?.at ?? entered.at;
  const isUndisturbed =
    run.faults.disturbing(process, 'servers', from, change.at).length === 0 &&
    run.pauses.withTap(process, from, change.at) < (change.at - since) / 10 &&
    run.traffic.disconnectsOf(process, entered.at, change.at).length === 0;
  if (!isUndisturbed || change.at - since < nearlyAll(run.lock.lease ?? run.lock.session ?? 0)) return undefined;
  // A lock may limit its renewals on purpose. So another hold must show that it renews more often, and sooner.
  for (const earlier of run.turns.held.filter((other) => other.entered.at < entered.at && other.process === process)) {
    const [kept] = run.entries.ofTurn(earlier, earlier.entered.at);
    const inTime = kept && keepAlives(kept, earlier, run)[renewals.length];
    const isSilent = run.traffic.lockRequestsOf(process, entered.at, turn.exited?.at ?? run.entries.end).length === 0;
    const renewal = inTime ?? (kept && isSilent ? lateRenewal(kept, earlier, run) : undefined);
    // A holder that was paused renews late, so this hold must have lasted for as long.
    const timeToRenew = inTime ? change.at - entered.at : workedOnAfter(turn, entered.at, run);
    if (!renewal || renewal.at - earlier.entered.at > timeToRenew) continue;
    return {
      name: 'continuity:stopped-renewing',
      contenders: [asker],
      key,
      text: `${asker} let its key expire during a hold without any fault. In an earlier hold it had ${inTime ? 'renewed the key' : 'sent a request during its work, and found the key gone'}.`,
      proof: [
        exchangeLine(renewal, inTime ? 'in an earlier hold' : 'in an earlier hold, whose key had expired'),
        changeLine(entry.created),
        ...enterLine(turn),
        changeLine(change, 'no renewal was sent'),
      ],
    };
  }
  return undefined;
};

/** So many renewals in a row show a trend. */
const TREND = 3;

/** A delayed renewal shortens the lease once, and a lock that limits its holds stops moving the expiry. Neither is this. */
const shrinkingLease = ({ turn, entry, change }: WatchedLoss, run: RunState): Accusation | undefined => {
  const { asker, process, key, entered } = turn;
  const writes = [entry.created, ...renewalsOf(entry)].flatMap((write) => (write.ttl ? [{ write, left: nanos(write.ttl) }] : []));
  const [first, last] = [writes[0], writes.at(-1)];
  const hasRunOut = change.what === 'expired' || (change.by === process && change.exchange?.shape === last?.write.exchange?.shape);
  if (!first || !last || writes.length <= TREND || !hasRunOut) return undefined;
  const steps = writes.slice(1).map(({ write, left }, index) => {
    const before = writes[index] ?? first;
    return { passed: write.at - before.write.at, lost: before.left - left };
  });
  const trend = steps.slice(-TREND);
  const fallsBehind = trend.every(({ passed, lost }) => lost > 0 && lost < passed / 2);
  // The key ran out before its next renewal was due.
  const wasDueLater = last.left < Math.max(...trend.map(({ passed }) => passed)) && last.left < 0.8 * first.left;
  const isUndisturbed =
    run.faults.disturbing(process, 'servers', entered.at, change.at).every(({ kind }) => effectsOf(kind).delaysLinks) &&
    run.pauses.withTap(process, entered.at, change.at) < (first.left - last.left) / 2;
  if (!fallsBehind || !wasDueLater || !isUndisturbed) return undefined;
  return {
    name: 'continuity:shrinking-lease',
    contenders: [asker],
    key,
    text: `Each of the ${steps.length} renewals of ${asker} succeeded, but the lease shrank from ${span(0, first.left)} to ${span(0, last.left)} and ran out.`,
    proof: [
      ...enterLine(turn),
      ...[first, ...writes.slice(-2)].map(({ write, left }) => changeLine(write, `${span(0, left)} left`)),
      changeLine(change, 'the lock is lost'),
    ],
  };
};

/** A holder takes a reentrant lock twice, and releases it once before it enters. If the outer lease has expired by then, any lock is free. */
const innerRelease = (hold: Hold, run: RunState): Accusation | undefined => {
  const turn = run.turns.of(hold);
  const { asker, process, key, from, entered, asked } = turn;
  const entry = lossOf(hold, run)?.entry;
  const removal = entry?.ended;
  if (!asked || !entry || removal?.what !== 'deleted' || removal.by !== process || removal.earliestAt > entered.at) return undefined;
  const isOnlyGrant = run.entries.ofTurn(turn, from, entered.at).every(({ ended }) => ended?.what === 'deleted' && ended.by === process);
  if (!isOnlyGrant || entry.created.earliestAt < from || run.turns.ofOwner(entry, from, entered.at).length > 1) return undefined;
  if (run.faults.disturbing(process, 'servers', from, entered.at).some(({ kind }) => !effectsOf(kind).atRequest)) return undefined;
  const releases = run.traffic
    .lockRequestsOf(process, entry.created.earliestAt, removal.earliestAt)
    .filter(({ shape, reply }) => shape === removal.exchange?.shape && !reply);
  const repeated = releases.filter((one) => one !== removal.exchange).slice(-1);
  return {
    name: 'continuity:inner-release',
    contenders: [asker],
    key,
    text: `${asker} took its lock twice and released it once. That deleted its key, and the outer hold went on without it.`,
    advice:
      repeated.length > 0
        ? 'A release without a reply may have been applied. Give each release an id, so that a retry counts only once.'
        : undefined,
    proof: [
      changeLine(entry.created),
      changeLine(lastWrite(entry, removal.at)),
      ...repeated.map((one) => exchangeLine(one)),
      changeLine(removal, 'and the key is gone'),
      ...enterLine(turn),
    ],
  };
};

export function* keepIt(run: RunState, losses: readonly WatchedLoss[]): Generator<Accusation | undefined> {
  if (run.contract.reentrant) for (const hold of run.holds.all) yield innerRelease(hold, run);
  for (const loss of losses) yield shrinkingLease(loss, run) ?? earlyRelease(loss, run) ?? stoppedRenewing(loss, run);
}
