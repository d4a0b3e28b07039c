/** Touch only your own: no request deletes, overwrites or prolongs the entry of another holder. Taking over an expired record is no breach. */
import { isRedis } from '../../history/quorum.ts';
import { storedTimes } from '../../history/stored-times.ts';
import type { BreachName } from '../../model/failures.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { millis, type Nanos, nanos } from '../../model/time.ts';
import { CLOCK_ERROR, RECORDING_LAG } from '../../model/tolerances.ts';
import type { Change, Entry } from './entries.ts';
import { type Evidence, lastWrite } from './evidence.ts';
import { type Accusation, changeLine, enterLine, exchangeLine, OWN_IDENTITY } from './proof.ts';
import { type HeldTurn, NEVER, wasHeld } from './turns.ts';

const WRONGS = {
  deleted: { name: 'release:foreign-delete', verb: 'deleted' },
  overwritten: { name: 'release:foreign-overwrite', verb: 'overwrote' },
  renewed: { name: 'release:foreign-renewal', verb: 'prolonged' },
} as const satisfies Partial<Record<Change['what'], { name: BreachName; verb: string }>>;

/** The hold that rested on this entry at that time. */
const holdOn = (entry: Entry, at: Nanos, evidence: Evidence): HeldTurn | undefined =>
  evidence
    .turnsAt(entry, at)
    .filter(wasHeld)
    .find((turn) => {
      const latest = evidence.ownEntries(turn, entry.from, Math.max(at, turn.entered.at)).findLast(({ node }) => node === entry.node);
      return at < (turn.exited?.at ?? NEVER) && (latest === entry || latest?.created.request === entry.created.request);
    });

/** The age from which a record may count as expired. If its value has a time, its time to live may be a mere clean-up. */
const earliestEndOf = ({ key, node, owner }: Entry, write: Change, evidence: Evidence): Nanos => {
  const { begin, lock } = evidence.run;
  const fields = evidence
    .entriesOfKey(key, write.at - RECORDING_LAG, write.at + RECORDING_LAG)
    .filter((other) => other.node === node && other.owner === owner);
  const now = Date.parse(begin.startedAt) + millis(write.at);
  const times = fields.flatMap((field) => storedTimes(lastWrite(field, write.at + RECORDING_LAG).value, now));
  if (times.length === 0) return write.ttl === undefined || lock.hiddenLease !== undefined ? RECORDING_LAG : nanos(write.ttl) / 2;
  const stored = Math.max(...times.map(({ ahead, isWholeSeconds }) => ahead - (isWholeSeconds ? 1_000 : 0)));
  return Math.max(RECORDING_LAG, nanos(Math.min(stored, write.ttl ?? stored)) / 2);
};

/** A contender that acquires may find a record that has expired by the lock's own rule, which the servers do not know. */
const mayTakeOver = (change: Change, entry: Entry, evidence: Evidence): boolean => {
  const sentAt = evidence.earliest(change);
  const turns = evidence.turnsAt({ owner: change.by, key: entry.key }, sentAt);
  const isAcquiring = evidence.run.lock.evidence === 'self-driven' || turns.some(({ entered }) => sentAt < (entered?.at ?? NEVER));
  if (!isAcquiring) return false;
  const write = lastWrite(entry, change.at);
  const movesClock = evidence
    .faultsOn(change.by ?? '', write.at, change.at)
    .some(({ kind }) => effectsOf(kind).movesNodeClock || effectsOf(kind).movesContenderClock);
  return movesClock || change.at - evidence.earliest(write) > earliestEndOf(entry, write, evidence);
};

const prolongs = (change: Change, entry: Entry, evidence: Evidence): boolean => {
  const { at, ttl } = entry.updates.findLast(({ line }) => line < change.line) ?? entry.created;
  if (ttl === undefined || change.at + nanos(change.ttl ?? Number.POSITIVE_INFINITY) < at + nanos(ttl) + CLOCK_ERROR) return false;
  // A key with entries of several contenders has one time to live.
  return !evidence
    .entriesOfKey(entry.key, change.at, change.at + CLOCK_ERROR)
    .some(({ owner, node }) => owner === change.by && node === entry.node);
};

const accuse = (change: Change, entry: Entry, evidence: Evidence): Accusation | undefined => {
  const { by: culprit, what, exchange } = change;
  if (culprit === undefined || culprit === entry.owner || !(what === 'deleted' || what === 'overwritten' || what === 'renewed'))
    return undefined;
  if (what !== 'deleted' && !evidence.isMutex) return undefined;
  const victim = holdOn(entry, change.at, evidence);
  if (!victim || (what === 'renewed' ? !prolongs(change, entry, evidence) : mayTakeOver(change, entry, evidence))) return undefined;
  const { name, verb } = WRONGS[what];
  const turn = evidence.turnsAt({ owner: culprit, key: entry.key }, evidence.earliest(change)).at(-1);
  const since = [turn?.exited?.at, turn?.entered?.at, turn?.from].find((at) => at !== undefined && at <= evidence.earliest(change));
  // It may have checked whose key it is, in a request of its own.
  const check = evidence
    .lockExchanges(culprit, since ?? change.at, evidence.earliest(change))
    .findLast(({ id, node, changes }) => id !== exchange?.id && node === exchange?.node && changes.length === 0);
  const isAcquire = what !== 'deleted' && turn?.asked !== undefined && since === turn.from;
  const means = isRedis(evidence.run.begin) ? 'SET … NX PX, or a script' : 'a conditional request';
  // A proof lists requests as they were sent, and those of one moment as the server ran them.
  const wasOvertaken = exchange !== undefined && exchange.line < (entry.created.exchange?.line ?? 0);
  const isRace = wasOvertaken && change.at - exchange.at < CLOCK_ERROR;
  return {
    name,
    contenders: [culprit, victim.asker],
    key: victim.key,
    text: `${culprit} ${verb} ${entry.key}${change.node ? ` on ${change.node}` : ''}, and the key was ${victim.asker}'s.`,
    advice: evidence.sharesSession(culprit, entry, change.at)
      ? OWN_IDENTITY
      : isAcquire
        ? `Check the key, take it and set its expiry in one request: ${means}.`
        : undefined,
    proof: [
      ...(check ? [exchangeLine(check)] : []),
      changeLine(entry.created),
      ...(victim.entered.at < change.at ? enterLine(victim) : []),
      {
        ...changeLine(change, `and ${wasOvertaken && !isRace ? 'by then ' : ''}the key was ${victim.asker}'s`),
        ...(isRace && { at: change.at }),
      },
    ],
  };
};

export function* touchOnlyYourOwn(evidence: Evidence): Generator<Accusation | undefined> {
  for (const entry of evidence.entries) {
    const renewals = entry.updates.filter(({ what }) => what === 'renewed');
    for (const change of [...renewals, ...(entry.ended ? [entry.ended] : [])]) yield accuse(change, entry, evidence);
  }
}
