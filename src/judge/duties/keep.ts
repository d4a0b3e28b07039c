/** Keep it: a holder does not lose its lock by its own doing, and a later hold is no weaker than an earlier one. */
import { isContenderName } from '../../model/scenario.ts';
import type { Entry, Exchange } from './entries.ts';
import { type Evidence, LAG, lastWrite, renewalsOf } from './evidence.ts';
import { REACTION } from './heed-refusal.ts';
import type { Loss } from './losses.ts';
import { type Accusation, changeLine, endLine, enterLine, exchangeLine } from './proof.ts';
import type { HeldTurn } from './turns.ts';

/** Whether faults hit some servers during the hold, and spared a quorum and the holder. */
const metMinorityFault = ({ turn, entry, change }: Loss, evidence: Evidence): boolean => {
  const faults = evidence.faultsOn(turn.process, turn.from, change.at);
  const hit = new Set(faults.flatMap((fault) => evidence.run.servers.hitBy(fault)));
  // Any pause can make the last renewal time out. An earlier one matters only if it took much of the lease.
  const lastRenewedAt = Math.max(turn.from, evidence.earliest(lastWrite(entry, change.at)) - LAG);
  const wasHeldUp =
    faults.some(({ targets }) => targets.some(isContenderName)) ||
    evidence.paused(turn.process, lastRenewedAt, change.at) > 0 ||
    evidence.paused(turn.process, turn.from, change.at) > (evidence.run.lock.lease ?? 0) / 10;
  return evidence.quorum > 1 && hit.size > 0 && evidence.stores.length - hit.size >= evidence.quorum && !wasHeldUp;
};

const earlyRelease = (loss: Loss, evidence: Evidence): Accusation | undefined => {
  const { turn, entry, change } = loss;
  const { asker, process, key, entered, exited } = turn;
  if (change.what !== 'deleted' || change.by !== process || evidence.earliest(change) < entered.at || exited?.how === 'left')
    return undefined;
  // A lock may give its key up when it cannot renew it, if it tells its holder at once.
  const isSilent = evidence.workedOnAfter(turn, change.at) > REACTION + LAG && !turn.wasRefusedExtension;
  if (!isSilent && !(turn.asked && metMinorityFault(loss, evidence))) return undefined;
  return {
    name: 'continuity:early-release',
    contenders: [asker],
    key,
    text: `${asker} deleted its own key while it held the lock${isSilent ? ', and worked on' : ', although a majority of the servers answered it'}.`,
    advice: isSilent
      ? 'Release the lock only when the work is over. If it must be given up earlier, stop the holder first.'
      : 'A renewal has succeeded if a majority confirms it. Do not release the lock because one server fails.',
    proof: [...enterLine(turn), changeLine(lastWrite(entry, change.at)), changeLine(change, 'and the key is gone'), ...endLine(turn)],
  };
};

/** The requests that kept an entry alive during a hold. */
export const keepAlives = (entry: Entry, { process, entered, exited }: HeldTurn, evidence: Evidence): Exchange[] => {
  const end = Math.min(entry.to, exited?.at ?? evidence.end);
  const heartbeats = entry.created.ephemeral
    ? evidence.exchanges(process, entered.at, end).filter(({ topic }) => topic === 'heartbeat')
    : [];
  return [
    ...renewalsOf(entry).flatMap(({ exchange }) => (exchange && exchange.at > entered.at && exchange.at < end ? exchange : [])),
    ...heartbeats,
  ];
};

/** A request that a holder sent by itself after its key had expired, and that changed nothing: a renewal that came too late. */
const lateRenewal = (entry: Entry, turn: HeldTurn, evidence: Evidence): Exchange | undefined => {
  const { process, entered, exited } = turn;
  if (entry.ended?.what !== 'expired' || exited?.how !== 'done' || turn.isExtendedOnDemand) return undefined;
  const isAlone = evidence.turnsAt(entry, entered.at, exited.at).length === 1;
  if (!turn.asked || !isAlone || evidence.hasLostConnection(process, entered.at, exited.at)) return undefined;
  const since = evidence.earliest(entry.ended);
  return evidence.lockExchanges(process, since, exited.at).find(({ reply, changes }) => reply && !reply.error && changes.length === 0);
};

const stoppedRenewing = ({ turn, entry, change }: Loss, evidence: Evidence): Accusation | undefined => {
  const { asker, process, key, from, entered } = turn;
  if (change.what !== 'expired' || turn.isExtendedOnDemand || evidence.workedOnAfter(turn, change.at) <= 0) return undefined;
  const renewals = keepAlives(entry, turn, evidence);
  const since = renewals.at(-1)?.at ?? entered.at;
  const isUndisturbed =
    evidence.faultsOn(process, from, change.at).length === 0 &&
    evidence.paused(process, from, change.at) < (change.at - since) / 10 &&
    !evidence.hasLostConnection(process, entered.at, change.at);
  if (!isUndisturbed || change.at - since < (evidence.run.lock.lease ?? evidence.run.lock.session ?? 0) * 0.9) return undefined;
  // A lock may limit its renewals on purpose. So another hold must show that it renews more often, and sooner.
  for (const earlier of evidence.holds.filter((other) => other.entered.at < entered.at && other.process === process)) {
    const [kept] = evidence.ownEntries(earlier, earlier.entered.at);
    const inTime = kept && keepAlives(kept, earlier, evidence)[renewals.length];
    const isSilent = evidence.lockExchanges(process, entered.at, turn.exited?.at ?? evidence.end).length === 0;
    const renewal = inTime ?? (kept && isSilent ? lateRenewal(kept, earlier, evidence) : undefined);
    // A holder that was paused renews late, so this hold must have lasted for as long.
    const timeToRenew = inTime ? change.at - entered.at : evidence.workedOnAfter(turn, entered.at);
    if (!renewal || renewal.at - earlier.entered.at > timeToRenew) continue;
    return {
      name: 'continuity:stopped-renewing',
      contenders: [asker],
      key,
      text: `${asker} let its key expire during a hold without any fault. In an earlier hold it had ${inTime ? 'renewed the key' : 'sent a request during its work, and found the key gone'}.`,
      advice: 'Start the renewal anew with each hold. Clear its state when a hold ends, also after an error or a lost lock.',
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

export function* keepIt(evidence: Evidence, losses: readonly Loss[]): Generator<Accusation | undefined> {
  for (const loss of losses) yield earlyRelease(loss, evidence) ?? stoppedRenewing(loss, evidence);
}
