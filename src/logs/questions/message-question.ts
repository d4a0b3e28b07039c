/**
 * Asks the user which messages of a log mean that a lock was taken or given up, if too few lines
 * were understood for a verdict. It lists the log's messages, guesses from their words which ones
 * begin and end a hold, and tries that guess on the logs. A guess that works is suggested as a
 * command, such as `--enter 'BEGIN job {key}' --exit 'END job {key}'`.
 */
import type { LogFile } from '../files/log-files.ts';
import type { JudgedLogs, JudgeLogsOptions } from '../overlaps/judge-logs.ts';
import { ASKED_CHANGES, namesMessages } from '../reading/asked-options.ts';
import { judgesKnownProgram } from '../reading/entries.ts';
import { judgeWithAnswer, type SuggestedOptions, type Suggestion, withAnswer } from './answers.ts';
import { doubledMessages } from './doubled-messages.ts';
import { hintsIn } from './hints.ts';
import { type MessageShape, surveyMessages } from './message-shapes.ts';
import { UNSTATED_PERIOD } from './periods.ts';
import { byRelevance, optionsFor, type Picks, proposedPicks } from './picked-messages.ts';
import {
  combineWithEach,
  repeatOrSettlingSuggestions,
  settlingSuggestions,
  withoutGuessedPasses,
} from './suggest-options.ts';

export interface Question {
  /**
   * The messages of the logs, those likeliest to be lock events first. Empty if the user is not
   * asked to pick any.
   */
  readonly messages: readonly MessageShape[];
  /** The number of messages that are not listed. Infinite if some lines were not looked at. */
  readonly moreMessages: number;
  /** Our guess at which of the messages begin and end a hold. */
  readonly proposed?: Picks;
  readonly suggestions: readonly Suggestion[];
}

const MESSAGES_LISTED = 15;
/** Larger logs are not read again to try a suggestion. */
const LARGEST_REREAD_BYTES = 32 << 20;

/** The kinds of doubt about an overlap that a line which was not understood could explain. */
const MISSING_LINE_DOUBTS = ['no-exit', 'no-enter', 'twice', 'vague', 'unseen'];

/** Whether reading other messages of the log could decide the verdict. */
export const lacksLines = ({ finder, missed, logs, disorder, repeats }: JudgedLogs): boolean => {
  // If the lines cannot be put in order, more of them do not help.
  if (disorder) return false;
  // A search for jobs that ran twice needs only their starts.
  const hasAllStarts = repeats && finder.holds > 0 && missed.length === 0 && finder.exits === 0;
  if (hasAllStarts) return false;
  return (
    finder.holds === 0 ||
    finder.exits === 0 ||
    missed.length > 0 ||
    logs.some(({ matched }) => matched === 0) ||
    finder.doubts.some(({ kind }) => MISSING_LINE_DOUBTS.includes(kind))
  );
};

const MEANINGS = { enter: 'begins a hold', exit: 'ends it', holds: 'shows that it lasts' };

/**
 * Lists the messages of the logs, and suggests `--enter` and `--exit` for those whose words look
 * like lock events.
 */
const messageQuestion = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Question> => {
  const { shapes, isPartial } = await surveyMessages(
    files,
    judged.logs.map(({ reading }) => reading),
  );
  const messages = byRelevance(shapes).slice(0, MESSAGES_LISTED);
  const listing = {
    messages,
    moreMessages: isPartial ? Number.POSITIVE_INFINITY : shapes.length - messages.length,
  };
  // If the holds come from a known program, such as Sidekiq, its messages need no guessing.
  const isKnownProgram =
    judged.finder.holds > 0 &&
    judged.logs.some(({ reading }) => judgesKnownProgram(reading.wording));
  const proposed = isKnownProgram ? undefined : proposedPicks(messages);
  // Unless a proposed `enter` has words about a lock, the log is taken to be about jobs.
  const messagesSuggestJobs = (proposed?.enter ?? []).every(
    ({ example }) => hintsIn(example).topic !== 'lock',
  );
  const programRunsJobs = judged.logs[0]?.reading.wording.sources.some(
    ({ kind }) => kind === 'schedule' || kind === 'jobs',
  );
  // Those of `enter`, `exit` and `holds` for which a message is proposed that is not yet read that
  // way.
  const newChanges = ASKED_CHANGES.filter((change) =>
    proposed?.[change]?.some((shape) => shape.change !== change),
  );
  if (!proposed || newChanges.length === 0) {
    // There are no new messages to propose. What remains are other options, such as `--key` or
    // `--who`, and for jobs `--once-per`.
    const isAboutJobs = isKnownProgram ? programRunsJobs : messagesSuggestJobs;
    return {
      ...listing,
      suggestions: isAboutJobs
        ? await repeatOrSettlingSuggestions(files, options, judged)
        : settlingSuggestions(judged, options),
    };
  }
  // A new `--enter` is suggested with its `--exit` and `--holds`. Otherwise only the new options
  // are.
  const changes = (newChanges.includes('enter') ? ASKED_CHANGES : newChanges).filter(
    (change) => proposed[change]?.length,
  );
  const conditions = changes.map(
    (change) =>
      `message ${proposed[change]?.map((shape) => messages.indexOf(shape) + 1).join(' or ')} ${MEANINGS[change]}`,
  );
  const suggestions: Suggestion[] = [];
  // There is one set of options for each part of the messages that may name the lock.
  for (const pickedOptions of optionsFor(proposed)) {
    const answer: SuggestedOptions = Object.fromEntries(
      changes.map((change) => [change, pickedOptions[change]]),
    );
    suggestions.push(
      ...(await verifiedSuggestions(files, options, { conditions, answer }, messagesSuggestJobs)),
    );
  }
  return suggestions.length === 0
    ? { ...listing, suggestions: settlingSuggestions(judged, options) }
    : { ...listing, proposed, suggestions };
};

/**
 * Asks which lines are lock events. If the words of the messages suggest no complete command, the
 * timing of a message may.
 */
export const questionAboutLines = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<Question> => {
  const question = await messageQuestion(files, options, judged);
  const suggestions = await withoutGuessedPasses(files, options, question.suggestions);
  // A command is complete unless it has a placeholder for the period, which the user must fill in.
  const hasCompleteCommand = suggestions.some(({ answer }) => answer.oncePer !== UNSTATED_PERIOD);
  const hasUserChosen = options.oncePer !== undefined || namesMessages(options);
  // Timing is the last resort: nothing was understood, and the user has named no period or message.
  if (hasCompleteCommand || judged.finder.holds > 0 || hasUserChosen) {
    return question;
  }
  return {
    ...question,
    suggestions: [...(await doubledMessages(files, options, question.messages)), ...suggestions],
  };
};

/**
 * Tries a proposal on the logs, and adds whatever else it needs to settle the verdict. Empty if it
 * finds no holds.
 */
const verifiedSuggestions = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  proposal: Suggestion,
  messagesSuggestJobs: boolean,
): Promise<Suggestion[]> => {
  if (files.some(({ bytes }) => bytes > LARGEST_REREAD_BYTES)) return [proposal];
  const { conditions, answer } = proposal;
  const judged = await judgeWithAnswer(files, options, answer);
  if (!judged || judged.finder.holds === 0) return [];
  // Some programs print the time only when a job begins, so their exits cannot be put in order. Try
  // again with only `--enter` and its condition, which is the first.
  if (
    judged.disorder?.why === 'untimed-line' &&
    messagesSuggestJobs &&
    answer.enter &&
    answer.exit
  ) {
    return await verifiedSuggestions(
      files,
      options,
      { conditions: conditions.slice(0, 1), answer: { enter: answer.enter } },
      messagesSuggestJobs,
    );
  }
  const followUps = messagesSuggestJobs
    ? await repeatOrSettlingSuggestions(files, withAnswer(options, answer), judged)
    : settlingSuggestions(judged, withAnswer(options, answer));
  const { keys } = judged;
  // If `{key}` splits the lines among several locks, and no `--key` overrides it, the user must
  // confirm that it really is their name.
  const mustConfirmKey =
    String(answer.enter).includes('{key}') &&
    keys.count > 1 &&
    !followUps.some((suggestion) => suggestion.answer.key !== undefined);
  return combineWithEach(
    mustConfirmKey
      ? { conditions: [...conditions, `{key} (${keys.first[0]}) names the lock or job`], answer }
      : proposal,
    followUps,
  );
};
