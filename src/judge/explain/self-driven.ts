/**
 * Writes the sentences that explain an overlap of self-driven programs. The history does not show
 * how they got the lock, so the explanation can only name the faults that came before, such as a
 * pause of the first holder.
 */

import { processOf } from '../../model/incarnation.ts';
import { keyInProse } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import type { Overlap } from '../checkers/hold-findings.ts';
import type { Narrator } from './narrator.ts';

const FAULTS_SHOWN = 3;

/** The last faults and promotions before a moment, as a sentence. */
export const faultsBefore = (moment: Nanos, narrator: Narrator): string => {
  const { facts } = narrator;
  const wordForPrimary = facts.run.servers.isReplicatedQuorum ? 'leader' : 'primary';
  const faults = facts.faults
    .filter(({ injectAt }) => injectAt <= moment)
    .map(({ injectAt: at, words }) => ({ at, text: `${words} ${narrator.at(at)}` }));
  const promotions = facts.promotions
    .filter(({ at, node }) => at <= moment && node !== undefined)
    .map(({ at, node }) => ({
      at,
      text: `${node} became the ${wordForPrimary} ${narrator.at(at)}`,
    }));
  const events = [...faults, ...promotions].toSorted((one, other) => one.at - other.at);
  const last = events.slice(-FAULTS_SHOWN).map(({ text }) => text);
  return last.length === 0 ? 'No fault came before it.' : `Faults before that: ${last.join('; ')}.`;
};

export const describeSelfDriven = (overlap: Overlap, narrator: Narrator): string[] => {
  const { facts } = narrator;
  const earlier = overlap.earlier.contender;
  const later = overlap.later.contender;
  const { key, enterAt: overlapAt } = overlap.entering;
  // A fault that was aimed at the earlier holder's process, and still lasted when the overlap
  // began.
  const holderFault = facts.faults.findLast(
    ({ targets, injectAt, healedAt }) =>
      injectAt <= overlapAt && targets.includes(processOf(earlier)) && healedAt >= overlapAt,
  );
  if (holderFault) {
    const when = Number.isFinite(holderFault.healedAt)
      ? `from ${narrator.time(holderFault.injectAt)} to ${narrator.time(holderFault.healedAt)}`
      : narrator.at(holderFault.injectAt);
    return [
      `${processOf(earlier)} was held up ${when} (${holderFault.words}).`,
      `${later} took over ${keyInProse(key)} ${narrator.at(overlapAt)}, and ${earlier} went on.`,
    ];
  }
  return [
    `${later} took over ${keyInProse(key)} ${narrator.at(overlapAt)}, while ${earlier} was at work on it.`,
    faultsBefore(overlapAt, narrator),
  ];
};
