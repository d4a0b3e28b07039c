/**
 * Explains a stall of a lock on independent servers, such as Redlock, while a minority of them is
 * down or frozen. Such a lock must go on with the others. But if each attempt waits for the silent
 * servers, the grants of the majority expire before the attempt is over, and nobody ever enters.
 *
 * An entry is a contender's key on one server, and a turn is one call to acquire the lock.
 */

import { type Entry, storesOf } from '../../history/entries.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Turn } from '../../history/turns.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { list, span } from '../../model/phrases.ts';
import { REACTION_TIME } from '../../model/tolerances.ts';
import { type Accusation, changeLine, faultLine } from './proof.ts';

/** Whether the server answered the request for this key at once, and the key then expired. */
const wasLeftToExpire = ({ created, ended }: Entry): boolean => {
  const { exchange } = created;
  const isPrompt = exchange?.reply !== undefined && exchange.reply.at - exchange.at < REACTION_TIME;
  return isPrompt && ended?.what === 'expired';
};

const unusedMajorityOf = (turn: Turn, run: RunState): Accusation | undefined => {
  const { asker, process, key, from, entered, to } = turn;
  const waitedUntil = entered?.at ?? to;
  const wasted = run.entries
    .ofKey(key, from, waitedUntil)
    .filter((entry) => entry.owner === process && entry.from >= from && entry.to < waitedUntil)
    .filter(wasLeftToExpire);
  const grantsWith = (first: Entry): Entry[] =>
    wasted.filter((entry) => Math.abs(entry.from - first.from) < REACTION_TIME);
  const grants = wasted
    .map(grantsWith)
    .find((all) => storesOf(all).size >= run.servers.grantsNeeded);
  const [grant] = grants ?? [];
  if (!grants || !grant?.ended || !run.stallWaits.gaveUpOn(process, grant.from)) return undefined;
  // The silent servers must be all that hindered the contender.
  const faults = run.faults.disturbing(process, 'servers', grant.from, grant.to);
  const isAboutOtherServers = faults.every(
    ({ kind, nodes }) =>
      effectsOf(kind).silencesNode && grants.every(({ node = '' }) => !nodes.includes(node)),
  );
  const wasRunning = run.pauses.timePausedWithProxy(process, grant.from, grant.to) < REACTION_TIME;
  if (faults.length === 0 || !isAboutOtherServers || !wasRunning) return undefined;
  const silent = list([...new Set(faults.flatMap(({ nodes }) => nodes))]);
  return {
    name: 'liveness:unused-majority',
    contenders: [asker],
    key,
    text: `${asker} had the grants of a majority for ${span(grant.from, grant.to)}, and let them expire without entering, while ${silent} did not answer.`,
    proof: [
      ...faults.map(faultLine),
      ...grants.map(({ created }) => changeLine(created)),
      changeLine(grant.ended, `and ${asker} has not entered`),
    ],
  };
};

export function* useMajority(run: RunState): Generator<Accusation | undefined> {
  if (run.servers.grantsNeeded === 1 || run.begin.overtime === undefined) return;
  for (const turn of run.turns.all) if (turn.asked) yield unusedMajorityOf(turn, run);
}
