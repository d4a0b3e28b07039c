/**
 * Describes an SQL statement for the run's history, without any of its values:
 * `UPDATE leases SET owner = 'c1'` becomes `UPDATE leases SET owner = ?`.
 *
 * It also guesses traits of the statement with regular expressions, such as whether it writes or
 * may wait for a lock. The test uses them to choose faults that fit the statement. They are
 * heuristics, so no verdict rests on them alone.
 */
import { createHash } from 'node:crypto';
import { tablesIn } from './tables.ts';

export interface SqlStatement {
  /** Without comments, and with `?` for each literal. */
  readonly sql: string;
  /**
   * What all repetitions have in common: the verb, the subject and a hash, as in
   * `UPDATE leases 3f2a1b`.
   */
  readonly shape: string;
  /**
   * - `control`: it begins or ends a transaction or a savepoint.
   * - `setup`: a setting, DDL, or a step of the protocol.
   * - `ping`: it only shows that the connection works.
   * - `work`: anything else.
   */
  readonly kind: 'control' | 'setup' | 'ping' | 'work';
  readonly namesTable: boolean;
  /** All tables in `sql`, including those of joins and subqueries. */
  readonly tables: readonly string[];
  /** It changes or locks rows. */
  readonly writes: boolean;
  /** It may wait for a lock of another session. */
  readonly mayWait: boolean;
  readonly commits: boolean;
  /**
   * It only reads and writes rows, so it acts the same inside a transaction block. DDL, VACUUM,
   * CALL and transaction control do not.
   */
  readonly fitsTransaction: boolean;
  /** It calls `pg_advisory_unlock` or a variant. */
  readonly unlocks: boolean;
  /** It may end a lock of its session or transaction. */
  readonly mayRelease: boolean;
}

/**
 * Matches, in this order: a comment, a quoted string, a dollar-quoted string, a name or parameter,
 * and a number. A text may have been cut, so each literal also ends with the text. Names are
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
 * Matches a plain string whose end is uncertain. `\'` usually ends such a string, but not with
 * `standard_conforming_strings=off`, or in the continuation of an `E'…'`. So the text after it may
 * still be a value.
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

const CONTROL = /^(?:begin|start|commit|end|rollback|abort|savepoint|release)\b/;
const SETUP =
  /^(?:set|reset|show|create|alter|drop|comment|grant|prepare|deallocate)\b|^select (?:pg_catalog\.)?(?:version|current_schema|current_setting|set_config)\([^()]*\)$/;
const PING = /^(?:select \?(?: as \S+)?)?$/;
/** Captures the first table that a statement names. `FOR UPDATE` and `FROM f(...)` name none. */
const TABLE =
  /\b(?:into|(?<!for |key |do )update|lock table|from(?! [\p{L}\w$."]+ ?\()) (?:only )?([\p{L}\w$."]+)/du;
const ON_ROWS = /^[( ]*(?:select|insert|update|delete|merge|replace|with)\b/;
const WRITE = /\b(?:insert|update|delete|merge|for (?:key )?share)\b/;

/** Hides the letters of quoted names, so that none is taken for SQL. The length stays the same. */
const withoutNames = (sql: string): string =>
  sql.replaceAll(/"[^"]*"/g, (name) => `"${'_'.repeat(name.length - 2)}"`);

const kindOf = (part: string): SqlStatement['kind'] => {
  if (CONTROL.test(part)) return 'control';
  if (SETUP.test(part)) return 'setup';
  return PING.test(part) ? 'ping' : 'work';
};

const singleStatementsOf = (sql: string): string[] => {
  const separators = [...withoutNames(sql).matchAll(/ ?; ?/g)];
  const starts = [0, ...separators.map(({ 0: separator, index }) => index + separator.length)];
  return starts.map((start, position) => sql.slice(start, separators[position]?.index));
};

/** A short hash of a statement, which ignores the signs of values and the lengths of lists. */
const digestOf = (sql: string): string =>
  createHash('sha256')
    .update(sql.replaceAll(/[ -]/g, '').replaceAll(/(?:\?|\$\d+)(?:,(?:\?|\$\d+))*/g, '?'))
    .digest('hex')
    .slice(0, 6);

/** A simple query may have several statements. It is named after the first that does work. */
export const describeStatement = (source: string): SqlStatement => {
  const sql = withoutValues(source);
  // The traits reveal no text, so they may come from a part that `withoutValues` has hidden. The
  // shape may use only words that are shown.
  const isShown = (word: string | undefined): boolean =>
    word !== undefined && sql.toLowerCase().includes(word.toLowerCase());
  const parts = singleStatementsOf(
    (sql.endsWith('…') ? withoutValues(source, false) : sql).toLowerCase(),
  );
  // `parts` are the single statements of the query. The traits come from those that do work, so
  // `begin; update jobs …; commit` is described as an UPDATE of `jobs`.
  const workParts = parts.filter((part) => kindOf(part) === 'work');
  const work = workParts.join('; ');
  const main = workParts[0] ?? parts.find((part) => CONTROL.test(part)) ?? parts[0] ?? '';
  const verb = /\w+/.exec(main)?.[0].toUpperCase() ?? 'empty query';
  const syntax = withoutNames(work);
  const tablePlace = TABLE.exec(syntax)?.indices?.[1];
  const table = tablePlace && work.slice(...tablePlace);
  // What the statement is about: an advisory lock function, or else a table, or else any function.
  const subject = /pg_\w*advisory\w+/.exec(work)?.[0] ?? table ?? /(\w+) ?\(/.exec(work)?.[1];
  const writes = WRITE.test(syntax);
  const unlocks = work.includes('pg_advisory_unlock');
  return {
    sql,
    shape: work ? [...[verb, subject].filter(isShown), digestOf(work)].join(' ') : verb,
    kind: kindOf(main),
    namesTable: table !== undefined,
    tables: work ? tablesIn(sql) : [],
    writes,
    mayWait:
      (writes || /pg_advisory_(?:xact_)?lock|^lock /.test(work)) &&
      !/\b(?:skip locked|nowait)\b/.test(syntax),
    commits: parts.some((part) => /^(?:commit|end)\b/.test(part)),
    fitsTransaction: parts.every((part) => ON_ROWS.test(part)),
    unlocks,
    mayRelease:
      unlocks || parts.some((part) => /^(?:commit|end|rollback|abort|discard)\b/.test(part)),
  };
};

/** Describes a step of the protocol that runs no SQL, such as `connect`. */
export const protocolStep = (shape: string, sql = shape): SqlStatement => ({
  ...describeStatement(''),
  kind: 'setup',
  shape,
  sql,
});

const KEPT_HEAD = 56;
const KEPT_TAIL = 100;

/** Shortens a long statement in the middle, because its WHERE clause is at the end. */
export const shortenedSql = (sql: string): string =>
  sql.length > KEPT_HEAD + KEPT_TAIL + 3
    ? `${sql.slice(0, KEPT_HEAD).replace(/ \S*$/, '')} … ${sql.slice(-KEPT_TAIL).replace(/^\S* /, '')}`
    : sql;
