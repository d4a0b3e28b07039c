/**
 * Finds the addresses of a Playwright, Cypress or pytest suite. The test's port is new each time, so
 * a suite can reach it only through its base URL, or through a variable that has this port.
 */
import { posix } from 'node:path';
import {
  environmentVariablesIn,
  fixedOriginsIn,
  readCode,
  SCRIPT,
  valuesOf,
} from '../init/clients/browser-suite.ts';
import { captures } from '../init/clients/client.ts';
import { isBelow, projectPaths, type TextFile } from '../init/clients/client-files.ts';
import { isSuiteFile } from '../init/clients/cypress.ts';
import { filesNamedBy } from '../init/clients/named-files.ts';
import {
  FROM_VARIABLE,
  mayImportOptions,
  namedFiles,
  testFiles,
} from '../init/clients/playwright.ts';
import { configuredBaseUrl, USES_BROWSER } from '../init/clients/pytest-playwright.ts';
import { isLocal } from '../init/clients/url-parts.ts';
import { type Invocation, isComputed, optionValues, pathFrom } from '../init/invocations.ts';
import {
  type Destination,
  type Destinations,
  IN_COMMAND,
  isFixed,
  type Reader,
} from './destinations.ts';

interface Suite {
  readonly name: string;
  /** A `url` that is not fixed may be the test's. */
  readonly baseUrls: readonly Destination[];
  readonly baseUrlRemedy: string;
  readonly tests: readonly TextFile[];
  /** Other code that runs with the test's variables. */
  readonly otherFiles: readonly TextFile[];
  readonly isUnsure: boolean;
}

/** Captures the first argument of a call that sends a request. `cy.get` only finds an element. */
const REQUEST_CALL =
  /\b(?:goto|visit|request|fetch|(?<!cy\s*\.)get|post|put|patch|delete)\(\s*(?:["'][A-Z]+["'],\s*)?([^,)]*)/g;
/** In the order in which Playwright tries them. */
const EXTENSIONS = ['ts', 'js', 'mts', 'mjs', 'cts', 'cjs'];

const literalOf = (code: string): string => /^["'`]([^"'`]*)["'`]$/.exec(code.trim())?.[1] ?? '';

const mayReadTestAddress = ({ text }: TextFile, { variables }: Invocation): boolean =>
  text === undefined ||
  /process\.env\[[^"']/.test(text) ||
  captures(text, /(?<!import\.meta\.env\.)\b(\w+)/g).some(
    // Cypress hands CYPRESS_API to its tests as API.
    (word) =>
      [word, `CYPRESS_${word}`].some(
        (name) => Object.hasOwn(variables, name) && isComputed(variables[name] ?? ''),
      ),
  );

const destinationsOf = (suite: Suite, invocation: Invocation): Destinations => {
  const { name, baseUrls, tests, otherFiles } = suite;
  const fixedBases = baseUrls.filter(({ url }) => isFixed(url));
  const calls = tests.flatMap(({ path, text = '' }) =>
    captures(text, REQUEST_CALL).map((code) => ({ url: literalOf(code), path })),
  );
  const absoluteCalls = calls.filter(({ url }) => isFixed(url));
  const localMentions = tests.flatMap(({ path, text = '' }) =>
    fixedOriginsIn(text, Object.keys(invocation.variables))
      .filter((url) => isLocal(url) && isFixed(url))
      .map((url) => ({ url, path })),
  );
  const isBaseFixed = baseUrls.length > 0 && fixedBases.length === baseUrls.length;
  const ignoresBase = calls.length > 0 && absoluteCalls.length === calls.length;
  return {
    name,
    fixed: [...fixedBases, ...absoluteCalls, ...localMentions],
    mayReachTest:
      suite.isUnsure ||
      !(isBaseFixed || ignoresBase) ||
      [...tests, ...otherFiles].some((file) => mayReadTestAddress(file, invocation)),
    remedy:
      fixedBases.length > 0
        ? suite.baseUrlRemedy
        : 'Use a relative path there, or the variable BASE_URL.',
  };
};

/** Adds each file that is imported by a relative path, since it may have the suite's address. */
const withImports = (files: readonly TextFile[], paths: readonly string[]): TextFile[] => {
  const found = new Map(files.map((file) => [file.path, file]));
  // The loop also visits the files that it adds.
  for (const { path, text = '' } of found.values()) {
    for (const file of namedFiles(posix.dirname(path), text, paths)) found.set(file.path, file);
  }
  return [...found.values()];
};

/** An alias such as `@/address` could stand for any script of the project. */
const aliasedFiles = (files: readonly TextFile[], paths: readonly string[]): TextFile[] => {
  const names = files.flatMap(({ text = '' }) =>
    captures(text, /\bfrom ["'](?!\.|@playwright\/)[^"'\n]*?([\w.-]+)["']/g),
  );
  return paths
    .filter(
      (path) =>
        SCRIPT.test(path) &&
        path
          .replace(SCRIPT, '')
          .split('/')
          .some((part) => names.includes(part)),
    )
    .map(readCode);
};

const configurationAt = (place: string, runner: string): TextFile | undefined =>
  [place, ...EXTENSIONS.map((extension) => posix.join(place, `${runner}.config.${extension}`))]
    .map(readCode)
    .find(({ text }) => text !== undefined);

const baseUrlOf = (code: string, path: string, { variables }: Invocation): Destination => {
  for (const alternative of code.split(/\?\?|\|\|/).map((part) => part.trim())) {
    if (!FROM_VARIABLE.test(alternative)) return { url: literalOf(alternative), path };
    const url = variables[environmentVariablesIn(alternative)[0] ?? ''];
    if (url) return { url, path: IN_COMMAND };
  }
  return { url: '', path };
};

/** A `webServer` gets the test's variables, so it may be a front end that passes requests on. */
const mayForwardToTest = (invocation: Invocation, paths: readonly string[]): boolean => {
  // Nearly every server reads PORT in order to listen, so that counts only beside a proxy.
  const { PORT: _, ...variables } = invocation.variables;
  return paths
    .filter((path) => SCRIPT.test(path) || /(package\.json|\.(sh|py|rb|vue|svelte))$/.test(path))
    .map(readCode)
    .some((file) =>
      mayReadTestAddress(
        file,
        /(?<!trust )proxy|rewrites/i.test(file.text ?? '')
          ? invocation
          : { ...invocation, variables },
      ),
    );
};

export const playwrightDestinations: Reader = (invocation) => {
  const { folder, words } = invocation;
  if (words[0] !== 'test') return undefined;
  const place = pathFrom(folder, optionValues(words, '-c', '--config').at(-1) ?? '.');
  const configuration = configurationAt(place, 'playwright');
  const { path = '', text: code = '' } = configuration ?? {};
  const paths = projectPaths();
  const tests = withImports(
    testFiles(configuration ? posix.dirname(path) : place, code, paths),
    paths,
  );
  const values = valuesOf('baseURL', code);
  const [variable] = environmentVariablesIn(values.join('\n'));
  const hasWebServer = code.includes('webServer');
  // A project without a `baseURL` of its own gets the test's, unless there is a shared one.
  const isOnlyInProjects =
    values.length > 0 && !/baseURL/.test(code.replace(/\bprojects:\s*\[.*\]/s, ''));
  const baseUrlRemedy = variable
    ? `Write \`${variable}={url}\` before the runner.`
    : 'Write `baseURL: process.env.BASE_URL ?? (its present value)` there.';
  const webServerRemedy = ' Also write `webServer: process.env.BASE_URL ? undefined : { … }`.';
  const destinations = destinationsOf(
    {
      name: 'the Playwright suite',
      baseUrls: values.map((value) => baseUrlOf(value, path, invocation)),
      baseUrlRemedy: baseUrlRemedy + (hasWebServer ? webServerRemedy : ''),
      tests,
      otherFiles: [...withImports([{ path, text: code }], paths), ...aliasedFiles(tests, paths)],
      isUnsure:
        tests.length === 0 ||
        words.some(isComputed) ||
        isOnlyInProjects ||
        mayImportOptions(code) ||
        (variable !== undefined && /dotenv|loadEnv/.test(code)),
    },
    invocation,
  );
  return { ...destinations, mayStartFrontEnd: hasWebServer && mayForwardToTest(invocation, paths) };
};

export const cypressDestinations: Reader = (invocation) => {
  const { words, variables } = invocation;
  if (words[0] !== 'run') return undefined;
  const folder = pathFrom(invocation.folder, optionValues(words, '-P', '--project').at(-1) ?? '.');
  const place = pathFrom(folder, optionValues(words, '-C', '--config-file').at(-1) ?? '.');
  const configuration = configurationAt(place, 'cypress');
  const paths = projectPaths();
  const tests = withImports(paths.filter((path) => isSuiteFile(folder, path)).map(readCode), paths);
  const typed = captures(optionValues(words, '-c', '--config').join(), /baseUrl=([^,]+)/g);
  return destinationsOf(
    {
      name: 'the Cypress suite',
      baseUrls: [...typed, variables['CYPRESS_BASE_URL'] ?? ''].map((url) => ({
        url,
        path: IN_COMMAND,
      })),
      baseUrlRemedy: 'Leave that address out, since the test sets CYPRESS_BASE_URL.',
      tests,
      otherFiles: [
        ...withImports(configuration ? [configuration] : [], paths),
        ...aliasedFiles(tests, paths),
      ],
      isUnsure: words.some(isComputed) || /specPattern/.test(`${configuration?.text} ${words}`),
    },
    invocation,
  );
};

export const pytestDestinations: Reader = (invocation) => {
  const { folder, words, variables } = invocation;
  const sources = projectPaths()
    .filter((path) => isBelow(folder, path) && path.endsWith('.py'))
    .map(readCode);
  const named = filesNamedBy(invocation).filter((path) => path.endsWith('.py'));
  const ofSuite = sources.filter(
    ({ path, text = '' }) => /test|e2e/.test(path) || USES_BROWSER.test(text),
  );
  const isLeftOut = (path: string): boolean =>
    named.length > 0 && !named.includes(path) && /(^|\/)test_[^/]*$/.test(path);
  const tests = ofSuite.filter(({ path }) => !isLeftOut(path));
  if (!tests.some(({ text = '' }) => USES_BROWSER.test(text))) return undefined;
  const typed = optionValues(words, '--base-url').at(-1) ?? variables['PYTEST_BASE_URL'];
  const baseUrl =
    typed === undefined ? configuredBaseUrl(folder) : { url: typed, path: IN_COMMAND };
  const imported = tests
    .flatMap(({ text = '' }) => captures(text, /^\s*(?:from|import) (.*)/gm))
    .join(' ')
    .split(/\W+/);
  return destinationsOf(
    {
      name: 'the pytest-playwright suite',
      baseUrls: baseUrl ? [baseUrl] : [],
      baseUrlRemedy: 'Give pytest `--base-url {url}`.',
      tests,
      otherFiles: sources.filter(({ path }) => imported.includes(posix.basename(path, '.py'))),
      isUnsure:
        'PYTEST_ADDOPTS' in variables ||
        words.some(
          (word) => /^-[co]$/.test(word) || (isComputed(word) && !(typed && word.endsWith(typed))),
        ) ||
        tests.some(({ text = '' }) => /def base_url\b|live_server|BaseSettings/.test(text)),
    },
    invocation,
  );
};
