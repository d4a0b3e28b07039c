/** Judges logs, and works out what to ask if they leave the verdict open. */

import type { Expectation } from '../../model/expectation.ts';
import { EVER } from '../../model/period.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { LogFile } from '../files/log-files.ts';
import { quoteLines } from '../files/quote-lines.ts';
import { ADDED } from '../formats/log-record.ts';
import { type JudgedLogs, type JudgeLogsOptions, judgeLogs } from '../overlaps/judge-logs.ts';
import type { LoggedHold } from '../overlaps/overlap-finder.ts';
import { ASKED_CHANGES, namesMessages } from '../reading/asked-roles.ts';
import { KNOWN_SOURCES } from '../sources/known-sources.ts';
import { hasEvents } from '../sources/log-source.ts';
import { logVerdict, possibleKeyOf, quotedLines } from '../verdict/log-verdict.ts';
import { hasOnlyCopies } from '../verdict/one-sided-logs.ts';
import {
  isNew,
  ONE_LOCK,
  type SuggestedOptions,
  type Suggestion,
  trial,
  withAnswer,
} from './answers.ts';
import { doubledMessages } from './doubled-messages.ts';
import { hintsIn } from './hints.ts';
import { type MessageShape, surveyMessages } from './message-shapes.ts';
import { likelyPeriod, periodCondition, UNSTATED_PERIOD } from './periods.ts';
import { byRelevance, optionsFor, type Picks, proposedPicks } from './picked-messages.ts';

export interface ExamineOptions extends JudgeLogsOptions {
  readonly expectation: Expectation;
  /** The version of redlock-chaos. */
  readonly version: string;
}

export interface Question {
  /** The likeliest first. Empty if the question is not which lines count. */
  readonly messages: readonly MessageShape[];
  /** Messages that are not listed. Infinite if some lines were not looked at. */
  readonly moreMessages: number;
  readonly proposed?: Picks;
  readonly suggestions: readonly Suggestion[];
}

export interface Examined {
  readonly judged: JudgedLogs;
  readonly result: RunResult;
  readonly question: Question;
}

const LISTED = 15;
/** Larger logs are not read again to try a suggestion. */
const WORTH_A_TRIAL = 32 << 20;

/**
 * Asks whether work was done twice. A period is proposed only if it shows a repeat. `judged`: by
 * the likeliest period.
 */
const oncePer = async (files: readonly LogFile[], options: JudgeLogsOptions) => {
  const byMinute = options.oncePer ? undefined : await trial(files, options, { oncePer: '1m' });
  if (!byMinute?.repeats || byMinute.repeats.period === EVER) return undefined;
  const period = likelyPeriod(byMinute.repeats);
  const judged =
    (period === '1m' ? undefined : await trial(files, options, { oncePer: period })) ?? byMinute;
  const proposed: Suggestion[] = judged.repeats?.count
    ? [
        {
          conditions: [`each job is due once every ${judged.repeats.period.words}`],
          answer: { oncePer: period },
        },
      ]
    : [];
  const unstated: Suggestion = {
    conditions: [periodCondition(byMinute.repeats)],
    answer: { oncePer: UNSTATED_PERIOD },
  };
  // Unless a job began again, no period can show a repeat.
  return {
    judged,
    matters: byMinute.repeats.tightest !== undefined,
    suggestions: [...proposed, unstated],
  };
};

const TOKEN = /^[\da-f-]{16,}$/i;

const OWN_RUNS: Suggestion = {
  conditions: ['each entry is by another worker or thread, and none takes the lock twice'],
  answer: { who: '' },
};

const OWN_LOGS: Suggestion = {
  conditions: ['each log comes from a different worker'],
  answer: { who: ADDED.file },
};

/** `answer`: it keeps these names apart. */
const oneOrSeveral = (names: readonly string[], answer: SuggestedOptions): Suggestion[] => {
  const several = {
    conditions: [`${names.slice(0, 2).join(' and ')} are different locks or jobs`],
    answer,
  };
  return names.every((name) => TOKEN.test(name)) ? [ONE_LOCK, several] : [several, ONE_LOCK];
};

/**
 * A release that is logged after the lock was freed looks like an overlap at the very end of a
 * hold.
 */
const mayBeHandover = ([earlier, later]: readonly LoggedHold[]): boolean => {
  const [from = 0, to = 0, next = 0] = [earlier?.enter?.at, earlier?.exit?.at, later?.enter?.at];
  return to - next < (to - from) / 2;
};

/** Answers to the doubts that one option settles. */
const settings = (judged: JudgedLogs, options: JudgeLogsOptions): Suggestion[] => {
  const { finder, workers, keys, logs, disorder, repeats } = judged;
  if (disorder) return [];
  const key = possibleKeyOf(judged);
  if (key) return oneOrSeveral(key.values, { key: key.field });
  if (hasOnlyCopies(judged) && options.who === undefined) return [OWN_LOGS];
  const isTwice = finder.doubts.some(({ kind }) => kind === 'twice');
  // A lock may be reentrant, and a job is not.
  const isJob = logs.some(
    ({ reading: { wording } }) =>
      wording.asked.enter ?? wording.sources.some(({ kind }) => kind === 'jobs'),
  );
  const isUnnamed = workers.count === 1 ? workers.first[0] === '' || isTwice : isTwice && isJob;
  if (isUnnamed && finder.holds > 1 && finder.exits > 0 && options.who === undefined) {
    return [OWN_RUNS];
  }
  const [field] = logs.flatMap(({ reading }) =>
    reading.wording.plainLocks ? [] : reading.roles.flatMap((roles) => roles.key ?? []),
  );
  const isUnshared =
    !finder.wasShared &&
    !repeats?.tightest &&
    workers.count > 1 &&
    keys.count > 1 &&
    options.key === undefined;
  if (isUnshared && field !== undefined) {
    return oneOrSeveral(keys.first, field === ADDED.asked.key ? {} : { key: field });
  }
  const isClose = finder.doubts.some(
    ({ kind, holds }) => kind === 'close' && !mayBeHandover(holds),
  );
  const isFine = logs.every(({ reading }) => reading.precision < judged.chronology.clockError);
  return isClose && isFine
    ? [{ conditions: ['all times come from one machine'], answer: { clockError: '0ms' } }]
    : [];
};

const combined = (first: Suggestion, next: readonly Suggestion[]): Suggestion[] =>
  next.length === 0
    ? [first]
    : next.map(({ conditions, answer }) => ({
        conditions: [...first.conditions, ...conditions],
        answer: { ...first.answer, ...answer },
      }));

/** A log of jobs may show work that was done twice, even if it has no ends or no overlap. */
const repeatsOrSettings = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Suggestion[]> => {
  const { holds, exits, overlapCount } = judged.finder;
  const others = settings(judged, options);
  const asked = holds > 0 && overlapCount === 0 ? await oncePer(files, options) : undefined;
  if (!asked || (exits > 0 && (!asked.matters || possibleKeyOf(judged) !== undefined))) {
    return others;
  }
  const keys = possibleKeyOf(asked.judged) === undefined ? [] : settings(asked.judged, options);
  const repeats = asked.suggestions.flatMap((suggestion) => combined(suggestion, keys));
  if (exits === 0) return repeats;
  // A command that passes must not stand before one that finds the repeat.
  const overlaps =
    others[0] && (await trial(files, options, others[0].answer))?.finder.overlapCount;
  return overlaps ? [...others, ...repeats] : [...repeats, ...combined(ONLY_OVERLAPS, others)];
};

const ONLY_OVERLAPS: Suggestion = { conditions: ['only runs at the same time matter'], answer: {} };

/** Whether reading other messages of the log could decide the verdict. */
const lacksLines = ({ finder, missed, logs, disorder, repeats }: JudgedLogs): boolean =>
  !disorder &&
  !(repeats && finder.holds > 0 && missed.length === 0 && finder.exits === 0) &&
  (finder.holds === 0 ||
    finder.exits === 0 ||
    missed.length > 0 ||
    logs.some(({ matched }) => matched === 0) ||
    finder.doubts.some(({ kind }) =>
      ['no-exit', 'no-enter', 'twice', 'vague', 'unseen'].includes(kind),
    ));

const MEANINGS = { enter: 'begins a hold', exit: 'ends it', holds: 'shows that it lasts' };

const messageQuestion = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Question> => {
  const { shapes, isPartial } = await surveyMessages(
    files,
    judged.logs.map(({ reading }) => reading),
  );
  const messages = byRelevance(shapes).slice(0, LISTED);
  const list = {
    messages,
    moreMessages: isPartial ? Number.POSITIVE_INFINITY : shapes.length - messages.length,
  };
  const isKnown =
    judged.finder.holds > 0 && judged.logs.some(({ reading }) => reading.wording.plainLocks);
  const proposed = isKnown ? undefined : proposedPicks(messages);
  const isWork = (proposed?.enter ?? []).every(({ example }) => hintsIn(example).topic !== 'lock');
  const isSchedule = judged.logs[0]?.reading.wording.sources.some(
    ({ kind }) => kind === 'schedule' || kind === 'jobs',
  );
  const news = ASKED_CHANGES.filter((change) =>
    proposed?.[change]?.some((shape) => shape.change !== change),
  );
  if (!proposed || news.length === 0) {
    return {
      ...list,
      suggestions: (isKnown ? isSchedule : isWork)
        ? await repeatsOrSettings(files, options, judged)
        : settings(judged, options),
    };
  }
  const changes = (news.includes('enter') ? ASKED_CHANGES : news).filter(
    (change) => proposed[change]?.length,
  );
  const conditions = changes.map(
    (change) =>
      `message ${proposed[change]?.map((shape) => messages.indexOf(shape) + 1).join(' or ')} ${MEANINGS[change]}`,
  );
  const suggestions: Suggestion[] = [];
  for (const all of optionsFor(proposed)) {
    const answer: SuggestedOptions = Object.fromEntries(
      changes.map((change) => [change, all[change]]),
    );
    suggestions.push(...(await tried(files, options, { conditions, answer }, isWork)));
  }
  return suggestions.length === 0
    ? { ...list, suggestions: settings(judged, options) }
    : { ...list, proposed, suggestions };
};

/** Where the words suggest no complete command, the timing of a message may. */
const withDoubled = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Question> => {
  const question = await messageQuestion(files, options, judged);
  const suggestions = await withoutGuessedPasses(files, options, question.suggestions);
  const isComplete = suggestions.some(({ answer }) => answer.oncePer !== UNSTATED_PERIOD);
  if (isComplete || judged.finder.holds > 0 || options.oncePer || namesMessages(options)) {
    return question;
  }
  return {
    ...question,
    suggestions: [...(await doubledMessages(files, options, question.messages)), ...suggestions],
  };
};

/** A proposal with whatever else it needs to settle the verdict. Empty if it does not work. */
const tried = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  proposal: Suggestion,
  isWork: boolean,
): Promise<Suggestion[]> => {
  if (files.some(({ bytes }) => bytes > WORTH_A_TRIAL)) return [proposal];
  const { conditions, answer } = proposal;
  const judged = await trial(files, options, answer);
  if (!judged || judged.finder.holds === 0) return [];
  // Some programs print the time only when a job begins.
  if (judged.disorder?.why === 'untimed-line' && isWork && answer.enter && answer.exit) {
    return await tried(
      files,
      options,
      { conditions: conditions.slice(0, 1), answer: { enter: answer.enter } },
      isWork,
    );
  }
  const next = isWork
    ? await repeatsOrSettings(files, withAnswer(options, answer), judged)
    : settings(judged, withAnswer(options, answer));
  const { keys } = judged;
  const hasSlot =
    String(answer.enter).includes('{key}') &&
    keys.count > 1 &&
    !next.some((one) => one.answer.key !== undefined);
  return combined(
    hasSlot
      ? { conditions: [...conditions, `{key} (${keys.first[0]}) names the lock or job`], answer }
      : proposal,
    next,
  );
};

interface SecondLook {
  /** Set if it prevents a pass. */
  readonly openQuestion?: string;
  readonly suggestions: readonly Suggestion[];
}

/**
 * A queue names a job by its ID, so a second run without a failure before it is the same work
 * again.
 */
const jobRunAgain = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook | undefined> => {
  if (options.key !== undefined || options.oncePer) return undefined;
  const answer = { oncePer: '1d' };
  const [repeat] = (await trial(files, options, answer))?.repeats?.repeats ?? [];
  const job = repeat?.key ?? judged.finder.retaken;
  if (job === undefined) return undefined;
  return {
    openQuestion: `No two runs overlapped, but job ${job} ran again, and no line says that it had failed.`,
    suggestions: [
      ...(repeat ? [{ conditions: ['a job may run again only after a failure'], answer }] : []),
      { conditions: ['this job may run again'], answer: { key: ADDED.key } },
    ],
  };
};

/** A worker without the lock may do the scheduled work all the same. */
const guardedRepeats = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook | undefined> => {
  const passedOver = judged.logs[0]?.reading.wording.passedOver ?? [];
  for (const { name: source, kind } of [...(options.sources ?? []), ...KNOWN_SOURCES]) {
    if (kind !== 'schedule' || !passedOver.includes(source)) continue;
    const asked = await oncePer(files, { ...options, source });
    const repeats = (asked?.judged ?? (await trial(files, options, { source })))?.repeats;
    // Without a lock, nothing in the verdict speaks for the scheduler.
    const isGuarded = judged.logs[0]?.reading.wording.sources.every((one) => one.kind !== 'jobs');
    const all = [...(repeats?.repeats ?? []), ...(repeats?.close ? [repeats.close] : [])];
    const repeat = all.find(({ turns: [one, other] }) => !isGuarded || one.who !== other.who);
    const job = repeat?.key ?? (isGuarded || !asked ? undefined : repeats?.tightest?.key);
    if (job !== undefined) {
      return {
        openQuestion: `Nothing else was found, but ${source} began ${job} more than once, and may have done so too often.`,
        suggestions: combined(
          { conditions: [`the jobs of ${source} are the question`], answer: { source } },
          asked?.suggestions ?? [],
        ),
      };
    }
  }
  return undefined;
};

/** A job that was sent twice has two IDs, and so have two jobs of one class. */
const sentTwice = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  group: string,
): Promise<SecondLook> => {
  const asked = await oncePer(files, { ...options, key: group });
  const repeats = (asked?.judged ?? (await trial(files, options, { key: group })))?.repeats;
  if (
    !repeats?.tightest ||
    repeats.period === EVER ||
    (!asked && repeats.count === 0 && !repeats.close)
  ) {
    return { suggestions: [] };
  }
  return {
    openQuestion: `No ID ran twice, but ${repeats.tightest.key} ran under several IDs. The log does not say whether it may.`,
    suggestions: [
      ...combined(
        { conditions: [`it is a periodic job`], answer: { key: group } },
        asked?.suggestions ?? [],
      ),
      ...(asked
        ? [{ conditions: ['each ID is a job of its own'], answer: { key: ADDED.key } }]
        : []),
    ],
  };
};

/**
 * Where no two workers had the same lock, a pass would rest on `--key` alone. Jobs may each have a
 * name of their own.
 */
const asOneLock = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook> => {
  const asOne =
    options.key && !judged.finder.wasShared && !judged.repeats?.tightest
      ? await trial(files, options, ONE_LOCK.answer)
      : undefined;
  if (asOne?.repeats?.count) {
    return {
      openQuestion: 'With this --key, no job began more than once, so the period was never tested.',
      suggestions: [ONE_LOCK],
    };
  }
  if (!asOne?.finder.overlapCount) return { suggestions: [] };
  const openQuestion =
    'With this --key, no two workers had the same lock. So the logs show no violation, and do not show that the lock keeps workers apart.';
  return {
    ...(options.enter === undefined && !options.oncePer && { openQuestion }),
    suggestions: [ONE_LOCK],
  };
};

/**
 * The log of a queue or scheduler does not say what was promised. A pass must not hide the other
 * readings.
 */
const secondLook = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook> => {
  const guarded = await guardedRepeats(files, options, judged);
  if (guarded) return guarded;
  const source = judged.logs[0]?.reading.wording.sources.find(hasEvents);
  if (!source) return await asOneLock(files, options, judged);
  if (source.kind === 'leader') return { suggestions: [] };
  const again =
    source.kind === 'jobs' && !source.logsResults
      ? await jobRunAgain(files, options, judged)
      : undefined;
  if (again) return again;
  const group = options.key === undefined ? source.group : undefined;
  const grouped =
    group !== undefined && !source.logsResults
      ? await trial(files, options, { key: group })
      : undefined;
  const [overlap] = [...(grouped?.finder.overlaps ?? []), ...(grouped?.finder.doubts ?? [])];
  if (group !== undefined && overlap) {
    return {
      openQuestion: `No job ran twice at once, but different jobs of ${overlap.holds[0]?.key} seem to have overlapped. The log does not say whether they may.`,
      suggestions: [
        { conditions: [`only one job of a ${group} may run at a time`], answer: { key: group } },
        { conditions: ['they may'], answer: { key: ADDED.key } },
      ],
    };
  }
  if (group !== undefined) return await sentTwice(files, options, group);
  const asked = await oncePer(files, options);
  const job = asked?.judged.repeats?.tightest?.key;
  if (!asked || job === undefined) return { suggestions: [] };
  const openQuestion = `No two runs overlapped, but ${job} began more than once, and these logs were not compared with its schedule.`;
  const { repeats = [], close } = asked.judged.repeats ?? {};
  const isHandedOn = [...repeats, ...(close ? [close] : [])].some(
    ({ turns: [one, other] }) => one.who !== other.who,
  );
  const isOpen = source.kind === 'schedule' || (source.guardsSchedule && isHandedOn);
  return { ...(isOpen && { openQuestion }), suggestions: asked.suggestions };
};

const examine = async (files: readonly LogFile[], options: ExamineOptions): Promise<Examined> => {
  const judged = await judgeLogs(files, options);
  const verdictOptions = {
    ...options,
    judged,
    quoteOf: await quoteLines(files, quotedLines(judged)),
  };
  const result = logVerdict(verdictOptions);
  const asking = (suggestions: readonly Suggestion[]): Question => ({
    messages: [],
    moreMessages: 0,
    suggestions,
  });
  if (result.verdict === 'holds') {
    const { openQuestion, suggestions } = await secondLook(files, options, judged);
    return {
      judged,
      result: openQuestion ? logVerdict({ ...verdictOptions, openQuestion }) : result,
      question: asking(suggestions),
    };
  }
  if (result.verdict !== 'inconclusive') return { judged, result, question: asking([]) };
  const group = judged.logs[0]?.reading.wording.sources.find(
    ({ logsResults }) => logsResults,
  )?.group;
  if (group !== undefined && options.key === undefined) {
    const { suggestions } = judged.redelivery
      ? { suggestions: [] }
      : await sentTwice(files, options, group);
    return {
      judged,
      result,
      question: asking(suggestions.filter(({ answer }) => answer.key === group)),
    };
  }
  const isSchedule = judged.logs[0]?.reading.wording.sources.some(
    ({ kind }) => kind === 'schedule',
  );
  const simple = judged.finder.exits > 0 || judged.repeats ? settings(judged, options) : [];
  const asked = isSchedule ? await oncePer(files, options) : undefined;
  const repeats = asked && (asked.matters || simple.length === 0) ? asked.suggestions : [];
  if (repeats.length + simple.length > 0) {
    return { judged, result, question: asking([...repeats, ...simple]) };
  }
  return {
    judged,
    result,
    question: lacksLines(judged) ? await withDoubled(files, options, judged) : asking([]),
  };
};

/**
 * Another option of the same command may hide the repeat for which a period was proposed. The user
 * must then state the period.
 */
const withoutGuessedPasses = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  all: readonly Suggestion[],
): Promise<Suggestion[]> => {
  const suggestions = new Set<Suggestion>();
  for (const suggestion of all) {
    const { answer } = suggestion;
    const isGuess =
      answer.oncePer !== undefined &&
      answer.oncePer !== UNSTATED_PERIOD &&
      Object.keys(answer).length > 1;
    const isIdle = isGuess && !(await trial(files, options, answer))?.repeats?.count;
    const unstated = JSON.stringify({ ...answer, oncePer: UNSTATED_PERIOD });
    const shown = isIdle
      ? all.find((other) => JSON.stringify(other.answer) === unstated)
      : suggestion;
    if (shown) suggestions.add(shown);
  }
  return [...suggestions];
};

/** @throws UsageError if an option does not fit */
export const examineLogs = async (
  files: readonly LogFile[],
  options: ExamineOptions,
): Promise<Examined> => {
  const { question, ...examined } = await examine(files, options);
  const suggestions = await withoutGuessedPasses(files, options, question.suggestions);
  return {
    ...examined,
    question: {
      ...question,
      suggestions: suggestions.filter(({ answer }) => isNew(answer, options)),
    },
  };
};
