/** Decides what the lock test runs: the project's own function if possible, or else its library. */
import { list } from '../../../model/phrases.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import type { ProjectFiles } from '../../../testbed/project-files.ts';
import {
  type FoundLibrary,
  filesByLanguage,
  librariesUsedIn,
  type Source,
} from './find-libraries.ts';
import { proposeLibraryTest } from './library-test.ts';
import type { LockTest } from './lock-test.ts';
import { languageOf, nameOf, type OwnLock, ownLockNamed, ownLocksIn } from './own/find-own-lock.ts';
import { proposeOwnTest } from './own/own-test.ts';

/** The queries of a lock that a project has written without a library. */
const ON_REDIS = /["']NX["']|\bNX: true|\bnx=True|\.set[nN][xX]\(/;
const ON_POSTGRESQL = /\bpg_(try_)?advisory_(xact_)?lock\b/;

const hasLockQuery = ({ text }: Source): boolean => ON_REDIS.test(text) || ON_POSTGRESQL.test(text);

const usualServersOf = ({ source }: OwnLock, libraries: readonly FoundLibrary[]): TopologyKind => {
  const ofFile = libraries.find(({ users }) => users.some(({ path }) => path === source.path));
  const found = ofFile ?? (hasLockQuery(source) ? undefined : libraries[0]);
  if (found) return found.variant?.on ?? found.library.on;
  return ON_POSTGRESQL.test(source.text) ? 'postgresql' : 'managed';
};

const MOST_NAMED = 3;

const howToNameFunction = (
  { evidence }: FoundLibrary,
  candidates: readonly OwnLock[],
): string[] => {
  if (!languageOf(evidence)) return [];
  const names =
    candidates.length > 0 ? candidates.slice(0, MOST_NAMED).map(nameOf) : [`${evidence}:NAME`];
  return [
    `To test your own function, delete what \`init\` has written, and run it again with ${names.map((name) => `--function ${name}`).join(' or ')}.`,
  ];
};

/**
 * Undefined if the project shows no lock.
 * @param named the value of `--function`
 * @throws UsageError if that names nothing that can be called
 */
export const proposeLockTest = (
  project: ProjectFiles,
  paths: readonly string[],
  named: string | undefined,
): LockTest | undefined => {
  const files = filesByLanguage(project, paths);
  const libraries = librariesUsedIn(project, files);
  const [library, ...others] = libraries;
  const lockFiles =
    library?.users ?? [...files.JavaScript.sources, ...files.Python.sources].filter(hasLockQuery);
  const candidates = named === undefined ? ownLocksIn(lockFiles) : [ownLockNamed(named, project)];
  const [own] = candidates;
  if (own && candidates.length === 1) {
    return proposeOwnTest(own, usualServersOf(own, libraries), project, files);
  }
  if (!library) return undefined;
  const test = proposeLibraryTest(library, project, paths);
  const otherTitles = list(others.map((other) => other.library.title));
  return {
    ...test,
    findings: [
      ...test.findings,
      ...howToNameFunction(library, candidates),
      ...(others.length > 0 ? [`Also found ${otherTitles}, which this test leaves out.`] : []),
    ],
  };
};
