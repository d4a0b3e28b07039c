/** Judges a history from its lines alone, whether the run has just ended or the file is a year old. */

import type { Damage } from '../history/damage.ts';
import type { Holes } from '../history/holes.ts';
import { HistoryReader, type HistorySource } from '../history/read-history.ts';
import { RunState } from '../history/run-state.ts';
import { messageOf } from '../model/errors.ts';
import type { Begin, EventOf } from '../model/event.ts';
import type { Expectation } from '../model/expectation.ts';
import type { Nanos } from '../model/time.ts';
import type { CheckResult, Finding } from '../model/verdict.ts';
import { type DiagnosedOverlap, isDiagnosed } from './cause/cause.ts';
import { Facts } from './cause/facts.ts';
import { mistakesBehind } from './cause/mistakes.ts';
import { diagnose } from './cause/without-fault.ts';
import { createCheckers } from './checkers/catalogue.ts';
import type { Checker } from './checkers/checker.ts';
import { EventDispatcher } from './checkers/event-dispatcher.ts';
import type { LossFinding, StallFinding } from './checkers/hold-findings.ts';
import { breachesIn, withBreaches } from './duties/breaches.ts';
import { Conversation } from './duties/conversation.ts';
import { type Remedy, remedyOf } from './explain/advice.ts';
import { Narrator } from './explain/narrator.ts';
import { PassFacts } from './explain/pass-facts.ts';
import { type Explanation, explainOverlap, explainWithoutOverlap } from './explain/why.ts';
import { BlindSpot } from './verdict/blind-spot.ts';
import { decisiveOverlap } from './verdict/decisive-overlap.ts';
import { InconclusiveReasons } from './verdict/inconclusive-reasons.ts';
import { type DecidingCheck, type Judgement, judge } from './verdict/judge.ts';

export interface Judged extends Judgement, Explanation, Remedy {
  /** Undefined if the file does not start with `begin`. */
  readonly begin?: EventOf<'begin'>;
  readonly checks: readonly CheckResult[];
  readonly damage: readonly Damage[];
  /** Lines in the file. */
  readonly events: number;
}

const NOTHING_VIOLATED: Expectation = { kind: 'violations', required: [], allowed: [] };

/** Everything that follows the lines of a history. Without `begin` there is nothing to check. */
const readersOf = (begin: Begin | undefined) => {
  const run = new RunState(begin);
  const dispatcher = new EventDispatcher(run);
  const facts = new Facts(run);
  const passFacts = new PassFacts(run);
  const narrator = new Narrator(facts);
  const inconclusiveReasons = new InconclusiveReasons(run);
  const conversation = new Conversation(run);
  const blindSpot = new BlindSpot(run);
  for (const { on } of [
    blindSpot,
    conversation,
    facts,
    facts.ungrantedEntries,
    facts.reconnections,
    passFacts,
    passFacts.survivedFaults,
    narrator,
    inconclusiveReasons,
  ])
    dispatcher.add(on);
  const checkers = begin ? createCheckers(run).map((checker) => new GuardedChecker(checker, dispatcher)) : [];
  return { dispatcher, checkers, conversation, facts, passFacts, narrator, inconclusiveReasons, blindSpot };
};

/** `expectation` overrides the one in the history. The history is read once, line by line. */
export const checkHistory = async (source: HistorySource, expectation?: Expectation): Promise<Judged> => {
  const reader = new HistoryReader(source);
  let begin: EventOf<'begin'> | undefined;
  let readers = readersOf(undefined);
  await reader.read((event, line) => {
    if (event.type === 'begin' && !begin) {
      begin = event;
      readers = readersOf(begin);
    }
    readers.dispatcher.dispatch(event, line);
  });
  const { dispatcher, checkers, conversation, facts, passFacts, narrator, inconclusiveReasons, blindSpot } = readers;
  dispatcher.end(reader.count);
  const concluded: DecidingCheck[] = [];
  for (const checker of checkers) concluded.push(withoutRefutableFindings(checker.conclude(dispatcher.lastAt, concluded), reader.holes));
  // A duty may be proved by a line that is absent, so it needs every line up to the last.
  const isWhole = reader.damage.every(({ kind }) => kind === 'no-end' || kind === 'torn');
  facts.evidence = isWhole ? conversation.conclude(dispatcher.lastAt) : undefined;
  const breaches = blindSpot.before(facts.evidence ? breachesIn(facts.evidence) : []);
  const checks = concluded
    .map((check) => withBreaches(blindSpot.limit(check), breaches))
    .map((check) => ({ ...check, findings: check.findings.map((finding) => diagnose(finding, facts)) }));
  const effectiveExpectation = expectation ?? begin?.expectation ?? NOTHING_VIOLATED;
  const judgement = judge(
    { checks, damage: reader.damage, ...inconclusiveReasons.conclude() },
    effectiveExpectation,
    begin?.reference?.expectation,
  );
  const decisive = decisiveOverlap(checks);
  const overlap = decisive && isDiagnosed(decisive) ? decisive : undefined;
  const findings = checks.flatMap((check) => check.findings);
  const mistakes = overlap && judgement.mistakes && { mistakes: mistakesBehind(judgement.mistakes, overlap, findings, facts) };
  const remedy = remedyOf({ ...judgement, ...mistakes, checks }, overlap, facts);
  const judged = { ...judgement, ...mistakes, ...remedy, checks };
  return {
    ...(begin && { begin }),
    ...judgement,
    ...mistakes,
    ...remedy,
    checks: checks.map((check) => ({ ...check, findings: check.findings.map((finding) => published(finding, narrator)) })),
    unexpected: judgement.unexpected.map((finding) => published(finding, narrator)),
    ...(overlap ? explainOverlap(overlap, judged, narrator) : { outcome: explainWithoutOverlap(judged, passFacts, narrator) }),
    damage: reader.damage,
    events: reader.count,
  };
};

/** A finding without the values that only the judge needs. */
const published = (
  { overlap, loss, cause, lasts, ...finding }: StallFinding & Partial<DiagnosedOverlap & LossFinding>,
  { start }: Narrator,
): Finding => (finding.breach ? { ...finding, breach: { ...finding.breach, zero: start } } : finding);

/** Has the dispatcher call a checker for each line, and turns its exceptions into the verdict `unknown`. */
class GuardedChecker {
  readonly #checker: Checker;
  #failure: string | undefined;

  constructor(checker: Checker, dispatcher: EventDispatcher) {
    this.#checker = checker;
    dispatcher.add(checker.on, (error) => {
      this.#failure = messageOf(error);
    });
  }

  conclude(lastAt: Nanos, before: readonly CheckResult[]): DecidingCheck {
    const { name, decides } = this.#checker;
    try {
      if (this.#failure === undefined) return { ...this.#checker.conclude(lastAt, before), decides };
    } catch (error) {
      this.#failure = messageOf(error);
    }
    return {
      name,
      decides,
      verdict: 'unknown',
      measured: { what: 'the check itself failed', value: this.#failure },
      values: {},
      findings: [],
    };
  }
}

/** The owner of a node's key follows from the grants of all contenders. */
const writersBehind = ({ check, contenders }: Finding): readonly string[] | 'all' => (check === 'release' ? 'all' : contenders);

/** A finding does not count if a missing line could refute it. */
const withoutRefutableFindings = <C extends CheckResult>(check: C, holes: Holes): C => {
  const mayBeRefuted = (finding: Finding): boolean =>
    finding.counts && finding.lines.length > 0 && holes.mayRefute({ writers: writersBehind(finding), lines: finding.lines });
  if (check.verdict !== 'fail' || !check.findings.some(mayBeRefuted)) return check;
  const findings = check.findings.map((finding) =>
    mayBeRefuted(finding) ? { ...finding, counts: false, why: 'lines that may say otherwise are missing or damaged' } : finding,
  );
  if (findings.some(({ counts }) => counts)) return { ...check, findings };
  return { ...check, verdict: 'unknown', measured: { ...check.measured, value: 'lines are missing' }, findings };
};
