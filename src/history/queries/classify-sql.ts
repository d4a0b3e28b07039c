/**
 * Classifies an SQL query of PostgreSQL or MySQL. The proxy does that once, with the whole query,
 * and records the result in the history, whose own text of a long query lacks the middle.
 */

import type { QueryTraits, QueryUse } from '../../model/stored/query-traits.ts';
import { functionsIn, touchesNoTable } from './sql-functions.ts';
import { isHousekeeping, type SqlDialect } from './sql-housekeeping.ts';
import { plainName, tablesIn } from './sql-names.ts';

/**
 * The columns of an UPDATE are recorded up to this number. With more, it saves a whole row, and the
 * list would only fill the history.
 */
export const MAX_SET_COLUMNS = 8;

export interface SqlClass {
  /**
   * - `control`: it begins or ends a transaction or a savepoint.
   * - `setup`: a setting, DDL, or a step of the protocol.
   * - `ping`: it only shows that the connection works.
   * - `work`: anything else.
   */
  readonly kind: 'control' | 'setup' | 'ping' | 'work';
  /** The statements that do work, in lower case. Empty if there are none. */
  readonly work: string;
  /**
   * The table or function that it is mainly about, with schema and quotes. `traits.target` is the
   * same name without them.
   */
  readonly subject: string | undefined;
  readonly namesTable: boolean;
  /** All tables, including those of joins and subqueries. */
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
  readonly traits: QueryTraits;
}

const CONTROL = /^(?:begin|start|commit|end|rollback|abort|savepoint|release)\b/;
const SETUP =
  /^(?:set|reset|show|create|alter|drop|comment|grant|prepare|deallocate)\b|^select (?:pg_catalog\.)?(?:version|current_schema|current_setting|set_config)\([^()]*\)$/;
const PING = /^(?:select \?(?: as \S+)?)?$/;
/** Captures the first table that a statement names. `FOR UPDATE` and `FROM f(...)` name none. */
const TABLE =
  /\b(?:into|(?<!for |key |do )update|lock table|from(?! [\p{L}\w$."]+ ?\()) (?:only )?([\p{L}\w$."]+)/du;
/** The system tables, which a driver or an ORM reads when it is first used. */
const CATALOGUE =
  /^"?(?:information_schema|pg_(?:catalog|type|class|attribute|index|range|enum|namespace|constraint))\b/;
const ON_ROWS = /^[( ]*(?:select|insert|update|delete|merge|replace|with)\b/;
const CHANGES_ROWS = /\b(?:insert|(?<!for |for no key )update|delete|merge|into)\b/;
/** Captures the strength of a row lock. */
const LOCKS_ROWS = /\b(?:for (?:no key |key )?|lock in )(update|share)\b/;
/** Matches a write from its verb to the last table that it changes. MySQL allows several. */
const HEAD_OF_WRITE =
  /^(?:update .*?(?:\bset\b|$)|delete from .*?(?:\busing\b|\bwhere\b|$)|delete .*|.*?\binto [^ (]+|\w+ (?:ignore )?[^ (]+)/;
/** These statements neither read nor write a table. */
const WITHOUT_TABLES = /^(?:NOTIFY|LISTEN)$/;

/** Hides the letters of quoted names, so that none is taken for SQL. The length stays the same. */
const maskQuotedNames = (sql: string): string =>
  sql.replaceAll(/"[^"]*"/g, (name) => `"${'_'.repeat(name.length - 2)}"`);

const kindOf = (statement: string): SqlClass['kind'] => {
  if (CONTROL.test(statement)) return 'control';
  // MySQL runs the function in `SET @paid = pay(7)`.
  if (statement.startsWith('set @') && !functionsIn(statement).every(touchesNoTable)) return 'work';
  if (SETUP.test(statement)) return 'setup';
  return PING.test(statement) ? 'ping' : 'work';
};

const singleStatementsOf = (sql: string): string[] => {
  const separators = [...maskQuotedNames(sql).matchAll(/ ?; ?/g)];
  const starts = [0, ...separators.map(({ 0: separator, index }) => index + separator.length)];
  return starts.map((start, position) => sql.slice(start, separators[position]?.index));
};

/** The use of a statement that does work, as far as its verb and its subject tell. */
export const useOfVerb = (verb: string, subject = ''): QueryUse => {
  if (CATALOGUE.test(subject)) return 'chatter';
  if (/^(?:INSERT|UPDATE|DELETE|MERGE|REPLACE)$/.test(verb)) return 'write';
  return verb === 'SELECT' ? 'read' : 'unknown';
};

const tablesWrittenBy = (write: string): string[] => {
  const head = write.slice(0, HEAD_OF_WRITE.exec(maskQuotedNames(write))?.[0].length ?? 0);
  // In MySQL, a table may follow the verb directly, as in `INSERT stock VALUES (1)`. The verb is
  // then replaced by `into`, after which `tablesIn` expects a table.
  return tablesIn(/^\w+ (?:ignore )?\S+$/.test(head) ? head.replace(/^\w+/, 'into') : head);
};

const columnsSetBy = (work: string): Pick<QueryTraits, 'sets'> => {
  const maskedSql = maskQuotedNames(work);
  // The form `SET (a, b) = …` is left unknown.
  if (!/^update [^;]*$/.test(maskedSql) || /\) ?=/.test(maskedSql)) return {};
  const sets = [...maskedSql.matchAll(/(?:\bset |, ?)([\p{L}\w$."]{1,200}) ?=/dgu)].map(
    ({ indices }) => plainName(work.slice(...(indices?.[1] ?? []))),
  );
  return sets.length > 0 && sets.length <= MAX_SET_COLUMNS ? { sets } : {};
};

const locksOf = (maskedSql: string, functions: readonly string[]): Partial<QueryTraits> => {
  const rowLock = LOCKS_ROWS.exec(maskedSql)?.[1] as QueryTraits['rowLock'];
  const lock = functions.find((name) =>
    /^pg_(?:try_)?advisory_(?:xact_)?lock|^get_lock$/.test(name),
  );
  const releases = functions.some((name) => /^pg_advisory_unlock|^release_lock$/.test(name));
  return {
    ...(rowLock && { rowLock }),
    ...(/\bskip locked\b/.test(maskedSql) && { skipsLocked: true }),
    ...(lock && { takesLock: lock.includes('_xact_') ? 'transaction' : 'session' }),
    ...(releases && { releasesLock: true }),
  };
};

/**
 * @param hasSeveralStatements whether the query has more than one statement, apart from transaction
 * control such as BEGIN and COMMIT
 */
const traitsOfWork = (
  { work, subject, tables }: Pick<SqlClass, 'work' | 'subject' | 'tables'>,
  verb: string,
  hasSeveralStatements: boolean,
): QueryTraits => {
  const maskedSql = maskQuotedNames(work);
  const functions = functionsIn(work);
  const changesRows = CHANGES_ROWS.test(maskedSql);
  const use = useOfVerb(verb === 'WITH' && !changesRows ? 'SELECT' : verb, subject);
  const written = use === 'write' ? tablesWrittenBy(work) : [];
  // For each use: whether `reads` and `writes` tell all that the statement does. For example, they
  // miss the write of `SELECT … INTO`.
  const isUnderstoodByUse: Record<string, boolean> = {
    read: !changesRows,
    write: written.length > 0,
    unknown: WITHOUT_TABLES.test(verb),
  };
  const hasUnknownEffects =
    use !== 'chatter' &&
    (hasSeveralStatements || !isUnderstoodByUse[use] || !functions.every(touchesNoTable));
  return {
    use,
    verb,
    ...(subject !== undefined && { target: plainName(subject) }),
    reads: tables.filter((table) => !written.includes(table)),
    writes: written,
    ...columnsSetBy(work),
    ...(hasUnknownEffects && { hasUnknownEffects }),
    ...locksOf(maskedSql, functions),
    ...(/\b(?:count|sum|exists|max) ?\(/.test(maskedSql) && { aggregates: true }),
    ...(/.\bselect\b/.test(maskedSql) && { hasSubquery: true }),
    ...(/\b(?:do|duplicate key) update\b/.test(maskedSql) && { updatesOnConflict: true }),
  };
};

const verbOf = (statement: string): string =>
  /\w+/.exec(statement)?.[0].toUpperCase() ?? 'empty query';

const traitsOfControl = (statement: string): QueryTraits => {
  const verb = verbOf(statement);
  if (/^(?:BEGIN|START)$/.test(verb)) return { use: 'control', verb, transaction: 'begin' };
  // A rollback to a savepoint leaves the transaction open.
  const rollsBack = /^(?:ROLLBACK|ABORT)$/.test(verb) && !/\bto\b/.test(statement);
  return { use: 'control', verb, ...(rollsBack && { transaction: 'rollback' }) };
};

/**
 * A query may have several statements. It is named after the first that does work, so
 * `begin; update jobs …; commit` is an UPDATE of `jobs`. Housekeeping, such as a pool's
 * `DISCARD ALL`, has the `kind` `work`, but its traits call it chatter.
 * @param sql must have no values or comments left, because words in them would be taken for SQL
 */
export const classifySql = (sql: string, dialect: SqlDialect = 'postgresql'): SqlClass => {
  const statements = singleStatementsOf(sql.toLowerCase());
  const workStatements = statements.filter((statement) => kindOf(statement) === 'work');
  const work = workStatements.join('; ');
  const control = statements.find((statement) => CONTROL.test(statement));
  const main = workStatements[0] ?? control ?? statements[0] ?? '';
  const kind = kindOf(main);
  const verb = verbOf(main);
  const maskedSql = maskQuotedNames(work);
  const tableRange = TABLE.exec(maskedSql)?.indices?.[1];
  const table = tableRange && work.slice(...tableRange);
  const subject = /pg_\w*advisory\w+/.exec(work)?.[0] ?? table ?? /(\w+) ?\(/.exec(work)?.[1];
  const tables = work ? tablesIn(sql) : [];
  const commits = statements.some((statement) => /^(?:commit|end)\b/.test(statement));
  const traitsOf = (): QueryTraits => {
    const hasSeveralStatements =
      statements.filter((statement) => statement && !CONTROL.test(statement)).length > 1;
    const isMoreThanHousekeeping = workStatements.some(
      (statement) => !isHousekeeping(statement, !hasSeveralStatements, dialect),
    );
    if (isMoreThanHousekeeping) {
      return traitsOfWork({ work, subject, tables }, verb, hasSeveralStatements);
    }
    const shared = { verb, ...locksOf(maskedSql, functionsIn(work)) };
    if (commits) return { use: 'commit', ...shared };
    return control ? { ...traitsOfControl(control), ...shared } : { use: 'chatter', ...shared };
  };
  const traits = traitsOf();
  const writes =
    /\b(?:insert|update|delete|merge)\b/.test(maskedSql) || traits.rowLock !== undefined;
  const unlocks = work.includes('pg_advisory_unlock');
  return {
    kind,
    work,
    subject,
    namesTable: table !== undefined,
    tables,
    writes,
    mayWait:
      (writes || /pg_advisory_(?:xact_)?lock|^lock /.test(work)) &&
      !traits.skipsLocked &&
      !/\bnowait\b/.test(maskedSql),
    commits,
    fitsTransaction: statements.every((statement) => ON_ROWS.test(statement)),
    unlocks,
    mayRelease:
      unlocks ||
      statements.some((statement) => /^(?:commit|end|rollback|abort|discard)\b/.test(statement)),
    traits,
  };
};
