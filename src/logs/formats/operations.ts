/**
 * Reads lock events from the histories of two testing tools, Jepsen and Porcupine. Their histories
 * list operations, each with the time of its call and of its reply.
 *
 * A client counts as holding the lock from the reply to its acquire until it calls release, since
 * the lock may be free from then on. These two moments are reported as the events `enter` and
 * `exit`.
 */

import type { LogMoment } from '../events/event-columns.ts';
import { changeInField } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';
import { type LineReader, lineIn, type ReaderOutput } from './line-reader.ts';
import type { LogRecord } from './log-record.ts';

/** One `:name value` pair in EDN, the data format of Clojure. */
const EDN_FIELD = /:([\w-]+)\s+(\[[^\]]*\]|"(?:[^"\\]|\\.)*"|[^\s,}]+)/g;
/** A line such as `0  :invoke  :acquire  nil`, also after a prefix that the console adds. */
const JEPSEN_LINE = /(?:^|\s)(:?[\w-]+)\s+:(invoke|ok|fail|info)\s+:([\w-]+)\s+(\S.*)?$/;
/** A line such as `{:process 0, :type :ok, :f :acquire}`. */
const EDN_LINE = /^\s*\[?\s*\{.*:(?:process|type|f)\s/;

export const isJepsen = (line: string): boolean => JEPSEN_LINE.test(line) || EDN_LINE.test(line);

/** One line of a Jepsen history: the call of an operation, or its outcome. */
interface Step {
  readonly process: string;
  /** `invoke` for the call. The outcome is `ok`, `fail`, or `info` if it is unknown. */
  readonly type: string;
  /**
   * Whether the operation acquires (`enter`) or releases (`exit`). Undefined for any other
   * operation.
   */
  readonly change: LoggedChange | undefined;
  readonly key: string;
  readonly time: string | undefined;
}

/** The fields of a line in either of Jepsen's formats. `f` is the name of the operation. */
const jepsenFieldsIn = (line: string): Readonly<Record<string, string | undefined>> => {
  if (!EDN_LINE.test(line)) {
    const [, process, type, f, value] = JEPSEN_LINE.exec(line) ?? [];
    return { process, type, f, value };
  }
  const { process, type, f, value, time } = Object.fromEntries(
    [...line.matchAll(EDN_FIELD)].map(([, name = '', text]) => [name, text]),
  );
  // Keywords of EDN begin with a colon.
  return { process, type: type?.slice(1), f: f?.slice(1), value, time };
};

const stepIn = (line: string): Step | undefined => {
  const { process = '', type = '', f = '', value = '', time } = jepsenFieldsIn(line);
  if (type === '') return undefined;
  // Tests of several locks write [key value].
  const [, key = ''] = /^\[\s*"?([^\s"\]]+)"?\s+\S/.exec(value) ?? [];
  return { process, type, change: changeInField(f), key, time };
};

export class JepsenReader implements LineReader {
  readonly #output: ReaderOutput;
  /**
   * By process. A release is reported only once its outcome is known, since that decides the type
   * of its event.
   */
  readonly #unansweredReleases = new Map<string, Step & LogMoment>();
  #line = 0;

  constructor(output: ReaderOutput) {
    this.#output = output;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const step = stepIn(lineIn(bytes, from, to));
    // The nemesis is the process with which Jepsen injects faults.
    if (!step?.change || step.process === ':nemesis') return;
    // Nanoseconds since the test began.
    const at = Number(step.time ?? 0);
    const timedStep = { ...step, line: this.#line, at };
    if (step.change === 'enter') {
      if (step.type === 'ok') this.#output.add({ ...eventFieldsOf(timedStep), type: 'enter' });
    } else if (step.type === 'invoke') {
      this.#unansweredReleases.set(step.process, timedStep);
    } else {
      this.#finishRelease(step.process, { isRefused: step.type === 'fail' });
    }
  }

  /** A release that never got an answer may have taken effect. */
  end(): void {
    for (const process of [...this.#unansweredReleases.keys()]) {
      this.#finishRelease(process, { isRefused: false });
    }
  }

  /**
   * Reports a release at the time of its call. A refused release becomes the event `left`, which
   * differs from `exit` in that the client may not have had the lock.
   */
  #finishRelease(process: string, { isRefused }: { readonly isRefused: boolean }): void {
    const release = this.#unansweredReleases.get(process);
    this.#unansweredReleases.delete(process);
    if (release) this.#output.add({ ...eventFieldsOf(release), type: isRefused ? 'left' : 'exit' });
  }
}

const eventFieldsOf = ({ process, key, line, at }: Step & LogMoment) => ({
  who: process,
  key,
  line,
  at,
});

/** Whether a log entry has the fields of Porcupine's `Operation`. */
export const isOperation = (record: LogRecord): boolean =>
  ['ClientId', 'Call', 'Return'].every((name) => record[name] !== undefined);

/**
 * Returns a function that reports the lock event in one operation of Porcupine, as Go writes it in
 * JSON.
 */
export const operationReader =
  (output: ReaderOutput) =>
  (record: LogRecord, line: number): void => {
    // Each test defines its own input and output, so their fields (`Input.Op`, `Output.Ok`) are
    // recognised by their names and values.
    const inputs = Object.entries(record).filter(([name]) => name.startsWith('Input'));
    const change = inputs
      .map(([, value]) => changeInField(value))
      .find((found) => found !== undefined);
    const [, key = ''] =
      inputs.find(
        ([name, value]) =>
          /key|name|lock|resource/i.test(name) && changeInField(value) === undefined,
      ) ?? [];
    const [calledAt, repliedAt] = [record['Call'], record['Return']].map((time) =>
      time === undefined ? undefined : output.timeIn(time),
    );
    if (!change || calledAt === undefined || repliedAt === undefined) return;
    // Any output other than these signs of success, or of no error, counts as a refusal.
    const isRefused = Object.entries(record).some(
      ([name, value]) => name.startsWith('Output') && !/^(?:|true|ok|<nil>|null|0)$/i.test(value),
    );
    const who = record['ClientId'] ?? '';
    if (change === 'exit') {
      output.add({ type: isRefused ? 'left' : 'exit', who, key, line, at: calledAt });
    } else if (!isRefused) {
      output.add({ type: 'enter', who, key, line, at: repliedAt });
    }
  };
