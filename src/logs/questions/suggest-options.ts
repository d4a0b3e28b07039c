/**
 * Suggests options that could settle an open verdict on logs whose lock events were understood. For
 * example: if all times come from one machine, add `--clock-error 0ms`.
 */
import { EVER } from '../../model/period.ts';
import type { LogFile } from '../files/log-files.ts';
import { ADDED } from '../formats/log-record.ts';
import type { JudgedLogs, JudgeLogsOptions } from '../overlaps/judge-logs.ts';
import type { LoggedHold } from '../overlaps/overlap-finder.ts';
import { judgesKnownProgram } from '../reading/entries.ts';
import { possibleKeyOf } from '../verdict/log-verdict.ts';
import { hasOnlyCopies } from '../verdict/one-sided-logs.ts';
import { judgeWithAnswer, ONE_LOCK, type SuggestedOptions, type Suggestion } from './answers.ts';
import { likelyPeriod, periodCondition, UNSTATED_PERIOD } from './periods.ts';

interface TriedPeriods {
  /** The logs as judged with the likeliest period. */
  readonly judged: JudgedLogs;
  /** Whether some job began more than once. Otherwise no period can show a repeat. */
  readonly hasSecondStart: boolean;
  readonly suggestions: readonly Suggestion[];
}

/**
 * Suggests `--once-per`, which looks for a job that ran twice in one period. A guessed period is
 * suggested only if it shows a repeat, and there is always a suggestion that leaves the period to
 * the user. Resolves to undefined if a period was given, or does not apply to these logs.
 */
export const tryPeriods = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
): Promise<TriedPeriods | undefined> => {
  // The logs are first judged with an arbitrary period, to measure the gaps between starts.
  const byMinute = options.oncePer
    ? undefined
    : await judgeWithAnswer(files, options, { oncePer: '1m' });
  // `EVER` replaces the period for a queue whose jobs may each succeed only once.
  if (!byMinute?.repeats || byMinute.repeats.period === EVER) return undefined;
  const period = likelyPeriod(byMinute.repeats);
  const judged =
    (period === '1m' ? undefined : await judgeWithAnswer(files, options, { oncePer: period })) ??
    byMinute;
  const proposed: Suggestion[] = judged.repeats?.count
    ? [
        {
          conditions: [`each job is due once every ${judged.repeats.period.words}`],
          answer: { oncePer: period },
        },
      ]
    : [];
  const withUnstatedPeriod: Suggestion = {
    conditions: [periodCondition(byMinute.repeats)],
    answer: { oncePer: UNSTATED_PERIOD },
  };
  return {
    judged,
    hasSecondStart: byMinute.repeats.tightest !== undefined,
    suggestions: [...proposed, withUnstatedPeriod],
  };
};

/** A long hexadecimal name, which is more likely the token of one hold than the name of a lock. */
const TOKEN = /^[\da-f-]{16,}$/i;

/** An empty `--who` makes each `enter` line a worker of its own. */
const EACH_ENTER_IS_A_RUN: Suggestion = {
  conditions: ['each entry is by another worker or thread, and none takes the lock twice'],
  answer: { who: '' },
};

const EACH_LOG_IS_A_WORKER: Suggestion = {
  conditions: ['each log comes from a different worker'],
  answer: { who: ADDED.file },
};

/**
 * Suggests both ways to understand these names, the likelier first: as one lock, and as several.
 * `answer` has the options that keep them apart.
 */
const oneOrSeveralLocks = (names: readonly string[], answer: SuggestedOptions): Suggestion[] => {
  const several = {
    conditions: [`${names.slice(0, 2).join(' and ')} are different locks or jobs`],
    answer,
  };
  return names.every((name) => TOKEN.test(name)) ? [ONE_LOCK, several] : [several, ONE_LOCK];
};

/**
 * Whether the later hold began in the second half of the earlier one. A release that is logged
 * after the lock was freed looks like such an overlap.
 */
const mayBeHandover = ([earlier, later]: readonly LoggedHold[]): boolean => {
  const from = earlier?.enter?.at ?? 0;
  const to = earlier?.exit?.at ?? 0;
  const laterFrom = later?.enter?.at ?? 0;
  return to - laterFrom < (to - from) / 2;
};

/** Whether the lines seem not to tell the workers apart, so that several runs share one name. */
const lacksWorkerNames = ({ finder, workers, logs }: JudgedLogs): boolean => {
  const enteredTwice = finder.doubts.some(({ kind }) => kind === 'twice');
  // Entering twice is normal for a reentrant lock, but not for a job. Lines are taken for jobs if
  // the user gave `--enter`, or if a known job queue wrote them.
  const isJob = logs.some(
    ({ reading: { wording } }) =>
      wording.asked.enter ?? wording.sources.some(({ kind }) => kind === 'jobs'),
  );
  const isUnnamed =
    workers.count === 1 ? workers.first[0] === '' || enteredTwice : enteredTwice && isJob;
  return isUnnamed && finder.holds > 1 && finder.exits > 0;
};

/**
 * Suggests the one option, such as `--key`, `--who` or `--clock-error`, that would settle a doubt
 * about these logs. Empty if none would.
 */
export const settlingSuggestions = (
  judged: JudgedLogs,
  options: JudgeLogsOptions,
): Suggestion[] => {
  const { finder, workers, keys, logs, disorder, repeats } = judged;
  // No option helps if the lines cannot be put in order.
  if (disorder) return [];
  // The logs were read as one lock, but a field may name several, which would explain the findings.
  const possibleKey = possibleKeyOf(judged);
  if (possibleKey) return oneOrSeveralLocks(possibleKey.values, { key: possibleKey.field });
  // Logs with identical lines were taken for copies of one worker's log.
  if (hasOnlyCopies(judged) && options.who === undefined) return [EACH_LOG_IS_A_WORKER];
  if (lacksWorkerNames(judged) && options.who === undefined) return [EACH_ENTER_IS_A_RUN];
  // The field that was taken for the lock's name. It is beyond doubt in the logs of a known
  // program.
  const [keyField] = logs.flatMap(({ reading }) =>
    judgesKnownProgram(reading.wording)
      ? []
      : reading.fieldMaps.flatMap((fieldMap) => fieldMap.key ?? []),
  );
  // If no two workers had the same lock, the field that was taken for its name may be a token.
  const noLockWasShared =
    !finder.wasShared &&
    !repeats?.tightest &&
    workers.count > 1 &&
    keys.count > 1 &&
    options.key === undefined;
  if (noLockWasShared && keyField !== undefined) {
    // A `{key}` in the user's own `--enter` keeps the locks apart without a further option.
    const isNamedByUser = keyField === ADDED.asked.key;
    return oneOrSeveralLocks(keys.first, isNamedByUser ? {} : { key: keyField });
  }
  const isTooCloseToCall = finder.doubts.some(
    ({ kind, holds }) => kind === 'close' && !mayBeHandover(holds),
  );
  const hasPreciseTimes = logs.every(
    ({ reading }) => reading.precision < judged.chronology.clockError,
  );
  return isTooCloseToCall && hasPreciseTimes
    ? [{ conditions: ['all times come from one machine'], answer: { clockError: '0ms' } }]
    : [];
};

/** Joins `first` with each of the `followUps`, so that one command has the options of both. */
export const combineWithEach = (
  first: Suggestion,
  followUps: readonly Suggestion[],
): Suggestion[] =>
  followUps.length === 0
    ? [first]
    : followUps.map(({ conditions, answer }) => ({
        conditions: [...first.conditions, ...conditions],
        answer: { ...first.answer, ...answer },
      }));

/**
 * Like `settlingSuggestions`, but for a log of jobs. A log of jobs may show work that was done
 * twice, even if it has no ends or no overlap, so `--once-per` is suggested too.
 */
export const repeatOrSettlingSuggestions = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Suggestion[]> => {
  const { holds, exits, overlapCount } = judged.finder;
  const settling = settlingSuggestions(judged, options);
  const periods = holds > 0 && overlapCount === 0 ? await tryPeriods(files, options) : undefined;
  if (!periods) return settling;
  // With exits, overlaps can be judged without a period. A period is then suggested only if some
  // job began twice, and no doubt about the jobs' names has to be settled first.
  if (exits > 0 && (!periods.hasSecondStart || possibleKeyOf(judged) !== undefined))
    return settling;
  const keyChoices =
    possibleKeyOf(periods.judged) === undefined ? [] : settlingSuggestions(periods.judged, options);
  const repeats = periods.suggestions.flatMap((suggestion) =>
    combineWithEach(suggestion, keyChoices),
  );
  if (exits === 0) return repeats;
  // A command that passes must not stand before one that finds the repeat. So the settling
  // suggestions come first only if the first of them finds an overlap.
  const overlapsAfterSettling =
    settling[0] && (await judgeWithAnswer(files, options, settling[0].answer))?.finder.overlapCount;
  return overlapsAfterSettling
    ? [...settling, ...repeats]
    : [...repeats, ...combineWithEach(ONLY_OVERLAPS, settling)];
};

const ONLY_OVERLAPS: Suggestion = { conditions: ['only runs at the same time matter'], answer: {} };

/**
 * Keeps a guessed period from leading to a pass. Another option of the same command may hide the
 * repeat for which the period was guessed. Such a suggestion is replaced by the one in which the
 * user states the period.
 */
export const withoutGuessedPasses = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  candidates: readonly Suggestion[],
): Promise<Suggestion[]> => {
  const suggestions = new Set<Suggestion>();
  for (const suggestion of candidates) {
    const { answer } = suggestion;
    // A guessed period without other options is already known to show a repeat.
    const mayHideRepeat =
      answer.oncePer !== undefined &&
      answer.oncePer !== UNSTATED_PERIOD &&
      Object.keys(answer).length > 1;
    const showsNoRepeat =
      mayHideRepeat && !(await judgeWithAnswer(files, options, answer))?.repeats?.count;
    const withUnstatedPeriod = JSON.stringify({ ...answer, oncePer: UNSTATED_PERIOD });
    const shown = showsNoRepeat
      ? candidates.find((other) => JSON.stringify(other.answer) === withUnstatedPeriod)
      : suggestion;
    if (shown) suggestions.add(shown);
  }
  return [...suggestions];
};
