/**
 * Takes the rows out of a database's log before it is stored. No setting of ours could do that for
 * a server of the user: its command may be a script, and may itself ask to log every statement. So
 * the log keeps only what the server says about itself, and loses every line of an unknown form.
 * Redis logs no values, and needs none of this.
 */

interface LogFormat {
  /** An entry that tells the product. What the image prints before the first one stays. */
  readonly sign: RegExp;
  /** Matches the part of a line that is kept, from its start. */
  readonly kept: RegExp;
}

/** The patterns would overflow the stack on a line of megabytes. */
const LONGEST_LINE = 2_000;

const FORMATS: readonly LogFormat[] = [
  // PostgreSQL. An error and its details quote values. Statements and plans follow a colon, as in
  // `LOG:  execute <unnamed>: …`, and their further lines begin with a tab.
  {
    sign: /\bLOG: {2}|^\d{4}-.* \[\d+\] \S+: {2}/,
    kept: /^(?!\t)(?:(?!: {2}).)*\b(?:(?:FATAL|PANIC): {2}.*|LOG: {2}(?:could not .*|(?:(?!: ).)*))/,
  },
  // MySQL and MariaDB. The general log and the slow log have no level in brackets.
  {
    sign: /^\d{4}-[\d-]+[T ][\d:.+ Z-]+ \d+ \[(?:System|Note|Warning|ERROR)\] /,
    kept: /^\d{4}-[\d-]+[T ][\d:.+ Z-]+ \[\w+\] (?:(?!Duplicate entry|value: |Query:|Statement:).)*/,
  },
  // MongoDB logs the whole command of each slow query by default, in `attr`. Before version 4.4 its
  // log is not JSON.
  {
    sign: /^\{"t":\{"\$date":|^\d{4}-\S+ [FEWI] +[A-Z]+ +\[main\]/,
    kept: /^(?:(?:\{"t":\{[^{]*"ctx":"|\d[^[]*\[)(?:main|initandlisten)["\]].*|\{"t":.*?"msg":"[^"]*"\}?)/,
  },
];

/** The log of any other program stays as it is. */
export const withoutRows = (log: string): string => {
  const lines = log.trimEnd().split(/\r?\n/);
  const formatOf = (line: string) => FORMATS.find(({ sign }) => sign.test(line));
  const start = lines.findIndex(formatOf);
  const format = formatOf(lines[start] ?? '');
  if (!format) return log;
  const entries = lines.slice(start).flatMap((line) => {
    const [kept] = format.kept.exec(line.slice(0, LONGEST_LINE)) ?? [];
    if (kept === undefined) return [];
    return kept === line ? line : `${kept} …`;
  });
  const leftOut = lines.length - start - entries.length;
  const note = `[redlock-chaos has left out ${leftOut} lines, which may have the values of rows]`;
  return [...lines.slice(0, start), ...entries, ...(leftOut > 0 ? [note] : []), ''].join('\n');
};
