/**
 * Removes the prefixes that log collectors such as Compose, kubectl and syslog put before a line,
 * in any combination. For example, `web-1  | acquired lock orders` yields the name `web-1` and the
 * rest of the line. The name and the time in a prefix help if the line itself has none.
 */

export interface PrefixedLine {
  /** The line as its program wrote it. */
  readonly rest: string;
  /** The names of the container, pod or host, the outermost first. */
  readonly names: readonly string[];
  readonly pid?: string;
  /** When a collector saw the line. It counts if the line has no time of its own. */
  readonly time?: string;
}

const ISO = '\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,18}(?:Z|[+-]\\d\\d:?\\d\\d)?';
const SYSLOG = '[A-Z][a-z]{2} [ \\d]?\\d \\d\\d:\\d\\d:\\d\\d(?:\\.\\d{1,9})?';
const NAME = '[A-Za-z][\\w.@-]{0,200}';
const HOST = `${NAME}|\\d{1,3}(?:\\.\\d{1,3}){3}`;
/** Keeps a log level from being taken for the name of a container or host. */
const NO_LEVEL = '(?!(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL)\\b)';

const PREFIXES = [
  // Compose: worker-1  |
  `${NO_LEVEL}(?<name>${NAME}) +\\| *`,
  // foreman: 10:15:02 web.1  |
  `(?<time>\\d\\d?:\\d\\d:\\d\\d(?: [AP]M)?) (?<name>[\\w-]{1,80}\\.\\d+) +\\| *`,
  // kubectl logs --prefix: [pod/web-1/app]
  '\\[pod/(?<name>[\\w.-]{1,253})/[\\w.-]{1,63}\\] ',
  // The files of a container runtime: 2026-03-04T10:15:02.120Z stdout F
  `(?<time>${ISO}) std(?:out|err) [FP] `,
  // Heroku: 2026-03-04T10:15:02.120+00:00 app[web.1]:
  `(?<time>${ISO}) app\\[(?<name>[\\w.-]{1,80})\\]: `,
  // syslog and journalctl: Mar  4 10:15:02 web-1 app[7]:
  `(?<time>${SYSLOG}|${ISO}) ${NO_LEVEL}(?<name>${HOST}) [\\w./-]{1,80}\\[(?<pid>\\d+)\\]: `,
  `(?<time>${SYSLOG}) ${NO_LEVEL}(?<name>${HOST}) [\\w./-]{1,80}: `,
  // The option --timestamps of Docker and kubectl. We tell its time from a program's own by its
  // nine decimals, or by another prefix that follows it.
  '(?<time>\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}Z) ',
  `(?<time>${ISO}) (?=${NO_LEVEL}${NAME} +\\| |\\[pod/)`,
  // stern: web-7d4b9c6f5-x2k8p app
  '(?<name>[a-z][a-z\\d-]{0,200}-[a-z\\d]{8,10}-[a-z\\d]{5}) [a-z][a-z\\d-]{0,62} (?=[IWEF]\\d{4} |\\d{4}[-/]|\\{|\\w+=)',
  // grep in several files: web-1.log:
  '(?<name>[\\w./-]{1,200}\\.(?:log|txt|out))(?:\\.\\d+)?:(?:\\d+:(?!\\d\\d:\\d\\d[.,\\s]))?',
].map((prefix) => new RegExp(`^${prefix}`));

/** All prefixes in one expression without named groups, to rule out most lines with one test. */
const ANY_PREFIX = new RegExp(
  PREFIXES.map(({ source }) => source.replaceAll(/\(\?<[a-z]+>/g, '(?:')).join('|'),
);
const MOST_PREFIXES = 4;

/** Undefined if the line has no prefix. */
export const splitPrefixes = (line: string): PrefixedLine | undefined => {
  if (!ANY_PREFIX.test(line)) return undefined;
  let result: PrefixedLine = { rest: line, names: [] };
  for (let count = 0; count < MOST_PREFIXES; count += 1) {
    const { rest, names } = result;
    const match = PREFIXES.find((prefix) => prefix.test(rest))?.exec(rest);
    if (!match) break;
    const { name, pid, time } = match.groups ?? {};
    result = {
      ...result,
      rest: rest.slice(match[0].length),
      names: name ? [...names, name] : names,
      ...(pid && { pid }),
      ...(time && { time }),
    };
  }
  return result;
};
