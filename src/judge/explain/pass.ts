/** Explains a pass: the contention for the lock, and the faults that it survived. */

import type { EventOf } from '../../model/event.ts';
import type { CheckName } from '../../model/failures.ts';
import { list, plural } from '../../model/phrases.ts';
import type { CheckResult } from '../../model/verdict.ts';
import {
  type BlockedQueue,
  entriesInWords,
  waitersOf,
} from '../checkers/availability/dead-waiters.ts';
import { describeApplicationPass } from './application.ts';
import { describeKeptPromise } from './kept-promise.ts';
import type { Narrator } from './narrator.ts';
import type { PassFacts } from './pass-facts.ts';
import { describeServicePass } from './service.ts';
import { describeHit, type SurvivedFault } from './survived-faults.ts';
import { describeSurvivedKills, survivedKills } from './unseen-lock.ts';

export const describePass = (
  checks: readonly CheckResult[],
  passFacts: PassFacts,
  narrator: Narrator,
): string[] => {
  const { facts, at } = narrator;
  const value = (check: CheckName, name: string): number =>
    Number(checks.find((one) => one.name === check)?.values[name] ?? 0);
  const grants = value('coverage', 'grants');
  const holds = value('mutual-exclusion', 'holds');
  const contended = value('coverage', 'contended');
  const [shown] = checks.find(({ name }) => name === 'mutual-exclusion')?.findings ?? [];
  const coverage = checks.find(({ name }) => name === 'coverage');
  if (coverage?.values['stayMillis'] !== undefined) {
    return [
      ...describeApplicationPass(coverage.values, narrator),
      ...(shown ? [`${shown.text} That does not count: ${shown.why}.`] : []),
    ];
  }
  if (shown) {
    return [
      `${plural(grants, 'grant')}. ${shown.text}${shown.why === undefined ? '' : ` That does not count: ${shown.why}.`}`,
    ];
  }
  const promise = describeKeptPromise(facts.run.contract, {
    holds,
    contended,
    faults: facts.faults.length,
  });
  if (promise) return promise;
  if (grants === 0) {
    return [
      `${plural(holds, 'hold')}, and never two at once. The history does not record the attempts of other contenders.`,
    ];
  }
  if (facts.run.begin.witness) {
    return describeServicePass(holds, (name) => value('coverage', name), facts.run.begin);
  }
  if (facts.run.lock.evidence === 'self-driven') {
    const rival =
      facts.run.begin.lockPer === 'key' ? 'was waiting for the key' : 'was at work meanwhile';
    return [
      `${plural(holds, 'hold')}, and never two of one key. ${plural(contended, 'time')} another copy ${rival}.`,
    ];
  }
  if (facts.run.begin.stores === 'compare') {
    return [
      `${plural(grants, 'change')} stored, and none lost. ${plural(contended, 'time')} two had read the same, and the later one was refused.`,
    ];
  }
  const { survived } = passFacts.survivedFaults;
  const { longest: blocked } = passFacts.deadWaiters;
  const { leftInTime, refusals } = passFacts;
  const kills = survivedKills(passFacts, facts);
  const refusal = kills ? undefined : refusals.at(-1);
  return [
    `${plural(grants, 'grant')}, and never two inside at once. Others asked for the lock ${plural(contended, 'time')} while it was held.`,
    ...(survived && survived.attempts > 0 ? describeSurvivedFault(survived, narrator) : []),
    ...(refusal ? describeRefusal(refusal, narrator) : []),
    ...(leftInTime
      ? [
          `${leftInTime.contender}'s lock reported a possible loss, and ${leftInTime.contender} left ${at(leftInTime.endAt)}.`,
        ]
      : []),
    ...(kills ? describeSurvivedKills(kills, passFacts, facts) : []),
    ...(blocked ? describeBlockedQueue(blocked, narrator) : []),
  ];
};

const describeBlockedQueue = ({ entries, from, to }: BlockedQueue, { at }: Narrator): string[] => [
  `${waitersOf(entries)} died in the queue and left ${entriesInWords(entries)}.`,
  `The lock was free ${at(from)}, and the next grant came ${at(to)}.`,
];

const describeRefusal = ({ at, detail }: EventOf<'milestone'>, { facts }: Narrator): string[] => {
  const fault = facts.faults.findLast(({ injectAt }) => injectAt < at);
  return [`${fault ? `After "${fault.words}" ` : ''}${detail}, so no holder could lose it.`];
};

const describeSurvivedFault = (survived: SurvivedFault, narrator: Narrator): string[] => {
  const { grant, nodes, hits, attempts, unanswered, refused, refusedBy, lostOn, ended } = survived;
  const { contender, key } = grant;
  const faults = [...hits].map(([kind, hit]) => describeHit(kind, [...hit]));
  const left = nodes.filter((node) => refusedBy.has(node) && !lostOn.has(node));
  const until = ended ? ` before ${contender} ${ended.how} ${narrator.at(ended.at)}` : '';
  return [
    `${contender} held ${key}${narrator.facts.run.servers.isReplicatedQuorum ? '' : ` on ${narrator.nodes(nodes)}`} when ${list(faults)}.`,
    left.length > 0
      ? `${list(left)} still had its key, and refused others ${plural(refused, 'time')}${until}.`
      : `Others asked ${plural(attempts, 'time')}${until}, and ${unanswered === attempts ? 'no node answered' : 'none got it'}.`,
  ];
};
