/**
 * Finds the folder of the application in a project that has several, such as `backend/` beside
 * `frontend/`. `init` looks at the files of that folder, and its commands run there.
 */
import { wordsOfCommand } from '../../model/roles.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { ProjectFiles } from '../../testbed/project-files.ts';
import { hasAnyServer, serversIn } from './dependencies.ts';
import { frameworkIn } from './frameworks.ts';

/** Deep enough for `apps/api` and `backend/src`. */
const DEEPEST_FOLDER = 2;
const FRAMEWORK_FILE =
  /^(?<folder>.+)\/(manage\.py|Gemfile|pom\.xml|build\.gradle(\.kts)?|package\.json|pyproject\.toml|requirements\.txt|go\.mod|composer\.json|mix\.exs|Cargo\.toml|[^/]+\.csproj)$/;
const NOT_THE_PRODUCT = /(^|\/)(examples?|samples?|demos?|fixtures|e2e)(\/|$)/;
const USUAL_NAME = /\b(back-?end|server|api)\b/i;

export interface Application {
  /** Relative to the project, which is `.` itself. */
  readonly folder: string;
  readonly files: ProjectFiles;
  /** The folders of further applications, which `init` leaves out. */
  readonly otherFolders: readonly string[];
}

const candidateIn = (project: ProjectFiles, folder: string) => {
  const files = project.within(folder);
  const servers = serversIn(files);
  const framework = frameworkIn(files, servers);
  return {
    folder,
    files,
    framework,
    usesServers: hasAnyServer(servers),
    isNode: framework?.isNode === true,
  };
};

type Candidate = ReturnType<typeof candidateIn>;

/**
 * The signs of being the application are read as the digits of a binary number, so each counts for
 * more than all those after it. A higher rank is better.
 */
const rankOf = ({ folder, framework, usesServers, isNode }: Candidate): number =>
  [framework?.isSurelyService, !isNode, usesServers, USUAL_NAME.test(folder)].reduce(
    (rank, sign) => 2 * rank + Number(sign),
    0,
  );

export const applicationIn = (project: ProjectFiles): Application => {
  const top = candidateIn(project, '.');
  const topApplication = { folder: '.', files: project, otherFolders: [] };
  // A Node.js service at the top may be only the frontend's server. So it is chosen at once only if
  // it uses a database or Redis, which a frontend hardly does.
  if (top.framework?.isSurelyService && (!top.isNode || top.usesServers)) return topApplication;
  // A project with a Procfile and a database client at its top may be in a language that we do not
  // know, and use Node.js only for its tools. Its Node.js subfolders are then no candidates.
  const isDescribedAtTop = project.has('Procfile') && top.usesServers;
  const folders = project
    .list(DEEPEST_FOLDER)
    .flatMap((path) => FRAMEWORK_FILE.exec(path)?.groups?.['folder'] ?? []);
  const candidates = [...new Set(folders)]
    .filter((folder) => !NOT_THE_PRODUCT.test(folder))
    .map((folder) => candidateIn(project, folder));
  const [best, ...runnersUp] = candidates
    .filter(({ framework, isNode }) =>
      isNode ? framework?.isSurelyService && !isDescribedAtTop : framework,
    )
    .toSorted((one, other) => rankOf(other) - rankOf(one));
  if (best === undefined) {
    // In an unknown framework, only the client of a server shows where the application is.
    const isAtTop = top.usesServers || top.framework?.isSurelyService;
    const { folder, files } = candidates.find(({ usesServers }) => usesServers && !isAtTop) ?? top;
    return { folder, files, otherFolders: [] };
  }
  const isNoBetterThanTop = top.framework?.isSurelyService && best.isNode && !best.usesServers;
  if (isNoBetterThanTop) return topApplication;
  // Beside a sure service, a folder that may be only a library is not worth mentioning.
  const otherFolders = runnersUp
    .filter((other) => other.framework?.isSurelyService === best.framework?.isSurelyService)
    .map(({ folder }) => folder);
  return { folder: best.folder, files: best.files, otherFolders };
};

export const commandIn = (folder: string, command: string): string => {
  if (folder === '.') return command;
  // In `cd x && a & b`, the `cd` goes into the background with `a`, so `b` would run in the wrong
  // folder.
  const separator = /(?<![&<>])&(?![&>])/.test(command) ? '|| exit;' : '&&';
  return `cd ${shellWords([folder])} ${separator} ${command}`;
};

/**
 * Like `commandIn`, for a process that must get the test's signals. The last word of
 * `wordsOfCommand` is the command with `exec` before it, where that is possible.
 */
export const processIn = (folder: string, command: string): string =>
  folder === '.' ? command : commandIn(folder, wordsOfCommand(command).at(-1) ?? command);
