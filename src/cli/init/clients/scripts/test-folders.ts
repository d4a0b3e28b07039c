/** Finds the end-to-end tests of Python and Go, which have no list of scripts. */
import { posix } from 'node:path';
import { grouped } from '../../../../model/grouped.ts';
import { filesInFolder } from '../../../../testbed/project-files.ts';
import { localPython } from '../../frameworks.ts';
import { readCode } from '../browser-suite.ts';
import { captures, pathWord } from '../client.ts';
import { isBelow, readText } from '../client-files.ts';
import { END_TO_END, type Script, withImports } from './script.ts';

/** The outermost folder that is named for such tests, or else the file. */
const targetOf = (path: string): string => {
  const parts = path.split('/');
  const prefixes = parts.map((_, index) => parts.slice(0, index + 1).join('/'));
  return prefixes.find((prefix) => END_TO_END.test(prefix)) ?? path;
};

/** The nearest folder above the path that has one of these files. */
const projectOf = (path: string, manifest: RegExp, paths: readonly string[]): string =>
  paths
    .filter((one) => manifest.test(posix.basename(one)))
    .map(posix.dirname)
    .findLast((folder) => isBelow(folder, path)) ?? '.';

export const pytestScripts = (paths: readonly string[]): Script[] => {
  const sources = paths.filter((path) => path.endsWith('.py'));
  const tests = sources.filter(
    (path) => END_TO_END.test(path) && /^test_|_test\.py$/.test(posix.basename(path)),
  );
  return [...grouped(tests, targetOf)].map(([target, ofTarget]) => {
    const folder = projectOf(target, /^(pyproject\.toml|requirements\.txt)$/, paths);
    const { prefix, program } = localPython(filesInFolder('.').within(folder));
    const fixtures = sources.filter(
      (path) =>
        path.endsWith('conftest.py') && ofTarget.some((test) => isBelow(posix.dirname(path), test)),
    );
    return {
      name: `the tests in ${target}`,
      folder,
      commands: [`${prefix}${program} -m pytest ${pathWord(posix.relative(folder, target))}`],
      files: withImports([...ofTarget, ...fixtures], sources),
      unread: [],
    };
  });
};

export const goScripts = (paths: readonly string[]): Script[] => {
  const packages = grouped(
    paths.filter((path) => path.endsWith('.go')),
    posix.dirname,
  );
  return [...packages]
    .filter(([, sources]) =>
      sources.some((path) => path.endsWith('_test.go') && END_TO_END.test(path)),
    )
    .map(([target, sources]) => {
      const folder = projectOf(sources[0], /^go\.mod$/, paths);
      const [module] = captures(readText(posix.join(folder, 'go.mod')) ?? '', /^module (\S+)/gm);
      const text = sources.map((path) => readText(path)).join('\n');
      const [tag] = captures(text, /^\/\/go:build (\w+)$/gm);
      // Without -count, Go would print a cached result and send nothing.
      const options = `-count=1${tag ? ` -tags ${tag}` : ''}`;
      return {
        name: `the tests in ${target}`,
        folder,
        commands: [`go test ${options} ${pathWord(`./${posix.relative(folder, target)}`)}`],
        files: sources.map(readCode),
        unread: captures(text, /"([^"\n]+)"$/gm).filter((name) => name.startsWith(`${module}/`)),
      };
    });
};
