/**
 * Shows the progress of a command on standard error. Standard output is only for reports. There are
 * three modes:
 * - A terminal gets a line for each run in progress, which is redrawn in place. A command may draw
 *   a display of its own there instead, as `test` does.
 * - A log, as in CI, gets a line for each finished run, and after a silence a line that says what
 *   is being waited for.
 * - A brief log gets only the line of the whole command, now and then.
 */

import ora, { type Ora } from 'ora';
import { isLongWait } from '../../model/long-wait.ts';
import { duration, plural, span } from '../../model/phrases.ts';
import type { RunProgress } from '../../model/run-progress.ts';
import { type Clock, type Millis, type Nanos, nanosToMillis } from '../../model/time.ts';
import { cutTo } from '../text/columns.ts';
import { escapeText } from '../text/escape.ts';

const REFRESH: Millis = 100;
/** The lines to draw at most on a terminal that does not report its height. */
const DEFAULT_HEIGHT = 23;
/** A step that lasts this long is shown with its age, and named in a log. */
const LONG_WAIT: Millis = 5_000;
/** A log is never silent for longer. */
const LONGEST_SILENCE: Millis = 20_000;
/** A brief log gets a line after this silence, because some CI servers end a silent job. */
const BRIEF_SILENCE: Millis = 30_000;

/** The room for a command's own display, in columns and lines. */
interface Room {
  readonly width: number;
  readonly height: number;
}

/** Returns lines that fit the room, and are escaped. `steps` say what single runs are doing. */
type Draw = (room: Room, steps: readonly string[]) => string[];

export interface ProgressOptions {
  /** Default: standard error. */
  readonly stream?: NodeJS.WriteStream;
  /** Whether lines can be redrawn. Default: only on a terminal, and not in CI. */
  readonly live?: boolean;
  /**
   * Whether a log gets a line for every step. Default: only with `REDLOCK_CHAOS_PROGRESS=steps`.
   */
  readonly logsSteps?: boolean;
  /**
   * Leaves out details, and gives a log only the line of the whole command. `logsSteps` overrules
   * it.
   */
  readonly isBrief?: boolean;
}

/**
 * A terminal without a size (`docker -t`, `script`) reports 0 columns. The spinner library, ora,
 * would then try to clear infinitely many lines, and hang.
 */
const hasSize = ({ columns }: NodeJS.WriteStream): boolean => columns > 0;

const canDrawOver = (stream: NodeJS.WriteStream): boolean =>
  stream.isTTY === true && hasSize(stream) && !process.env['CI'] && process.env['TERM'] !== 'dumb';

/** Something in progress that has its own line: a run, a preflight, or a search for bugs. */
interface Activity {
  readonly title: string;
  step: string;
  /** When the step began. */
  since: Nanos;
  /** Whether the log has named this step as a long wait. */
  isLogged: boolean;
  grants: number;
  lastFault?: { readonly words: string; readonly at: Nanos };
}

export class Progress implements Disposable {
  readonly clock: Clock;
  readonly #stream: NodeJS.WriteStream;
  readonly #live: boolean;
  readonly #logsSteps: boolean;
  readonly #isBrief: boolean;
  #spinner: Ora | undefined;
  #timer: NodeJS.Timeout | undefined;
  readonly #activities = new Set<Activity>();
  /** The progress of the whole command, if it is shown. */
  #overall: { readonly inWords: () => string; readonly draw: Draw | undefined } | undefined;
  /** The second of the command in which the lines on the screen were drawn. */
  #secondDrawn: number | undefined;
  #lastOutput: Nanos;
  #isSuspended = false;
  readonly #printed = new Set<string>();

  constructor(clock: Clock, options: ProgressOptions = {}) {
    const {
      stream = process.stderr,
      live = canDrawOver(stream),
      logsSteps = process.env['REDLOCK_CHAOS_PROGRESS'] === 'steps',
    } = options;
    this.clock = clock;
    this.#stream = stream;
    this.#live = live;
    this.#logsSteps = logsSteps;
    this.#isBrief = options.isBrief === true && !logsSteps;
    this.#lastOutput = clock.now();
  }

  /**
   * Returns the handle through which one run reports its steps, faults and grants. Each run has its
   * own line.
   */
  ofRun(title = ''): RunProgress {
    const activity: Activity = {
      title,
      step: '',
      since: this.clock.now(),
      isLogged: false,
      grants: 0,
    };
    let isOver = false;
    return {
      happened: (words) => {
        activity.lastFault = { words, at: this.clock.now() };
      },
      // `step` says in words what the run does now, and `name` is the scenario's name for that
      // step.
      doing: (step, name) => {
        // Two steps of a scenario may have the same words, so a named step is always new.
        if (isOver || (step === activity.step && name === undefined)) return;
        Object.assign(activity, { step, since: this.clock.now(), isLogged: false });
        this.#activities.add(activity);
        if (this.#logsSteps) {
          this.log(`${this.#inWords(activity)}${name === undefined ? '' : ` (step ${name})`}`);
        }
        this.#update();
      },
      granted: () => {
        activity.grants += 1;
      },
      say: (words) => this.say(words),
      [Symbol.dispose]: () => {
        isOver = true;
        this.#activities.delete(activity);
        this.#update();
      },
    };
  }

  /**
   * Shows the progress of the whole command above the lines of its runs, such as
   * `7 of 21 runs, about 40 s left`. On a terminal, `draw` replaces all of these lines, and is
   * called once a second.
   */
  showOverall(inWords: () => string, draw?: Draw): Disposable {
    this.#overall = { inWords, draw };
    this.#secondDrawn = undefined;
    this.#update();
    return {
      [Symbol.dispose]: () => {
        this.#overall = undefined;
        this.#update();
      },
    };
  }

  /** The line of a setup or a start that has been going on for a while, if there is one. */
  get longWait(): string | undefined {
    const activity = [...this.#activities].find(({ step }) => isLongWait(step));
    return activity && this.#inWords(activity);
  }

  /** Prints a permanent line. If several runs report the same line, it is printed once. */
  say(line: string): void {
    if (this.#printed.has(line)) return;
    this.#printed.add(line);
    this.aside(() => this.#stream.write(`${escapeText(line)}\n`));
  }

  /** As `say`, unless the progress is brief. */
  detail(line: string): void {
    if (!this.#isBrief) this.say(line);
  }

  /** Prints a line of progress where lines cannot be redrawn. */
  log(line: string): void {
    if (!this.#live && !this.#isBrief) {
      this.aside(() => this.#stream.write(`${escapeText(line)}\n`));
    }
  }

  /**
   * Clears the progress lines, lets `write` print something permanent, and redraws them below it.
   */
  aside(write: () => void): void {
    this.#spinner?.clear();
    this.#secondDrawn = undefined;
    write();
    this.#lastOutput = this.clock.now();
    if (this.#live) this.#update();
  }

  /** Shows no progress while the user answers a question. */
  async suspendedFor<T>(question: () => Promise<T>): Promise<T> {
    this.#isSuspended = true;
    this.#spinner?.clear();
    try {
      return await question();
    } finally {
      this.#isSuspended = false;
    }
  }

  [Symbol.dispose](): void {
    this.#activities.clear();
    this.#overall = undefined;
    this.#update();
  }

  #elapsedSince(moment: Nanos): Millis {
    return nanosToMillis(this.clock.now() - moment);
  }

  /** The step comes first, because a narrow terminal cuts off the end. */
  #inWords({ title, step, since, grants, lastFault }: Activity): string {
    const age = this.#elapsedSince(since);
    const facts = [
      age < LONG_WAIT ? step : `${step}, ${duration(age)} so far`,
      ...(grants > 0 ? [plural(grants, 'grant')] : []),
      ...(lastFault ? [`${lastFault.words} ${span(lastFault.at, this.clock.now())} ago`] : []),
    ];
    return `${title === '' ? '' : `${title}: `}${facts.join(', ')}`;
  }

  /**
   * Runs on a timer of our own: ora's would keep the process alive, and its start() takes over the
   * cursor, signals and writes to both standard streams.
   */
  #update(): void {
    if (this.#activities.size === 0 && !this.#overall) {
      clearInterval(this.#timer);
      this.#timer = undefined;
      this.#spinner?.stop();
      this.#spinner = undefined;
      return;
    }
    this.#timer ??= setInterval(() => this.#update(), REFRESH).unref();
    if (this.#isSuspended) return;
    if (this.#live) this.#draw();
    else if (this.#isBrief) this.#logBriefly();
    else this.#breakSilence();
  }

  #logBriefly(): void {
    if (this.#elapsedSince(this.#lastOutput) < BRIEF_SILENCE) return;
    const lines = [this.#overall?.inWords() ?? [], this.longWait ?? []].flat();
    this.aside(() => {
      for (const line of lines) this.#stream.write(`${escapeText(line)}\n`);
    });
  }

  #draw(): void {
    if (!hasSize(this.#stream)) return;
    const draw = this.#overall?.draw;
    // A command's own display is drawn only once a second, because it is costly, and this process
    // also has to inject the faults on time.
    const second = Math.floor(nanosToMillis(this.clock.now()) / 1_000);
    if (draw && second === this.#secondDrawn) return;
    this.#secondDrawn = second;
    const { columns, rows } = this.#stream;
    // Lines that have scrolled off the screen cannot be cleared, so the display must fit its
    // height. The spinner takes two columns, and two more stay free for the `^C` that a terminal
    // echoes, which must not wrap.
    const room = { width: Math.max(1, columns - 5), height: rows > 0 ? rows - 1 : DEFAULT_HEIGHT };
    const lines = draw ? draw(room, this.#notableSteps()) : this.#linesOfRuns(room);
    this.#spinner ??= ora({
      stream: this.#stream,
      isEnabled: true,
      discardStdin: false,
      hideCursor: false,
    });
    this.#spinner.text = lines.join('\n  ');
    this.#spinner.render();
  }

  /** Brief progress names only a slow setup or start, and a step that seems to be stuck. */
  #notableSteps(): string[] {
    const isSlow = ({ step, since }: Activity): boolean =>
      isLongWait(step) || this.#elapsedSince(since) >= LONGEST_SILENCE;
    return [...this.#activities]
      .filter((activity) => !this.#isBrief || isSlow(activity))
      .map((activity) => this.#inWords(activity));
  }

  #linesOfRuns({ width, height }: Room): string[] {
    const lines = [
      ...(this.#overall ? [this.#overall.inWords()] : []),
      ...[...this.#activities].map((activity) => this.#inWords(activity)),
    ];
    const shownCount = Math.max(1, height - 1);
    const shown =
      lines.length > shownCount + 1
        ? [...lines.slice(0, shownCount), `and ${lines.length - shownCount} more`]
        : lines;
    return shown.map((line) => cutTo(escapeText(line), width));
  }

  /**
   * Names each long wait once. When there is no new one, repeats the oldest step as a sign of life.
   */
  #breakSilence(): void {
    const silence = this.#elapsedSince(this.#lastOutput);
    if (silence < LONG_WAIT) return;
    const oldestFirst = [...this.#activities].toSorted(
      (first, second) => first.since - second.since,
    );
    const longWaits = oldestFirst.filter(
      ({ since, isLogged }) => !isLogged && this.#elapsedSince(since) >= LONG_WAIT,
    );
    for (const activity of longWaits) {
      activity.isLogged = true;
      this.log(this.#inWords(activity));
    }
    if (longWaits.length > 0 || silence < LONGEST_SILENCE) return;
    this.log(
      [
        ...oldestFirst.slice(0, 1).map((activity) => this.#inWords(activity)),
        ...(this.#overall ? [this.#overall.inWords()] : []),
      ].join('; '),
    );
  }
}
