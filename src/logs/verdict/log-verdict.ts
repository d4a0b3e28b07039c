/**
 * Turns the facts that `judgeLogs` collected from the user's logs into a verdict. It has the same
 * form as the result of a chaos run, so that the same reports can show it.
 *
 * There are two checks. `mutual-exclusion` fails on an overlap, and `once-per` on a repeat.
 */

import { judge } from '../../judge/verdict/judge.ts';
import type { Expectation } from '../../model/expectation.ts';
import { OVERLAP_CLASSES } from '../../model/failures.ts';
import { EVER } from '../../model/period.ts';
import { duration, list, plural } from '../../model/phrases.ts';
import { millisToNanos, nanosToMillis } from '../../model/time.ts';
import type { CheckResult, Finding, Quote, RunResult } from '../../model/verdict.ts';
import { writerOf } from '../files/log-files.ts';
import type { JudgedLogs } from '../overlaps/judge-logs.ts';
import type { LoggedHold, LoggedOverlap } from '../overlaps/overlap-finder.ts';
import { type FieldMap, NO_NAME } from '../reading/field-map.ts';
import type { LogLine } from '../time/chronology.ts';
import { LogWords, WRITE_DATES } from './log-findings.ts';
import { hasOnlyCopies, oneSided } from './one-sided-logs.ts';

export interface LogVerdictOptions {
  readonly judged: JudgedLogs;
  readonly quoteOf: (line: LogLine) => Quote;
  /** Which violations, if any, the user expects. It decides the exit code. */
  readonly expectation: Expectation;
  /** What `secondLook` left open when it judged the logs with other options. It prevents a pass. */
  readonly openQuestion?: string;
  /** The version of redlock-chaos. */
  readonly version: string;
}

export const quotedLines = ({
  finder,
  repeats,
  logs,
  disorder,
  missed,
  redelivery = [],
}: JudgedLogs): LogLine[] => [
  ...redelivery,
  ...missed,
  ...unknownCommands(logs).map(({ line }) => line),
  ...(disorder && 'lines' in disorder ? disorder.lines : []),
  ...logs.flatMap(({ late }, log) => (late ? [lateLine(log, late)] : [])),
  ...finder.overlaps.flatMap(linesOfOverlap),
  ...finder.doubts.flatMap(({ holds }) => holds.flatMap(linesOfHold)),
  ...[...(repeats?.repeats ?? []), repeats?.tooCloseToCall, repeats?.zoneDependent].flatMap(
    (repeat) => repeat?.runs.map(({ enter }) => enter) ?? [],
  ),
];

/**
 * For the output of Redis' MONITOR: the first few commands on a lock's key whose effect is unknown.
 */
const unknownCommands = (
  logs: JudgedLogs['logs'],
): { readonly key: string; readonly line: LogLine }[] =>
  logs.flatMap(({ unknownCommands: all }, log) =>
    [...all].slice(0, 3).map(([key, line]) => ({ key, line: { log, line, at: 0 } })),
  );

/** Only the position of the line is needed to quote it, so its time is left at 0. */
const lateLine = (log: number, { line }: { readonly line: number }): LogLine => ({
  log,
  line,
  at: 0,
});

const linesOfHold = ({ enter, exit }: LoggedHold): LogLine[] =>
  [enter, exit].flatMap((line) => line ?? []);

/** Each `enter`, and what shows that the first holder was still inside then. */
const linesOfOverlap = ({ holds }: LoggedOverlap): LogLine[] => {
  const ends = holds.flatMap(({ exit, seen }) => exit ?? seen ?? []);
  const first = ends.toSorted((one, other) => one.at - other.at || one.line - other.line)[0];
  return [...holds.flatMap(({ enter }) => enter ?? []), ...(first ? [first] : [])];
};

export const logVerdict = ({
  judged,
  quoteOf,
  expectation,
  openQuestion,
  version,
}: LogVerdictOptions): RunResult => {
  const { repeats, logs } = judged;
  const words = new LogWords(judged);
  const makeFinding: MakeFinding = (text, lines, overrides = {}) => ({
    check: 'mutual-exclusion',
    text,
    contenders: [],
    lines:
      logs.length === 1 ? lines.map(({ line }) => line).toSorted((one, other) => one - other) : [],
    ...(lines.length > 0 && { quotes: lines.map(quoteOf) }),
    counts: false,
    ...overrides,
  });
  const doubts = [
    ...doubtsOf(judged, words, makeFinding),
    ...(openQuestion === undefined ? [] : [makeFinding(openQuestion, [])]),
  ];
  // Nothing is certain if the order of the lines or the name of the lock is in doubt.
  const canBeJudged = !judged.disorder && unnamedLockDoubt(judged) === undefined;
  const overlaps = canBeJudged ? overlapFindings(judged, words, makeFinding) : [];
  const exclusion = exclusionCheck(judged, overlaps, doubts);
  const checks = [exclusion];
  if (repeats) {
    checks.push(canBeJudged ? oncePerCheck(judged, words, makeFinding) : ONCE_PER_UNKNOWN);
  }
  const damage = logs.flatMap(({ broken, name }) =>
    broken.slice(0, 10).map((line) => ({
      kind: 'unreadable' as const,
      line,
      text: logs.length === 1 ? 'not JSON' : `not JSON, in ${name}`,
    })),
  );
  const isEmpty = logs.every(({ matched }) => matched === 0);
  // Unreadable lines (`damage`) and logs without any lock event (`unproved`) prevent a pass.
  const judgement = judge(
    { checks, damage, unproved: isEmpty ? [nothingMatched(judged)] : [] },
    expectation,
  );
  const violations = checks.flatMap(({ findings }) =>
    findings.filter(({ counts }) => counts).map(({ text }) => text),
  );
  const { verdict, expected, asExpected, accepted, exitCode } = judgement;
  // The fields that describe a chaos run are left empty.
  return {
    scenario: '',
    lock: '',
    topology: '',
    infra: '',
    seed: '',
    verdict,
    expected,
    asExpected,
    ...(accepted !== undefined && { accepted }),
    exitCode,
    checks,
    outcome:
      violations.length === 0 && verdict === 'holds'
        ? passInWords(judged, words)
        : violations.slice(0, 3),
    ...(violations[0] !== undefined && { inShort: violations[0] }),
    doubts: judgement.doubts,
    phases: [],
    versions: { 'redlock-chaos': version },
    images: {},
    events: logs.reduce((sum, { lines }) => sum + lines, 0),
    folder: '',
  };
};

/**
 * Makes a finding that quotes these lines. It is a violation only if `overrides` sets `counts`, and
 * otherwise a doubt.
 */
type MakeFinding = (
  text: string,
  lines: readonly LogLine[],
  overrides?: Partial<Finding>,
) => Finding;

const overlapFindings = (
  judged: JudgedLogs,
  words: LogWords,
  makeFinding: MakeFinding,
): Finding[] =>
  judged.finder.overlaps
    .filter((overlap) => !isInRepeatedHour(judged, overlap) && !hasUnknownCommand(judged, overlap))
    .map((overlap) => {
      const objection = objectionTo(judged, overlap);
      return makeFinding(words.overlap(overlap), linesOfOverlap(overlap), {
        class: overlap.isOverrun ? 'overrun' : 'split-brain',
        key: overlap.holds[0]?.key ?? '',
        contenders: overlap.holds.map(({ who }) => who),
        from: overlap.from,
        to: overlap.to,
        counts: objection === undefined,
        ...objection,
      });
    });

const exclusionCheck = (
  judged: JudgedLogs,
  overlaps: readonly Finding[],
  doubts: readonly Finding[],
): CheckResult => {
  const { finder } = judged;
  const name = 'mutual-exclusion';
  const values = {
    holds: finder.holds,
    ...Object.fromEntries(OVERLAP_CLASSES.map((overlapClass) => [overlapClass, 0])),
    'split-brain': finder.overlapCount - finder.overrunCount,
    overrun: finder.overrunCount,
    indeterminate: finder.doubts.length,
    longestMillis: finder.longest
      ? Math.round(nanosToMillis(finder.longest.to - finder.longest.from))
      : 0,
  };
  const hasCertainOverlap = overlaps.some(({ counts }) => counts);
  if (hasCertainOverlap) {
    const measured = {
      what: `${finder.mayHaveMoreOverlaps ? 'at least ' : ''}${plural(finder.overlapCount, 'overlap')}`,
      value: lengthOf(finder.longest),
    };
    return { name, verdict: 'fail', measured, values, findings: overlaps };
  }
  const findings = [...overlaps, ...doubts];
  const verdictWithoutFindings = finder.holds > 0 && !hasOnlyStarts(judged) ? 'pass' : 'info';
  const isUncertain = doubts.length > 0 || hasOnlyStarts(judged);
  return {
    name,
    verdict: findings.length > 0 ? 'inconclusive' : verdictWithoutFindings,
    measured: {
      what: 'holds compared',
      value: isUncertain ? 'not certain' : `${finder.holds}, none overlap`,
    },
    values,
    findings,
  };
};

/**
 * A field that may name the lock in logs that were read as if they had only one. That matters
 * because two locks that are taken for one look like an overlap. Undefined if there is no such
 * field, or if nothing was found that it could explain.
 */
export const possibleKeyOf = ({ logs, finder, repeats }: JudgedLogs): FieldMap['possibleKey'] => {
  const hasNoFindings = finder.overlapCount + finder.doubts.length + (repeats?.count ?? 0) === 0;
  // In a log that has only starts, nothing but a repeat counts.
  const hasOnlyUnrepeatedStarts = repeats?.count === 0 && finder.exits === 0;
  if (hasNoFindings || hasOnlyUnrepeatedStarts) return undefined;
  return logs.flatMap(({ reading, matched }) =>
    matched > 0 ? reading.fieldMaps.flatMap(({ possibleKey }) => possibleKey ?? []) : [],
  )[0];
};

const unnamedLockDoubt = (judged: JudgedLogs): string | undefined => {
  const field = possibleKeyOf(judged)?.field;
  return (
    field &&
    `Nothing says which ${judged.repeats ? 'job' : 'lock'} each line is about, and ${field} may name it. Say where the name is with --key.`
  );
};

/**
 * Whether a Redis command with an unknown effect touched the lock of this overlap. `doubtsOf` then
 * reports that command instead.
 */
const hasUnknownCommand = ({ logs }: JudgedLogs, { holds }: LoggedOverlap): boolean =>
  logs.some((log) => log.unknownCommands.has(holds[0]?.key ?? ''));

const HOUR = millisToNanos(3_600_000);
const DAY = 24 * HOUR;
/** Swapping day and month moves a date by at least this much. */
const DAY_MONTH_SWAP = 26 * DAY;
const HALF_YEAR = 183 * DAY;

/**
 * When summer time ends, one hour comes twice. Two holds with the same times may then have been an
 * hour apart. Such an overlap is dropped, and `doubtsOf` reports the hour instead.
 */
const isInRepeatedHour = ({ logs }: JudgedLogs, { from, to }: LoggedOverlap): boolean =>
  logs.some(
    ({ hourTwice }) =>
      hourTwice !== undefined && to - from <= HOUR && Math.abs(from - hourTwice) < 2 * HOUR,
  );

/**
 * A line that was put on the wrong day overlaps with nothing, and so may hide a violation. The sign
 * of it is that logs with incomplete dates seem to cover a long time.
 */
const uncertainDayDoubts = ({ logs, span }: JudgedLogs): string[] => {
  const length = span ? span[1].at - span[0].at : 0;
  if (length >= DAY && logs.some(({ reading }) => reading.epoch === 'daytime')) {
    return [
      `These times have no dates and pass midnight, so it is unknown which lines belong to the same day. ${WRITE_DATES}`,
    ];
  }
  if (length >= HALF_YEAR && logs.some(({ reading }) => reading.epoch === 'yearless')) {
    return [`These dates have no year, and may pass New Year. ${WRITE_DATES}`];
  }
  const ambiguous = logs.find(({ hasAmbiguousDates }) => hasAmbiguousDates);
  return ambiguous && length >= DAY_MONTH_SWAP
    ? [
        `The dates of ${ambiguous.name} do not say whether the day or the month comes first. ${WRITE_DATES}`,
      ]
    : [];
};

/** With `--once-per`, a log without ends still shows how often the work began. */
const hasOnlyStarts = ({ repeats, finder }: JudgedLogs): boolean =>
  repeats !== undefined && finder.exits === 0;

const REDELIVERED =
  'A job was handed out again, and no line says that it had failed. It ran twice unless the first worker dropped it. Add the lines up to the end of both runs.';

/**
 * All that leaves the verdict open. Some problems may have caused all other doubts, and so are
 * reported alone: an uncertain order of the lines, or a missing name of the lock or the worker.
 */
const doubtsOf = (
  judged: JudgedLogs,
  words: LogWords,
  makeFinding: MakeFinding,
): readonly Finding[] => {
  const { disorder, logs, finder } = judged;
  if (disorder) {
    return [makeFinding(words.disorder(disorder), 'lines' in disorder ? disorder.lines : [])];
  }
  const unnamed = unnamedLockDoubt(judged);
  if (unnamed !== undefined) return [makeFinding(unnamed, [])];
  const lateLineDoubts = logs.flatMap(({ late }, log) => {
    if (!late) return [];
    const [line, before] = [late.line, late.predecessor].map((number) =>
      words.where({ log, line: number, at: 0 }),
    );
    const text = `${line?.replace(/^line/, 'Line')} is ${duration(nanosToMillis(late.by))} older than ${before}${late.who === '' ? '' : `, and both come from ${late.who}`}: a line came late, or a clock was set back. If these are several logs in one file, put a line such as "==> node-1 <==" above each.`;
    return makeFinding(text, [lateLine(log, late)]);
  });
  if (lateLineDoubts.length > 0) return lateLineDoubts;
  const repeatedHour = logs.flatMap(({ hourTwice }, log) =>
    hourTwice === undefined ? [] : [{ log, line: 0, at: hourTwice }],
  )[0];
  if (repeatedHour) {
    return [
      makeFinding(
        `Summer time ended on ${judged.calendar.day(repeatedHour)}, and one hour came twice. These times name no zone, so they may mean either. Check the lines before and after that hour separately.`,
        [],
      ),
    ];
  }
  // Doubts about lines that were not read, or may have been misread. These accompany the others.
  const unread = [
    ...uncertainDayDoubts(judged).map((text) => makeFinding(text, [])),
    ...logs.flatMap(({ tooLong }, log) =>
      tooLong === undefined ? [] : makeFinding(words.tooLong({ log, line: tooLong, at: 0 }), []),
    ),
    ...unknownCommands(logs).map(({ key, line }) =>
      makeFinding(words.unknownCommand(line, key), [line]),
    ),
    ...judged.missed.map((line) => makeFinding(words.missed(line), [line])),
  ];
  if (judged.redelivery) return [...unread, makeFinding(REDELIVERED, judged.redelivery)];
  // Logs without exits, or that are copies of one worker's log, could not have shown an overlap.
  // `oneSided` says what they lack, and doubts about single holds would only repeat that.
  const hasOneWorkerThatNeverLeaves =
    finder.exits === 0 && finder.holds > 1 && judged.workers.count === 1;
  if (hasOnlyStarts(judged) || hasOnlyCopies(judged) || hasOneWorkerThatNeverLeaves) {
    return [...unread, ...oneSided(judged).map((text) => makeFinding(text, []))];
  }
  if (finder.holds > 0 && judged.workers.count === 1 && judged.workers.first[0] === '') {
    return [
      makeFinding(
        "These lines do not say which worker it was. Name the field that does, such as --who hostname; or give each worker's log as a file of its own.",
        [],
      ),
    ];
  }
  return [
    ...finder.doubts.map((doubt) =>
      makeFinding(words.doubt(doubt), doubt.holds.flatMap(linesOfHold)),
    ),
    ...unread,
    ...[...unreadLogDoubts(judged), ...oneSided(judged)].map((text) => makeFinding(text, [])),
  ];
};

/**
 * A log without lock events may come from a program that words them in a way that we do not know.
 */
const unreadLogDoubts = ({ logs }: JudgedLogs): string[] => {
  const understood = new Set(
    logs.flatMap(({ name, matched }) => (matched > 0 ? writerOf(name) : [])),
  );
  const names = logs.flatMap(({ name, reading, matched, unread }) => {
    const isEmpty = reading.firstLine === '';
    const userNamedMessages = reading.wording.asked.enter !== undefined;
    // Another file of the same log was understood, and this one has no line about a lock.
    const isQuietPart = understood.has(writerOf(name)) && unread.count === 0;
    return matched > 0 || isEmpty || userNamedMessages || isQuietPart ? [] : name;
  });
  if (understood.size === 0 || names.length === 0) return [];
  return [
    `No line of ${list(names)} was read as a lock event. Leave out the logs of workers that never had the lock, or name the lines that count with --enter and --exit.`,
  ];
};

/**
 * The result of `once-per` if the order of lines or the name of the lock is in doubt. That doubt is
 * reported once, under mutual exclusion.
 */
const ONCE_PER_UNKNOWN: CheckResult = {
  name: 'once-per',
  verdict: 'info',
  measured: { what: 'repeats', value: 'not certain' },
  values: { repeats: 0 },
  findings: [],
};

const oncePerCheck = (
  { repeats }: JudgedLogs,
  words: LogWords,
  makeFinding: MakeFinding,
): CheckResult => {
  const { repeats: all = [], count = 0, tooCloseToCall, zoneDependent, period } = repeats ?? {};
  const findings = all.map((repeat) =>
    makeFinding(
      words.repeat(repeat),
      repeat.runs.map(({ enter }) => enter),
      {
        check: 'once-per',
        key: repeat.key,
        contenders: repeat.runs.map(({ who }) => who),
        counts: true,
      },
    ),
  );
  // Two starts that may or may not be in one period: the logs' time zones disagree, or the starts
  // lie just before and after a boundary.
  const uncertain = zoneDependent ?? tooCloseToCall;
  const doubts = uncertain
    ? [
        makeFinding(
          zoneDependent ? words.zoneDependentRepeat(uncertain) : words.closeRepeat(uncertain),
          uncertain.runs.map(({ enter }) => enter),
          { check: 'once-per' },
        ),
      ]
    : [];
  const verdictWithoutRepeats = uncertain ? 'inconclusive' : 'pass';
  return {
    name: 'once-per',
    verdict: count > 0 ? 'fail' : verdictWithoutRepeats,
    measured: {
      what: period === EVER ? 'once per job' : `once per ${period?.words}`,
      value: count > 0 ? `${plural(count, 'time')} more than once` : 'never more often',
    },
    values: { repeats: count },
    findings: count > 0 ? findings : doubts,
  };
};

const lengthOf = (longest: LoggedOverlap | undefined): string =>
  longest && longest.to > longest.from
    ? `the longest for ${duration(nanosToMillis(longest.to - longest.from))}`
    : 'two holders at once';

/** Why an overlap may not be real. Undefined if it is certain. */
const objectionTo = (
  judged: JudgedLogs,
  overlap: LoggedOverlap,
): { readonly why: string } | undefined => {
  if (hasBrokenLine(judged, linesOfOverlap(overlap))) {
    return { why: 'a line between these cannot be read, and may say otherwise' };
  }
  return overlap.holds.some(({ who }) => who === NO_NAME)
    ? { why: 'one of these lines names no worker, so both may be the same' }
    : undefined;
};

/** A broken line between two others may have been the `exit` that is missing. */
const hasBrokenLine = ({ logs }: JudgedLogs, lines: readonly LogLine[]): boolean =>
  logs.some(({ broken, tooLong }, log) => {
    const numbers = lines.flatMap((one) => (one.log === log ? one.line : []));
    return broken
      .concat(tooLong ?? [])
      .some((line) => line > Math.min(...numbers) && line < Math.max(...numbers));
  });

const nothingMatched = ({ logs }: JudgedLogs): string => {
  const log = logs.find(({ reading }) => reading.firstLine !== '');
  if (!log) return 'There is nothing to read: no line is written yet';
  const advice = log.reading.wording.sources.flatMap((source) => source.advice ?? []);
  const isAsked = log.reading.wording.asked.enter !== undefined;
  return [
    isAsked
      ? 'No line fits --enter.'
      : 'No line says plainly that a lock was acquired or released.',
    ...advice,
  ].join(' ');
};

const assumptionsOf = ({ chronology: { by, clockError }, logs }: JudgedLogs): string[] => {
  if (logs.every(({ reading }) => reading.format !== 'records')) return [];
  if (by === 'line') {
    return [
      'The order of the lines decided, which assumes that all workers appended to this one file.',
    ];
  }
  return clockError > 0
    ? [
        `This assumes that clocks differ by at most ${duration(nanosToMillis(clockError))} (--clock-error).`,
      ]
    : [];
};

/** The sentences of a pass: what was compared, and what the pass does not show. */
const passInWords = (judged: JudgedLogs, words: LogWords): string[] => {
  const { finder, repeats, workers, haveRivals } = judged;
  const [onlyWorker] = workers.count === 1 ? workers.first : [];
  const caveats = [
    ...(repeats?.closest ? [words.closestStarts(repeats.closest)] : []),
    ...(onlyWorker
      ? [`${onlyWorker} is the only worker in these logs. If there are others, add their logs.`]
      : []),
  ];
  if (repeats?.period === EVER) {
    return [`${plural(finder.holds, 'job')} succeeded, and none of them twice.`, ...caveats];
  }
  if (hasOnlyStarts(judged)) {
    return [
      `${plural(finder.holds, 'start')}, and never two in one ${repeats?.period.words}.`,
      ...caveats,
      'Overlaps were not looked for: no line says when the work ended (--exit).',
    ];
  }
  return [
    `${plural(finder.holds, 'hold')}, and never ${forbiddenInWords(judged)}${repeats ? `, nor twice in one ${repeats.period.words}` : ''}.`,
    ...caveats,
    ...(finder.wasShared || haveRivals || onlyWorker ? [] : ['No two workers had the same lock.']),
    ...(words.closest === undefined ? [] : [words.closest]),
    ...assumptionsOf(judged),
    'That is no proof that the lock is safe: these logs show what happened, and not what can happen.',
  ];
};

const forbiddenInWords = ({ finder, permits }: JudgedLogs): string => {
  if (permits > 1) return `more than ${permits} at once`;
  return finder.hasReaders ? 'a writer beside another holder' : 'two at once';
};
