/** Puts the cause of an overlap into words: how each holder got the lock, and why the second one could. */

import type { FaultSpan } from '../../history/fault-spans.ts';
import type { RunState } from '../../history/run-state.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import { duration, list } from '../../model/phrases.ts';
import { millis, type Nanos } from '../../model/time.ts';
import {
  type Cause,
  type CauseWithGrants,
  type CauseWithoutGrants,
  type DiagnosedOverlap,
  type Holders,
  hasHolders,
} from '../cause/cause.ts';
import type { KeyTheft } from '../cause/facts.ts';
import type { Holder } from '../cause/holder.ts';
import type { UngrantedEntry } from '../cause/ungranted-entries.ts';
import { describeFailover } from './failover.ts';
import { describeDetention, describeGrant, describeLateGrant, describeMinority, got } from './holder.ts';
import { describeKeyLosses } from './key-loss.ts';
import type { Narrator } from './narrator.ts';
import { describeSelfDriven } from './self-driven.ts';
import { describeServiceOverlap } from './service.ts';
import { describeKill, describeUnseenOverrun } from './unseen-lock.ts';

type CauseOfKind<K extends Cause['kind']> = Extract<Cause, { readonly kind: K }>;

export const describeOverlap = (finding: DiagnosedOverlap, narrator: Narrator): string[] => {
  const { cause } = finding;
  if (!hasHolders(cause)) return describeWithoutGrants(finding, cause, narrator);
  return [describeEarlierGrant(cause, narrator), ...describeSequel(finding, cause, narrator)];
};

/** The same without the earlier grant, unless that grant was the mistake. */
export const summariseOverlap = (finding: DiagnosedOverlap, narrator: Narrator): string[] => {
  const { cause } = finding;
  if (!hasHolders(cause) || cause.kind === 'expired-grant') return describeOverlap(finding, narrator);
  const { earlier, later } = cause;
  const sequel = describeSequel(finding, cause, narrator);
  if (finding.class !== 'overrun') return [`${later.grant.contender} got the lock while ${earlier.grant.contender} had it.`, ...sequel];
  const pausedPastLease = cause.kind === 'overrun' && cause.holderPause !== undefined && cause.holderPause.to >= earlier.leaseEnd;
  return pausedPastLease ? [...sequel, 'No lock with a lease survives this by itself.'] : sequel;
};

const describeEarlierGrant = ({ kind, earlier }: CauseWithGrants & Holders, narrator: Narrator): string => {
  if (kind === 'early-release') return `${got(earlier, narrator)}.`;
  return kind === 'expired-grant' ? describeLateGrant(earlier, narrator) : describeGrant(earlier, narrator);
};

/** What happened after the earlier grant. */
const describeSequel = (finding: DiagnosedOverlap, cause: CauseWithGrants & Holders, narrator: Narrator): string[] => {
  const { earlier, later } = cause;
  const { at } = narrator;
  const detention = finding.class === 'split-brain' ? describeDetention(earlier, later.grant.okAt, narrator) : [];
  const gotItToo = `${got(later, narrator, 'the lock')}.`;
  const rightlyGotIt = `So ${later.grant.contender} rightly got the lock ${at(later.grant.okAt)}.`;
  switch (cause.kind) {
    case 'expired-grant':
      return [describeLateGrant(later, narrator)];
    case 'early-release':
      return [`${earlier.grant.contender} released the lock ${at(cause.at)}, and stayed inside.`, rightlyGotIt];
    case 'overrun':
      return [...describeServerFreeze(cause, narrator), describeOverrun(cause, narrator), rightlyGotIt];
    case 'undetermined':
      return [describeGrant(later, narrator), 'The history does not show whether the lock or its user was at fault.'];
    case 'one-key':
      return [
        gotItToo,
        'The servers had only one key for both, so one of them entered without a key of its own. The history does not show which.',
      ];
    case 'same-token':
      return [
        gotItToo,
        `Both hold it by the same token, ${earlier.grant.token}: the server cannot tell them apart, so each holder needs its own token.`,
      ];
    case 'stolen-key': {
      const theft = describeKeyTheft(cause.theft, narrator);
      return cause.theft.at <= later.grant.okAt ? [...detention, theft, gotItToo] : [gotItToo, theft];
    }
    case 'failover':
      return [...detention, ...describeFailover(cause, narrator)];
    case 'keys-lost':
      return [...detention, ...describeKeyLosses(cause.losses, earlier, narrator), gotItToo];
    case 'minority':
      return [...detention, gotItToo, ...describeMinority(earlier, narrator), ...describeMinority(later, narrator)];
    case 'server-killed':
      return [...detention, ...describeKill(cause.kill, earlier.grant, later.grant, narrator), gotItToo];
    case 'race':
      return [...detention, `Both were told yes within ${duration(millis(cause.apart))}, so their requests probably raced.`, gotItToo];
    case 'key-never-set':
      return [...detention, gotItToo, `No server had the key ${at(cause.observedAt)}: nothing kept anybody out.`];
    case 'unexplained':
      return [...detention, gotItToo, 'The history does not show why the lock was free.'];
  }
};

const describeServerFreeze = ({ earlier, serverFreeze }: CauseOfKind<'overrun'>, { nodes, time }: Narrator): string[] => {
  if (!serverFreeze) return [];
  const { injectAt, healAt } = serverFreeze;
  const until = Number.isFinite(healAt) ? `to ${time(healAt)}` : 'on';
  return [`${earlier.grant.contender} could not renew its lock while ${nodes(serverFreeze.nodes)} froze, from ${time(injectAt)} ${until}.`];
};

const describeOverrun = ({ earlier, lostAt, holderPause }: CauseOfKind<'overrun'>, narrator: Narrator): string => {
  if (!holderPause) return describeLongHold(earlier, lostAt, narrator);
  const { contender, okAt, firstLeaseEnd } = earlier.grant;
  const paused = `${contender} stood still from ${narrator.time(Math.max(holderPause.from, okAt))} to ${narrator.time(holderPause.to)}`;
  if (!Number.isFinite(firstLeaseEnd)) return `${paused}, and lost the lock meanwhile.`;
  return holderPause.to >= lostAt ? `${paused}, and its lease ended meanwhile.` : `${paused}, and was still inside when its lease ended.`;
};

/** Explains an overrun without a pause. */
const describeLongHold = ({ hold, grant }: Holder, lostAt: Nanos, { facts, at, time }: Narrator): string => {
  const { contender, firstLeaseEnd, start, extensions } = grant;
  const { hiddenLease, evidence } = facts.run.lock;
  const work = duration(millis(Math.max(hold.endAt, hold.certainAt) - hold.enterAt));
  if (hold.lossReported && hold.endAt > lostAt) return `${contender} was told ${at(hold.endAt)} that it had lost the lock.`;
  if (hiddenLease !== undefined)
    return `It was asked for a lease of ${duration(millis(hiddenLease))}, the work took ${work}, and nothing renewed it.`;
  if (evidence === 'unseen') return describeUnseenOverrun(grant, lostAt, facts);
  if (!Number.isFinite(firstLeaseEnd)) return `${contender} stayed inside after its key had gone.`;
  if (hold.end !== 'exit' || facts.wasHit(contender, lostAt)) return `${contender} stayed inside after its lease had ended.`;
  const renewal = extensions.findLast(({ confirmed, sentAt }) => confirmed && sentAt < lostAt);
  return renewal
    ? `Its work took ${work}, and nothing renewed the lease after ${time(renewal.sentAt)}.`
    : `Its lease is ${duration(millis(firstLeaseEnd - start))}, the work took ${work}, and nothing renewed it.`;
};

const describeKeyTheft = ({ thief, extended, victim, nodes, at }: KeyTheft, narrator: Narrator): string =>
  extended
    ? `${thief} extended its lease ${narrator.at(at)}, but the key on ${narrator.nodes(nodes)} was ${victim.contender}'s.`
    : `${thief} released the lock ${narrator.at(at)}, and deleted ${victim.contender}'s key on ${narrator.nodes(nodes)}.`;

const describeWithoutGrants = ({ overlap }: DiagnosedOverlap, cause: CauseWithoutGrants, narrator: Narrator): string[] => {
  const { contender } = overlap.earlier;
  switch (cause.kind) {
    case 'self-driven':
      return (narrator.facts.run.begin.witness ? describeServiceOverlap : describeSelfDriven)(overlap, narrator);
    case 'late-entry':
      return [
        narrator.facts.wasHit(contender, overlap.entering.enterAt)
          ? `${contender} asked for the lock, was held up, and entered when its lease was over: nothing checked whether time was left.`
          : `${contender} got the lock, and began its work when the lease was over: nothing checked whether time was left.`,
        `By then ${overlap.later.contender} rightly had the lock.`,
      ];
    case 'error-as-grant':
      return [`${cause.contender} entered ${describeUngranted(cause.entry)}: it treats an error as a grant.`];
    case 'entry-without-key':
      return [`${cause.contender} entered, but no server had its key: ${describeMissingKey(cause, narrator)}`];
    case 'unrecorded':
      return ['The history does not say how they got the lock, so the reason is not known.'];
  }
};

const describeUngranted = (entry: UngrantedEntry): string => {
  switch (entry.proof) {
    case 'too-few-servers':
      return 'while too few servers were running to grant the lock';
    case 'old-primary-taken':
      return `while ${entry.holder} was inside, and the old primary cannot have granted the lock to both`;
    case 'new-primary-taken':
      return `though ${entry.primary}, the new primary, had granted the lock to ${entry.holder}`;
  }
};

/** A server that only freezes or is cut off keeps what it granted, unless another can take its place. A quorum keeps it always. */
const mayLoseGrants = ({ kind }: FaultSpan, { servers }: RunState): boolean => {
  const { losesKeys, movesNodeClock } = effectsOf(kind);
  return !servers.isReplicatedQuorum && (servers.needs === 'primary' || losesKeys === true || movesNodeClock === true);
};

const describeMissingKey = ({ contender, from, to }: CauseOfKind<'entry-without-key'>, { facts }: Narrator): string => {
  const change = facts.changeOfServers(from, to);
  if (change && mayLoseGrants(change, facts.run))
    return `"${change.words}" was under way, and what a server grants in that moment may be lost.`;
  const releasing = new Set(facts.suspectsBetween(from, to).map((suspect) => suspect.contender));
  releasing.delete(contender);
  const lost = change ? `its lease ended during "${change.words}"` : 'its key was lost at once';
  if (releasing.size === 0) return `it ignored a refusal, or ${lost}.`;
  const released = `${list([...releasing].toSorted())} released the lock at that time, and may have deleted it.`;
  // A lock that deleted another holder's key elsewhere in this run does so here too.
  return facts.keyThefts.some(({ extended }) => !extended) ? released : `it ignored a refusal, or ${released}`;
};
