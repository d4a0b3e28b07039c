/**
 * Writes the sentences about a lock that the test cannot see on its servers, for example because it
 * does not know their protocol. Only the order and the times of grants and faults are known, so the
 * sentences say what happened around the lock and which explanations remain possible.
 *
 * `session` is the lock's lease, as it was measured before the run, and is undefined if the lock
 * was not seen to expire.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Grant } from '../../history/grant.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { duration, list, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { nearlyAll } from '../../model/tolerances.ts';
import type { Facts } from '../cause/facts.ts';
import { refusedStepsIn } from '../checkers/coverage/fault-on-lock.ts';
import { mayHaveExpired } from '../checkers/overlap/inferred-class.ts';
import type { Narrator } from './narrator.ts';

/** Only the kill of a server has the effect `losesKeys`. */
const killsOf = ({ faults }: Facts): readonly FaultSpan[] =>
  faults.filter(({ kind }) => effectsOf(kind).losesKeys);

/** Why a holder that was not paused had lost its lock by `until`. */
export const describeUnseenOverrun = (
  { contender, okAt }: Grant,
  until: Nanos,
  facts: Facts,
): string => {
  const { session } = facts.run.begin;
  const fault = facts.run.faults.disturbing(contender, 'servers', okAt, until).at(-1);
  if (session === undefined) {
    const { hiddenLease = Number.POSITIVE_INFINITY } = facts.run.lock;
    return until - okAt > nearlyAll(hiddenLease)
      ? `${contender} had worked for ${span(okAt, until)}, with a lease of ${span(0, hiddenLease)}.`
      : `${contender} lost the lock${fault ? ` after "${fault.words}"` : ''}, and worked on.`;
  }
  const lease = `The lease of ${contender} ends within ${duration(session)}`;
  if (fault) return `${lease}. It lost the lock after "${fault.words}", and worked on.`;
  return `${lease}, and nothing renews it. ${contender} had worked for ${span(okAt, until)}.`;
};

/** Explains the later grant by the kill of a server between the two grants. */
export const describeKill = (
  kill: FaultSpan,
  earlier: Grant,
  later: Grant,
  { facts, at }: Narrator,
): string[] => {
  const { session } = facts.run.lock;
  const { contender } = earlier;
  const downBefore = facts.downAt(earlier.okAt);
  const downAfter = facts.downAt(later.okAt);
  const running = facts.run.servers.nodes.filter((node) => !downAfter.includes(node));
  const wentDown = `${list(kill.nodes)} went down ${at(kill.injectAt)}`;
  if (running.length === 0) return [`${wentDown}.`];
  // Every server that ran at the later grant had been down at the earlier one, and so never saw it.
  if (running.every((node) => downBefore.includes(node))) {
    return [
      `Only ${list(kill.nodes)} ran when ${contender} got the lock.`,
      `${wentDown}, and ${list(running)} came back without that lock.`,
    ];
  }
  // The grants are so far apart that an ordinary expiry explains the second as well as the kill
  // does.
  if (session !== undefined && mayHaveExpired(later.okAt - earlier.okAt, session)) {
    return [
      `${wentDown}.`,
      `Either the lock of ${contender} was lost then, or its lease ended without a renewal. ${contender} worked on.`,
    ];
  }
  return [
    `${wentDown}, and ${kill.healAt < later.okAt ? 'came back' : `${list(running)} went on`}. Afterwards the lock was free.`,
  ];
};

/** The kills of servers that a lock has survived. Each name is that of a server. */
export interface SurvivedKills {
  /** For each kill during a hold: the servers that were killed. */
  readonly withHolder: readonly (readonly string[])[];
  /** These granted the lock while the other servers were down. */
  readonly grantedAlone: readonly string[];
  /** These granted nothing while the other servers were down. */
  readonly refusedAlone: readonly string[];
}

/**
 * Undefined unless the lock is `unseen` on its servers, and a kill tested it. Before a kill, the
 * test waits for a holder. Either one comes, or the lock refuses everybody.
 */
export const survivedKills = (facts: Facts): SurvivedKills | undefined => {
  if (facts.run.lock.evidence !== 'unseen') return undefined;
  const otherServerCount = facts.run.servers.nodes.length - 1;
  const withHolder = killsOf(facts).filter(({ injectLine }) =>
    facts.run.holds.all.some((hold) => hold.isOpenAt(injectLine)),
  );
  const killsAfterRefusal = killsOf(facts).filter(({ step }) =>
    refusedStepsIn(facts.run).includes(step),
  );
  if (withHolder.length + killsAfterRefusal.length === 0) return undefined;
  return {
    withHolder: withHolder.map(({ nodes }) => nodes),
    // If all other servers were already down at the kill, the killed one had granted the lock
    // alone.
    grantedAlone: withHolder.flatMap(({ injectAt, nodes }) =>
      otherServerCount > 0 && facts.downAt(injectAt).length === otherServerCount ? nodes : [],
    ),
    refusedAlone: killsAfterRefusal.flatMap(({ nodes }) => nodes),
  };
};

/** What a pass has shown about the kills, and what it has not. */
export const describeSurvivedKills = (
  kills: SurvivedKills,
  leftInTime: boolean,
  facts: Facts,
): string[] => {
  const { withHolder, grantedAlone, refusedAlone } = kills;
  const { session } = facts.run.begin;
  const sentences: string[] = [];
  if (withHolder.length > 0) {
    sentences.push(
      `The lock was held when ${list(withHolder.flat())} went down${withHolder.length > 1 ? ', one after another' : ''}.`,
    );
  }
  if (grantedAlone.length > 0) {
    sentences.push(
      `${list(grantedAlone)} granted the lock while the other servers were down. Unless they share their storage, this pass may be luck: repeat it with --trials 5.`,
    );
  } else if (refusedAlone.length > 0) {
    sentences.push(
      `${list(refusedAlone)} ${refusedAlone.length > 1 ? 'each ' : ''}granted nothing while the other servers were down.`,
      'Each had only some seconds for it: a client that waits longer for dead servers needs a longer --ttl.',
      'Nothing shows which server is the primary, so it may never have been the last one: --trials 5 makes that unlikely.',
    );
  }
  // A holder left in time because its lock reported the loss. With a longer lease than that of this
  // run, the report might come too late.
  if (withHolder.length > 0 && leftInTime && session !== undefined) {
    sentences.push(
      `With a lease of more than ${duration(session)}, a holder may stay for longer: try the one that you use, with --ttl.`,
    );
  }
  return sentences;
};
