/**
 * Defines how a source is described, and finds its messages in a line of a log. A source is either
 * built in (`known-sources.ts`) or described by the user in redlock-chaos.yaml.
 */
import type { FindStatement, LoggedChange, Statement } from '../wording/statement.ts';
import { escapePattern, literalsOf, slotValue, templatePattern } from '../wording/template.ts';

/**
 * The kinds of message, in the order in which they are tried.
 * - `enter`, `exit`: the worker has got the lock, or has given it up.
 * - `holds`, `outside`: the worker has the lock now, or does not have it.
 * - `refused`: the worker asked for the lock in vain.
 * - `exitIfHeld`: an exit that a worker without the lock logs too.
 * - `failed`: an exit after which the job may run again.
 * - `ignore`: the message belongs to this source, and changes nothing.
 */
export const MESSAGE_KINDS = [
  'ignore',
  'refused',
  'outside',
  'holds',
  'failed',
  'exit',
  'exitIfHeld',
  'enter',
] as const;
export type MessageKind = (typeof MESSAGE_KINDS)[number];

export const SOURCE_KINDS = ['lock', 'leader', 'jobs', 'schedule'] as const;

/** Plain data, with a list of templates for each kind of message. */
export interface LogSource extends Partial<Readonly<Record<MessageKind, readonly string[]>>> {
  readonly name: string;
  /**
   * - `lock`: an ordinary lock.
   * - `leader`: a whole process holds the lock, whichever thread logs.
   * - `jobs`: each job counts as a lock of its own.
   * - `schedule`: each job counts as a lock, and is due once in a period.
   */
  readonly kind: (typeof SOURCE_KINDS)[number];
  /**
   * A field that groups keys, such as the class of a job. The log cannot say whether the jobs of
   * one group may run at the same time.
   */
  readonly group?: string;
  /**
   * Set if the source logs when a job is handed out (listed under `refused`) and when it has
   * succeeded (listed under `enter`), but not when the work begins. Overlaps are then unknown, and
   * a second success is the violation.
   */
  readonly logsResults?: true;
  /** Its locks guard scheduled jobs, which a second worker may run again right after the first. */
  readonly guardsSchedule?: true;
  /** Shown to the user if no line of the logs is a lock event. */
  readonly advice?: string;
  /** The repository and file that its messages were taken from. Absent for a source of the user. */
  readonly origin?: string;
}

/**
 * What each kind of message says happened. `statementOf` adds flags that tell the three exits
 * apart.
 */
const CHANGES: Readonly<Record<MessageKind, LoggedChange | undefined>> = {
  ignore: undefined,
  refused: 'refused',
  outside: 'outside',
  holds: 'holds',
  failed: 'exit',
  exitIfHeld: 'exit',
  exit: 'exit',
  enter: 'enter',
};

/** Whether the source logs who has a lock. Some are known only so that advice can be given. */
export const hasEvents = ({ enter = [], holds = [] }: LogSource): boolean =>
  enter.length + holds.length > 0;

/** Whether its workers compete for a lock with a fixed name. */
export const isContested = (source: LogSource): boolean =>
  hasEvents(source) && (source.kind === 'lock' || source.kind === 'leader');

/** Whether its messages say which lock they are about. */
export const namesLocks = ({ enter = [], holds = [] }: LogSource): boolean =>
  [...enter, ...holds].some((message) => message.includes('{key'));

/**
 * A pattern for the longest fixed text of a template. It is much cheaper to test than the whole
 * template.
 */
const longestLiteralOf = (template: string): string =>
  escapePattern(
    literalsOf(template)
      .reduce((one, other) => (other.length > one.length ? other : one))
      .trim(),
  ).replaceAll(/\s+/g, '\\s+');

const MATCHES_NOTHING = '(?!)';

const messagesOf = (sources: readonly LogSource[]) =>
  sources.flatMap((source) =>
    MESSAGE_KINDS.flatMap((kind) =>
      (source[kind] ?? []).map((template) => ({ source, kind, template })),
    ),
  );

/**
 * A cheap test of whether a raw line may have a message of these sources. It allows for quotes that
 * JSON has escaped.
 */
export const prefilterFor = (sources: readonly LogSource[]): RegExp =>
  new RegExp(
    [
      ...new Set(
        messagesOf(sources).map(({ template }) =>
          longestLiteralOf(template).replaceAll('"', '\\\\?"'),
        ),
      ),
    ].join('|') || MATCHES_NOTHING,
    'i',
  );

/** Returns a function that finds a message of these sources in a text. Earlier sources win. */
export const sourceStatements = (sources: readonly LogSource[]): FindStatement => {
  const mayMatch = prefilterFor(sources);
  const messages = messagesOf(sources).map((message) => ({
    ...message,
    literal: new RegExp(longestLiteralOf(message.template), 'i'),
    pattern: templatePattern(message.template),
  }));
  return (text): Statement | undefined => {
    if (messages.length === 0 || !mayMatch.test(text)) return undefined;
    for (const { source, kind, literal, pattern } of messages) {
      const match = literal.test(text) ? pattern.exec(text) : null;
      if (match) return statementOf(source, kind, match);
    }
    return undefined;
  };
};

const statementOf = (source: LogSource, kind: MessageKind, match: RegExpExecArray): Statement => {
  const { key, ...slots } = Object.fromEntries(
    Object.entries(match.groups ?? {}).map(([name, value]) => [name, slotValue(value)]),
  );
  const change = CHANGES[kind];
  return {
    from: match.index,
    to: match.index + match[0].length,
    source: source.name,
    slots,
    ...(change && { change }),
    ...(key !== undefined && { key }),
    ...(kind === 'exitIfHeld' && { isIfHeld: true }),
    ...(kind === 'failed' && { hasFailed: true }),
  };
};
