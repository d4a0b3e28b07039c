/**
 * Checks the duty "touch only your own": no query may delete, overwrite or prolong the entry of
 * another holder. In the classic bug, c1's lease expires, c2 takes the lock, and c1's release
 * deletes c2's key without comparing the token.
 */

import type { Entry } from '../../history/entries.ts';
import { isFor } from '../../history/meaning.ts';
import { isRedis } from '../../history/quorum.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Theft } from '../../history/thefts.ts';
import type { Change } from '../../history/traffic.ts';
import type { HeldTurn, Turn } from '../../history/turn.ts';
import type { BreachName } from '../../model/failures.ts';
import { keyInWords } from '../../model/postgres-lock.ts';
import type { ProofLine } from '../../model/stored/breach.ts';
import { CLOCK_ERROR } from '../../model/tolerances.ts';
import {
  type Accusation,
  asDecidingWrite,
  changeLine,
  enterLine,
  exchangeLine,
  OWN_IDENTITY,
  sharesSession,
} from './proof.ts';
import { sqlAdvice } from './sql-advice.ts';

const BREACH_BY_CHANGE = {
  deleted: { name: 'release:foreign-delete', verb: 'deleted' },
  overwritten: { name: 'release:foreign-overwrite', verb: 'overwrote' },
  renewed: { name: 'release:foreign-renewal', verb: 'prolonged' },
  shortened: { name: 'release:foreign-overwrite', verb: 'shortened the lease of' },
} as const satisfies Record<Theft['what'], { name: BreachName; verb: string }>;

const READER_ADVICE =
  'Let a reader remove only its own entry, and free the lock only when no reader is left. A renewal must prolong every key that counts the reader.';

const SHORTENED = {
  title: 'It shortens the lease of another holder',
  advice: 'Let a holder only ever lengthen the expiry of a key that it shares with others.',
};

const SAME_VALUE =
  'Both holders have stored the same value, so no check can tell them apart. Store a token that is unique to each attempt, and compare it in the same step that releases or renews the key.';

const SHARED_TOKEN =
  'The threads or tasks of one process share a token, so a late release removes the key of the next one. Keep a token for each hold, for example in a lock object of its own.';

/** The advice for a lock whose acquire has written over a lock that was held. */
const adviceOnAcquire = ({ key }: Entry, { begin }: RunState): string => {
  const means = isRedis(begin) ? 'SET … NX PX, or a script' : 'a conditional request';
  return (
    sqlAdvice('acquire', key) ??
    `Check the key, take it and set its expiry in one request: ${means}.`
  );
};

const offendingLine = (change: Change, entry: Entry, victim: HeldTurn): ProofLine => {
  const { exchange } = change;
  // A proof lists queries in the order in which they were sent. The query at fault may have been
  // sent before the victim's, and have arrived after it. If the two were almost simultaneous, the
  // line gets the time of its arrival, so that the proof shows the order in which the server ran
  // them.
  const wasOvertaken =
    exchange !== undefined && exchange.line < (entry.created.exchange?.line ?? 0);
  const isRace = wasOvertaken && change.at - exchange.at < CLOCK_ERROR;
  return {
    ...changeLine(
      change,
      `and ${wasOvertaken && !isRace ? 'by then ' : ''}the key was ${victim.asker}'s`,
    ),
    ...(isRace && { at: change.at }),
  };
};

/**
 * The lines that show how the culprit got its own entry in this turn, and lost it before the victim
 * took the lock. Empty if it had none, or removed it by itself.
 */
const lossOfOwnEntry = (turn: Turn, victimsEntry: Entry, { entries }: RunState): ProofLine[] => {
  const ownEntry = entries
    .ofTurn(turn, turn.from, victimsEntry.from)
    .findLast(({ node, from }) => node === victimsEntry.node && from >= turn.from);
  const { ended } = ownEntry ?? {};
  if (!ownEntry || !ended || ended.by === turn.process || ended.at > victimsEntry.from) return [];
  const loss = changeLine(ended, `so ${turn.asker} has lost it`);
  // Redis may notice an expiry only when the victim's query touches the key. The proof lists that
  // query at the time of its sending, which would put it before the expiry that it depends on.
  const askedAt = victimsEntry.created.exchange?.at ?? loss.at;
  const isNoticedLate = askedAt < loss.at && loss.at - askedAt < CLOCK_ERROR;
  return [changeLine(ownEntry.created), { ...loss, ...(isNoticedLate && { at: askedAt }) }];
};

const accuse = (
  { thief: culprit, sibling, victim, entry, what, change }: Theft,
  run: RunState,
): Accusation => {
  const { exchange } = change;
  const { name, verb } = BREACH_BY_CHANGE[what];
  const turn =
    sibling ?? run.turns.ofOwner({ owner: culprit, key: entry.key }, change.earliestAt).at(-1);
  // The start of the phase in which the culprit made the change: its release, hold or attempt.
  const phaseStart = [turn?.exited?.at, turn?.entered?.at, turn?.from].find(
    (at) => at !== undefined && at <= change.earliestAt,
  );
  // The culprit may have checked whose key it is in a separate query, which the proof then shows.
  const ownerCheck = run.traffic
    .lockQueriesOf(culprit, phaseStart ?? change.at, change.earliestAt)
    .findLast(
      ({ id, node, shape, changes }) =>
        shape !== 'BEGIN' && id !== exchange?.id && node === exchange?.node && changes.length === 0,
    );
  const specificAdvice = (): string | undefined => {
    if (sibling) return SHARED_TOKEN;
    if (sharesSession(culprit, entry, change.at, run)) return OWN_IDENTITY;
    if (what !== 'deleted' && isFor('ask', exchange)) return adviceOnAcquire(entry, run);
    if (victim.grant?.token && victim.grant.token === turn?.grant?.token) return SAME_VALUE;
    const areBothReaders = victim.shared && turn?.shared;
    return areBothReaders ? READER_ADVICE : undefined;
  };
  return {
    name,
    contenders: [sibling?.asker ?? culprit, victim.asker],
    key: victim.key,
    text: `${sibling?.asker ?? culprit} ${verb} ${keyInWords(entry.created.key)}${change.node ? ` on ${change.node}` : ''}, and the key was ${victim.asker}'s.`,
    advice: specificAdvice(),
    ...(what === 'shortened' && SHORTENED),
    background: turn ? lossOfOwnEntry(turn, entry, run) : [],
    proof: [
      ...(ownerCheck ? [exchangeLine(ownerCheck)] : []),
      changeLine(entry.created),
      ...(victim.entered.at < change.at ? enterLine(victim) : []),
      asDecidingWrite(offendingLine(change, entry, victim)),
    ],
  };
};

export const touchOnlyYourOwn = (run: RunState): Iterable<Accusation> =>
  run.thefts.values().map((theft) => accuse(theft, run));
