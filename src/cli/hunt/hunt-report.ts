/**
 * Everything that `hunt` prints: its progress, each find, and a summary as text or JSON. The exit
 * code is computed here too.
 */

import { combineExitCodes } from '../../judge/verdict/exit-code.ts';
import { harmInWords } from '../../judge/verdict/mistakes.ts';
import { EXIT } from '../../model/errors.ts';
import { duration, plural } from '../../model/phrases.ts';
import type { Millis } from '../../model/time.ts';
import { drawProof } from '../../report/terminal/proof.ts';
import { roughly } from '../../report/terminal/time-left.ts';
import { styleOf, type TerminalOptions } from '../../report/text/style.ts';
import { wrap } from '../../report/text/wrap.ts';
import { firstFindingOf, idOf } from '../../workloads/lock/hunt/cause.ts';
import type { Find } from '../../workloads/lock/hunt/investigate.ts';
import type { NearestCall } from '../../workloads/lock/hunt/nearest-call.ts';
import type { HuntTally, SweepTally } from '../../workloads/lock/hunt/tally.ts';
import type { SweepProgress, SweepStage } from '../../workloads/lock/sweep/sweep.ts';

/** How close a safe run came to two holders at once. Empty if nothing was measured. */
const nearestInWords = ({ apart, servers }: NearestCall): string =>
  [
    ...(apart === undefined ? [] : [`${duration(apart)} short of an overlap`]),
    ...(servers === undefined ? [] : [`a holder's key on only ${plural(servers, 'server')}`]),
  ].join('; ');

export const progressInWords = (
  { runs, tried, nearest }: HuntTally,
  combinationCount: number,
): string => {
  const closestCall = nearestInWords(nearest);
  return `${plural(runs, 'run')}, ${tried.length} of ${combinationCount} combinations tried${closestCall && `, closest call: ${closestCall}`}`;
};

export const STAGE_IN_WORDS: Readonly<Record<SweepStage, string>> = {
  single: 'trying single faults',
  further: 'trying further faults',
};

/** The status line of the whole hunt. `timeLeft` is the time until `--for` is over. */
export const overallInWords = (
  timeLeft: Millis,
  finds: readonly Find[],
  sweep?: SweepProgress,
): string => {
  const stage = sweep
    ? `trial ${sweep.begun} of ${sweep.trials}, about ${roughly(sweep.timeLeft)} to the last; `
    : '';
  const found =
    finds.length === 0
      ? 'nothing found so far'
      : `found so far: ${finds.map(({ cause }) => idOf(cause)).join(', ')}`;
  return `${stage}at most ${roughly(timeLeft)} left, ${found}`;
};

/**
 * `survivor` is the built-in lock, if it was run on the same steps and did not fail in this way.
 */
export const frequencyInWords = ({ count, runs, survivor }: Find): string =>
  `It happened in ${count} of ${plural(runs, 'run')}${survivor === undefined ? '' : `, and not with the built-in lock ${survivor}`}.`;

export interface WrittenFind extends Find {
  readonly file: string;
  /** The command that repeats it. */
  readonly command: string;
  /** The folder of its run, from the working folder. */
  readonly folder: string;
  /** The time from the start of the command until the find. */
  readonly after: Millis;
}

/** The sentence of a cause blames the lock, so it is not used where the history proves no bug. */
const sentenceOf = ({ cause, result }: Pick<Find, 'cause' | 'result'>): string =>
  result.causeUnknown ? `Failed, cause unknown: ${harmInWords(result)}.` : cause.sentence;

export const findInWords = (find: WrittenFind, options: TerminalOptions): string => {
  const { cause, story, result, file, command, folder, isCutShort, isShrunk } = find;
  const style = styleOf(options);
  const size = `${plural(story.steps.length, 'step')}, ${plural(story.workload.contenders, 'instance')}`;
  const whyNotShrunk = isCutShort
    ? 'The time ran out while reducing it to fewer steps.'
    : 'That is too rare to reduce it to fewer steps.';
  // Only a breach comes with a proof and with advice. Other causes just name a symptom.
  const breach = cause.breach && firstFindingOf(cause, result)?.breach;
  return [
    ` ${style.red(style.fail)} ${idOf(cause)}: ${sentenceOf(find)}`,
    ...(breach
      ? [...drawProof(breach, style), ...wrap(style.text(breach.advice), style.width, '   ')]
      : []),
    `   ${frequencyInWords(find)}${isShrunk ? '' : ` ${whyNotShrunk}`}`,
    ...(idOf(cause) === 'standstill'
      ? [
          `   The lease was ${duration(story.workload.ttl)}. If the lock's timeouts are that long, hunt with a longer --ttl.`,
        ]
      : []),
    `   Scenario  ${style.text(file)}   ${size}`,
    `   Again     ${style.text(command)}`,
    `   ${isShrunk ? 'Report    npx redlock-chaos report' : 'Shrink    npx redlock-chaos shrink'} ${style.text(folder)}`,
    '\n',
  ].join('\n');
};

export interface HuntSummary {
  /** The internal errors that spoiled some runs. */
  readonly failure?: string | undefined;
  readonly seed: string;
  readonly tally: HuntTally;
  /** How many combinations a hunt can draw for this lock. */
  readonly known: number;
  readonly finds: readonly WrittenFind[];
}

/** Of the planned `trials` of one stage of the sweep, `tried` have an answer. */
interface StageCounts {
  readonly trials: number;
  readonly tried: number;
}

const faultsLeftIn = ({ single, further }: Record<SweepStage, StageCounts>): number =>
  single.trials - single.tried + further.trials - further.tried;

/**
 * For example: `The hunt tried all 132 single faults at all 11 requests.` `requests` counts the
 * lock's queries that got faults, and `leftOut` counts its other queries.
 */
export const sweepInWords = ({
  requests: queryCount,
  leftOut = 0,
  single,
  further,
}: Pick<SweepTally, 'requests' | 'leftOut'> & Record<SweepStage, StageCounts>): string => {
  const triedInWords = ({ tried, trials }: StageCounts): string =>
    tried === trials ? `all ${trials}` : `${tried} of ${trials}`;
  const all = single.tried === single.trials && queryCount > 1 ? 'all ' : '';
  const where = `${leftOut > 0 ? `${queryCount} of ` : all}${plural(queryCount + leftOut, 'request')}`;
  const stages = [
    single.trials > 0 && `${triedInWords(single)} single faults at ${where}`,
    further.trials > 0 && `${triedInWords(further)} pairs of faults, long waits and server faults`,
  ];
  const left = faultsLeftIn({ single, further });
  const rest = left > 0 ? ` ${plural(left, 'fault is', 'faults are')} left.` : '';
  return `The hunt tried ${stages.filter(Boolean).join(', and ') || 'no fault'}.${rest}`;
};

/**
 * The answer of a hunt without a find. Faults that the sweep has not tried may still show a bug.
 */
export const noFindInWords = (sweep: Record<SweepStage, StageCounts> | undefined): string =>
  sweep && faultsLeftIn(sweep) > 0 ? 'Unfinished, and nothing found so far' : 'Nothing found';

/** The number of trials and random runs that proved something. */
const answeredCountIn = ({ judged: runsWithVerdict, sweep }: HuntTally): number =>
  runsWithVerdict + (sweep ? sweep.single.tried + sweep.further.tried : 0);

/**
 * A hunt has no answer while a failure is `undecided`: a busy machine may have caused it, and it
 * has not been repeated yet.
 */
const hasAnswer = (tally: HuntTally): boolean =>
  answeredCountIn(tally) > 0 && tally.undecided.length === 0;

const outcomeInWords = (finds: readonly Find[], tally: HuntTally): string => {
  if (finds.length > 0) return plural(finds.length, 'find');
  return hasAnswer(tally) ? noFindInWords(tally.sweep) : 'No answer';
};

export const summaryInWords = (
  { failure, seed, tally, known: combinationCount, finds }: HuntSummary,
  options: TerminalOptions,
): string => {
  const {
    runs,
    judged: runsWithVerdict,
    shared: runsFailingAsBuiltIn,
    unconfirmed,
    undecided,
    tried,
    nearest,
    doubt,
    sweep,
  } = tally;
  const style = styleOf(options);
  const outcome = outcomeInWords(finds, tally);
  const combinations = `tried ${tried.length} of ${combinationCount} combinations of moment, fault and duration`;
  const isSweepUnfinished = sweep ? faultsLeftIn(sweep) > 0 : runs === 0;
  // `doubt` says why the latest run without a verdict has none. If every random run has a verdict,
  // that run must be a trial of the sweep.
  const isDoubtFromSweep = isSweepUnfinished && runsWithVerdict === runs && doubt !== undefined;
  const sentences = [
    sweep
      ? `${outcome} with seed ${seed}. ${sweepInWords(sweep)}`
      : `${outcome} in ${plural(runs, 'run')} with seed ${seed}. They ${combinations}.`,
    sweep && runs > 0 && `${plural(runs, 'random run')} ${combinations}.`,
    isDoubtFromSweep && `The last trial without an answer: ${doubt}`,
    finds.length === 0 &&
      nearestInWords(nearest) &&
      `Closest call in a safe run: ${nearestInWords(nearest)}.`,
    runsFailingAsBuiltIn > 0 &&
      `In ${plural(runsFailingAsBuiltIn, 'run')} the lock failed where a correct lock of its kind fails too, as when a holder is paused past its lease. --any-failure shows such a run.`,
    unconfirmed > 0 &&
      `${plural(unconfirmed, 'failure')} that a busy machine can cause could not be repeated.`,
    undecided.length > 0 &&
      `There was no time to repeat ${plural(undecided.length, 'failure')} that the lock or a busy machine may have caused. --resume begins there.`,
    runsWithVerdict < runs &&
      `${plural(runs - runsWithVerdict, 'run')} proved nothing. The last reason: ${doubt}`,
    failure !== undefined && `Failed: ${failure}`,
    runs === 0 && !sweep && doubt === undefined && 'The hunt ended before its first run finished.',
    finds.length === 0 &&
      hasAnswer(tally) &&
      'A hunt cannot prove that a lock is safe. It does not look for missing precautions, or erase disks: `run` does. To go on, add --resume.',
  ];
  return `${sentences.flatMap((sentence) => (sentence ? wrap(style.text(sentence), style.width, ' ') : [])).join('\n')}\n`;
};

/**
 * A lock that only keeps everybody waiting is unavailable. Any other find is a safety violation.
 */
export const exitCodeOf = ({ cause }: Find): number =>
  cause.isStandstill ? EXIT.unavailable : EXIT.violated;

/**
 * `before` is the tally with which the hunt was resumed. A hunt that adds nothing to it does not
 * pass.
 */
export const exitCodeOfHunt = (
  { tally, finds, failure }: HuntSummary,
  before: HuntTally,
): number => {
  if (failure !== undefined) {
    return combineExitCodes([EXIT.infrastructure, ...finds.map(exitCodeOf)]);
  }
  if (finds.length > 0) return combineExitCodes(finds.map(exitCodeOf));
  return answeredCountIn(tally) > answeredCountIn(before) && tally.undecided.length === 0
    ? EXIT.asExpected
    : EXIT.inconclusive;
};

export const findAsData = ({
  cause,
  file,
  command,
  folder,
  story,
  count,
  runs,
  isShrunk,
  result,
  after,
}: WrittenFind): object => ({
  cause: cause.name,
  ...(cause.breach && { breach: firstFindingOf(cause, result)?.breach }),
  ...(result.causeUnknown && { causeUnknown: true }),
  sentence: sentenceOf({ cause, result }),
  after,
  file,
  command,
  folder,
  steps: story.steps.length,
  contenders: story.workload.contenders,
  count,
  runs,
  shrunk: isShrunk,
});

export const summaryAsData = ({
  seed,
  tally: {
    runs,
    judged: runsWithVerdict,
    shared: runsFailingAsBuiltIn,
    unconfirmed,
    undecided,
    tried,
    nearest,
    sweep,
  },
  known: combinationCount,
  finds,
  failure,
}: HuntSummary): object => ({
  seed,
  ...(failure !== undefined && { failure }),
  runs,
  judged: runsWithVerdict,
  shared: runsFailingAsBuiltIn,
  unconfirmed,
  undecided: undecided.length,
  tried: tried.length,
  known: combinationCount,
  nearest,
  ...(sweep && {
    sweep: {
      requests: sweep.requests,
      ...(sweep.leftOut && { leftOut: sweep.leftOut }),
      ...sweep.single,
      further: sweep.further,
    },
  }),
  finds: finds.map(findAsData),
});
