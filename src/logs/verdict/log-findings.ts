/** Writes the sentences with which `check` reports what it found in the user's logs. */

import { EVER } from '../../model/period.ts';
import { duration, list, plural } from '../../model/phrases.ts';
import { type Nanos, nanosToMillis } from '../../model/time.ts';
import type { Disorder, JudgedLogs } from '../overlaps/judge-logs.ts';
import type { Doubt, LoggedHold, LoggedOverlap } from '../overlaps/overlap-finder.ts';
import type { Repeat } from '../overlaps/repeat-finder.ts';
import type { LogLine } from '../time/chronology.ts';
import type { Epoch } from '../time/log-times.ts';
import { LONGEST_MESSAGE } from '../wording/field-values.ts';

/** If times are this coarse (100 ms) or coarser, the length of an overlap is given as a range. */
const COARSE: Nanos = 1e8;
const MILLISECOND: Nanos = 1e6;
const SECOND: Nanos = 1e9;

export class LogWords {
  readonly #judged: JudgedLogs;

  constructor(judged: JudgedLogs) {
    this.#judged = judged;
  }

  overlap({ holds, from, to, isOverrun }: LoggedOverlap): string {
    const names = list(holds.map(({ who }) => who));
    const [earlier] = holds;
    const later = holds[holds.length - 1];
    const inside = `${names} were ${holds.length === 2 ? 'both' : 'all'} in the critical section${ofKey(later?.key)}`;
    const when = later?.enter && this.#hasTimes ? `, from ${this.at(later.enter)}` : '';
    // `this.at` formats the time of a line, so the end of the lease is passed as if it were one.
    const leaseEnd =
      earlier?.leaseEnd !== undefined && later?.enter && (isOverrun || this.#hasTimes)
        ? this.at({ ...later.enter, at: earlier.leaseEnd })
        : undefined;
    const leaseState = isOverrun
      ? `had ended at ${leaseEnd}, and it worked on`
      : `ran until ${leaseEnd}`;
    const lease = leaseEnd === undefined ? '' : ` The lease of ${earlier?.who} ${leaseState}.`;
    return `${inside} ${this.#lengthInWords(to - from, later?.enter)}${when}.${lease}`;
  }

  repeat({ key, runs: [first, second] }: Repeat): string {
    const { calendar, repeats, logs } = this.#judged;
    const day = logs.some(({ reading }) => reading.epoch === 'daytime')
      ? ''
      : ` (${calendar.day(second.enter)})`;
    const who =
      first.who === second.who ? `twice by ${first.who}` : `by ${first.who} and by ${second.who}`;
    const by = first.who === '' ? '' : `: ${who}`;
    if (repeats?.period === EVER) {
      return `${keyInWords(key)} succeeded twice${by} (${this.#whereAll([first.enter, second.enter])}).`;
    }
    return `${keyInWords(key)} was done twice in one ${repeats?.period.words}${day}${by}, at ${this.#time(first.enter)} and ${this.#time(second.enter)}.`;
  }

  /** For a pass: the two starts that came nearest to a repeat. */
  closestStarts({ key, runs: [first, second] }: Repeat): string {
    return `${keyInWords(key)} began at ${this.#time(first.enter)} and at ${this.#time(second.enter)}, the closest two starts. If that is too often, give --once-per a longer period.`;
  }

  /** For two starts just before and after the boundary of a period, such as midnight. */
  closeRepeat({ key, runs: [first, second] }: Repeat): string {
    return `${keyInWords(key)} began twice within ${duration(nanosToMillis(second.enter.at - first.enter.at))}, at ${this.#time(first.enter)} and ${this.#time(second.enter)}. A new ${this.#judged.repeats?.period.words} begins between them, but they are too close to call: unless the first run was late, the job ran twice.`;
  }

  zoneDependentRepeat({ key, runs: [first, second] }: Repeat): string {
    return `${keyInWords(key)} was done twice (${this.#whereAll([first.enter, second.enter])}), and the time zones of these logs disagree on whether that is one ${this.#judged.repeats?.period.words}. Say which counts: --zone Europe/Berlin.`;
  }

  doubt({ kind, holds, count }: Doubt): string {
    const [first, second] = holds;
    const text = first ? asSentence(this.#firstDoubt(kind, first, second)) : '';
    return count === 1 ? text : `${text} The same is true of ${plural(count - 1, 'other hold')}.`;
  }

  /** For a line that may be a lock event, but was not read as one. */
  missed(line: LogLine): string {
    return asSentence(
      `${this.where(line)} may be a lock event, but it is cut off or written differently from the others. Repair it, or name the lines that count with --enter and --exit.`,
    );
  }

  tooLong(line: LogLine): string {
    return asSentence(
      `${this.where(line)} is too long to be read, and may be a lock event. A line may have 16 MiB, and its message ${LONGEST_MESSAGE} characters. Shorten it.`,
    );
  }

  /** For a command in the output of Redis' MONITOR. */
  unknownCommand(line: LogLine, key: string): string {
    return asSentence(
      `${this.where(line)} does something to ${key} whose effect MONITOR does not show, so it is unknown who had that lock.`,
    );
  }

  /**
   * Describes the shortest time between one holder and the next. Undefined if there is none, or the
   * logs have no times.
   */
  get closest(): string | undefined {
    const { finder, chronology } = this.#judged;
    const { closest } = finder;
    if (!closest || !this.#hasTimes) return undefined;
    const [earlier, later] = closest.holds;
    const gap =
      closest.gap < chronology.precisionOf(later.enter as LogLine)
        ? 'at the same time as'
        : `${duration(nanosToMillis(closest.gap))} after`;
    return `The closest call: ${later.who} entered${ofKey(later.key, '')} ${gap} ${earlier.who} had left, at ${this.at(later.enter as LogLine)}.`;
  }

  disorder(disorder: Disorder): string {
    return asSentence(this.#disorder(disorder));
  }

  #disorder(disorder: Disorder): string {
    if (disorder.why === 'untimed-line') {
      const [untimed, timed] = disorder.lines;
      return `${this.where(untimed)} has no time, and ${this.where(timed)} has one. Give every line a time, or none if all workers append to one file.`;
    }
    if (disorder.why === 'backwards') {
      const [older, newer] = disorder.lines;
      return `${this.where(older)} is ${duration(nanosToMillis(disorder.by))} older than ${this.where(newer)}, so this is not one log, and its times do not say what they count from. Write dates.`;
    }
    if (disorder.why === 'untimed-logs') {
      return `${list(disorder.logs)} cannot be put in order: at least one of them has no times. Judge them one by one, or have the workers write to one file.`;
    }
    if (disorder.why === 'pasted') {
      return `These lines seem to be several logs, one after the other, and have no times that can be read. ${WRITE_DATES}`;
    }
    if (disorder.why === 'unresolved-zones') {
      return `Times in ${list(disorder.zones)} cannot be compared with the others: their offset is not certain. If they all come from one time zone, name it, such as --zone America/Chicago. Otherwise write full dates with offsets, such as 2026-12-24 03:14:07 -06:00.`;
    }
    if (disorder.why === 'unread-dates') {
      return `Dates such as ${list(disorder.dates.slice(0, 2))} cannot be read, and the time of day alone does not put the lines in order. ${WRITE_DATES}`;
    }
    return `The times of ${list(disorder.logs)} cannot be compared: ${whyIncomparable(disorder.epochs)}`;
  }

  /** Time of day, with the date if the logs are of several days. */
  at(line: LogLine): string {
    return isOfOneDay(this.#judged)
      ? this.#time(line)
      : `${this.#judged.calendar.day(line)} ${this.#time(line)}`;
  }

  /** `billing.log:7`, or `line 7` if there is one log. */
  where({ log, line }: LogLine): string {
    const { logs } = this.#judged;
    return logs.length === 1 ? `line ${line}` : `${logs[log]?.name}:${line}`;
  }

  /** `lines 1, 2 and 3`, or with the names of their logs. */
  #whereAll(lines: readonly LogLine[]): string {
    const inOrder = lines.toSorted((one, other) => one.log - other.log || one.line - other.line);
    return this.#judged.logs.length === 1
      ? `lines ${list(inOrder.map(({ line }) => String(line)))}`
      : list(inOrder.map((line) => this.where(line)));
  }

  #time(line: LogLine): string {
    const { calendar, chronology } = this.#judged;
    const fractionDigits = chronology.precisionOf(line) >= SECOND ? 0 : 3;
    return calendar.timeOfDay(line, fractionDigits);
  }

  get #hasTimes(): boolean {
    return (
      this.#judged.span !== undefined &&
      this.#judged.logs.some(
        ({ reading }) => reading.epoch !== undefined && reading.epoch !== 'unknown',
      )
    );
  }

  #lengthInWords(length: Nanos, line: LogLine | undefined): string {
    if (length <= 0) return 'at once';
    const precision = line ? this.#judged.chronology.precisionOf(line) : 1;
    return precision < COARSE
      ? `for ${duration(nanosToMillis(length))}`
      : `for ${duration(nanosToMillis(Math.max(MILLISECOND, length - precision)))} to ${duration(nanosToMillis(length + precision))}`;
  }

  /** Describes the first case of a kind of doubt, given the one or two holds that it is about. */
  #firstDoubt(kind: Doubt['kind'], first: LoggedHold, second: LoggedHold | undefined): string {
    const { clockError } = this.#judged.chronology;
    const who = first.who;
    const key = ofKey(first.key, '');
    const [firstEnterPlace, secondEnterPlace, firstExitPlace] = [
      first.enter,
      second?.enter,
      first.exit,
    ].map((line) => (line ? this.where(line) : ''));
    const both = `${who} and ${second?.who} were both inside${key} by ${this.#whereAll([first.enter, second?.enter, first.exit].flatMap((line) => line ?? []))}`;
    switch (kind) {
      case 'close':
        // The overlap is too short to be certain. Name the larger cause: clock error or coarse
        // times.
        return clockError > (second?.enter ? this.#judged.chronology.precisionOf(second.enter) : 0)
          ? `${both}, but for less than clocks may differ (${duration(nanosToMillis(clockError))}): too close to call. If yours differ by less, say so: --clock-error 10ms. A line that is written only after the release looks the same.`
          : `${both}, but their times are too coarse to tell. Log more precise times, or none if all workers append to one file.`;
      case 'coarse':
        return `${who} left${key} (${firstExitPlace}) and ${second?.who} entered it (${secondEnterPlace}) at the same time, and their times are too coarse to tell which came first.`;
      case 'no-exit':
        return `${who} entered${key} (${firstEnterPlace}), and no line says that it had left when ${second?.who} came (${secondEnterPlace}). If it crashed there, its log cannot tell how long it was inside.`;
      case 'twice':
        return `${who} entered${key} (${firstEnterPlace}) and again (${secondEnterPlace}), and had not left. A line is missing; or several threads share that name, and --who can name a field that tells them apart; or the lock can be taken twice.`;
      case 'unnamed':
        return `Some lines name their lock, and ${firstEnterPlace} does not: ${who} may have had ${second?.key} while ${second?.who} had it (${secondEnterPlace}). Say where the name is with --key; or --key '' if there is one lock.`;
      case 'vague':
        return `${firstEnterPlace} may be a lock event in other words: then ${who} had${key} until ${firstExitPlace}, and so did ${second?.who} (${secondEnterPlace}). Name the lines that count with --enter and --exit, such as --enter 'acquired|took' --exit 'released|freed'.`;
      case 'unseen':
        return `${who} seems to have had${key || ' the lock'} (${firstExitPlace}) while ${second?.who} had it (${secondEnterPlace}), and no line says when it had entered. If that line proves a hold, name it with --holds.`;
      case 'no-enter':
        return `${who} left${key} (${firstExitPlace}), and no line says when it had entered. Either that line is missing, or workers also log this message without the lock, as at their start. In that case, list it as exit-if-held under sources in redlock-chaos.yaml.`;
    }
  }
}

export const WRITE_DATES = 'Write times such as 2026-12-24T03:14:07.123Z.';

const whyIncomparable = (epochs: readonly Epoch[]): string => {
  if (epochs.includes('unknown')) {
    return `some are numbers that do not say what they count from. ${WRITE_DATES}`;
  }
  if (epochs.includes('daytime')) return `some have no date. ${WRITE_DATES}`;
  if (epochs.includes('yearless')) return `some have no year. ${WRITE_DATES}`;
  return 'some have a time zone, and some have none. Say which: --zone Europe/Berlin.';
};

/** Capitalises a leading `line 7`. The name of a file or worker keeps its case. */
const asSentence = (text: string): string =>
  text.startsWith('line ') ? `L${text.slice(1)}` : text;

/** Some logs are about one lock without a name. */
const keyInWords = (key: string): string => (key === '' ? 'The work' : key);

/** Such as ` of orders`, with a leading space. Empty for a lock without a name. */
const ofKey = (key: string | undefined, preposition = ' of'): string =>
  key === undefined || key === '' ? '' : `${preposition} ${key}`;

/** Whether times need no date, or have none. */
export const isOfOneDay = ({ logs, span, calendar }: JudgedLogs): boolean =>
  span === undefined ||
  logs.every(({ reading }) => reading.epoch === 'daytime') ||
  calendar.day(span[0]) === calendar.day(span[1]);
