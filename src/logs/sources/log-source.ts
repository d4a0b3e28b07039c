/** A program whose messages are known, and how they are found in a line. */
import type { FindStatement, LoggedChange, Statement } from '../wording/statement.ts';
import { escapePattern, literalsOf, slotValue, templatePattern } from '../wording/template.ts';

/** In the order in which they are tried. */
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

/**
 * Plain data. Each message is a template, whose `{key}` names the lock and whose `{who}` the
 * worker. `exitIfHeld`: a worker without the lock logs it too. `failed`: an exit after which the
 * job may run again. `ignore`: it belongs to this source, and changes nothing.
 */
export interface LogSource extends Partial<Readonly<Record<MessageKind, readonly string[]>>> {
  readonly name: string;
  /**
   * `leader`: a whole process holds the lock, whichever thread logs. `jobs`: a job is its own lock.
   * `schedule`: it is also due once in a period.
   */
  readonly kind: (typeof SOURCE_KINDS)[number];
  /**
   * A field that groups keys, such as the class of a job. The log cannot say whether a group may
   * run side by side.
   */
  readonly group?: string;
  /**
   * It logs when a job is handed out (`refused`) and when it has succeeded (`enter`), and not when
   * the work begins. So overlaps are unknown, and a second success is the violation.
   */
  readonly logsResults?: true;
  /** Its locks guard scheduled jobs, which a second worker may run again right after the first. */
  readonly guardsSchedule?: true;
  /** Shown where its lines decide nothing. */
  readonly advice?: string;
  /** The repository and file that its messages were taken from. */
  readonly origin?: string;
}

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

export const hasEvents = ({ enter = [], holds = [] }: LogSource): boolean =>
  enter.length + holds.length > 0;

/** Its workers compete for a lock with a fixed name. */
export const isContested = (source: LogSource): boolean =>
  hasEvents(source) && (source.kind === 'lock' || source.kind === 'leader');

export const namesLocks = ({ enter = [], holds = [] }: LogSource): boolean =>
  [...enter, ...holds].some((message) => message.includes('{key'));

/** Each line with this message has this text. */
const markOf = (template: string): string =>
  escapePattern(
    literalsOf(template)
      .reduce((one, other) => (other.length > one.length ? other : one))
      .trim(),
  ).replaceAll(/\s+/g, '\\s+');

const messagesOf = (sources: readonly LogSource[]) =>
  sources.flatMap((source) =>
    MESSAGE_KINDS.flatMap((kind) =>
      (source[kind] ?? []).map((template) => ({ source, kind, template })),
    ),
  );

/** A quick look at a whole line. In JSON, its quotes are escaped. */
export const mayBeOf = (sources: readonly LogSource[]): RegExp =>
  new RegExp(
    [
      ...new Set(
        messagesOf(sources).map(({ template }) => markOf(template).replaceAll('"', '\\\\?"')),
      ),
    ].join('|') || '(?!)',
    'i',
  );

/** Finds the messages of these sources. Earlier sources win. */
export const sourceStatements = (sources: readonly LogSource[]): FindStatement => {
  const quickLook = mayBeOf(sources);
  const messages = messagesOf(sources).map((message) => ({
    ...message,
    mark: new RegExp(markOf(message.template), 'i'),
    pattern: templatePattern(message.template),
  }));
  return (text): Statement | undefined => {
    if (messages.length === 0 || !quickLook.test(text)) return undefined;
    for (const { source, kind, mark, pattern } of messages) {
      const match = mark.test(text) ? pattern.exec(text) : null;
      if (!match) continue;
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
    }
    return undefined;
  };
};
