/** Chooses the unit tests for `--changed`. A test runs if it imports or may read a changed file. */
import { dirname } from 'node:path';
import { filesBeside, importersIn, isProduct, type Sources, withoutImports } from './sources.ts';
import { hasTagIn } from './test-file.ts';

/** The product finds the files of these folders through this module, and not by an import. */
const PACKAGE_ROOT = 'src/servers/runtime/package-root.ts';
const SHIPPED_FOLDERS = /^(native|starters)\//;

const READS_FILES = /'node:(fs|fs\/promises|child_process)'|import\.meta\.|toMatchFileSnapshot/;

const isUnitTest = (path: string): boolean => /(?<!\.e2e)\.test\.ts$/.test(path);

/**
 * Whether this code may read that file. Paths are put together in many ways, so it is enough that
 * the file lies in or below the code's folder, or that the code has one part of its path.
 */
const mayRead = (code: string, text: string, file: string): boolean => {
  if (isProduct(code) || !READS_FILES.test(text)) return false;
  if (file.startsWith(`${dirname(code)}/`)) return true;
  const words = withoutImports(text).split(/['`/]/);
  return file.split('/').some((part) => words.includes(part));
};

/** The unit test files that the `changed` paths concern. */
export const relatedTests = (changed: readonly string[], sources: Sources): string[] => {
  const importersOf = importersIn(sources);
  const tests = [...sources.keys()].filter(isUnitTest);
  const testsThatLoad = (paths: readonly string[]): string[] => {
    const affected = new Set(paths);
    for (const path of affected) for (const importer of importersOf(path)) affected.add(importer);
    return tests.filter((test) => affected.has(test));
  };
  const readersOf = (path: string): string[] => [
    ...[...sources].flatMap(([code, text]) => (mayRead(code, text, path) ? code : [])),
    ...(SHIPPED_FOLDERS.test(path) ? [PACKAGE_ROOT] : []),
  ];
  const testsOf = (path: string): string[] => {
    if (!path.endsWith('.ts')) return testsThatLoad([path, ...readersOf(path)]);
    const loading = testsThatLoad([path]);
    // A test may start such a module as a program, or read what the build has made of it.
    return loading.length === 0 && isProduct(path) ? filesBeside(path, tests) : loading;
  };
  const ofRepository = tests.filter((test) => hasTagIn(sources.get(test) ?? '', 'repository'));
  return [...new Set(changed.flatMap((path) => [...testsOf(path), ...ofRepository]))].sort();
};
