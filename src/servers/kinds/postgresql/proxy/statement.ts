/**
 * Describes an SQL statement for the run's history, without any of its values:
 * `UPDATE leases SET owner = 'c1'` becomes `UPDATE leases SET owner = ?`.
 */

import { hash } from 'node:crypto';
import QuickLRU from 'quick-lru';
import { classifySql, type SqlClass } from '../../../../history/queries/classify-sql.ts';
import type { SqlDialect } from '../../../../history/queries/sql-housekeeping.ts';
import { memoized } from '../../../../model/memoized.ts';
import { type Condition, conditionOf, shortCondition } from '../../../../model/sql-condition.ts';
import type { Query } from '../../../links/proxy/protocol.ts';

export interface SqlStatement extends Omit<SqlClass, 'work' | 'subject'> {
  /** The statement's block comments. They may contain values, so they are never recorded. */
  readonly comments?: readonly string[];
  /** Without comments, and with `?` for each literal. */
  readonly sql: string;
  /** The verb, the subject and a hash, as in `UPDATE leases 3f2a1b`. */
  readonly shape: string;
}

/**
 * Matches, in this order: a comment, a quoted string, a dollar-quoted string, a name or parameter,
 * and a number. A text may have been cut, so a literal may lack its closing quote. Names are
 * matched so that their digits and quotes do not start a literal.
 */
const TOKEN = new RegExp(
  [
    /(?<comment>--[^\n]*|\/\*)/,
    /[eE]'(?:[^'\\]|\\.?|'')*'?|[bBxXnN]?'(?:[^']|'')*'?/,
    /(?<tag>\$(?:[\p{L}_][\p{L}\w]*)?\$).*?(?:\k<tag>|$)/u,
    /(?<name>"[^"]*"?|[\p{L}_][\p{L}\w$]*|\$\d+)/u,
    /\.?\d[\w.]*/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gsu',
);

/** The index after the block comment whose content begins at `from`. Block comments can nest. */
const endOfComment = (sql: string, from: number): number => {
  let depth = 1;
  for (const { 0: mark, index } of sql.slice(from).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return from + index + mark.length;
  }
  return sql.length;
};

/**
 * Matches a plain string whose end is uncertain. A backslash is usually an ordinary character, so
 * `\'` ends the string. But it escapes the quote with `standard_conforming_strings=off`, or in the
 * continuation of an `E'…'`. So the text after it may still be a value.
 */
const UNCERTAIN_END = /^[nN]?'.*\\'/s;

/**
 * Replaces each literal by `?`, and removes comments. With `hidesUncertain`, everything after a
 * string whose end is uncertain is replaced by `…`.
 */
export const withoutValues = (sql: string, hidesUncertain = true): string => {
  let text = '';
  let at = 0;
  for (let token = TOKEN.exec(sql); token; token = TOKEN.exec(sql)) {
    text +=
      sql.slice(at, token.index) +
      (token.groups?.['name'] ?? (token.groups?.['comment'] ? ' ' : '?'));
    if (token[0] === '/*') TOKEN.lastIndex = endOfComment(sql, TOKEN.lastIndex);
    if (hidesUncertain && UNCERTAIN_END.test(token[0]) && TOKEN.lastIndex < sql.length) {
      text += ' …';
      TOKEN.lastIndex = sql.length;
    }
    at = TOKEN.lastIndex;
  }
  return (text + sql.slice(at)).replaceAll(/\s+/g, ' ').replaceAll(/^ | ?;? ?$/g, '');
};

const BLOCK_COMMENT = /\/\*[^*]{1,2000}\*\//g;

/**
 * Describes a statement, and keeps its comments, which may name the line of the user's code that
 * has sent it.
 */
export const withComments = (
  describe: (sql: string) => SqlStatement,
  sql: string,
): SqlStatement => {
  const comments = sql.includes('/*') && sql.match(BLOCK_COMMENT);
  return comments ? { ...describe(sql), comments } : describe(sql);
};

/**
 * A short hash of a statement, which ignores the signs of values and the lengths of lists. An update
 * of many rows lists them as equal branches of a CASE.
 */
const digestOf = (sql: string): string =>
  hash(
    'sha256',
    sql
      .replaceAll(/[ -]/g, '')
      .replaceAll(/(?:\?|\$\d+)(?:,(?:\?|\$\d+))*/g, '?')
      .replaceAll(/(WHEN.{1,200}?)\1+/gi, '$1'),
  ).slice(0, 6);

/**
 * Classifies a query whose end `withoutValues` has hidden. Its effects, such as whether it writes,
 * are taken from the whole text. Names of tables are taken only from the `shown` part, since what
 * looks like a name in the hidden end could be a part of a value.
 */
const classifyPartly = (source: string, shown: string): SqlClass => {
  const whole = classifySql(withoutValues(source, false));
  const { subject, tables, traits: shownTraits } = classifySql(shown);
  const { target: _target, sets: _sets, ...traits } = whole.traits;
  return {
    ...whole,
    subject,
    tables,
    traits: {
      ...traits,
      verb: shownTraits.verb,
      ...(shownTraits.target !== undefined && { target: shownTraits.target }),
      ...(whole.work && { reads: shownTraits.reads ?? [], writes: shownTraits.writes ?? [] }),
      ...(whole.tables.length > tables.length && { hasUnknownEffects: true }),
    },
  };
};

const statementOf = (sql: string, { work, subject, ...sqlClass }: SqlClass): SqlStatement => {
  const { verb } = sqlClass.traits;
  const shape = work ? [verb, subject ?? [], digestOf(work)].flat().join(' ') : verb;
  return { ...sqlClass, sql, shape };
};

const STATEMENTS_REMEMBERED = 1_000;
/** Many clients write the values into the text, so their statements repeat only without those. */
const knownStatements = new QuickLRU<string, SqlStatement>({ maxSize: STATEMENTS_REMEMBERED });

export const describeStatement = (source: string, dialect?: SqlDialect): SqlStatement => {
  const sql = withoutValues(source);
  if (sql.endsWith('…')) return statementOf(sql, classifyPartly(source, sql));
  const key = `${dialect} ${sql}`;
  const statement = knownStatements.get(key) ?? statementOf(sql, classifySql(sql, dialect));
  knownStatements.set(key, statement);
  return statement;
};

/** Describes a step of the protocol that runs no SQL, such as `connect`. */
export const protocolStep = (shape: string, sql = shape): SqlStatement => ({
  ...describeStatement(''),
  kind: 'setup',
  shape,
  sql,
  traits: { use: 'chatter', verb: shape },
});

const KEPT_HEAD = 56;
const KEPT_TAIL = 100;

const ROW_LOCK = / FOR (?:NO KEY |KEY )?(?:UPDATE|SHARE)\b| SKIP LOCKED\b/gi;

/** The end of a long statement, or its WHERE clause if that begins before the end. */
const tailOf = (sql: string, condition: Condition | undefined): string => {
  if (!condition || condition.at > sql.length - KEPT_TAIL) {
    return sql.slice(-KEPT_TAIL).replace(/^\S* /, '');
  }
  const rest = sql.slice(condition.at);
  const lock = [...new Set(rest.match(ROW_LOCK))].join('');
  const ending = / RETURNING /i.test(rest) ? `${lock} RETURNING …` : lock;
  return shortCondition(condition, KEPT_TAIL - ending.length) + ending;
};

const shortenedStatements = new QuickLRU<string, string>({ maxSize: STATEMENTS_REMEMBERED });

/** The start stays as it is, because the test finds a blocked statement in the database by it. */
const withoutMiddle = (sql: string): string => {
  const condition = conditionOf(sql);
  const head = sql.slice(0, Math.min(KEPT_HEAD, condition?.at ?? KEPT_HEAD)).replace(/ \S*$/, '');
  return `${head} … ${tailOf(sql, condition)}`;
};

export const shortenedSql = (sql: string): string => {
  if (sql.length <= KEPT_HEAD + KEPT_TAIL + 3) return sql;
  const shortened = shortenedStatements.get(sql) ?? withoutMiddle(sql);
  shortenedStatements.set(sql, shortened);
  return shortened;
};

const MAX_TABLES = 12;

/** What the history records of a statement, on PostgreSQL and MySQL alike. */
export const recordOf = memoized((statement: SqlStatement): Omit<Query, 'id' | 'topic'> => {
  const { sql, shape, traits, tables, commits } = statement;
  return {
    text: shortenedSql(sql) || shape,
    shape,
    traits,
    keys: [],
    ...(tables.length > 1 && { tables: tables.slice(0, MAX_TABLES) }),
    ...(commits && { commits }),
  };
});
