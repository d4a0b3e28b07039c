/**
 * Finds a job that ran twice by the timing of its message, in whatever words. It proposes only
 * commands that show a repeat.
 */
import type { LogFile } from '../files/log-files.ts';
import type { JudgedLogs, JudgeLogsOptions } from '../overlaps/judge-logs.ts';
import { possibleKeyOf } from '../verdict/log-verdict.ts';
import { ONE_LOCK, type Suggestion, trial } from './answers.ts';
import { hintsIn, isNotDone } from './hints.ts';
import type { MessageShape } from './message-shapes.ts';
import { doublingIn } from './periods.ts';
import { hintsOf, isWorkerAt, optionOf } from './picked-messages.ts';

/** Each message costs a few readings of the logs. */
const MOST_TRIED = 6;
const MOST_BYTES = 8 << 20;
const MOST_PROPOSED = 2;
/** Among more messages, one that came twice and shows no rhythm may be about anything. */
const FEW_MESSAGES = 3;

const TIME = /\d:\d\d|\d{4}-\d\d-\d\d(?!\w)|^\W*1\d{9}(?:\d{3})?\W*$|\d(?:ms|s)\W*$/;
const RUN_ID = /(?<![\da-z])[\da-f]{8}-[\da-f]{2}/i;

/**
 * The message as `--enter` takes it, with `{key}` for the part that differs most. Undefined if each
 * line is about other work.
 */
const entryOf = (shape: MessageShape): string | undefined => {
  const parts = shape.parts.flatMap((part, at) =>
    typeof part === 'string' || isWorkerAt(shape, at) ? [] : { at, values: [...part] },
  );
  const names = parts.filter(({ values }) => !values.every((value) => TIME.test(value)));
  // Beside the name of a job, an ID that never comes again is that of one run.
  const isRunId = ({ values }: (typeof names)[number], place: number): boolean =>
    place > 0 && values.length === shape.count && values.every((value) => RUN_ID.test(value));
  const [key] = names
    .filter((part, place) => !isRunId(part, place))
    .toSorted((one, other) => other.values.length - one.values.length);
  if (key?.values.length === shape.count) return undefined;
  return optionOf(shape, new Map(key && key.values.length > 1 ? [[key.at, '{key}']] : []));
};

const showsRepeat = (judged: JudgedLogs | undefined): judged is JudgedLogs =>
  judged?.repeats !== undefined &&
  judged.repeats.count > 0 &&
  !judged.disorder &&
  possibleKeyOf(judged) === undefined;

interface Doubled extends Suggestion {
  readonly hasRhythm: boolean;
}

const doubled = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  shape: MessageShape,
): Promise<Doubled | undefined> => {
  const enter = entryOf(shape);
  const first =
    enter === undefined ? undefined : await trial(files, options, { enter, oncePer: '1d' });
  // A text that also fits other messages would take the steps of one run for several runs.
  if (enter === undefined || !first || first.finder.holds > shape.count) return undefined;
  const field = possibleKeyOf(first);
  const names: Suggestion[] = field
    ? [
        { conditions: [`${field.field} names the job`], answer: { key: field.field } },
        ...(field.values.every((value) => TIME.test(value) || RUN_ID.test(value))
          ? [ONE_LOCK]
          : []),
      ]
    : [
        {
          conditions: enter.includes('{key}')
            ? [`{key} (${first.repeats?.tightest?.key}) names the job`]
            : [],
          answer: {},
        },
      ];
  for (const name of names) {
    const answer = { enter, ...name.answer };
    const byDay = field ? await trial(files, options, { ...answer, oncePer: '1d' }) : first;
    const doubling = doublingIn(byDay?.repeats?.tightest?.gaps ?? [], byDay?.workers.count ?? 1);
    for (const oncePer of doubling?.periods ?? []) {
      const judged = await trial(files, options, { ...answer, oncePer });
      if (!showsRepeat(judged)) continue;
      const conditions = [
        ...name.conditions,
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

/** `messages`: as they are listed. */
export const doubledMessages = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  messages: readonly MessageShape[],
): Promise<Suggestion[]> => {
  // Where workers compete for a lock, the losers log the same tick as the winner.
  const isContested = messages.some((shape) => hintsOf(shape).topic === 'lock');
  if (isContested || files.reduce((sum, { bytes }) => sum + bytes, 0) > MOST_BYTES) return [];
  const candidates = messages.filter((shape) => shape.count > 1 && !isNotDone(hintsOf(shape)));
  const found: Doubled[] = [];
  for (const shape of candidates.slice(0, MOST_TRIED)) {
    const one = await doubled(files, options, shape);
    const isWork =
      hintsIn(shape.example).topic === 'work' ||
      (messages.length <= FEW_MESSAGES && hintsOf(shape).topic !== 'service');
    if (one && (one.hasRhythm || isWork)) {
      found.push({
        ...one,
        conditions: [
          `message ${messages.indexOf(shape) + 1} is logged once in each run of a job`,
          ...one.conditions,
        ],
      });
    }
  }
  return found
    .toSorted((one, other) => Number(other.hasRhythm) - Number(one.hasRhythm))
    .slice(0, MOST_PROPOSED)
    .map(({ conditions, answer }) => ({ conditions, answer }));
};
