/**
 * Explains why a report has no answer to one of its questions, such as "what happens when the
 * holder is paused?". The scenarios that ask it may have been skipped, may have proved nothing, or
 * may need other servers. The explanation says which, and what the user can do about it.
 */

import type { QuestionId } from '../../model/question.ts';
import { ENDED_EARLY } from '../../model/test-facts.ts';
import { isSameKindOfServer, TOPOLOGY_KINDS } from '../../model/topology.ts';
import { serversInWords } from '../outcome/limits.ts';
import { luckOf } from '../outcome/open-finding.ts';
import type { SkippedRun } from '../report.ts';
import { shortLockName } from '../text/lock-name.ts';
import {
  type AnswerPart,
  type Explanation,
  joined,
  namesOf,
  saying,
  titled,
} from './answer-parts.ts';
import { builtInQuestionsOn } from './built-in-questions.ts';
import {
  type EvidenceIndex,
  hasPassed,
  isSuspect,
  isUnproved,
  mustPass,
  provesSurvival,
  type QuestionRuns,
} from './question-evidence.ts';
import type { ScoredRun } from './scored-run.ts';

/** The scenarios that gave no answer, in up to three titled lists. */
export const gapsIn = ({ runs, skipped, notRun }: QuestionRuns): AnswerPart[][] => [
  titled('No proof', runs.filter(isUnproved)),
  titled('Skipped', skipped),
  titled('Not run', notRun),
];

/**
 * For a question that no built-in scenario asks on these servers: says on which servers one does.
 */
const otherServersFor = (id: QuestionId, runs: readonly ScoredRun[]): Explanation => {
  const used = TOPOLOGY_KINDS.filter((kind) => runs.some(({ result }) => result.topology === kind));
  const askedOn = (kind: string) =>
    builtInQuestionsOn([kind]).find(({ question, mild }) => question === id && !mild);
  const suitable = TOPOLOGY_KINDS.find(
    (kind) => askedOn(kind) && used.some((usedKind) => isSameKindOfServer(kind, usedKind)),
  );
  // Even with `--on etcd`, some scenarios run on a single server (`etcd-single`). So a user with
  // only such runs may have given the option already, and needs the name of the missing scenario
  // too.
  if (suitable && used.some((usedKind) => usedKind === `${suitable}-single`)) {
    return {
      effect: `needs --on ${suitable}`,
      parts: [`needs the scenario ${askedOn(suitable)?.scenario} with --on ${suitable}`],
    };
  }
  if (suitable) return saying(`needs --on ${suitable}`);
  if (id === 'clock-jump') return saying('the test cannot move the clock of these servers');
  return saying(
    `no built-in scenario tests this on ${serversInWords(runs.map(({ result }) => result))}, but a scenario file of yours can`,
  );
};

const skipInWords = ({ scenario, lock, reason, hint }: SkippedRun): string => {
  const prefix = reason.includes(scenario) ? '' : `${scenario}: `;
  const sentences = [reason, hint ?? []].flat().map((text) => text.replace(/\.$/, ''));
  return `${prefix}${sentences.join('. ')}`.replaceAll(lock, () => shortLockName(lock));
};

const skipInShort = ({ lock, reason, inShort = reason }: SkippedRun): string =>
  inShort.replaceAll(lock, () => shortLockName(lock));

const explainUnproved = (unproved: readonly ScoredRun[]): Explanation => {
  const [first] = unproved;
  const luck = first && unproved.length === 1 ? luckOf(first.result) : undefined;
  return {
    effect: luck ?? 'a run proved nothing',
    parts: [...namesOf(unproved), luck ? ` passed, but ${luck}` : ' proved nothing'],
  };
};

const explainNotRun = (name: string, isIncomplete: boolean): Explanation =>
  isIncomplete
    ? { effect: ENDED_EARLY, parts: [{ name }, ' was not run'] }
    : { effect: 'this command left it out', parts: [{ name }, ' was not selected'] };

interface UntestedContext {
  readonly index: EvidenceIndex;
  /** All runs of the lock, for every question. */
  readonly allRuns: readonly ScoredRun[];
  /** Whether the command ended before it had made all runs. */
  readonly isIncomplete: boolean;
}

/** Gives the main reason, and then lists the question's other scenarios. */
export const whyUntested = (
  id: QuestionId,
  evidence: QuestionRuns,
  { index, allRuns, isIncomplete }: UntestedContext,
): Explanation => {
  // Runs that proved nothing matter if the question needs their pass, or if they saw a sign of a
  // bug.
  const unproved = evidence.runs.filter(
    (run) => isUnproved(run) && (mustPass(run, index) || isSuspect(run)),
  );
  // Prefer to name a deciding scenario, and otherwise any scenario that is not mild.
  const notRun = evidence.notRun.find(index.decides) ?? evidence.notRun[0];
  const mainSkip =
    evidence.skipped.find(({ scenario }) => index.decides(scenario)) ??
    evidence.skipped.find((run) => !index.askedInSkip(run)?.mild);
  let reason: Explanation;
  let otherSkips = evidence.skipped;
  if (unproved.length > 0) {
    reason = explainUnproved(unproved);
  } else if (notRun !== undefined) {
    reason = explainNotRun(notRun, isIncomplete);
  } else if (mainSkip) {
    reason = { effect: skipInShort(mainSkip), parts: [skipInWords(mainSkip)] };
    otherSkips = otherSkips.filter((skip) => skip !== mainSkip);
  } else {
    reason = otherServersFor(id, allRuns);
  }
  const otherRuns = evidence.runs.filter((run) => !unproved.includes(run));
  const passed = titled(
    otherRuns.some(provesSurvival) ? 'Passed' : 'Passed, but too mild to tell',
    otherRuns.filter(hasPassed),
  );
  const gaps = gapsIn({ runs: otherRuns, skipped: otherSkips, notRun: [] });
  return { effect: reason.effect, parts: joined([reason.parts, passed, ...gaps], '. ') };
};
