/**
 * Writes the sentences that explain a passed run: how much contention the lock had, and which
 * faults it survived. They show the user that the run has tested something. For example: "12
 * grants, and never two inside at once. Others asked for the lock 40 times while it was held."
 *
 * What can be said depends on how much the history shows of the lock, so `describePass` chooses the
 * wording by the kind of run.
 */

import type { EventOf } from '../../model/event.ts';
import type { CheckName } from '../../model/failures.ts';
import { grouped } from '../../model/grouped.ts';
import { list, plural } from '../../model/phrases.ts';
import type { CheckResult } from '../../model/verdict.ts';
import {
  type BlockedQueue,
  entriesInWords,
  longestBlockedQueueIn,
  waitersOf,
} from '../checkers/availability/dead-waiters.ts';
import { endedWithConnection } from '../checkers/coverage/ended-with-connection.ts';
import { describeApplicationPass } from './application.ts';
import { describeKeptPromise } from './kept-promise.ts';
import type { Narrator } from './narrator.ts';
import { describeServicePass } from './service.ts';
import { describeHit, type SurvivedFault, survivedFaultIn } from './survived-faults.ts';
import { describeSurvivedKills, survivedKills } from './unseen-lock.ts';

export const describePass = (checks: readonly CheckResult[], narrator: Narrator): string[] => {
  const { facts } = narrator;
  const figureOf = (check: CheckName, name: string): number =>
    Number(checks.find((result) => result.name === check)?.values[name] ?? 0);
  const grants = figureOf('coverage', 'grants');
  const holds = figureOf('mutual-exclusion', 'holds');
  // How often a contender asked for the lock while another had it.
  const contended = figureOf('coverage', 'contended');
  // The run has passed, so any overlap of two holders was excused, and its `why` gives the reason.
  const [excusedOverlap] = checks.find(({ name }) => name === 'mutual-exclusion')?.findings ?? [];
  const coverage = checks.find(({ name }) => name === 'coverage');
  // Only the run of an application has this figure.
  if (coverage?.values['stayMillis'] !== undefined) {
    return [
      ...describeApplicationPass(coverage.values, narrator),
      ...(excusedOverlap
        ? [`${excusedOverlap.text} That does not count: ${excusedOverlap.why}.`]
        : []),
    ];
  }
  if (excusedOverlap) {
    const excuse =
      excusedOverlap.why === undefined ? '' : ` That does not count: ${excusedOverlap.why}.`;
    return [`${plural(grants, 'grant')}. ${excusedOverlap.text}${excuse}`];
  }
  const specialLockSentences = describeKeptPromise(facts.run.contract, {
    holds,
    contended,
    faults: facts.faults.length,
  });
  if (specialLockSentences) return specialLockSentences;
  // The history records only who was inside, and no acquires.
  if (grants === 0) {
    return [
      `${plural(holds, 'hold')}, and never two at once. The history does not record the attempts of other instances.`,
    ];
  }
  const isService = facts.run.subject.witness !== undefined;
  if (isService) {
    return describeServicePass(holds, (name) => figureOf('coverage', name), facts.run);
  }
  // Either each instance chooses its keys, or a queue hands out jobs.
  if (facts.run.subject.isSelfDriven) {
    const rivalActivity = facts.run.subject.choosesKeys
      ? 'was waiting for the key'
      : 'was at work meanwhile';
    return [
      `${plural(holds, 'hold')}, and never two of one key. ${plural(contended, 'time')} another instance ${rivalActivity}.`,
    ];
  }
  // Optimistic concurrency has no holders. A write is refused if the value changed since its read.
  if (facts.run.begin.stores === 'compare') {
    return [
      `${plural(grants, 'change')} stored, and none lost. ${plural(contended, 'time')} two had read the same, and the later one was refused.`,
    ];
  }
  return [
    `${plural(grants, 'grant')}, and never two inside at once. Others asked for the lock ${plural(contended, 'time')} while it was held.`,
    ...describeSurvival(narrator),
  ];
};

const describeSurvival = (narrator: Narrator): string[] => {
  const { facts, at } = narrator;
  const { run } = facts;
  const [fault] = run.faults.all;
  const survived = survivedFaultIn(run);
  const blockedQueue = longestBlockedQueueIn(run);
  const leftInTime =
    fault &&
    run.holds.all.find(({ lossReported, endAt }) => lossReported && endAt > fault.injectAt);
  const refusals = run.controlLines.of('milestone').filter(({ what }) => what === 'refused');
  // `kills` is set only for a lock that the servers do not show. Its sentences also mention the
  // `refusals`, which are the times at which the lock granted nothing during a fault.
  const kills = survivedKills(facts);
  const refusal = kills ? undefined : refusals.at(-1);
  const sentences: string[] = [];
  if (survived) sentences.push(...describeSurvivedFault(survived, narrator));
  if (refusal) sentences.push(...describeRefusal(refusal, narrator));
  if (leftInTime) {
    sentences.push(
      `${leftInTime.contender}'s lock reported a possible loss, and ${leftInTime.contender} left ${at(leftInTime.endAt)}.`,
    );
  }
  const ended =
    fault && run.holds.all.find((hold) => endedWithConnection(hold, fault.injectAt, run));
  if (ended) {
    sentences.push(
      `The process of ${ended.contender} ended ${at(ended.endAt)}, as soon as its connection broke, so it did not work on without its lock.`,
    );
  }
  if (kills) sentences.push(...describeSurvivedKills(kills, leftInTime !== undefined, facts));
  if (blockedQueue) sentences.push(...describeBlockedQueue(blockedQueue, narrator));
  return sentences;
};

const describeBlockedQueue = ({ entries, from, to }: BlockedQueue, { at }: Narrator): string[] => [
  `${waitersOf(entries)} died in the queue and left ${entriesInWords(entries)}.`,
  `The lock was free ${at(from)}, and the next grant came ${at(to)}.`,
];

/** The lock refused everybody after a fault. The event's `detail` says that in words. */
const describeRefusal = ({ at, detail }: EventOf<'milestone'>, { facts }: Narrator): string[] => {
  const fault = facts.faults.findLast(({ injectAt }) => injectAt < at);
  return [`${fault ? `After "${fault.words}" ` : ''}${detail}, so no holder could lose it.`];
};

/**
 * Such as "c1 held orders on all 3 nodes when redis-1 went down. redis-2 and redis-3 still had its
 * key, and refused others 12 times."
 */
const describeSurvivedFault = (survived: SurvivedFault, narrator: Narrator): string[] => {
  const { grant, nodes, hits, attempts, unanswered, refused, stillRefusing, ended } = survived;
  const { contender, key } = grant;
  const faults = [...grouped(hits, ({ kind }) => kind)].map(([kind, ofKind]) =>
    describeHit(kind, [...new Set(ofKind.flatMap((fault) => fault.nodes))]),
  );
  const until = ended ? ` before ${contender} ${ended.how} ${narrator.at(ended.at)}` : '';
  // The servers of a consensus cluster all have the same keys, so they are not listed.
  const where = narrator.facts.run.servers.isReplicatedQuorum ? '' : ` on ${narrator.nodes(nodes)}`;
  return [
    `${contender} held ${key}${where} when ${list(faults)}.`,
    stillRefusing.length > 0
      ? `${list(stillRefusing)} still had its key, and refused others ${plural(refused, 'time')}${until}.`
      : `Others asked ${plural(attempts, 'time')}${until}, and ${unanswered === attempts ? 'no node answered' : 'none got it'}.`,
  ];
};
