/** Proposes the test of a project's own lock function, which runs with the project's own settings. */
import { posix } from 'node:path';
import { list } from '../../../../model/phrases.ts';
import { shellWords } from '../../../../model/shell-words.ts';
import type { TopologyKind } from '../../../../model/topology.ts';
import { nearestOf, type ProjectFiles } from '../../../../testbed/project-files.ts';
import { processIn } from '../../application-folder.ts';
import { variablesOfProject } from '../../variables/project-variables.ts';
import { type FilesByLanguage, moduleOf } from '../find-libraries.ts';
import {
  commandSetting,
  freeFolderIn,
  type LockTest,
  serversSetting,
  starterText,
} from '../lock-test.ts';
import { type Launch, type Place, TOOLCHAINS } from '../toolchains.ts';
import { nameOf, type OwnLock } from './find-own-lock.ts';
import { FILL_IN, ownProgramOf } from './own-program.ts';
import { ownServersOf } from './own-servers.ts';

const PROGRAMS = { JavaScript: 'own-lock.mjs', Python: 'own_lock.py' };

/** Node.js runs TypeScript by itself only if it is written for that. */
const needsCompiler = ({ source }: OwnLock, { files }: Place): boolean => {
  if (!/\.[cm]?tsx?$/.test(source.path)) return false;
  const settings = nearestOf(files, ['tsconfig.json']);
  return settings !== undefined && !/"erasableSyntaxOnly":\s*true/.test(files.read(settings));
};

const launchOf = (lock: OwnLock, place: Place): Launch => {
  const launch = TOOLCHAINS[lock.language].launch(place);
  if (!needsCompiler(lock, place)) return launch;
  const { command, todo = [] } = launch;
  const hasCompiler = nearestOf(place.files, ['node_modules/tsx']) !== undefined;
  const { module, folder, program } = place;
  const words = [...command.slice(0, -1), '--import', 'tsx', `${folder}/${program}`];
  return {
    ...launch,
    // Node.js finds tsx, and tsx the module's tsconfig.json, from the folder in which they run.
    command: module === '.' ? words : ['sh', '-c', processIn(module, shellWords(words))],
    todo: hasCompiler
      ? todo
      : [...todo, 'Install tsx, which runs your TypeScript, as with `npm install -D tsx`.'],
  };
};

const blanksInWords = (program: string, path: string): string[] =>
  program
    .split('\n')
    .flatMap((text, index) =>
      text.includes(FILL_IN)
        ? `Replace ${FILL_IN} in line ${index + 1} of ${path} with what your code passes.`
        : [],
    );

/** @param usualServers the kind of servers that the lock's library, or its own queries, point to */
export const proposeOwnTest = (
  lock: OwnLock,
  usualServers: TopologyKind,
  project: ProjectFiles,
  allFiles: FilesByLanguage,
): LockTest => {
  const { source, language } = lock;
  const { sources, manifests } = allFiles[language];
  const module = moduleOf(source.path, manifests) ?? '.';
  const files = project.within(module);
  const place = { module, files, folder: freeFolderIn(files), program: PROGRAMS[language] };
  const launch = launchOf(lock, place);
  const program = ownProgramOf(lock, place);
  const folder = posix.join(module, place.folder);
  const path = posix.join(folder, place.program);
  const variables = variablesOfProject(project);
  const { on, env, todo } = ownServersOf(usualServers, { source, sources, variables });
  const servers = serversSetting(on);
  const names = Object.keys(env);
  const envComment =
    "These lead your code to the test's servers. The test fills in the placeholders in braces.";
  return {
    folder,
    files: {
      [place.program]: program,
      ...Object.fromEntries(
        launch.files.map((name) => [name, starterText(TOOLCHAINS[language], name)]),
      ),
    },
    settings: [
      commandSetting(launch.command, `A small program that calls ${nameOf(lock)}.`),
      servers,
      ...(names.length > 0 ? [{ key: 'env', value: env, comment: envComment }] : []),
    ],
    findings: [
      `Wrote ${path}, which runs your own code: it calls ${nameOf(lock)}.`,
      servers.comment.replace('\n', ' '),
      names.length > 0
        ? `\`env\` sets ${list(names)}, so that your code uses the test's servers.`
        : 'The test passes their address in the usual variable, such as REDIS_URL or DATABASE_URL. If your code reads another one, add that under `env`, as in MY_REDIS: "redis://{server}".',
    ],
    todo: [...(launch.todo ?? []), ...blanksInWords(program, path), ...todo],
    canFailOver: on !== 'kubernetes',
  };
};
