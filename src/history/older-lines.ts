/**
 * Upgrades the lines of histories that older versions recorded, so that stored runs can still be
 * judged. There, the proxy described a Redis query or reply only by a text for people, such as
 * `WAIT 2 100`. Current lines have fields for such facts (`replicas: 2`). This file derives those
 * fields, and the `traits` of a query, from the text. Only the reports read that text too. The
 * patterns here must go on matching the old wording, whatever the proxy writes today.
 */

import type { ErrorKind } from '../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../model/event.ts';
import type { QueryTraits } from '../model/query-traits.ts';
import { classifyCommand, olderUseOf } from './queries/classify-command.ts';
import { classifySql, useOfVerb } from './queries/classify-sql.ts';
import { plainName } from './queries/sql-names.ts';

const WAIT = /^WAIT ([1-9]\d*)/i;
/** Errors of a Redis that cannot serve any client at the moment. */
const UNREADY = /^(LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|TRYAGAIN|OOM|MISCONF|BUSY)/;
/** Commands that change a part of a value, such as a count or a list, and do not replace it. */
const ADDING = /^(H?INCR|DECR|ZINCR|APPEND|SETRANGE|SETBIT|[LR]P(USH|OP)|LREM)/i;
/** A ZADD of one member. It captures the score. */
const SCORING = /^ZADD \S+ (?:[A-Z]{2} )*([\d.]+) \S+$/i;

/** Any word after the command may be a key. A word with a space stands in quotes. */
const wordsIn = (text: string): string[] =>
  (text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [])
    .slice(1)
    .map((word) => word.replace(/^"(.*)"$/, '$1').replaceAll('\\"', '"'));

const errorKindOf = (text: string): ErrorKind | undefined => {
  if (UNREADY.test(text)) return 'unready';
  return text.startsWith('NOSCRIPT') ? 'unknown-script' : undefined;
};

const queryFacts = ({ text }: EventOf<'request'>): Partial<EventOf<'request'>> => {
  const replicas = Number(WAIT.exec(text)?.[1]);
  return {
    keys: wordsIn(text),
    ...(replicas > 0 && { replicas }),
    ...(text === 'EXEC' && { commits: true }),
  };
};

const replyFacts = (
  { text, error }: EventOf<'reply'>,
  query: string,
): Partial<EventOf<'reply'>> => {
  const errorKind = error && errorKindOf(text);
  return {
    ...(errorKind && { errorKind }),
    ...((text === '0' || text === 'nil') && { refused: true }),
    ...(text === 'QUEUED' && { deferred: true }),
    ...(WAIT.test(query) && /^\d+$/.test(text) && { replicas: Number(text) }),
  };
};

const changeFacts = (command: string): Partial<EventOf<'change'>> => {
  const score = Number(SCORING.exec(command)?.[1]);
  return { ...(ADDING.test(command) && { adds: true }), ...(Number.isFinite(score) && { score }) };
};

/**
 * Merges the derived facts with the line, whose own fields win. A spread of both objects would take
 * three times as long as parsing the line.
 */
const withFacts = <E extends HistoryEvent>(event: E, facts: Partial<E>): E =>
  Object.assign(facts, event);

/**
 * Returns a function that upgrades the lines of one history. Call it for each line in order, since
 * it remembers the queries for their replies. It leaves current lines as they are.
 */
export const createLineUpgrader = (): ((event: HistoryEvent) => HistoryEvent) => {
  const textsByQueryId = new Map<number | undefined, string>();
  return (event) => {
    // A current line always has `keys`.
    if (event.type === 'request' && !event.keys) {
      textsByQueryId.set(event.id, event.text);
      return withFacts(event, queryFacts(event));
    }
    if (textsByQueryId.size === 0 || (event.type !== 'reply' && event.type !== 'change')) {
      return event;
    }
    const query = textsByQueryId.get(event.request) ?? '';
    if (event.type === 'reply') return withFacts(event, replyFacts(event, query));
    return withFacts(event, changeFacts(event.command ?? query));
  };
};

/**
 * The shape of a statement that does work: its verb, its table or function, and a digest. A name in
 * quotes may have spaces.
 */
const STATEMENT = /^([A-Z]+) (?:(\S+|\S*".*"\S*) )?[\da-f]{6}$/;
const SQL_CONTROL = /^(?:BEGIN|START|SAVEPOINT|RELEASE|ROLLBACK|ABORT)\b/;
/** The shapes of SQL's settings and DDL, and of the steps of a protocol. */
const SETUP =
  /^(?:connect|disconnect|prepare|cancel|SET|SHOW|CREATE|ALTER|DROP|PREPARE|DEALLOCATE)\b/;

/**
 * The middle of a long text is missing, so the tables come from the line's `tables`, and `verb` and
 * `subject` from its shape.
 */
const traitsOfStatement = (
  { text, tables = [] }: EventOf<'request'>,
  verb: string,
  subject: string | undefined,
): QueryTraits => {
  const use = useOfVerb(verb, subject);
  const target = subject === undefined ? undefined : plainName(subject);
  const writes = use === 'write' && target !== undefined ? [target] : [];
  // The call of an advisory lock may have been in the missing middle, so append it again.
  const mayLackLockCall = text.includes('…') && target?.includes('advisory');
  const { traits } = classifySql(mayLackLockCall ? `${text}, ${target}()` : text);
  const { target: _, reads = [], hasUnknownEffects, ...traitsFromText } = traits;
  return {
    ...traitsFromText,
    use,
    verb,
    ...(target !== undefined && { target }),
    reads: (tables.length > 0 ? tables : reads).filter((table) => !writes.includes(table)),
    writes,
    ...(hasUnknownEffects && use !== 'chatter' && { hasUnknownEffects }),
  };
};

const deriveTraits = (line: EventOf<'request'>): QueryTraits => {
  const { shape, text, topic, commits } = line;
  const [, verb, subject] = STATEMENT.exec(shape) ?? [];
  if (verb !== undefined) return traitsOfStatement(line, verb, subject);
  if (SQL_CONTROL.test(shape) && !commits) {
    return { ...classifySql(text).traits, use: 'control', verb: shape };
  }
  const traits = { ...classifyCommand(shape), use: olderUseOf(shape) };
  if (commits) return { ...traits, use: 'commit' };
  const isChatter = topic === 'heartbeat' || (topic === 'other' && SETUP.test(shape));
  if (isChatter) return { ...traits, use: 'chatter' };
  // A query with a topic of its own, such as `lock`, is no chatter, whatever its command.
  return traits.use === 'chatter' && topic !== 'other' ? { ...traits, use: 'unknown' } : traits;
};

/**
 * Returns a function that gives the traits of any query. It derives them if the line has none,
 * because it is older, or of a protocol other than SQL and Redis. A derived `use` must stay what
 * older versions made of the line, since the profiles in their histories quote it. For example,
 * each WITH query is `unknown` there.
 */
export const createTraitsReader = (): ((line: EventOf<'request'>) => QueryTraits) => {
  const cache = new Map<string, QueryTraits>();
  return (line) => {
    if (line.traits) return line.traits;
    const { shape, topic, commits, tables, text } = line;
    // Only the traits of SQL depend on the text. Other texts may have values, so that a cache key
    // with them would never be found again.
    const isSql = STATEMENT.test(shape) || SQL_CONTROL.test(shape);
    const key = `${topic} ${commits} ${shape} ${tables} ${isSql ? text : ''}`;
    const traits = cache.get(key) ?? deriveTraits(line);
    cache.set(key, traits);
    return traits;
  };
};
