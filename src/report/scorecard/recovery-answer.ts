/**
 * Answers the situation `recovery`, with a row for each kind of failover that has a result, and a
 * gap for each other kind.
 */

import {
  byReportOrder,
  type FailoverCase,
  type FailoverName,
  failoverCaseOf,
  failoverInWords,
  failoverNameOf,
  isInterruption,
  isLongOutage,
} from '../../model/failovers.ts';
import { grouped } from '../../model/grouped.ts';
import { anyOf, plural } from '../../model/phrases.ts';
import type { RecoveryFacts, RecoveryResult, UntriedFailover } from '../../model/recovery.ts';
import { LEFT_OUT_BY_ONLY, LEFT_OUT_BY_SKIP } from '../../model/situation-names.ts';
import { ENDED_EARLY } from '../../model/test-facts.ts';
import { PRODUCT_NAMES, PRODUCTS, productOfOn } from '../../model/topology.ts';
import { type RunResult, SLOW } from '../../model/verdict.ts';
import type { Answer, QuestionAnswer } from './answer.ts';
import { saying } from './answer-parts.ts';
import { isBackAtWork, MOST_NAMED, recoveryOf, whenInWords } from './failovers-in-words.ts';
import { gapsOfStream } from './recording-in-words.ts';
import { withOverlap } from './recovery-overlaps.ts';
import { CLASS_LABELS, type ScoredRun, scoredRun } from './scored-run.ts';
import { UNCONFIRMED, withStoredWork } from './stored-work.ts';

export interface RecoveryAnswer extends QuestionAnswer {
  readonly rows: readonly Answer[];
  /** Each follows the words "Not tested:". */
  readonly gaps: readonly string[];
  /** Those of `gaps` that every test on these servers has, so that a short answer can omit them. */
  readonly usualGaps: readonly string[];
  /** Undefined if every planned failover has an answer. */
  readonly whyUnfinished: string | undefined;
}

const QUESTION = 'each instance must work again after a failover';
const NO_SCENARIOS = { skipped: [], notRun: [], isAccepted: false } as const;

const conclusionOf = (
  run: ScoredRun,
  { outcome, isSlow, usesFormerPrimary, isProvisional }: RecoveryResult,
): Pick<Answer, 'outcome' | 'colour' | 'label' | 'bugRuns'> => {
  switch (outcome) {
    case 'recovered':
      if (usesFormerPrimary || isProvisional)
        return { outcome: 'survives', colour: 'yellow', label: 'works so far' };
      return isSlow
        ? { outcome: 'survives', colour: 'yellow', label: SLOW }
        : { outcome: 'survives', colour: 'green', label: 'survives' };
    case 'unprepared':
      return { outcome: 'precaution', colour: 'yellow', label: CLASS_LABELS.precaution };
    case 'late':
      return { outcome: 'too-slow', colour: 'red', label: CLASS_LABELS['too-slow'] };
    case 'stuck':
      return run.isIgnored
        ? { outcome: 'bug', colour: 'yellow', label: `${CLASS_LABELS.bug}, ignored` }
        : { outcome: 'bug', colour: 'red', label: CLASS_LABELS.bug, bugRuns: [run] };
    default:
      return { outcome: 'not-tested', colour: 'grey', label: 'no answer' };
  }
};

const rowOf = (run: ScoredRun, recovery: RecoveryResult): Answer => {
  const { outcome, text, instances, leftLocks } = recovery;
  const { lastError } = instances.find(({ afterMillis }) => afterMillis === undefined) ?? {};
  // The proof of a bug shows the error already. A lock refuses requests without any error.
  const showsError = lastError !== undefined && outcome !== 'stuck' && !leftLocks;
  return {
    ...NO_SCENARIOS,
    question: failoverInWords(recovery),
    runs: [run],
    ...conclusionOf(run, recovery),
    ...saying(showsError ? `${text}. The last error: ${lastError}` : text),
  };
};

const withTroubleInChain = (row: Answer, name: FailoverName, facts: RecoveryFacts): Answer => {
  const { text, folder } = facts.troubleInChains?.find(({ failover }) => failover === name) ?? {};
  if (text === undefined) return row;
  const effect = `${row.effect}. When it followed other failovers of the same processes, ${text}`;
  return folder === undefined
    ? { ...row, ...saying(effect) }
    : { ...row, colour: 'yellow', label: UNCONFIRMED, ...saying(`${effect} (see ${folder})`) };
};

const wholeRowOf = (run: ScoredRun, recovery: RecoveryResult, facts: RecoveryFacts): Answer =>
  withTroubleInChain(
    withStoredWork(rowOf(run, recovery), run, recovery, facts),
    failoverNameOf(recovery),
    facts,
  );

/** The row of a single run, before the test has compared it with others. Undefined without one. */
export const rowOfFailover = (result: RunResult): Answer | undefined => {
  const { recovery } = result;
  if (!recovery?.instances.length) return undefined;
  return withOverlap(wholeRowOf(scoredRun(result, 0), recovery, { planned: [], untried: [] }));
};

/** A failover that was not played names its server as the rows of the others do. */
const untriedInWords = (untried: FailoverCase, runs: readonly ScoredRun[]): string => {
  const results = runs.map(({ result }) => result);
  const { topology, recovery } = results.find((one) => one.recovery?.failingTopology) ?? {};
  const dataProduct = PRODUCTS.find((name) =>
    results.some(({ dataServer }) => dataServer === PRODUCT_NAMES[name]),
  );
  const product = untried.server === undefined ? productOfOn(topology) : dataProduct;
  const { failingTopology } = recovery ?? {};
  return failoverInWords({
    ...untried,
    ...(product && { product }),
    ...(failingTopology && { failingTopology }),
  });
};

interface Gap {
  readonly text: string;
  readonly isUsual?: boolean;
}

/** @param isAll no failover has a result */
const gapsOf = (
  untried: readonly UntriedFailover[],
  isAll: boolean,
  runs: readonly ScoredRun[],
): Gap[] => {
  const whenOf = (alike: readonly UntriedFailover[], why: string): string => {
    const isChoice = why === LEFT_OUT_BY_ONLY || why === LEFT_OUT_BY_SKIP;
    if (isChoice && alike.length > MOST_NAMED) return 'after the other kinds of failover';
    if (isAll && alike.length === untried.length) return 'after any kind of failover';
    const cases = alike.map(({ failover }) => failoverCaseOf(failover)).sort(byReportOrder);
    return `if ${anyOf(cases.map((one) => untriedInWords(one, runs)))}`;
  };
  return [...grouped(untried, ({ why }) => why)].map(([why, alike]) => ({
    text: `whether each instance works again ${whenOf(alike, why)} (${why})`,
    isUsual: alike.every(({ cannotOccur }) => cannotOccur),
  }));
};

const NO_PACKET_LOSS =
  'whether each instance works again if the host of the primary vanishes (a silent server still answers new connections and TCP keepalives; --only vanished drops the packets of a primary that has a replica)';

const RARE_HEARTBEAT =
  "whether a service stays healthy in Consul's catalog, if its heartbeat comes less often than every 5 s (state its period with --once-per)";

const isOnConsul = ({ result }: ScoredRun): boolean => result.topology.startsWith('consul');
const failoverOf = (row: Answer) => recoveryOf(row)?.failover;
const hasPromotion = (row: Answer): boolean => !isInterruption(failoverOf(row));
const hasVanished = (row: Answer): boolean => failoverOf(row) === 'vanished';
const hasSilence = (row: Answer): boolean =>
  ['frozen', 'leader-frozen', 'silent'].includes(failoverOf(row) ?? '');

const rowsWith = (rows: readonly Answer[], wanted: Answer['outcome']): Answer[] =>
  rows.filter(({ outcome }) => outcome === wanted);

const failureInWords = (row: Answer): string => {
  if (row.outcome === 'too-slow') return 'misses the limit';
  const recovery = recoveryOf(row);
  return recovery?.outcome === 'unprepared' && isBackAtWork(recovery)
    ? 'is kept out for long'
    : 'stays stuck';
};

/** The worst row decides. A pass needs a result for every failover that was planned. */
const summaryOf = (rows: readonly Answer[], whyUnanswered: string | undefined) => {
  const failed = [
    ...rowsWith(rows, 'bug'),
    ...rowsWith(rows, 'too-slow'),
    ...rowsWith(rows, 'precaution'),
  ];
  const [worst] = failed;
  if (worst) {
    const { outcome, colour, label } = worst;
    return {
      outcome,
      colour,
      label,
      ...saying(`an instance ${failureInWords(worst)} ${whenInWords(failed)}`),
    };
  }
  if (whyUnanswered !== undefined) {
    return {
      outcome: 'not-tested',
      colour: 'grey',
      label: 'not tested',
      ...saying(whyUnanswered),
    } as const;
  }
  const when = rows.some(hasPromotion)
    ? `after ${plural(rows.length, 'failover')}`
    : whenInWords(rows);
  const text = `each instance works again ${when}`;
  return { outcome: 'survives', colour: 'green', label: 'survives', ...saying(text) } as const;
};

/** Undefined for `run`, for a test of an earlier release, and if `--only` leaves the situation out. */
export const recoveryAnswerOf = (
  allRuns: readonly ScoredRun[],
  facts: RecoveryFacts | undefined,
): RecoveryAnswer | undefined => {
  if (!facts) return undefined;
  const runOf = (name: FailoverName) =>
    allRuns.find(({ result: { recovery } }) => recovery && failoverNameOf(recovery) === name);
  const played = allRuns.flatMap(({ result }) => result.recovery ?? []).sort(byReportOrder);
  const runs = [...new Set(played.map(failoverNameOf))].flatMap((name) => runOf(name) ?? []);
  // A run that names no instance has not got as far as its roll call.
  const rows = runs.flatMap((run) =>
    run.result.recovery?.instances.length ? wholeRowOf(run, run.result.recovery, facts) : [],
  );
  const unplayed = facts.planned.flatMap((failover) => {
    const { recovery, failure } = runOf(failover)?.result ?? {};
    const why = failure ?? recovery?.text ?? ENDED_EARLY;
    return recovery?.instances.length ? [] : { failover, why };
  });
  const open = rowsWith(rows, 'not-tested');
  const whyUnfinished =
    open.length > 0
      ? `the test could not tell what happens ${whenInWords(open)}`
      : unplayed[0]?.why;
  const ofChosen = facts.untried.filter(({ why }) => why !== LEFT_OUT_BY_ONLY);
  const mainUntried =
    ofChosen.findLast(({ failover }) => !isLongOutage(failover)) ??
    ofChosen.at(-1) ??
    facts.untried.at(-1);
  const whyNoRow = rows.length === 0 ? (mainUntried?.why ?? ENDED_EARLY) : undefined;
  const gaps: Gap[] = [
    ...gapsOf([...unplayed, ...facts.untried], rows.length === 0, allRuns),
    ...gapsOfStream(facts.recorded).map((text) => ({ text })),
    ...(rows.some(hasSilence) && !rows.some(hasVanished)
      ? [{ text: NO_PACKET_LOSS, isUsual: true }]
      : []),
    ...(rows.length > 0 && runs.some(isOnConsul) ? [{ text: RARE_HEARTBEAT }] : []),
  ];
  return {
    ...NO_SCENARIOS,
    id: 'recovery',
    question: QUESTION,
    runs,
    ...summaryOf(rows, whyUnfinished ?? whyNoRow),
    whyUnfinished,
    rows: rows.map(withOverlap),
    gaps: gaps.map(({ text }) => text),
    usualGaps: gaps.flatMap(({ text, isUsual }) => (isUsual ? text : [])),
  };
};
