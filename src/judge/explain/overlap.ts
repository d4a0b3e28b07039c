/**
 * Writes the sentences that explain an overlap: how each holder got the lock, and why the second
 * one could. cause/cause.ts has found the `Cause`, and this file has the wording for each kind. For
 * example: "c1 got lock:orders at 0.10 s. Its lease ran to 2.10 s. c1 was paused from 0.20 s to
 * 3.00 s, and its lease ended meanwhile. So c2 rightly got the lock at 2.15 s."
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { hasExpiredKeys } from '../../history/granted-entries.ts';
import { lastRenewalOf } from '../../history/held-key.ts';
import { lapseOf } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { EventOf } from '../../model/event.ts';
import { canEndLeases, effectsOf } from '../../model/fault-kinds.ts';
import { duration, list, span } from '../../model/phrases.ts';
import { nanosToMillis } from '../../model/time.ts';
import { nearlyAll } from '../../model/tolerances.ts';
import type { Finding } from '../../model/verdict.ts';
import { isUngranted } from '../cause/breach.ts';
import {
  type Cause,
  type CauseWithGrants,
  type CauseWithoutGrants,
  type DiagnosedOverlap,
  type Holders,
  hasHolders,
} from '../cause/cause.ts';
import { attemptedAt, disturbancesBefore } from '../cause/disturbances.ts';
import type { KeyTheft } from '../cause/facts.ts';
import { removalsOf } from '../cause/removals.ts';
import type { UngrantedEntry } from '../cause/ungranted-entries.ts';
import type { Overlap } from '../checkers/hold-findings.ts';
import { connectionEndOf } from '../checkers/overlap/overlap-class.ts';
import { describeApplicationOverlap } from './application.ts';
import { describeFailover } from './failover.ts';
import {
  describeDetention,
  describeGrant,
  describeLateGrant,
  describeMinority,
  grantClause,
} from './holder.ts';
import { describeKeyLosses, describeRemovals } from './key-loss.ts';
import type { Narrator } from './narrator.ts';
import { describeSelfDriven } from './self-driven.ts';
import { describeServiceOverlap } from './service.ts';
import { describeKill, describeUnseenOverrun } from './unseen-lock.ts';

type CauseOfKind<K extends Cause['kind']> = Extract<Cause, { readonly kind: K }>;

/** The full explanation. A cause has `Holders` only if the history records both grants. */
export const describeOverlap = (finding: DiagnosedOverlap, narrator: Narrator): string[] => {
  const { cause } = finding;
  if (!hasHolders(cause)) return describeWithoutGrants(finding, cause, narrator);
  return [
    describeEarlierGrant(cause, narrator),
    ...describeAfterEarlierGrant(finding, cause, narrator),
  ];
};

/**
 * A shorter form for lists of runs. It leaves out the earlier grant, unless that grant was the
 * mistake.
 */
export const summariseOverlap = (finding: DiagnosedOverlap, narrator: Narrator): string[] => {
  const { cause } = finding;
  if (!hasHolders(cause) || cause.kind === 'expired-grant') {
    return describeOverlap(finding, narrator);
  }
  const { earlier, later } = cause;
  const sequel = describeAfterEarlierGrant(finding, cause, narrator);
  if (finding.class !== 'overrun') {
    return [
      `${later.grant.contender} got the lock while ${earlier.grant.contender} had it.`,
      ...sequel,
    ];
  }
  const pausedPastLease =
    cause.kind === 'overrun' &&
    cause.holderPause !== undefined &&
    cause.holderPause.to >= earlier.leaseEnd;
  return pausedPastLease ? [...sequel, 'No lock with a lease survives this by itself.'] : sequel;
};

/**
 * For an overlap that follows from a breach, whose own text tells most of the story. Only a
 * failover or a shared token adds to that.
 */
export const describeBreachedOverlap = (
  finding: DiagnosedOverlap,
  breachFinding: Finding,
  narrator: Narrator,
): string[] => {
  const { cause } = finding;
  const { inside, entering } = finding.overlap;
  if (cause.kind === 'failover') return [breachFinding.text, ...describeFailover(cause, narrator)];
  if (cause.kind === 'same-token')
    return [breachFinding.text, ...describeOverlap(finding, narrator)];
  const at = narrator.at(entering.enterAt);
  // The last contender of a breach is its victim.
  const enteredWithoutGrant =
    breachFinding.breach !== undefined && isUngranted(breachFinding.breach);
  const harmedFirstHolder = breachFinding.contenders.at(-1) === inside.contender;
  if (enteredWithoutGrant || !harmedFirstHolder) {
    return [
      breachFinding.text,
      `So ${inside.contender} and ${entering.contender} were both inside ${at}.`,
    ];
  }
  return [
    breachFinding.text,
    `So ${entering.contender} entered ${at}, while ${inside.contender} was still inside.`,
  ];
};

/**
 * For an overlap whose cause is unknown: what was seen, and the faults that keep it from proving a
 * bug.
 */
export const describeUnexplainedOverlap = (
  finding: DiagnosedOverlap,
  narrator: Narrator,
): string[] => {
  const { inside, entering } = finding.overlap;
  const faults = new Set(
    disturbancesBefore(finding, narrator.facts).map(({ words }) => `"${words}"`),
  );
  return [
    `${entering.contender} entered ${entering.key} ${narrator.at(entering.enterAt)}, while ${inside.contender} was still inside.`,
    ...(faults.size > 0
      ? [
          `${list([...faults])} can have ended the first lock, so this overlap does not prove a bug.`,
        ]
      : []),
  ];
};

const describeEarlierGrant = (
  { kind, earlier }: CauseWithGrants & Holders,
  narrator: Narrator,
): string => {
  if (kind === 'early-release') return `${grantClause(earlier, narrator)}.`;
  return kind === 'expired-grant'
    ? describeLateGrant(earlier, narrator)
    : describeGrant(earlier, narrator);
};

const describeAfterEarlierGrant = (
  finding: DiagnosedOverlap,
  cause: CauseWithGrants & Holders,
  narrator: Narrator,
): string[] => [
  ...describeCause(finding, cause, narrator),
  ...describeReconnection(cause, narrator),
];

const describeReconnection = (
  { earlier: { hold }, reconnection }: Holders,
  { at }: Narrator,
): string[] =>
  reconnection
    ? [
        `${hold.contender}'s connection ended ${at(reconnection.closedAt)}. It opened a new one ${at(reconnection.reopenedAt)}, and worked on.`,
      ]
    : [];

const describeCause = (
  finding: DiagnosedOverlap,
  cause: CauseWithGrants & Holders,
  narrator: Narrator,
): string[] => {
  const { earlier, later } = cause;
  const { at } = narrator;
  // The test may have kept the first holder inside to provoke a split brain.
  const detention =
    finding.class === 'split-brain' ? describeDetention(earlier, later.grant.okAt) : [];
  const gotItToo = `${grantClause(later, narrator, 'the lock')}.`;
  const rightlyGotIt = `So ${later.grant.contender} rightly got the lock ${at(later.grant.okAt)}.`;
  switch (cause.kind) {
    case 'expired-grant':
      return [describeLateGrant(later, narrator)];
    case 'early-release':
      return [
        `${earlier.grant.contender} released the lock ${at(cause.at)}, and stayed inside.`,
        rightlyGotIt,
      ];
    case 'overrun':
      return [
        ...describeServerFreeze(cause, narrator),
        ...describeOverrun(cause, narrator),
        rightlyGotIt,
        ...describeLateLossReport(cause, narrator),
      ];
    case 'undetermined':
      return [
        describeGrant(later, narrator),
        'The history does not show whether the lock or its user was at fault.',
      ];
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
      return cause.theft.at <= later.grant.okAt
        ? [...detention, theft, gotItToo]
        : [gotItToo, theft];
    }
    case 'failover':
      return [...detention, ...describeFailover(cause, narrator)];
    case 'keys-lost':
      return [...detention, ...describeKeyLosses(cause.losses, earlier, narrator), gotItToo];
    case 'minority':
      return [
        ...detention,
        gotItToo,
        ...describeMinority(earlier, narrator),
        ...describeMinority(later, narrator),
      ];
    case 'server-killed':
      return [
        ...detention,
        ...describeKill(cause.kill, earlier.grant, later.grant, narrator),
        gotItToo,
      ];
    case 'race':
      return [
        ...detention,
        gotItToo,
        `The two grants came within ${duration(nanosToMillis(cause.apart))} of each other.`,
      ];
    case 'key-removed':
      return [
        ...detention,
        ...describeRemovals(cause.removals, earlier.grant.contender, narrator),
        gotItToo,
      ];
    case 'key-never-set':
      return [
        ...detention,
        gotItToo,
        `No server had the key ${at(cause.observedAt)}, so nothing kept the others out.`,
      ];
    case 'unexplained':
      return [...detention, gotItToo, whyFreeWithoutCause(cause, narrator)];
  }
};

/**
 * The sentence for an earlier lock whose end no server showed. If the preflight has found that the
 * lock ends with its connection, a fault that closed the connection explains it.
 */
const whyFreeWithoutCause = ({ earlier, later }: Holders, { facts }: Narrator): string => {
  const { begin, faults } = facts.run;
  const { contender, okAt } = earlier.grant;
  const closingFault = faults
    .disturbing(contender, 'links', okAt, later.grant.okAt)
    .find(({ kind }) => effectsOf(kind).closesConnections);
  return begin.endsWithConnection && closingFault
    ? `The lock of ${contender} had ended with its connection, after "${closingFault.words}".`
    : 'The history does not show why the lock was free.';
};

const describeServerFreeze = (
  { earlier, serverFreeze }: CauseOfKind<'overrun'>,
  { nodes, time }: Narrator,
): string[] => {
  if (!serverFreeze) return [];
  const { injectAt, healAt } = serverFreeze;
  const until = Number.isFinite(healAt) ? `to ${time(healAt)}` : 'on';
  return [
    `${earlier.grant.contender} could not renew its lock while ${nodes(serverFreeze.nodes)} froze, from ${time(injectAt)} ${until}.`,
  ];
};

const describeOverrun = (cause: CauseOfKind<'overrun'>, narrator: Narrator): string[] => {
  const { earlier, later, holderPause } = cause;
  // What ended the earlier key on the servers. An expiry is left out if the sentence about the
  // grant has already named the end of the lease.
  const removals = removalsOf(earlier.hold, later.grant.okAt, narrator.facts.run).filter(
    ({ what }) => what !== 'expired' || !Number.isFinite(earlier.leaseEnd),
  );
  const removalSentences = describeRemovals(removals, earlier.grant.contender, narrator);
  return holderPause
    ? [describePause(cause, holderPause, narrator), ...removalSentences]
    : [...removalSentences, describeLongHold(cause, narrator)];
};

const describeLateLossReport = (
  { earlier: { hold }, later }: CauseOfKind<'overrun'>,
  { at }: Narrator,
): string[] =>
  hold.lossReported && hold.endAt > later.grant.okAt
    ? [`${hold.contender}'s lock reported the loss only ${at(hold.endAt)}.`]
    : [];

const describePause = (
  { earlier, lostAt }: CauseOfKind<'overrun'>,
  holderPause: EventOf<'gap'>,
  narrator: Narrator,
): string => {
  const { contender, okAt, firstLeaseEnd } = earlier.grant;
  const paused = `${contender} was paused from ${narrator.time(Math.max(holderPause.from, okAt))} to ${narrator.time(holderPause.to)}`;
  // A lock without a known lease, such as one that ends with a session, has an infinite lease end.
  if (!Number.isFinite(firstLeaseEnd)) return `${paused}, and lost the lock meanwhile.`;
  return holderPause.to >= lostAt
    ? `${paused}, and its lease ended meanwhile.`
    : `${paused}, and was still inside when its lease ended.`;
};

/** Explains an overrun without a pause. */
const describeLongHold = (
  { earlier: { hold, grant }, later, lostAt, reconnection }: CauseOfKind<'overrun'>,
  narrator: Narrator,
): string => {
  const { facts, time } = narrator;
  const { contender, firstLeaseEnd, start } = grant;
  const { hiddenLease, evidence } = facts.run.lock;
  if (evidence === 'unseen') return describeUnseenOverrun(grant, lostAt, facts);
  // A lock may end with its connection. If the holder reconnected, `describeReconnection` tells
  // that.
  const closedAt = reconnection ? undefined : connectionEndOf(grant, later.grant, facts.run);
  if (closedAt !== undefined) {
    return `${contender}'s connection ended ${narrator.at(Math.min(closedAt, lostAt))}, and ${contender} stayed inside.`;
  }
  const renewedAt = lastRenewalOf(hold, lostAt, facts.run);
  // Some locks keep their lease in the key's value, where the server does not enforce it. Its
  // length is then `hiddenLease`, or `lapseOf` gives the time at which it ran out.
  const lease = hiddenLease ?? Math.min(firstLeaseEnd, lapseOf(hold, facts.run)) - start;
  // A lease in the key's value is known to have ended only if nearly all of it had passed since the
  // last renewal.
  if (!Number.isFinite(firstLeaseEnd) && lostAt - (renewedAt ?? start) < nearlyAll(lease)) {
    return `${contender} stayed inside after its key had gone.`;
  }
  // Long work gets the blame only if the holder finished it, without a loss report or a fault.
  if (
    hold.end !== 'exit' ||
    hold.lossReported ||
    facts.run.faults.disturbing(contender, 'servers', start, lostAt).length > 0
  ) {
    return `${contender} stayed inside after its lease had ended.`;
  }
  // If its own work has outlasted the lease, the time for which the test has kept it is no work.
  const { from: keptFrom = 0 } = hold.turn.detained ?? {};
  const workEnd = keptFrom > lostAt ? keptFrom : Math.max(hold.endAt, hold.certainAt);
  const work = duration(nanosToMillis(workEnd - hold.enterAt));
  if (renewedAt !== undefined) {
    return `Its work took ${work}, and nothing renewed the lease after ${time(renewedAt)}.`;
  }
  const leaseInWords =
    hiddenLease === undefined ? 'Its lease is' : `${contender} had asked for a lease of`;
  return `${leaseInWords} ${duration(nanosToMillis(lease))}, the work took ${work}, and nothing renewed it.`;
};

const describeKeyTheft = (
  { thief, extended, victim, nodes, at }: KeyTheft,
  narrator: Narrator,
): string =>
  extended
    ? `${thief} extended its lease ${narrator.at(at)}, but the key on ${narrator.nodes(nodes)} was ${victim.contender}'s.`
    : `${thief} released the lock ${narrator.at(at)}, and deleted ${victim.contender}'s key on ${narrator.nodes(nodes)}.`;

/** The earlier holder entered the critical section only after its lease had expired. */
const describeLateEntry = (overlap: Overlap, { facts }: Narrator): string[] => {
  // The test may have taken the rival's keys for those of a holder whose own keys had expired.
  // That holder only seems to have the later grant, so the two are swapped.
  const [earlier, later] = hasExpiredKeys(overlap.later, facts.run)
    ? [overlap.later, overlap.earlier]
    : [overlap.earlier, overlap.later];
  const { contender, lossReported, enterAt, endAt } = earlier;
  const wasHeldUp =
    facts.run.faults.disturbing(contender, 'servers', attemptedAt(earlier), enterAt).length > 0;
  return [
    wasHeldUp
      ? `${contender} asked for the lock, was held up, and entered after its lease had ended.`
      : `${contender} got the lock, and began its work after the lease had ended.`,
    `By then ${later.contender} rightly had the lock.`,
    ...(lossReported
      ? [`${contender}'s lock reported the loss ${span(enterAt, endAt)} after the entry.`]
      : []),
  ];
};

const describeWithoutGrants = (
  { overlap }: DiagnosedOverlap,
  cause: CauseWithoutGrants,
  narrator: Narrator,
): string[] => {
  switch (cause.kind) {
    case 'self-driven': {
      const { kind } = narrator.facts.run.subject;
      if (kind === 'measured-application') return describeApplicationOverlap(overlap, narrator);
      return kind === 'observed-service'
        ? describeServiceOverlap(overlap, narrator)
        : describeSelfDriven(overlap, narrator);
    }
    case 'late-entry':
      return describeLateEntry(overlap, narrator);
    case 'error-as-grant':
      return [
        `${cause.contender} entered ${describeUngranted(cause.entry)}: it treats an error as a grant.`,
      ];
    case 'entry-without-key':
      return [
        `${cause.contender} entered, but no server had its key.`,
        ...describeMissingKey(cause, overlap, narrator),
      ];
    case 'unrecorded':
      return ['The history does not say how they got the lock, so the reason is not known.'];
  }
};

/** Why no server can have granted the lock to the contender that entered. */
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

/**
 * Whether a server can lose a grant in this fault. A server that only freezes or is cut off keeps
 * what it granted, unless another can take its place. A consensus cluster always keeps it.
 */
const mayLoseGrants = ({ kind }: FaultSpan, { servers }: RunState): boolean =>
  !servers.isReplicatedQuorum && (servers.needs === 'primary' || canEndLeases(kind));

/** What may have become of the key of a contender that was acquiring from `from` to `to`. */
const describeMissingKey = (
  { contender, from, to }: CauseOfKind<'entry-without-key'>,
  { inside, entering }: Overlap,
  narrator: Narrator,
): string[] => {
  const { facts } = narrator;
  const removals = removalsOf(inside.contender === contender ? inside : entering, to, facts.run);
  if (removals.length > 0) return describeRemovals(removals, contender, narrator);
  const serverFault = facts.changeOfServers(from, to);
  return serverFault && mayLoseGrants(serverFault, facts.run)
    ? [`"${serverFault.words}" was under way, in which a server can lose a grant.`]
    : ['The history does not show whether it was ever granted the lock.'];
};
