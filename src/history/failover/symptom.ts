/**
 * Reads from the proxy's record what an instance does instead of its work: which connection it
 * still uses, and what it last heard there.
 */

import { effectsOf } from '../../model/fault-kinds.ts';
import type { FailoverError } from '../../model/layout.ts';
import type { Nanos } from '../../model/time.ts';
import type { FaultSpan } from '../fault-spans.ts';
import type { TimeSpan } from '../time-span.ts';
import type { Exchange } from '../traffic.ts';
import type { Comeback } from './comeback.ts';
import { failoverErrorOf } from './commands.ts';
import type { FailoverRecord } from './failover-record.ts';
import { channelsOf, endsSubscription, SUBSCRIBES, UNSUBSCRIBES } from './listening.ts';
import type { Part } from './routine.ts';
import { mayHaveId } from './sightings.ts';

/** Fewer errors than this are an ordinary retry. */
const FEWEST_ERRORS = 3;

/** `command` is the one that shows the symptom, or else the last that the instance has sent. */
export type Symptom = { readonly command: Exchange | undefined } & (
  | {
      readonly kind: 'keeps-failing';
      readonly error: FailoverError;
      readonly isOldConnection: boolean;
    }
  | { readonly kind: 'waits-for-frozen'; readonly isRetrying: boolean }
  | { readonly kind: 'keeps-exiting'; readonly count: number }
  | { readonly kind: 'works-without-server' }
  | { readonly kind: 'lost-subscription' }
  | { readonly kind: 'lost-key' | 'keeps-lock'; readonly part: Part }
  | { readonly kind: 'stays-on-former-primary' }
  | { readonly kind: 'never-reconnected' }
  | { readonly kind: 'idle' }
);

/** An instance that has not worked again in this time, which begins when the servers were ready. */
export interface Laggard extends TimeSpan {
  readonly name: string;
  readonly comeback: Comeback;
  readonly record: FailoverRecord;
  readonly frozenNodes: readonly string[];
  /** What it has done since this time counts as ongoing. */
  readonly latelyFrom: Nanos;
}

/** The servers that a pause still stops at this time. */
export const frozenNodesAt = (at: Nanos, faults: readonly FaultSpan[]): string[] =>
  faults.flatMap(({ kind, targets, healAt }) => {
    const { stopsNode, losesKeys } = effectsOf(kind);
    return stopsNode && !losesKeys && healAt > at ? targets : [];
  });

export const isOpen = (command: Exchange, { record, to }: Laggard): boolean =>
  record.traffic.staysConnected(command, to);

export const isSilent = (
  { node, connection }: Exchange,
  { record, frozenNodes }: Pick<Laggard, 'record' | 'frozenNodes'>,
): boolean => frozenNodes.includes(node) || record.silenced.has(connection);

/** Whether it keeps a connection open that is silent, or leads to a former primary. */
export const keepsStaleConnection = (laggard: Laggard): boolean => {
  const { name, record, to } = laggard;
  const { formerPrimaries } = record.servers;
  const isStale = (command: Exchange): boolean =>
    isSilent(command, laggard) || formerPrimaries.includes(command.node);
  return record.commandsOf(name, 0, to).some((one) => isStale(one) && isOpen(one, laggard));
};

/**
 * Whether it has sent its commands to the servers that work. A blocking read or a wait for a lock
 * has no reply yet, but counts too.
 */
export const hasReconnected = (laggard: Laggard): boolean => {
  const { name, comeback, record, to } = laggard;
  const isWaitingThere = (command: Exchange): boolean =>
    record.servers.workingNodes.includes(command.node) &&
    !isSilent(command, laggard) &&
    (command.listens === true || (!command.reply && isOpen(command, laggard)));
  return (
    (comeback.reconnectedAt ?? Number.POSITIVE_INFINITY) <= to ||
    record.commandsOf(name, record.faultAt, to).some(isWaitingThere)
  );
};

const keepsFailing = (laggard: Laggard): Symptom | undefined => {
  const { name, comeback, record, from, latelyFrom, to } = laggard;
  const followsRedirections = hasReconnected(laggard);
  const failed = record.commandsOf(name, from, to).filter((command) => {
    const error = failoverErrorOf(command);
    const isHarmless = error === 'MOVED' && followsRedirections;
    return error && !isHarmless && !comeback.routine.failingShapes.has(command.shape);
  });
  // A client that has just reconnected gets one NOSCRIPT for each script, and then loads it.
  const command = failed.at(-1);
  const repeats = failed.filter(({ shape }) => shape === command?.shape);
  const error = command && failoverErrorOf(command);
  const hasLasted = repeats.length >= FEWEST_ERRORS && repeats.some(({ at }) => at < latelyFrom);
  if (!error || !hasLasted || command.at < latelyFrom) return undefined;
  const isOldConnection =
    record.servers.formerPrimaries.includes(command.node) &&
    record.traffic
      .connectionsOf(name, 0, from)
      .some(({ connection }) => connection === command.connection);
  return { kind: 'keeps-failing', error, isOldConnection, command };
};

/** A healthy client may keep an eye on a frozen sentinel, so that counts only if it got no further. */
const waitsForFrozen = (laggard: Laggard): Symptom | undefined => {
  const { name, record, from, latelyFrom, to } = laggard;
  const isUnanswered = (command: Exchange): boolean =>
    isSilent(command, laggard) &&
    (command.reply === undefined || command.reply.at > to) &&
    (command.at > latelyFrom || isOpen(command, laggard));
  const onData = record.commandsOf(name, 0, to).filter(isUnanswered);
  const isAboutData = onData.length > 0 || hasReconnected(laggard);
  const [command] = isAboutData ? onData : record.traffic.sentBy(name, 0, to).filter(isUnanswered);
  if (!command) return undefined;
  const isRetrying = command.at > from && !isOpen(command, laggard);
  return { kind: 'waits-for-frozen', isRetrying, command };
};

const keepsExiting = ({ name, record, from, latelyFrom, to }: Laggard): Symptom | undefined => {
  const exits = record.exits.filter(
    ({ instance, at }) => instance === name && from < at && at < to,
  );
  const isLooping = exits.filter(({ at }) => at > latelyFrom).length >= FEWEST_ERRORS;
  return isLooping ? { kind: 'keeps-exiting', count: exits.length, command: undefined } : undefined;
};

/** The subscription that it still owes, or else its last one. */
const subscriptionInDoubt = (laggard: Laggard): Exchange | undefined => {
  const { name, record, to } = laggard;
  const commands = record
    .commandsOf(name, 0, to)
    .filter(({ shape }) => SUBSCRIBES.test(shape) || UNSUBSCRIBES.test(shape));
  const missing = missingPartsOf(laggard).find(({ kind }) => kind === 'subscription');
  const isMissing = (command: Exchange): boolean =>
    channelsOf(command).some(({ id }) => id === missing?.id);
  return commands.findLast(isMissing) ?? commands.at(-1);
};

/** The failover has ended that subscription or its connection, or has silenced it. */
const lostSubscription = (laggard: Laggard): Symptom | undefined => {
  const { name, record, from, to } = laggard;
  const command = subscriptionInDoubt(laggard);
  if (!command?.listens) return undefined;
  const isEnded = [command.reply ?? [], record.traffic.notificationsTo(name, command.at, to)]
    .flat()
    .some((reply) => reply.at > record.faultAt && endsSubscription(reply));
  if (isEnded) return { kind: 'lost-subscription', command };
  if (command.at > from) return undefined;
  const wasActive = record.traffic.staysConnected(command, record.faultAt);
  const isLost = isSilent(command, laggard) || !isOpen(command, laggard);
  return wasActive && isLost ? { kind: 'lost-subscription', command } : undefined;
};

/** The parts that it has not shown lately, with the most frequent first. */
export const missingPartsOf = ({ comeback, latelyFrom, to }: Laggard): Part[] =>
  comeback.missingParts(latelyFrom, to).sort((one, other) => one.pause - other.pause);

/** A key that only one instance of the role had may be a lock, which another session still blocks. */
const lostKey = (laggard: Laggard): Symptom | undefined => {
  const { routine } = laggard.comeback;
  const part = missingPartsOf(laggard).find(
    (missing) => missing.kind === 'ephemeral' && routine.parts.includes(missing),
  );
  return part && { kind: 'lost-key', part, command: undefined };
};

/**
 * It is first in line for the lead, and nobody works. The key of an election is the one that only the
 * leader had, or else the only one that these instances have.
 */
const keepsLock = ({ name, comeback, record, latelyFrom, to }: Laggard): Symptom | undefined => {
  const hasAnyWorked = record.holds.some(({ at }) => latelyFrom < at && at <= to);
  const { isStated, showsOnlyElections } = record.subject.leadership;
  if (!isStated || showsOnlyElections || hasAnyWorked) return undefined;
  const isKey = ({ kind }: Part): boolean => kind === 'ephemeral';
  const ofRole = [...record.comebacks.values()].flatMap(({ routine }) => routine.roleParts);
  const [part, ...others] = (ofRole.some(isKey) ? ofRole : comeback.routine.parts).filter(isKey);
  const oldest = others.length === 0 ? record.sessions.oldestAt(part?.key, to) : undefined;
  return part && oldest?.instance === name && oldest.since <= latelyFrom
    ? { kind: 'keeps-lock', part, command: undefined }
    : undefined;
};

const worksWithoutServer = (laggard: Laggard): Symptom | undefined => {
  const { name, comeback, record, latelyFrom, to } = laggard;
  // The parts of an instance that has recovered since then say nothing about that time.
  if (comeback.workedAt !== undefined) return undefined;
  const hasFailedRequests = record.failedLoads.some(
    ({ instance, at }) => instance === name && latelyFrom < at && at <= to,
  );
  const works = missingPartsOf(laggard).length === 0 && !hasFailedRequests;
  return works && !hasReconnected(laggard)
    ? { kind: 'works-without-server', command: undefined }
    : undefined;
};

/** The last command on an open connection to a former primary, if that has got an error. */
const staysOnFormerPrimary = (laggard: Laggard): Symptom | undefined => {
  const { name, record, to } = laggard;
  const command = record
    .commandsOf(name, 0, to)
    .findLast(({ node }) => record.servers.formerPrimaries.includes(node));
  const isUnheeded = command?.reply?.error && failoverErrorOf(command) !== 'MOVED';
  return isUnheeded && isOpen(command, laggard)
    ? { kind: 'stays-on-former-primary', command }
    : undefined;
};

export const symptomOf = (laggard: Laggard): Symptom => {
  const { name, record, to } = laggard;
  const specific =
    keepsFailing(laggard) ??
    waitsForFrozen(laggard) ??
    keepsExiting(laggard) ??
    worksWithoutServer(laggard) ??
    staysOnFormerPrimary(laggard);
  if (specific) return specific;
  const command = record.commandsOf(name, 0, to).at(-1);
  if (!hasReconnected(laggard)) return { kind: 'never-reconnected', command };
  return (
    lostSubscription(laggard) ?? lostKey(laggard) ?? keepsLock(laggard) ?? { kind: 'idle', command }
  );
};

/** Whether a lock or a schedule could explain why it is idle, so that it needs a second chance. */
export const mayBeKeptOut = (laggard: Laggard): boolean =>
  hasReconnected(laggard) &&
  !['lost-subscription', 'lost-key', 'keeps-lock'].includes(symptomOf(laggard).kind);

/** A client that asks all members in turn has reconnected, and still fails at the frozen one. */
const failsAtFrozenMember = ({ name, record, frozenNodes, latelyFrom, to }: Laggard): boolean => {
  const asksFrozen = ({ from, at }: { from: Nanos; at: Nanos }): boolean =>
    record.commandsOf(name, from, at).some(({ node }) => frozenNodes.includes(node));
  const failures = record.failedLoads.filter(
    (load) => load.instance === name && latelyFrom < load.at && load.at <= to && asksFrozen(load),
  );
  return record.servers.servesOnAnyNode && failures.length >= FEWEST_ERRORS;
};

/**
 * It has sent a query under a lock, and gets no reply, while that lock keeps all other requests out.
 * If it renews the lock, not even a fresh instance can work.
 */
const hangsUnderLock = (laggard: Laggard): boolean => {
  const { name, record, latelyFrom, to } = laggard;
  const hangs = (command: Exchange): boolean =>
    isSilent(command, laggard) && !command.reply && isOpen(command, laggard);
  return record.locks.blockadesIn({ from: latelyFrom, to }).some(({ grant }) => {
    if (!grant || grant.at > latelyFrom) return false;
    const sinceGrant = record.traffic.sentBy(name, grant.at, to);
    return sinceGrant.includes(grant) && sinceGrant.some(hangs);
  });
};

/**
 * Whether the proxy has seen the instance try in vain, which proves that it has work to do. With
 * any other symptom its work may just have run out, and only a fresh instance can tell.
 */
export const isSeenTrying = (laggard: Laggard): boolean => {
  const { kind } = symptomOf(laggard);
  if (kind !== 'waits-for-frozen') return kind === 'keeps-failing';
  return !hasReconnected(laggard) || failsAtFrozenMember(laggard) || hangsUnderLock(laggard);
};

/**
 * Whether the proxy's record is proof enough that the instance is stuck. A subscription to a fixed
 * channel that it has had since its start has no work that could run out. Any other may have been
 * for one job, and have ended with that.
 */
export const needsNoComparison = (laggard: Laggard): boolean => {
  const { kind, command } = symptomOf(laggard);
  const isLasting = (part: Part): boolean => part.kind === 'subscription' && !mayHaveId(part);
  const isFromStart = command !== undefined && command.at < laggard.record.calm.from;
  const hasLostLasting =
    kind === 'lost-subscription' && isFromStart && missingPartsOf(laggard).some(isLasting);
  return hasLostLasting || isSeenTrying(laggard);
};
