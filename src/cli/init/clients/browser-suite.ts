/**
 * Reads the code of a Playwright or Cypress suite, to see whether it would send requests to any
 * address but the test's. `init` runs nothing of the project, so it can only look for the usual
 * patterns.
 */
import { posix } from 'node:path';
import { captures, firstFew } from './client.ts';
import { readText, type TextFile, unreadableAmong } from './client-files.ts';
import { isLocal, originOf } from './url-parts.ts';

export const SCRIPT = /\.[cm]?[jt]sx?$/;
/**
 * Strings are captured and put back, so that a `//` or `/*` inside one is not taken for a comment.
 */
const STRING_OR_COMMENT = /(\\.|"[^"\n]*"|'[^'\n]*'|`[^`]*`)|\/\/[^\n]*|\/\*.*?\*\//gs;
const URL_STRING = /["'`](https?:\/\/[^\s"'`]+)/g;
/**
 * What stands before an address that is used, as opposed to an address that is typed into a form.
 */
const BEFORE_USED_ADDRESS =
  /(\b(goto|visit|request|fetch|origin|get|post|put|patch|delete)\(|(url|uri|host|api|endpoint|base|server|origin)["']?\s*[:=]|\?\?|\|\|)\s*f?$/i;
const VARIABLE = /(?:process\.env(?:\.|\[["'])|(?:environ(?:\[|\.get\()|getenv\()["'])(\w+)/g;
/**
 * Matches the code before a variable's default, such as `process.env.API ?? `, and captures the
 * variable's name. It knows Python's forms too.
 */
const BEFORE_DEFAULT_ADDRESS =
  /(?:process\.env(?:\.|\[["'])|(?:environ\.get|getenv)\(["'])(\w+)["'\])]*\s*(?:\?\?|\|\||,|or)\s*$/;
/** The number of characters before an address that are searched for its use or its variable. */
const LOOK_BEHIND = 120;

export const VARIABLES_SET_BY_TEST = ['BASE_URL', 'CYPRESS_BASE_URL', 'PLAYWRIGHT_TEST_BASE_URL'];

/** Reads a file without its comments. */
export const readCode = (path: string): TextFile => ({
  path,
  text: readText(path)?.replace(path.endsWith('.py') ? /^([ \t]*)#.*/gm : STRING_OR_COMMENT, '$1'),
});

export const firstUrlIn = (code: string): string | undefined => captures(code, URL_STRING)[0];

export const environmentVariablesIn = (code: string): string[] => captures(code, VARIABLE);

/**
 * The source text of each value that the code gives to this option. A constant is replaced by its
 * definition, so `const url = 'http://a'; use({ baseURL: url })` gives `'http://a'`.
 */
export const valuesOf = (option: string, code: string): string[] =>
  [...code.matchAll(new RegExp(`[{,]\\s*["']?${option}["']?\\s*(?::([^,;}]*)|(?=[,}]))`, 'g'))].map(
    ([, written = option]) => {
      const value = written.trim();
      if (!/^\w+$/.test(value)) return value;
      const definition = `\\bconst ${value}\\b[^=\\n]*=\\s*((?:[?|:]\\s+|\\n\\s*[?|:]|[^;\\n])+)`;
      return new RegExp(definition).exec(code)?.[1]?.trim() ?? value;
    },
  );

interface Suite {
  readonly folder: string;
  /** The path of its configuration file. */
  readonly configuration?: string;
}

/** Finds suites by their configuration files, or else by a dependency in a `package.json`. */
export const suitesIn = (paths: readonly string[], file: RegExp, library: string): Suite[] => {
  const configured = paths
    .filter((path) => file.test(posix.basename(path)))
    // The usual name comes before a variant such as playwright.staging.config.ts.
    .sort((one, other) => one.length - other.length)
    .map((path) => ({ folder: posix.dirname(path), configuration: path }))
    .filter(({ folder }, index, all) => all.findIndex((one) => one.folder === folder) === index);
  if (configured.length > 0) return configured;
  return paths
    .filter((path) => posix.basename(path) === 'package.json')
    .filter((path) => readText(path)?.includes(`"${library}":`))
    .map((path) => ({ folder: posix.dirname(path) }));
};

/**
 * The origins that are written into the code, and to which it may send requests. The default in
 * `process.env.BASE_URL ?? 'http://localhost'` does not count if `variables` has that name.
 */
export const fixedOriginsIn = (code: string, variables: readonly string[]): string[] =>
  [...code.matchAll(URL_STRING)].flatMap(({ 1: url = '', index }) => {
    const before = code.slice(Math.max(0, index - LOOK_BEHIND), index);
    const isUnusedDefault = variables.includes(BEFORE_DEFAULT_ADDRESS.exec(before)?.[1] ?? '');
    const isExample = /[/.]example\.(com|org|net)$/.test(originOf(url));
    return !isUnusedDefault && !isExample && (isLocal(url) || BEFORE_USED_ADDRESS.test(before))
      ? [originOf(url)]
      : [];
  });

interface RedirectedAddresses {
  /** The variables that the proposed command sets. */
  readonly variables?: readonly string[];
  /** The origins that need no further change. */
  readonly origins?: readonly string[];
}

/** What the user must change so that these files use no other address than the test's. */
export const addressChanges = (
  files: readonly TextFile[],
  redirected: RedirectedAddresses = {},
): string[] => {
  const variables = [
    ...VARIABLES_SET_BY_TEST,
    'DATABASE_URL',
    'REDIS_URL',
    ...(redirected.variables ?? []),
  ];
  const listMatches = (find: (code: string) => string[]): string =>
    firstFew(files.flatMap(({ path, text = '' }) => find(text).map((one) => `${one} (${path})`)));
  const origins = listMatches((code) =>
    fixedOriginsIn(code, variables).filter((origin) => !redirected.origins?.includes(origin)),
  );
  // The test withholds the user's variables, but a suite may load them from a .env file.
  const unsetVariables = listMatches((code) =>
    environmentVariablesIn(code).filter(
      (name) => /(URL|URI|HOST|ORIGIN|ENDPOINT)$/i.test(name) && !variables.includes(name),
    ),
  );
  const overrides = listMatches((code) =>
    code.includes('dotenv') ? captures(code, /\b(override(?:: *true|=True))/g) : [],
  );
  return [
    ...unreadableAmong(files),
    origins &&
      `The suite names ${origins}. Where that is your application, use a relative path or the variable BASE_URL instead. Leave out the tests that change data elsewhere.`,
    unsetVariables &&
      `The suite takes an address from ${unsetVariables}. Where that is your application, write \`NAME={url}\` before the runner in \`client\`. Leave out the tests that change data elsewhere.`,
    overrides && `Remove ${overrides}, since it lets a .env file replace the test's address.`,
  ].filter((change) => change !== '');
};

/** Warns if the front end has its own development server, because the test does not start that. */
export const frontEndAdvice = (folder: string): string[] => {
  const manifest = readText(posix.join(folder, 'package.json')) ?? '';
  const advice =
    'The suite will load its pages from the application that the test starts. Make sure that it serves your front end too, and that the front end calls its API by relative paths.';
  return /"(vite|react-scripts|@angular\/cli|@vue\/cli-service)":/.test(manifest) ? [advice] : [];
};
