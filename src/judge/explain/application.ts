/**
 * Writes the sentences that explain a run of an application: why it failed with an overlap, or what
 * a pass has shown. The test does not control an application's lock, so the sentences speak only of
 * its work.
 */

import { effectsOf } from '../../model/fault-kinds.ts';
import { processOf } from '../../model/incarnation.ts';
import { duration, keyInProse, list, plural, span } from '../../model/phrases.ts';
import { nanosToMillis } from '../../model/time.ts';
import type { CheckResult } from '../../model/verdict.ts';
import type { Overlap } from '../checkers/hold-findings.ts';
import { absorptionOf } from '../checkers/safety/safeguards.ts';
import type { Narrator } from './narrator.ts';
import { faultsBefore } from './self-driven.ts';

export const describeApplicationOverlap = (
  { inside, entering }: Overlap,
  narrator: Narrator,
): string[] => {
  const { subject, lock } = narrator.facts.run;
  const first = processOf(inside.contender);
  const second = processOf(entering.contender);
  const delay = span(inside.enterAt, entering.enterAt);
  const evidence = subject.holdsAreCalls
    ? `${first} was still working: its call to $WORK_URL was open`
    : `By its own lines, ${first} was still inside`;
  return [
    subject.leadership.isLogged
      ? `${second} became the leader ${narrator.at(entering.enterAt)}. By its log, ${first} had not stepped down.`
      : `${first} began work on ${keyInProse(inside.key)} ${narrator.at(inside.enterAt)}, and ${first === second ? 'again' : `${second} began it`} ${delay} later. ${evidence}.`,
    faultsBefore(entering.enterAt, narrator),
    ...(lock.session === undefined
      ? []
      : [
          `In a first run, the test had measured that another instance can take over after about ${duration(nanosToMillis(lock.session))}.`,
        ]),
  ];
};

/**
 * Explains a pass. A run picks one hold to test, and aims its fault at that. `values` come from the
 * check `coverage`:
 * - `holder`, `key`, `line`: whose hold it was, on which key, and its first line in the history.
 * - `end`, `stayMillis`: how it ended (see `sentenceByEnd`), and how long it lasted.
 * - `takeoverMillis`: the time from its end until another instance entered, if one did.
 * - `grants`: the number of all holds in the run.
 */
export const describeApplicationPass = (
  values: CheckResult['values'],
  { facts }: Narrator,
): string[] => {
  const { holder, end, grants, stayMillis, takeoverMillis } = values;
  const key = facts.run.subject.leadership.isLogged
    ? 'the leadership'
    : keyInProse(String(values['key']));
  const hold = facts.run.holds.all.find(({ enterLine }) => enterLine === values['line']);
  const faultsDuringHold = facts.faults.filter(
    ({ injectAt, healedAt }) => hold && injectAt < hold.endAt && healedAt > hold.enterAt,
  );
  const faults = faultsDuringHold.map(({ words }) => `"${words}"`);
  const faultsClause = faults.length > 0 ? ` through ${list(faults)}` : '';
  const holdTime = duration(Number(stayMillis));
  const takeoverSentence =
    takeoverMillis === undefined
      ? ''
      : ` Another instance took over ${duration(Number(takeoverMillis))} later.`;
  const sentenceByEnd = {
    died: `${holder} died while it held ${key}.${takeoverSentence}`,
    left: `${holder} gave up ${key} after ${holdTime}${faultsClause}, before another instance entered.${takeoverSentence}`,
    finished: `${holder} held ${key} for ${holdTime}${faultsClause}, and no other instance entered meanwhile.`,
  };
  const { work, holds } = facts.run;
  const countSentence = `${plural(Number(grants), 'hold')}, and no overlap that counts.`;
  const unanswered = work.attempts.find(({ isUnanswered }) => isUnanswered);
  if (unanswered) {
    const comesAgain = work.attempts.some(
      (attempt) => attempt.key === unanswered.key && attempt.began.at > unanswered.began.at,
    );
    return [
      countSentence,
      `The call of ${unanswered.instance} for ${key} took effect, and ${unanswered.instance} never got its answer. The job ${comesAgain ? 'ran' : 'did not run'} again.`,
    ];
  }
  if (work.failures.length > 0) {
    return [
      countSentence,
      `The test made the work fail ${plural(work.failures.length, 'time')}, and the work went on.`,
    ];
  }
  // No fault met the tested hold, but the servers restarted at another time and the work resumed.
  const serverRestart =
    faultsDuringHold.length === 0 &&
    facts.faults.find(
      ({ kind, healAt }) =>
        effectsOf(kind).losesKeys && holds.all.some(({ enterAt }) => enterAt > healAt),
    );
  if (serverRestart) {
    return [
      countSentence,
      `The work went on after an outage of ${span(serverRestart.injectAt, serverRestart.healAt)}.`,
    ];
  }
  // A second instance did enter, and an idempotency key or a fencing token made that harmless
  // (`absorptionOf`). The usual sentence, that no other instance entered, would then be false.
  const hadHarmlessOverlap = holds.all.some(
    (other) =>
      hold &&
      other.key === hold.key &&
      other.enterAt > hold.enterAt &&
      other.enterAt < hold.endAt &&
      absorptionOf([hold, other], facts.run),
  );
  return hadHarmlessOverlap
    ? [countSentence]
    : [countSentence, sentenceByEnd[end as keyof typeof sentenceByEnd]];
};
