/**
 * Finds the tables that an SQL statement names, for PostgreSQL and MySQL. The history shortens a
 * long statement, and an ORM often puts the deciding table into a join or a subquery, so the
 * recorded text alone does not show what a statement reads.
 */

const MAX_TABLES = 12;
/** A name with its schema and quotes, or any other single character. */
const TOKEN = /(?:"[^"]*"|[\p{L}\w$.])+|\S/gu;
const NAME = /^["\p{L}_]/u;
/** After these words, a comma separates tables. */
const BEGINS_LIST = /^(?:from|update|using)$/;
const ENDS_LIST = /^(?:select|set|where|group|order|limit|window|returning|for|values|update|;)$/;
/** Words that may stand between a keyword and its table. */
const MODIFIER = /^(?:only|lateral|ignore|low_priority)$/;
const BEGINS_QUERY = /^(?:select|with|values)$/;
/** Functions whose arguments are separated by FROM or USING, as in `extract(year from sold_at)`. */
const HAS_KEYWORDS = /^(?:extract|substring|substr|trim|overlay|convert|char)$/;
/** After these words, UPDATE and FROM name no table: `FOR UPDATE`, `IS DISTINCT FROM`. */
const QUALIFIER = /^(?:for|key|do|then|distinct)$/;

/** The statement itself, or what one pair of parentheses encloses. */
interface Level {
  readonly isArguments: boolean;
  isInList: boolean;
}

const bareName = (token: string): string =>
  /"([^"]*)"$/.exec(token)?.[1] ?? token.slice(token.lastIndexOf('.') + 1);

/**
 * The distinct tables in their order, in lower case and without schema and quotes. `sql` must have
 * no values or comments left, because words in them would be taken for tables.
 */
export const tablesIn = (sql: string): string[] => {
  const tokens = sql.toLowerCase().match(TOKEN) ?? [];
  const tables = new Set<string>();
  /** The names that a WITH clause defines, which are no tables. */
  const defined = new Set<string>();
  const outer: Level[] = [];
  let level: Level = { isArguments: false, isInList: false };
  /** The keyword or comma whose table comes next. */
  let keyword: string | undefined;
  for (const [at, token] of tokens.entries()) {
    const previous = tokens[at - 1] ?? '';
    const next = tokens[at + 1];
    if (token === '(') {
      outer.push(level);
      level = { isArguments: HAS_KEYWORDS.test(previous), isInList: false };
      // `USING (id)` names columns, whereas `FROM (a JOIN b)` names tables.
      if (keyword === 'using') keyword = undefined;
    } else if (token === ')') {
      level = outer.pop() ?? level;
    } else if (keyword) {
      if (MODIFIER.test(token)) continue;
      const isFunction = next === '(' && keyword !== 'into';
      const isTable = NAME.test(token) && !isFunction && !BEGINS_QUERY.test(token);
      if (isTable && !defined.has(bareName(token))) tables.add(bareName(token));
      keyword = undefined;
    } else if (!level.isArguments) {
      const beginsList = BEGINS_LIST.test(token) && !QUALIFIER.test(previous);
      level.isInList = beginsList || (level.isInList && !ENDS_LIST.test(token));
      const continuesList = token === ',' && level.isInList;
      if (beginsList || continuesList || /^(?:join|straight_join|into)$/.test(token)) {
        keyword = token;
      } else if (next === 'as' && tokens[at + 2] === '(') {
        defined.add(bareName(token));
      }
    }
  }
  return [...tables].slice(0, MAX_TABLES);
};
