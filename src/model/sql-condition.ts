/**
 * Finds and shortens the condition by which a statement searches. An ORM buries it between long
 * lists of columns, joins and an ORDER BY, although it is what tells a reader which query this is.
 * The statements have no literals or comments any more.
 */

const TOKEN = /"[^"]*"|[\p{L}\w$.]+|[()]/gu;
const ENDS_CONDITION = /^(?:GROUP|ORDER|LIMIT|OFFSET|FETCH|RETURNING|FOR|UNION)$/;
const PARAMETER = /\?|\$\d/;

interface Token {
  readonly word: string;
  readonly at: number;
  /** How many parentheses enclose it. A parenthesis does not enclose itself. */
  readonly depth: number;
}

const tokensOf = (sql: string): Token[] => {
  let depth = 0;
  return [...sql.matchAll(TOKEN)].map(({ 0: word, index }) => {
    if (word === ')') depth -= 1;
    const token = { word: word.toUpperCase(), at: index, depth };
    if (word === '(') depth += 1;
    return token;
  });
};

/** Removes quotes, and the prefixes of names such as `"public"."stock"."units"`. */
export const withoutQuotes = (sql: string): string => sql.replaceAll(/"\w+"\.|"/g, '');

export interface Condition {
  /** The position of its WHERE in the statement. */
  readonly at: number;
  readonly text: string;
}

/** The outermost WHERE clause. It is in a subquery if an ORM has wrapped the whole query in one. */
export const conditionOf = (sql: string): Condition | undefined => {
  const tokens = tokensOf(sql);
  const [where] = tokens
    .filter(({ word }, at) => word === 'WHERE' && tokens[at - 2]?.word !== 'FILTER')
    .sort((one, other) => one.depth - other.depth || other.at - one.at);
  if (!where) return undefined;
  const end = tokens.find(
    ({ word, at, depth }) =>
      at > where.at &&
      (depth < where.depth || (depth === where.depth && ENDS_CONDITION.test(word))),
  );
  return { at: where.at, text: sql.slice(where.at + 'WHERE'.length, end?.at).trim() };
};

/** Splits a condition at each AND, and removes the parentheses that change nothing. */
const termsOf = (condition: string): string[] => {
  const outer = tokensOf(condition).filter(({ depth }) => depth === 0);
  if (outer.length === 2 && /^\((?! ?SELECT\b).*\)$/i.test(condition)) {
    return termsOf(condition.slice(1, -1).trim());
  }
  if (outer.some(({ word }) => word === 'OR' || word === 'CASE')) return [`(${condition})`];
  const ands = outer
    .filter(({ word }) => word === 'AND' || word === 'BETWEEN')
    .filter(({ word }, at, words) => word === 'AND' && words[at - 1]?.word !== 'BETWEEN');
  if (ands.length === 0) return [condition];
  const starts = [0, ...ands.map(({ at }) => at + 'AND'.length)];
  return starts.flatMap((start, at) => termsOf(condition.slice(start, ands[at]?.at).trim()));
};

/**
 * A WHERE clause of at most `room` characters. If not all terms fit, it first drops those that
 * compare with no value, such as `deleted_at IS NULL`.
 */
export const shortCondition = ({ text }: Condition, room: number): string => {
  const plain = withoutQuotes(text)
    .replaceAll(/(\?|\$\d+)(?:, ?(?:\?|\$\d+)){2,}/g, '$1,…')
    .replaceAll(/\( ?SELECT (?:[^()]|\([^()]*\))*? WHERE /gi, '(… WHERE ');
  // Prisma pads its conditions with `1=1`, and Django may repeat a term.
  const terms = [...new Set(termsOf(plain))].filter(
    (term, at) => at === 0 || !/^\? ?= ?\?$/.test(term),
  );
  const whole = `WHERE ${terms.join(' AND ')}`;
  if (whole.length <= room) return whole;
  const searches = (term: string): number => Number(PARAMETER.test(term) && /\p{L}/u.test(term));
  const [first, ...others] = terms.toSorted((one, other) => searches(other) - searches(one));
  const clause = others
    .filter((term) => term !== '…')
    .reduce(
      (kept, term) => (`${kept} AND ${term} AND …`.length <= room ? `${kept} AND ${term}` : kept),
      `WHERE ${first}`,
    );
  return `${clause} AND …`.length <= room
    ? `${clause} AND …`
    : `${clause} `.slice(0, room - 1).concat('…');
};
