/**
 * Finds the test scripts of each `package.json`. Where it is unclear which files a runner picks,
 * all tests count, since a file that is left unread could send its requests anywhere.
 */
import { posix } from 'node:path';
import { filesInFolder, packageSectionIn } from '../../../../testbed/project-files.ts';
import { type Invocation, invocationsOf, optionValues, pathFrom } from '../../invocations.ts';
import { SCRIPT } from '../browser-suite.ts';
import { captures, nameIn, pathWord } from '../client.ts';
import { isBelow } from '../client-files.ts';
import { filesNamedBy } from '../named-files.ts';
import { END_TO_END, readTestCode, type Script, withImports } from './script.ts';
import { shellScript } from './shell-scripts.ts';

const RUNNER = /^(jest|vitest|mocha|ava|tap|jasmine|node|tsx|ts-node|k6)$/;
const WRAPPER = /^(env-cmd|dotenvx?|nyc|c8)$/;
const TEST_FILE = /(^|\/)(tests?|__tests__|spec|e2e)\/|[._-](test|spec|e2e)\.\w+$/;
/** The files after these options run beside the tests, and do not choose among them. */
const SETUP_OPTIONS = ['--require', '-r', '--import', '--file', '--setupFiles', '--globalSetup'];
const EXCLUDING_OPTION = /^--(exclude|ignore|testPathIgnorePatterns)/;
const ALIASED_IMPORT = /\b(?:from |import |require\()["']((?:[@~]\/|#|src\/)[^"'\n]*)/g;

const unwrapped = (invocation: Invocation): Invocation => {
  const start = invocation.words.findIndex((word) => RUNNER.test(word));
  if (!WRAPPER.test(invocation.program) || start < 0) return invocation;
  const [program = '', ...words] = invocation.words.slice(start);
  return { ...invocation, program, words };
};

const configurationsOf = (
  { program, words, folder }: Invocation,
  paths: readonly string[],
): string[] => {
  const named = optionValues(words, '--config', '-c').map((path) => pathFrom(folder, path));
  const usual = [`${program}.config.`, `.${program}rc`].map((name) => posix.join(folder, name));
  if (program === 'jest' || program === 'mocha') usual.push(posix.join(folder, 'package.json'));
  return named.length > 0
    ? named
    : paths.filter((path) => usual.some((one) => path.startsWith(one)));
};

/** The tests that a configuration picks. Undefined if it does not say so in plain texts. */
const testsPickedBy = (configuration: string, sources: readonly string[]): string[] | undefined => {
  // The option `coverage` has an `include` of its own.
  const text = readTestCode(configuration).text?.replace(/\bcoverage: *\{[^}]*/, '') ?? '';
  const option = /\b(?:testRegex|testMatch|include|spec)["']?: *(\[[^\]]*\]|["'].*?["'])/g;
  // The plain words of a pattern are enough to tell `*.e2e-spec.ts` from `*.spec.ts`.
  const patterns = captures(captures(text, option).join(), /["']([^"']+)["']/g).map(
    (pattern) =>
      pattern.replace(/<rootDir>|\(.*\)|\{.*\}|\[.*\]|.*\|.*|\w\?|\\+\w/g, ' ').match(/\w+/g) ?? [],
  );
  if (patterns.length === 0) return undefined;
  const [root = '.'] = captures(text, /\broot(?:Dir)?["']?: *["']([^"']+)/g);
  const folder = configuration.endsWith('.json')
    ? pathFrom(posix.dirname(configuration), root)
    : '.';
  const ignored = captures(
    captures(text, /\btestPathIgnorePatterns["']?: *(\[[^\]]*\])/g).join(),
    /["'](?:<rootDir>)?([^"']+)["']/g,
  );
  return sources.filter(
    (path) =>
      isBelow(folder, path) &&
      !ignored.some((part) => path.includes(part)) &&
      patterns.some((words) => words.every((word) => path.includes(word))),
  );
};

const entriesOf = (runner: Invocation, paths: readonly string[]): string[] => {
  const { program, folder, words } = runner;
  const sources = paths.filter((path) => isBelow(folder, path) && SCRIPT.test(path));
  const configurations = configurationsOf(runner, paths);
  const setups = filesNamedBy({ ...runner, words: optionValues(words, ...SETUP_OPTIONS) });
  const configured = configurations
    .map((path) => testsPickedBy(path, sources))
    .filter((picked) => picked !== undefined);
  const tests =
    configured.length > 0 ? configured.flat() : sources.filter((path) => TEST_FILE.test(path));
  // These two take an argument for a part of a path, so `jest test` also runs src/a.test.js.
  const filters = /^(jest|vitest)$/.test(program) ? words.filter((word) => word !== 'run') : [];
  const named = [
    ...filesNamedBy(runner).filter((path) => sources.includes(path)),
    ...tests.filter((path) => filters.some((word) => path.includes(word))),
  ].filter((path) => !configurations.includes(path) && !setups.includes(path));
  const isNarrowed = named.length > 0 && !words.some((word) => EXCLUDING_OPTION.test(word));
  return [...named, ...(isNarrowed ? [] : tests), ...configurations, ...setups];
};

const codeOf = (
  invocation: Invocation,
  paths: readonly string[],
): Pick<Script, 'files' | 'unread'> => {
  const { program, words, folder } = invocation;
  if (/^(ba)?sh$/.test(program)) return shellScript(pathFrom(folder, words[0] ?? ''));
  if (!RUNNER.test(program)) return { files: [], unread: [program] };
  const files = withImports(entriesOf(invocation, paths), paths);
  return { files, unread: files.flatMap(({ text = '' }) => captures(text, ALIASED_IMPORT)) };
};

const scriptOf = (
  manifest: string,
  name: string,
  text: string,
  paths: readonly string[],
): Script => {
  const folder = posix.dirname(manifest);
  const command = `npm run ${pathWord(name)}`;
  const invocations = invocationsOf(command, { folder, variables: {} });
  const code = invocations.map((one) => codeOf(unwrapped(one), paths));
  // The script's own line may set an address too, so it is checked like code.
  const line = invocations.flatMap(({ variables, words }) => [
    ...Object.entries(variables).map(([variable, value]) => `process.env.${variable} = '${value}'`),
    ...words,
  ]);
  const withoutOverride =
    invocations.length === 1 && text.startsWith('env-cmd ')
      ? [text.replace('env-cmd', 'npx env-cmd --no-override')]
      : [];
  return {
    name: nameIn(folder, `the script ${name}`),
    folder,
    commands: [command, ...withoutOverride],
    files: [...code.flatMap(({ files }) => files), { path: manifest, text: line.join('\n') }],
    unread: code.flatMap(({ unread }) => unread),
  };
};

export const packageScripts = (paths: readonly string[]): Script[] =>
  paths
    .filter((path) => posix.basename(path) === 'package.json')
    .flatMap((manifest) =>
      [...packageSectionIn(filesInFolder(posix.dirname(manifest)), 'scripts')]
        .filter(([name]) => name === 'test' || (END_TO_END.test(name) && !/^(pre|post)/.test(name)))
        .filter(([, text]) => !/--(watch(All)?|inspect-brk|ui)( |$)/.test(text))
        .sort(([one], [other]) => Number(one === 'test') - Number(other === 'test'))
        .map(([name, text]) => scriptOf(manifest, name, text, paths)),
    );
