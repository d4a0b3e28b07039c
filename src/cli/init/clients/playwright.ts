/**
 * Finds Playwright suites in JavaScript or TypeScript. Playwright uses the test's address only if
 * its configuration has no `baseURL`, or takes that from a variable.
 */
import { posix } from 'node:path';
import {
  addressChanges,
  environmentVariablesIn,
  firstUrlIn,
  frontEndAdvice,
  readCode,
  SCRIPT,
  suitesIn,
  VARIABLES_SET_BY_TEST,
  valuesOf,
} from './browser-suite.ts';
import { addressWord, type Client, captures, nameIn, pathWord, runIn } from './client.ts';
import { isBelow, type TextFile, unreadableAmong } from './client-files.ts';
import { originOf, pathOf, recordPortFor } from './url-parts.ts';

const CONFIGURATION = /^playwright(\.(?!ct\.)[\w-]+)?\.config\.[cm]?[jt]s$/;
export const FROM_VARIABLE = /^process\.env(\.\w+|\[["']\w+["']\])!?\s*($|\?\?|\|\||as\b)/;
/** Other ways in which a configuration can lead elsewhere: dotenv, or an option like `apiUrl`. */
const OTHER_ADDRESS = /dotenv[^;]{0,20}\.config\([^}]*|\b(?!baseURL)\w+url:[^,}]*|\.baseURL *=.*/gi;
const USUAL_TEST_FOLDERS = ['e2e', 'tests', 'playwright'];
const IMPORT = /\b(?:from |require\()["']([^"'\n]+)/g;
const USUAL_IMPORT =
  /^(@playwright\/test|playwright\/test|dotenv.*|node:.*|path|url|fs|os|process)$/;

/** The files that the configuration names, such as a shared configuration or a global setup. */
export const namedFiles = (folder: string, code: string, paths: readonly string[]): TextFile[] => {
  const names = captures(code, /["'](\.\.?\/[^"'\n]+)/g).map((name) =>
    posix.join(folder, name).replace(SCRIPT, ''),
  );
  const isNamed = (stem: string): boolean =>
    names.includes(stem) || names.includes(stem.replace(/\/index$/, ''));
  return paths
    .filter((path) => SCRIPT.test(path) && isNamed(path.replace(SCRIPT, '')))
    .map(readCode);
};

export const testFiles = (folder: string, code: string, paths: readonly string[]): TextFile[] => {
  const named = captures(code, /\btestDir:\s*["']([^"'\n]+)/g);
  const testFolders = (named.length > 0 ? named : USUAL_TEST_FOLDERS).map((name) =>
    posix.join(folder, name, '.'),
  );
  const isInTestFolder = (path: string): boolean => testFolders.some((one) => isBelow(one, path));
  return paths
    .filter((path) => SCRIPT.test(path) && !CONFIGURATION.test(posix.basename(path)))
    .filter((path) => isBelow(folder, path) || isInTestFolder(path))
    .map(readCode)
    .filter(({ path, text }) => isInTestFolder(path) || text?.includes('playwright/test'));
};

const webServerChanges = (
  { path, text = '' }: TextFile,
  variables: readonly string[],
): string[] => {
  const isTurnedOff = (value: string): boolean =>
    variables.includes(/^process\.env\.(\w+)\s*\?\s*(undefined|\[\])/.exec(value)?.[1] ?? '');
  const startsServer =
    !valuesOf('webServer', text).every(isTurnedOff) || /\.webServer *=/.test(text);
  const change = `In ${path}, \`webServer\` starts an application of its own, which may use your own data. Write \`webServer: process.env.BASE_URL ? undefined : { … }\`.`;
  return startsServer ? [change] : [];
};

/** How the test's address reaches the suite. */
interface Addressing {
  /** The variables that `baseURL` reads, each with the value it needs, such as `{url}/shop`. */
  readonly variables: ReadonlyMap<string, string>;
  /** Set if the test can listen at the address that is written in the configuration. */
  readonly recordPort: Client['recordPort'];
  /** The origins that lead to the test because of `recordPort`. */
  readonly origins: string[];
  /** Whether a `baseURL` leads elsewhere until the user changes it. */
  readonly isFixed: boolean;
}

const addressingOf = (code: string): Addressing => {
  const baseUrls = valuesOf('baseURL', code);
  const variables = new Map(
    baseUrls
      .filter((value) => FROM_VARIABLE.test(value))
      .map((value) => [
        environmentVariablesIn(value)[0] ?? '',
        `{url}${pathOf(firstUrlIn(value) ?? '')}`,
      ]),
  );
  const literals = baseUrls.map((value) => /^["'`]([^"'`]*)["'`]$/.exec(value)?.[1] ?? '');
  const recordPort = recordPortFor(literals);
  const fixedUrls = baseUrls.filter((value) => !FROM_VARIABLE.test(value)).map(firstUrlIn);
  const isFixed = !recordPort && fixedUrls.length > 0;
  const basePath = pathOf(fixedUrls[0] ?? '').replace(/^\/$/, '');
  // `baseUrlChanges` tells the user to replace the fixed address by BASE_URL, so that variable must
  // keep the address's path.
  if (isFixed && basePath) variables.set('BASE_URL', `{url}${basePath}`);
  return { variables, recordPort, origins: recordPort ? literals.map(originOf) : [], isFixed };
};

export const mayImportOptions = (code: string): boolean =>
  captures(code, IMPORT).some((name) => !USUAL_IMPORT.test(name));

const baseUrlChanges = ({ path, text = '' }: TextFile, { isFixed }: Addressing): string[] => {
  if (isFixed) {
    return [
      `In ${path}, change each \`baseURL\` to \`process.env.BASE_URL ?? (its present value)\`.`,
    ];
  }
  const mayInherit = valuesOf('baseURL', text).length === 0 && mayImportOptions(text);
  const change = `${path} may import its address. Add \`baseURL: process.env.BASE_URL\` at the end of its \`use\`.`;
  return mayInherit ? [change] : [];
};

const commandWords = ({ path }: TextFile, { variables }: Addressing): string[] => {
  const assignments = [...variables]
    // The test already sets its own variables to `{url}`.
    .filter(([name, value]) => value !== '{url}' || !VARIABLES_SET_BY_TEST.includes(name))
    .map(([name, value]) => `${name}=${addressWord(value)}`);
  const fileName = posix.basename(path);
  const option = fileName.startsWith('playwright.config.') ? [] : ['--config', pathWord(fileName)];
  return [...assignments, 'npx playwright test', ...option];
};

const playwrightClient = (folder: string, file: TextFile, paths: readonly string[]): Client => {
  const { path, text: code = '' } = file;
  const addressing = addressingOf(code);
  const variables = [...VARIABLES_SET_BY_TEST, ...addressing.variables.keys()];
  const redirected = { variables, origins: addressing.origins };
  const named = namedFiles(folder, code, paths);
  const otherOptions = { path, text: code.match(OTHER_ADDRESS)?.join('\n') ?? '' };
  return {
    name: nameIn(folder, 'the Playwright suite'),
    command: runIn(folder, commandWords(file, addressing)),
    recordPort: addressing.recordPort,
    changes: [
      ...unreadableAmong([file]),
      ...baseUrlChanges(file, addressing),
      ...[file, ...named].flatMap((one) => webServerChanges(one, variables)),
      ...addressChanges([otherOptions, ...named, ...testFiles(folder, code, paths)], redirected),
    ],
    advice: frontEndAdvice(folder),
  };
};

export const playwrightClients = (paths: readonly string[]): Client[] =>
  suitesIn(paths, CONFIGURATION, '@playwright/test').map(({ folder, configuration }) => {
    const empty = { path: posix.join(folder, 'playwright.config.js'), text: '' };
    return playwrightClient(folder, configuration ? readCode(configuration) : empty, paths);
  });
