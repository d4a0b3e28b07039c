/**
 * Writes the sentences that explain a run of a service: why it had an overlap, or what a pass has
 * shown.
 *
 * The sentences claim only what the witness proves. For example, queries show a lost lock, but not
 * whether the work still went on.
 */

import { leaseOf } from '../../history/held-key.ts';
import type { Hold } from '../../history/hold.ts';
import { lossOf } from '../../history/loss.ts';
import type { RunDescription } from '../../history/run-description.ts';
import { NEVER } from '../../history/time-span.ts';
import { duration, plural, span } from '../../model/phrases.ts';
import type { Nanos } from '../../model/time.ts';
import { ROUND_TRIP } from '../../model/tolerances.ts';
import type { Overlap } from '../checkers/hold-findings.ts';
import type { Narrator } from './narrator.ts';
import { faultsBefore } from './self-driven.ts';

/** What became of the hold's key before `moment`, if the server reported that. */
const describeLoss = (hold: Hold, moment: Nanos, narrator: Narrator): string | undefined => {
  const { run } = narrator.facts;
  const { how, entry, at = NEVER } = lossOf(hold, run) ?? {};
  // The process whose query ended the key. Undefined if the server ended the key by itself.
  const by = entry?.ended?.by;
  if (how === 'removed' && at <= moment) {
    if (by === undefined) return `the server dropped the key ${narrator.at(at)}`;
    return `${by === entry?.owner ? 'its own instance' : by} removed the key ${narrator.at(at)}`;
  }
  const ranOutAt = how === 'lapsed' || how === 'expired' ? at : NEVER;
  const leaseEnd = Math.min(leaseOf(hold, run)?.end ?? NEVER, ranOutAt);
  // A lease is seen up to one round trip after it began, so it may have ended that much sooner.
  return leaseEnd - ROUND_TRIP <= moment
    ? `its lease ended ${narrator.at(Math.min(leaseEnd, moment))}`
    : undefined;
};

/** The sentences follow the order of the grants, which may differ from the order of entering. */
export const describeServiceOverlap = (
  { inside, entering }: Overlap,
  narrator: Narrator,
): string[] => {
  const { run } = narrator.facts;
  const grantedAt = (hold: Hold): Nanos => leaseOf(hold, run)?.grantedAt ?? hold.enterAt;
  const [earlier, later] =
    grantedAt(inside) <= grantedAt(entering) ? [inside, entering] : [entering, inside];
  // The time of the grant is shown only if it clearly differs from the start of the hold.
  const enteredLongAfterGrant = earlier.enterAt - grantedAt(earlier) > ROUND_TRIP;
  const gotLockAt = enteredLongAfterGrant ? grantedAt(earlier) : earlier.enterAt;
  const loss = describeLoss(earlier, later.enterAt, narrator);
  const grantSentence = `${earlier.contender} got ${earlier.key} ${narrator.at(gotLockAt)}${loss === undefined ? '' : `, and ${loss}`}.`;
  const faultsSentence = faultsBefore(entering.enterAt, narrator);
  if (run.subject.witness === 'log') {
    return [
      grantSentence,
      faultsSentence,
      `By their logs, ${later.contender} entered ${narrator.at(later.enterAt)}, and ${earlier.contender} was at work from ${narrator.time(earlier.enterAt)} to ${narrator.time(earlier.certainAt)}.`,
    ];
  }
  // Where queries are the witness, a hold lasts from the grant until the release is sent.
  return [
    grantSentence,
    faultsSentence,
    `${later.contender} was granted it ${narrator.at(later.enterAt)}, and ${earlier.contender} sent its release ${span(later.enterAt, earlier.certainAt)} later.`,
    `The requests prove that ${earlier.contender} lost its lock before it released it. They do not show whether it was still at work.`,
  ];
};

/** `figureOf` returns a figure of the check `coverage` by its name. */
export const describeServicePass = (
  holds: number,
  figureOf: (name: string) => number,
  { subject: { witness }, begin: { ttl } }: RunDescription,
): string[] => {
  const keys = figureOf('keys');
  const contendedKeys = figureOf('contendedKeys');
  const longest = figureOf('longestHoldMillis');
  const whatWitnessShows =
    witness === 'requests'
      ? 'no key was granted again before its holder released it'
      : `its ${witness === 'log' ? 'log' : 'work'} never has two of one key at once`;
  const allKeys = keys === 1 ? 'it' : 'all of them';
  const contendedKeysInWords = contendedKeys === keys ? allKeys : `${contendedKeys} of these keys`;
  return [
    `${plural(holds, 'hold')} of ${plural(keys, 'key')}, and ${whatWitnessShows}.`,
    ...(contendedKeys > 0 ? [`Instances competed for ${contendedKeysInWords}.`] : []),
    ...(longest > 0 && ttl !== undefined
      ? [`The longest hold took ${duration(longest)} of its lease of ${duration(ttl)}.`]
      : []),
  ];
};
