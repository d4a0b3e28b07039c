/**
 * Finds the tables that an SQL statement names, for PostgreSQL and MySQL. An ORM often puts the
 * table that matters into a join or a subquery.
 */

/** A name with its schema and quotes, a cast's `::`, or any other single character. */
const TOKEN = /(?:"[^"]*"|[\p{L}\w$.])+|::|\S/gu;
export const NAME = /^["\p{L}_]/u;
/** After these words, a comma separates tables. */
const BEGINS_LIST = /^(?:from|update|using)$/;
const BEFORE_TABLE = /^(?:join|straight_join|into)$/;
const ENDS_LIST = /^(?:select|set|where|group|order|limit|window|returning|for|values|update|;)$/;
/** Words that may stand between a keyword and its table. */
const MODIFIER = /^(?:only|lateral|ignore|low_priority)$/;
const BEGINS_QUERY = /^(?:select|with|values)$/;
/** Functions whose arguments are separated by FROM or USING, as in `extract(year from sold_at)`. */
const HAS_KEYWORD_ARGUMENTS = /^(?:extract|substring|substr|trim|overlay|convert|char)$/;
/** After these words, UPDATE and FROM name no table: `FOR UPDATE`, `IS DISTINCT FROM`. */
const QUALIFIER = /^(?:for|key|do|then|distinct)$/;

/** `public."Order"` gives `order`. In quotes, a dot is part of the name, and `""` is one quote. */
export const plainName = (table: string): string => {
  const last = table.match(/"(?:[^"]|"")*"|[^."]+/g)?.at(-1) ?? table;
  return last
    .replace(/^"(.*)"$/s, '$1')
    .replaceAll('""', '"')
    .toLowerCase();
};

export const tokensOf = (sql: string): string[] => sql.toLowerCase().match(TOKEN) ?? [];

/** The statement itself, or what one pair of parentheses encloses. */
interface Level {
  readonly hasKeywordArguments: boolean;
  isInTableList: boolean;
}

/**
 * Whether a table follows this token. It also records in `level` whether a list of tables begins or
 * ends.
 */
const introducesTable = (level: Level, token: string, previous: string): boolean => {
  if (level.hasKeywordArguments) return false;
  const beginsList = BEGINS_LIST.test(token) && !QUALIFIER.test(previous);
  level.isInTableList = beginsList || (level.isInTableList && !ENDS_LIST.test(token));
  return beginsList || (token === ',' && level.isInTableList) || BEFORE_TABLE.test(token);
};

/** The table after the keyword or comma at `at`, unless a function or a subquery stands there. */
const tableAfter = (tokens: readonly string[], at: number): string | undefined => {
  const keyword = tokens[at];
  // `USING (id)` names columns, whereas `FROM (a JOIN b)` names tables.
  const isSkipped = (token = ''): boolean =>
    MODIFIER.test(token) || (token === '(' && keyword !== 'using');
  let start = at + 1;
  while (isSkipped(tokens[start])) start += 1;
  const name = tokens[start] ?? '';
  const isFunction = tokens[start + 1] === '(' && keyword !== 'into';
  return NAME.test(name) && !isFunction && !BEGINS_QUERY.test(name) ? plainName(name) : undefined;
};

/**
 * The distinct tables in their order, in lower case and without schema and quotes. `sql` must have
 * no values or comments left, because words in them would be taken for tables.
 */
export const tablesIn = (sql: string): string[] => {
  const tokens = tokensOf(sql);
  const tables = new Set<string | undefined>();
  const cteNames = new Set<string>();
  const outer: Level[] = [];
  let level: Level = { hasKeywordArguments: false, isInTableList: false };
  for (const [at, token] of tokens.entries()) {
    const previous = tokens[at - 1] ?? '';
    if (token === '(') {
      outer.push(level);
      level = { hasKeywordArguments: HAS_KEYWORD_ARGUMENTS.test(previous), isInTableList: false };
    } else if (token === ')') {
      level = outer.pop() ?? level;
    } else if (token === 'as' && tokens[at + 1] === '(') {
      cteNames.add(plainName(previous));
    } else if (introducesTable(level, token, previous)) {
      tables.add(tableAfter(tokens, at));
    }
  }
  return [...tables].filter((table) => table !== undefined).filter((table) => !cteNames.has(table));
};
