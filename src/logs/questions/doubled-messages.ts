/**
 * Suggests a command for logs in which no message is recognised by its words. It looks at timing
 * instead: a message that appears at 03:00:00 and 03:00:01, and then twice again a day later,
 * probably marks a job that runs twice.
 *
 * Each candidate is tried as `--enter` (the message with which a job starts) together with
 * `--once-per`. Only commands that then show a repeat are suggested.
 */
import type { LogFile } from '../files/log-files.ts';
import type { JudgedLogs, JudgeLogsOptions } from '../overlaps/judge-logs.ts';
import { possibleKeyOf } from '../verdict/log-verdict.ts';
import { judgeWithAnswer, ONE_LOCK, type Suggestion } from './answers.ts';
import { hintsIn, isNotDone } from './hints.ts';
import type { MessageShape } from './message-shapes.ts';
import { doublingIn } from './periods.ts';
import { hintsOf, isWorkerAt, optionOf } from './picked-messages.ts';

/**
 * Trying a message means judging the logs several times, so few messages are tried, and only in
 * small logs.
 */
const MOST_TRIED = 6;
const MOST_BYTES = 8 << 20;
const MOST_PROPOSED = 2;
/**
 * A doubled message that neither shows a schedule nor mentions a job is proposed only if the log
 * has at most this many distinct messages.
 */
const FEW_MESSAGES = 3;

/** Values that are times, dates or durations, and so name no job. */
const TIME = /\d:\d\d|\d{4}-\d\d-\d\d(?!\w)|^\W*1\d{9}(?:\d{3})?\W*$|\d(?:ms|s)\W*$/;
/** The beginning of a UUID. */
const RUN_ID = /(?<![\da-z])[\da-f]{8}-[\da-f]{2}/i;

/**
 * The message as `--enter` takes it, with `{key}` for the variable part that has the most values.
 * Undefined if that part differs in every line, so that no job can have run twice.
 */
const enterOptionFor = (shape: MessageShape): string | undefined => {
  const variableParts = shape.parts.flatMap((part, at) =>
    typeof part === 'string' || isWorkerAt(shape, at) ? [] : { at, values: [...part] },
  );
  const possibleNames = variableParts.filter(
    ({ values }) => !values.every((value) => TIME.test(value)),
  );
  // In `backup 3f2a9c1e-7b… started`, the first part names the job. A later UUID that differs in
  // every line names only one run of it.
  const isRunId = ({ values }: (typeof possibleNames)[number], place: number): boolean =>
    place > 0 && values.length === shape.count && values.every((value) => RUN_ID.test(value));
  const [key] = possibleNames
    .filter((part, place) => !isRunId(part, place))
    .toSorted((one, other) => other.values.length - one.values.length);
  if (key?.values.length === shape.count) return undefined;
  const slotsByIndex = new Map<number, string>(
    key && key.values.length > 1 ? [[key.at, '{key}']] : [],
  );
  return optionOf(shape, slotsByIndex);
};

/**
 * Whether a job certainly ran twice in one period. That is uncertain if the lines cannot be put in
 * order, or if some field (a possible key) may show that the two starts belong to different jobs.
 */
const showsRepeat = (judged: JudgedLogs | undefined): judged is JudgedLogs =>
  judged?.repeats !== undefined &&
  judged.repeats.count > 0 &&
  !judged.disorder &&
  possibleKeyOf(judged) === undefined;

interface RepeatSuggestion extends Suggestion {
  /** Whether longer pauses between the doubled starts show a schedule. */
  readonly hasRhythm: boolean;
}

/**
 * The ways to tell which job a line is about: by the `{key}` in this `--enter`, by a field of the
 * log that may name the job, or not at all, since there is only one job (`ONE_LOCK`).
 */
const jobNameChoices = (enter: string, judged: JudgedLogs): Suggestion[] => {
  const possibleKey = possibleKeyOf(judged);
  if (!possibleKey) {
    // The job whose starts are closest together serves as the example.
    const example = judged.repeats?.tightest?.key;
    const conditions = enter.includes('{key}') ? [`{key} (${example}) names the job`] : [];
    return [{ conditions, answer: {} }];
  }
  const { field, values } = possibleKey;
  const byField = { conditions: [`${field} names the job`], answer: { key: field } };
  const mayNameRuns = values.every((value) => TIME.test(value) || RUN_ID.test(value));
  return mayNameRuns ? [byField, ONE_LOCK] : [byField];
};

/** Finds options with which this message shows a job that ran twice. Undefined if none do. */
const suggestionFor = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  shape: MessageShape,
): Promise<RepeatSuggestion | undefined> => {
  const enter = enterOptionFor(shape);
  if (enter === undefined) return undefined;
  // Any period would do here, since we only need the gaps between starts.
  const judgedByEnter = await judgeWithAnswer(files, options, { enter, oncePer: '1d' });
  // A text that also fits other messages would take the steps of one run for several runs.
  const matchesOtherMessages =
    judgedByEnter !== undefined && judgedByEnter.finder.holds > shape.count;
  if (!judgedByEnter || matchesOtherMessages) return undefined;
  const hasPossibleKey = possibleKeyOf(judgedByEnter) !== undefined;
  for (const choice of jobNameChoices(enter, judgedByEnter)) {
    const answer = { enter, ...choice.answer };
    // A choice that adds `--key` divides the starts among jobs differently, so the logs are judged
    // again.
    const judgedByChoice = hasPossibleKey
      ? await judgeWithAnswer(files, options, { ...answer, oncePer: '1d' })
      : judgedByEnter;
    const gapsBetweenStarts = judgedByChoice?.repeats?.tightest?.gaps ?? [];
    // If the gaps look like duplicates of a scheduled run (1 s, 24 h, 1 s), this gives the periods
    // to try.
    const doubling = doublingIn(gapsBetweenStarts, judgedByChoice?.workers.count ?? 1);
    for (const oncePer of doubling?.periods ?? []) {
      const judged = await judgeWithAnswer(files, options, { ...answer, oncePer });
      if (!showsRepeat(judged)) continue;
      const conditions = [
        ...choice.conditions,
        `each job is due once every ${judged.repeats?.period.words}`,
      ];
      return {
        conditions,
        answer: { ...answer, oncePer },
        hasRhythm: doubling?.hasRhythm === true,
      };
    }
  }
  return undefined;
};

/**
 * Suggests commands that show a job running twice. `messages` must be in the order in which the
 * user sees them, since the suggestions refer to their numbers.
 */
export const doubledMessages = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  messages: readonly MessageShape[],
): Promise<Suggestion[]> => {
  // If the hints suggest a lock, a doubled message is normal: the workers that lose the lock log
  // the same tick as the winner.
  const isContested = messages.some((shape) => hintsOf(shape).topic === 'lock');
  if (isContested || files.reduce((sum, { bytes }) => sum + bytes, 0) > MOST_BYTES) return [];
  const candidates = messages.filter((shape) => shape.count > 1 && !isNotDone(hintsOf(shape)));
  const found: RepeatSuggestion[] = [];
  for (const shape of candidates.slice(0, MOST_TRIED)) {
    const suggestion = await suggestionFor(files, options, shape);
    // Without a visible schedule, the words must suggest a job. The example is a whole line, so a
    // word such as `task` counts even in a variable part.
    const mentionsWork = hintsIn(shape.example).topic === 'work';
    // A message about a service, such as `server listening`, is doubled only because every instance
    // logs it.
    const isOneOfFew = messages.length <= FEW_MESSAGES && hintsOf(shape).topic !== 'service';
    if (suggestion && (suggestion.hasRhythm || mentionsWork || isOneOfFew)) {
      found.push({
        ...suggestion,
        conditions: [
          `message ${messages.indexOf(shape) + 1} is logged once in each run of a job`,
          ...suggestion.conditions,
        ],
      });
    }
  }
  return found
    .toSorted((one, other) => Number(other.hasRhythm) - Number(one.hasRhythm))
    .slice(0, MOST_PROPOSED)
    .map(({ conditions, answer }) => ({ conditions, answer }));
};
