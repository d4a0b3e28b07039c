/**
 * Takes a second look at logs that have passed. The log of a job queue or scheduler does not say
 * what was promised: no job may have overlapped with itself, and yet one may have run twice in a
 * row, or two of one class at once. So the logs are judged again with other options. If that shows
 * something, the pass becomes an open question, with a command for each possible answer.
 */
import { EVER } from '../../model/period.ts';
import type { LogFile } from '../files/log-files.ts';
import { ADDED } from '../formats/log-record.ts';
import type { JudgedLogs, JudgeLogsOptions } from '../overlaps/judge-logs.ts';
import type { Repeat, RepeatFinder } from '../overlaps/repeat-finder.ts';
import { KNOWN_SOURCES } from '../sources/known-sources.ts';
import { hasEvents, type LogSource } from '../sources/log-source.ts';
import { judgeWithAnswer, ONE_LOCK, type Suggestion } from './answers.ts';
import { combineWithEach, tryPeriods } from './suggest-options.ts';

/**
 * The answer that confirms the present reading: each name in a message, such as an ID, is a job of
 * its own. With an explicit `--key`, the question is not asked again.
 */
const KEEP_JUDGING_BY_ID = { key: ADDED.key };

interface SecondLook {
  /** What the logs leave open. If it is set, it prevents a pass. */
  readonly openQuestion?: string;
  readonly suggestions: readonly Suggestion[];
}

/**
 * Looks for a job that ran again without a failure before it. A queue names a job by its ID, so
 * that is the same work done twice.
 */
const jobRunAgain = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook | undefined> => {
  if (options.key !== undefined || options.oncePer) return undefined;
  const answer = { oncePer: '1d' };
  const [repeat] = (await judgeWithAnswer(files, options, answer))?.repeats?.repeats ?? [];
  // `retaken` also finds a job that ran again on another day, which `--once-per 1d` would not show.
  const job = repeat?.key ?? judged.finder.retaken;
  if (job === undefined) return undefined;
  return {
    openQuestion: `No two runs overlapped, but job ${job} ran again, and no line says that it had failed.`,
    suggestions: [
      ...(repeat ? [{ conditions: ['a job may run again only after a failure'], answer }] : []),
      { conditions: ['this job may run again'], answer: KEEP_JUDGING_BY_ID },
    ],
  };
};

/**
 * Looks for repeats in the lines of a scheduler that was not judged, because another program in the
 * logs was. A worker without the lock may do the scheduled work all the same.
 */
const repeatsOfUnjudgedSchedulers = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook | undefined> => {
  const passedOver = judged.logs[0]?.reading.wording.passedOver ?? [];
  for (const { name: source, kind } of [...(options.sources ?? []), ...KNOWN_SOURCES]) {
    if (kind !== 'schedule' || !passedOver.includes(source)) continue;
    const look = await repeatsOfScheduler(files, options, judged, source);
    if (look) return look;
  }
  return undefined;
};

const repeatsOfScheduler = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
  source: string,
): Promise<SecondLook | undefined> => {
  // `tryPeriods` gives nothing if the user has stated a period, which is then used.
  const triedPeriods = await tryPeriods(files, { ...options, source });
  const repeats = (triedPeriods?.judged ?? (await judgeWithAnswer(files, options, { source })))
    ?.repeats;
  // If a lock was judged, only a repeat by another worker speaks against it. If jobs were judged,
  // the verdict says nothing about the scheduler, so a repeat by the same worker counts too.
  const wasLockJudged = judged.logs[0]?.reading.wording.sources.every(
    ({ kind }) => kind !== 'jobs',
  );
  const repeat = possibleRepeats(repeats).find((found) => !wasLockJudged || isByTwoWorkers(found));
  // With a guessed period, even starts in different periods may be too many.
  const anySecondStartCounts = !wasLockJudged && triedPeriods !== undefined;
  const job = repeat?.key ?? (anySecondStartCounts ? repeats?.tightest?.key : undefined);
  if (job === undefined) return undefined;
  return {
    openQuestion: `Nothing else was found, but ${source} began ${job} more than once, and may have done so too often.`,
    suggestions: combineWithEach(
      { conditions: [`the jobs of ${source} are the question`], answer: { source } },
      triedPeriods?.suggestions ?? [],
    ),
  };
};

/** The certain repeats, and the first pair of starts that is too close to call. */
const possibleRepeats = (finder: RepeatFinder | undefined): Repeat[] => [
  ...(finder?.repeats ?? []),
  ...(finder?.tooCloseToCall ? [finder.tooCloseToCall] : []),
];

const isByTwoWorkers = ({ runs: [first, second] }: Repeat): boolean => first.who !== second.who;

/**
 * Looks for several jobs with the same value in `groupField`, such as their class. A job that was
 * sent twice has two IDs, but so have two different jobs of one class, and only the user can tell.
 */
export const sentTwice = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  groupField: string,
): Promise<SecondLook> => {
  const triedPeriods = await tryPeriods(files, { ...options, key: groupField });
  const repeats = (
    triedPeriods?.judged ?? (await judgeWithAnswer(files, options, { key: groupField }))
  )?.repeats;
  // No group began twice, or each job is due only once ever, so that there is no schedule to ask
  // about.
  if (!repeats?.tightest || repeats.period === EVER) return { suggestions: [] };
  const fitsStatedPeriod = !triedPeriods && repeats.count === 0 && !repeats.tooCloseToCall;
  if (fitsStatedPeriod) return { suggestions: [] };
  return {
    openQuestion: `No ID ran twice, but ${repeats.tightest.key} ran under several IDs. The log does not say whether it may.`,
    suggestions: [
      ...combineWithEach(
        { conditions: [`it is a periodic job`], answer: { key: groupField } },
        triedPeriods?.suggestions ?? [],
      ),
      ...(triedPeriods
        ? [{ conditions: ['each ID is a job of its own'], answer: KEEP_JUDGING_BY_ID }]
        : []),
    ],
  };
};

/**
 * Judges the logs as if all lines were about one lock. The user's `--key` may have picked a name
 * that differs for each hold, and then nothing can overlap. Jobs do have a name each and may run
 * side by side, so their overlap gets a suggestion, but does not prevent the pass.
 */
const asOneLock = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook> => {
  const wasNoNameReused = !judged.finder.wasShared && !judged.repeats?.tightest;
  const asOne =
    options.key && wasNoNameReused
      ? await judgeWithAnswer(files, options, ONE_LOCK.answer)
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
  const mayBeJobs = options.enter !== undefined || options.oncePer !== undefined;
  return {
    ...(!mayBeJobs && { openQuestion }),
    suggestions: [ONE_LOCK],
  };
};

export const secondLook = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  judged: JudgedLogs,
): Promise<SecondLook> => {
  const ofScheduler = await repeatsOfUnjudgedSchedulers(files, options, judged);
  if (ofScheduler) return ofScheduler;
  const source = judged.logs[0]?.reading.wording.sources.find(hasEvents);
  if (!source) return await asOneLock(files, options, judged);
  // An election has no jobs that could run twice.
  if (source.kind === 'leader') return { suggestions: [] };
  // A source that `logsResults`, such as Celery, logs only that a job has succeeded. A second
  // success was looked for already, and overlaps cannot be seen.
  const rerunQuestion =
    source.kind === 'jobs' && !source.logsResults
      ? await jobRunAgain(files, options, judged)
      : undefined;
  if (rerunQuestion) return rerunQuestion;
  if (options.key === undefined && source.group !== undefined) {
    const overlap = source.logsResults
      ? undefined
      : await overlapInGroup(files, options, source.group);
    return overlap ?? (await sentTwice(files, options, source.group));
  }
  return await uncheckedSchedule(files, options, source);
};

/** Looks for different jobs of one group, such as a class, that ran at the same time. */
const overlapInGroup = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  groupField: string,
): Promise<SecondLook | undefined> => {
  const grouped = await judgeWithAnswer(files, options, { key: groupField });
  const [overlap] = [...(grouped?.finder.overlaps ?? []), ...(grouped?.finder.doubts ?? [])];
  if (!overlap) return undefined;
  return {
    openQuestion: `No job ran twice at once, but different jobs of ${overlap.holds[0]?.key} seem to have overlapped. The log does not say whether they may.`,
    suggestions: [
      {
        conditions: [`only one job of a ${groupField} may run at a time`],
        answer: { key: groupField },
      },
      { conditions: ['they may'], answer: KEEP_JUDGING_BY_ID },
    ],
  };
};

/** Suggests `--once-per` if a job began more than once, and the user has given no period. */
const uncheckedSchedule = async (
  files: readonly LogFile[],
  options: JudgeLogsOptions,
  source: LogSource,
): Promise<SecondLook> => {
  const triedPeriods = await tryPeriods(files, options);
  const job = triedPeriods?.judged.repeats?.tightest?.key;
  if (!triedPeriods || job === undefined) return { suggestions: [] };
  const openQuestion = `No two runs overlapped, but ${job} began more than once, and these logs were not compared with its schedule.`;
  const isRepeatedByAnother = possibleRepeats(triedPeriods.judged.repeats).some(isByTwoWorkers);
  // A scheduler never passes without its period. A lock for scheduled jobs, such as ShedLock, does,
  // unless a second worker seems to have repeated a job.
  const isOpen = source.kind === 'schedule' || (source.guardsSchedule && isRepeatedByAnother);
  return { ...(isOpen && { openQuestion }), suggestions: triedPeriods.suggestions };
};
