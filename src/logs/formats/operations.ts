/**
 * Reads histories of operations, each with its beginning and its end, as Jepsen and Porcupine keep
 * them. A hold lasts from the answer to the acquisition until the release is asked for: from then
 * on the lock may be free.
 */

import type { LogMoment } from '../events/event-columns.ts';
import { changeInField } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';
import { type LineReader, lineIn, type ReaderOutput } from './line-reader.ts';
import type { LogRecord } from './log-record.ts';

const EDN_FIELD = /:([\w-]+)\s+(\[[^\]]*\]|"(?:[^"\\]|\\.)*"|[^\s,}]+)/g;
/** `0  :invoke  :acquire  nil`, also behind what the console puts before it. */
const JEPSEN_LINE = /(?:^|\s)(:?[\w-]+)\s+:(invoke|ok|fail|info)\s+:([\w-]+)\s+(\S.*)?$/;
const EDN_LINE = /^\s*\[?\s*\{.*:(?:process|type|f)\s/;

export const isJepsen = (line: string): boolean => JEPSEN_LINE.test(line) || EDN_LINE.test(line);

interface Step {
  readonly process: string;
  readonly type: string;
  readonly change: LoggedChange | undefined;
  readonly key: string;
  readonly time: string | undefined;
}

const stepIn = (line: string): Step | undefined => {
  const fields = EDN_LINE.test(line)
    ? Object.fromEntries([...line.matchAll(EDN_FIELD)].map(([, name = '', value]) => [name, value]))
    : undefined;
  const [, process = '', type = '', f = '', value = ''] = fields
    ? [
        undefined,
        fields['process'],
        fields['type']?.slice(1),
        fields['f']?.slice(1),
        fields['value'],
      ]
    : (JEPSEN_LINE.exec(line) ?? []);
  if (type === '') return undefined;
  // Tests of several locks write [key value].
  const [, key = ''] = /^\[\s*"?([^\s"\]]+)"?\s+\S/.exec(value) ?? [];
  return { process, type, change: changeInField(f), key, time: fields?.['time'] };
};

export class JepsenReader implements LineReader {
  readonly #output: ReaderOutput;
  /** Releases without an answer yet, by process. */
  readonly #releases = new Map<string, Step & LogMoment>();
  #line = 0;

  constructor(output: ReaderOutput) {
    this.#output = output;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const step = stepIn(lineIn(bytes, from, to));
    if (!step?.change || step.process === ':nemesis') return;
    // Nanoseconds since the test began.
    const at = Number(step.time ?? 0);
    const moment = { ...step, line: this.#line, at };
    if (step.change === 'enter') {
      if (step.type === 'ok') this.#output.add({ ...momentOf(moment), type: 'enter' });
    } else if (step.type === 'invoke') {
      this.#releases.set(step.process, moment);
    } else {
      this.#conclude(step.process, step.type === 'fail');
    }
  }

  end(): void {
    for (const process of [...this.#releases.keys()]) this.#conclude(process, false);
  }

  /** A release that was refused ends a hold only if there is one. */
  #conclude(process: string, isRefused: boolean): void {
    const release = this.#releases.get(process);
    this.#releases.delete(process);
    if (release) this.#output.add({ ...momentOf(release), type: isRefused ? 'left' : 'exit' });
  }
}

const momentOf = ({ process, key, line, at }: Step & LogMoment) => ({
  who: process,
  key,
  line,
  at,
});

export const isOperation = (record: LogRecord): boolean =>
  ['ClientId', 'Call', 'Return'].every((name) => record[name] !== undefined);

/** An operation of Porcupine, as Go writes it. */
export const operationReader =
  (output: ReaderOutput) =>
  (record: LogRecord, line: number): void => {
    const inputs = Object.entries(record).filter(([name]) => name.startsWith('Input'));
    const change = inputs.map(([, value]) => changeInField(value)).find((one) => one !== undefined);
    const [, key = ''] =
      inputs.find(
        ([name, value]) =>
          /key|name|lock|resource/i.test(name) && changeInField(value) === undefined,
      ) ?? [];
    const [call, answer] = [record['Call'], record['Return']].map((time) =>
      time === undefined ? undefined : output.timeIn(time),
    );
    if (!change || call === undefined || answer === undefined) return;
    const isRefused = Object.entries(record).some(
      ([name, value]) => name.startsWith('Output') && !/^(?:|true|ok|<nil>|null|0)$/i.test(value),
    );
    const who = record['ClientId'] ?? '';
    if (change === 'exit') {
      output.add({ type: isRefused ? 'left' : 'exit', who, key, line, at: call });
    } else if (!isRefused) {
      output.add({ type: 'enter', who, key, line, at: answer });
    }
  };
