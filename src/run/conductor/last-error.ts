/** Finds the last error in what a program has printed, whether as text or as a structured log. */

import { stripVTControlCharacters } from 'node:util';
import { jsonIn } from '../../model/or-undefined.ts';

const LONGEST_TEXT = 200;
const ERROR =
  /(?:error|exception|\berr|\bpanic|\bfatal|\bfail(?:ed|ure)|\btimed out|i\/o timeout|\bEOF|connection (?:refused|reset|closed|lost))\b|\bECONN/i;
/** Programs often print only the message of a client's error, which lacks those words. */
const CLIENT_ERROR =
  /\b(?:READONLY|NOSCRIPT|CLUSTERDOWN|UNBLOCKED)\b|\bis (?:closed|offline)|(?:closed|terminated) unexpectedly|read-only transaction|unreachable|max retries|isn't writeable|\bNone of the|(?:[Ss]ocket|[Cc]onnection) timeout/;
/** The frames and the headings of a stack trace say less than its message. */
const PART_OF_TRACE =
  /^(?:\s|Emitted 'error'|During handling of|The above exception|\(Background on this)/;
const PASSWORD = /(:\/\/[^\s:/@]*:)\S+(?=@)|((?:password|secret|token)["']?\s*[=:]\s*)\S+/gi;

const FRAME = /^\s*(?:at |File "|from |goroutine |Traceback|[{}[\]]\s*$)/;
/** A line such as `OperationalError:` or `Worker failed with:` leaves its message to the next one. */
const LACKS_MESSAGE = /(?::|(?:Error|Exception)(?::? \([\w.]+\))?)\s*$/;
const ERROR_LEVEL = /^(?:err|error|fatal|crit|critical|panic|alert|emergency|[56]0)$/i;
const LEVEL_FIELDS = ['level', 'severity', 'levelname', 'lvl', 'log.level'];
const MESSAGE_FIELDS = ['msg', 'message', 'event'];
const ERROR_FIELDS = ['err', 'error', 'exception', 'exc_info', 'error.message', 'reason', 'cause'];
const LOGFMT_FIELD = /([\w.]+)=(?:"((?:[^"\\]|\\.)*)"|(\S*))/g;

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** Undefined unless the line is a record of a structured log, in JSON or in logfmt. */
const fieldsIn = (line: string): Fields | undefined => {
  if (/^\s*\{.*\}\s*$/.test(line)) return jsonIn(line) as Fields | undefined;
  const pairs = [...line.matchAll(LOGFMT_FIELD)].map(([, name, quoted, bare]) => [
    name,
    quoted ?? bare,
  ]);
  const fields = Object.fromEntries(pairs) as Fields;
  return 'level' in fields && 'msg' in fields ? fields : undefined;
};

const isErrorText = (text: string): boolean => ERROR.test(text) || CLIENT_ERROR.test(text);

/** A field may have a whole stack trace, or an object with the error's own fields. */
const textIn = (fields: Fields, names: readonly string[]): string | undefined => {
  const value = names.map((name) => fields[name]).find((one) => one && one !== true);
  if (isFields(value)) return textIn(value, ['message', 'msg', 'code', 'type', 'name']);
  if (typeof value !== 'string') return undefined;
  return value.includes('\n') ? (errorIn(value) ?? value.split('\n', 1).join()) : value;
};

/** Its other fields are left out, since they would fill the line, and may have the user's data. */
const errorOfRecord = (fields: Fields): string | undefined => {
  const error = textIn(fields, ERROR_FIELDS);
  const message = textIn(fields, MESSAGE_FIELDS);
  const text = [...new Set([message, error])].filter(Boolean).join(': ');
  const hasErrorLevel = LEVEL_FIELDS.some((name) => ERROR_LEVEL.test(String(fields[name])));
  return text !== '' && (hasErrorLevel || error !== undefined || isErrorText(text))
    ? text
    : undefined;
};

const errorOfLine = (line: string, nextLine = ''): string | undefined => {
  const fields = fieldsIn(line);
  if (fields) return errorOfRecord(fields);
  if (!isErrorText(line) || PART_OF_TRACE.test(line)) return undefined;
  const goesOn = LACKS_MESSAGE.test(line) && !FRAME.test(nextLine);
  return goesOn ? `${line.trim()} ${nextLine.trim()}` : line;
};

const errorIn = (text: string): string | undefined => {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  for (let index = lines.length - 1; index >= 0; index -= 1) {
    const error = errorOfLine(lines[index] as string, lines[index + 1]);
    if (error !== undefined) return error;
  }
  return undefined;
};

export const lastErrorIn = (output: string): string | undefined =>
  errorIn(stripVTControlCharacters(output))
    ?.replaceAll(PASSWORD, '$1$2***')
    .trim()
    .slice(0, LONGEST_TEXT);

/** Databases and languages put a value in quotes, or after `=` in parentheses. Names of fields stay. */
const QUOTED = /"[^"]*(?:"|$):?|(?<!\w)'[^']*(?:'|$):?|(?<==|contains )\(.*/g;

export const withoutQuotedValues = (error: string): string =>
  error.replaceAll(QUOTED, (quoted) =>
    quoted.endsWith(':') || CLIENT_ERROR.test(quoted) ? quoted : '?',
  );
