/**
 * Turns the commands of a project into the roles of a test. A command that starts several programs
 * gives a role for each, and programs that must not run twice are left out.
 */

import { posix } from 'node:path';
import { grouped } from '../../model/grouped.ts';
import { list } from '../../model/phrases.ts';
import { wordsOfCommand } from '../../model/roles.ts';
import { SIGNS } from '../../servers/product-signs.ts';
import {
  SCHEDULER_COMMAND,
  SCHEDULER_WORD,
  WEB_COMMAND,
  WORKER_COMMAND,
  WORKER_WORD,
} from '../../servers/runtime/stack/purposes.ts';
import { filesInFolder } from '../../testbed/project-files.ts';
import { type Invocation, invocationsOf } from './invocations.ts';
import { type Part, partsOf } from './parallel-commands.ts';

type Kind = 'web' | 'worker' | 'other' | 'scheduler' | 'server' | 'tool';

const REASONS: Readonly<Partial<Record<Kind, string>>> = {
  scheduler: 'two instances of a scheduler would enqueue each job twice',
  server: 'the test starts its own servers',
  tool: 'the test needs no frontend, and no tool that watches your files',
};

const SERVER_PROGRAMS = Object.values(SIGNS).flatMap(({ programs }) => programs);
const SERVER_COMMAND = new RegExp(`^(${SERVER_PROGRAMS.join('|')}|docker[ -]compose\\b.* up)( |$)`);
const TOOL_COMMAND =
  /^(tsc|babel|swc|tsup|esbuild|rollup|parcel|vite|webpack[\w-]*|react-scripts|craco|ng|vue-cli-service|sass|node-sass|postcss|tailwindcss|gulp|browser-sync|storybook|eslint|open-cli|prisma studio)( |$)|\b(tailwindcss:watch|flower)\b/;
const TOOL_WORD = /^(client|frontend|ui|css|js|assets|build|lint)$/;
const WEB_WORD = /^(web|server|api|backend|http)$/;
const NODE_RUNNER = /^(node|nodemon|tsx|ts-node(-dev)?)$/;
/** A sign of several programs, in a command that could not be split. */
const STARTS_SEVERAL =
  /(^|\s)(supervisord|circusd|pm2-runtime|turbo|lerna|concurrently|run-p|--parallel|foreman|honcho|&)(\s|\)|$)/;
/** A step that changes only the shell, so every part needs it. */
const SHELL_STEP = /^((cd|export|source|set|\.) |\w+=\S*$)/;

interface Program extends Part {
  readonly kind: Kind;
  /** The words of its label, or else those of its folder, or of the file that it runs. */
  readonly words: readonly string[];
  /** Equal for two commands that run the same thing. */
  readonly identity: string;
  /** Whether the file that it runs opens a port. */
  readonly listens: boolean;
}

const kindOf = (words: readonly string[], line: string, isPartOfLine: boolean): Kind => {
  const hasWord = (word: RegExp): boolean => words.some((one) => word.test(one));
  if (SERVER_COMMAND.test(line)) return 'server';
  const isNamedScheduler = hasWord(SCHEDULER_WORD) && !hasWord(/worker/);
  if (isNamedScheduler || SCHEDULER_COMMAND.test(line)) return 'scheduler';
  if (isPartOfLine && TOOL_COMMAND.test(line)) return 'tool';
  if (WEB_COMMAND.test(line) && !hasWord(TOOL_WORD)) return 'web';
  // Options do not count, since a web server has `--workers`.
  if (hasWord(WORKER_WORD) || WORKER_COMMAND.test(line.replace(/\s-\S+/g, ''))) return 'worker';
  if (hasWord(WEB_WORD)) return 'web';
  return isPartOfLine && hasWord(TOOL_WORD) ? 'tool' : 'other';
};

const lastInvocationOf = (command: string, folder: string): Invocation =>
  invocationsOf(command, { folder, variables: {} }).at(-1) ?? {
    folder,
    variables: {},
    program: '',
    words: [],
  };

const wordsIn = (text: string): string[] => text.toLowerCase().match(/[a-z][a-z\d]*/g) ?? [];

const programOf = (part: Part, folder: string, isPartOfLine: boolean): Program => {
  const invocation = lastInvocationOf([...part.before, part.command].join(' && '), folder);
  const { program, words: args } = invocation;
  const ownFolder = posix.relative(folder, invocation.folder);
  const file = args.find((word) => /\.([cm]?[jt]s|py|rb)$/.test(word));
  const stem = posix.basename(file?.replace(/(\/(index|main))?\.\w+$/, '') ?? program);
  const [words = []] = [part.label, posix.basename(ownFolder), stem]
    .map((text) => wordsIn(text).filter((word) => !/^(start|run|dev|prod)$/.test(word)))
    .filter((found) => found.length > 0);
  const line = [program, ...args].join(' ');
  const runner = NODE_RUNNER.test(program) ? '' : program;
  const identity = JSON.stringify([ownFolder, invocation.variables, runner, args]);
  const listens = filesInFolder(invocation.folder)
    .read(file ?? '')
    .includes('.listen(');
  return { ...part, words, kind: kindOf(words, line, isPartOfLine), identity, listens };
};

/** A step such as a migration runs only before the main part, as it ran once for all of them. */
const commandOf = ({ before, command }: Part, isMain: boolean): string => {
  const steps = before.filter((step) => isMain || SHELL_STEP.test(step));
  if (steps.length === 0) return command;
  return [...steps, wordsOfCommand(command).at(-1)].join(' && ');
};

interface Role {
  readonly name: string;
  readonly program: Program;
  /** It takes the place of the line from which it comes. */
  readonly isMain: boolean;
}

const mainOf = (name: string, programs: readonly Program[]): Program | undefined => {
  const ofKind = (kind: Kind) => programs.filter((program) => program.kind === kind);
  const candidates = [...ofKind('web'), ...ofKind('other')];
  if (name !== 'web') return ofKind('worker')[0] ?? candidates[0];
  const named = (pattern: RegExp) =>
    candidates.find(({ words }) => words.some((word) => pattern.test(word)));
  return (
    named(WEB_WORD) ??
    ofKind('web')[0] ??
    candidates.find(({ listens }) => listens) ??
    named(/^(app|index|main|serve)$/) ??
    candidates[0]
  );
};

const nameOf = ({ kind, words, label }: Program): string => {
  const isNamedByKind = label === '' && (kind === 'worker' || kind === 'scheduler');
  return isNamedByKind ? kind : words.join('-') || 'process';
};

const rolesOfLine = (name: string, command: string, folder: string): Role[] => {
  const parts = partsOf(command, folder);
  const programs = parts.length > 1 ? parts.map((part) => programOf(part, folder, true)) : [];
  const main = mainOf(name, programs);
  if (main === undefined) {
    const program = programOf({ label: name, before: [], command }, folder, false);
    return [{ name, program, isMain: true }];
  }
  return programs.map((program) => ({
    name: program === main ? name : nameOf(program),
    program,
    isMain: program === main,
  }));
};

/** Drops a part that has a line of its own, and gives each other part a name that is free. */
const distinct = (roles: readonly Role[]): Role[] => {
  const lines = roles.filter(({ isMain }) => isMain);
  const result = [...lines];
  for (const role of roles.filter(({ isMain }) => !isMain)) {
    const isSame = ({ program }: Role) => program.identity === role.program.identity;
    if (lines.some((line) => line.name !== 'web' && isSame(line))) continue;
    const isTaken = (name: string): boolean => result.some((other) => other.name === name);
    let name = role.name;
    for (let number = 2; isTaken(name); number++) name = `${role.name}-${number}`;
    result.push({ ...role, name });
  }
  return result;
};

const mayStartSeveral = (command: string, folder: string): boolean => {
  const { program, words, folder: own } = lastInvocationOf(command, folder);
  const paths = [...command.split(/\s+/), ...words].filter((word) => /\.sh$|bin\//.test(word));
  const texts = [command, [program, ...words].join(' '), ...paths.map(filesInFolder(own).read)];
  return texts.some((text) => STARTS_SEVERAL.test(text));
};

export interface Roles {
  /** The command of each role, with `web` first. */
  readonly processes: Readonly<Record<string, string>>;
  readonly findings: readonly string[];
}

/** @param folder where the commands run */
export const rolesAmong = (commands: Readonly<Record<string, string>>, folder: string): Roles => {
  const roles = distinct(
    Object.entries(commands).flatMap(([name, command]) => rolesOfLine(name, command, folder)),
  );
  const wanted = roles.filter(({ program }) => !(program.kind in REASONS));
  // A scheduler is tested if nothing else would be left.
  const tested = (wanted.length > 0 ? wanted : roles.slice(0, 1)).toSorted(
    (one, other) => Number(other.name === 'web') - Number(one.name === 'web'),
  );
  const processes = tested.map(
    ({ name, program, isMain }) => [name, commandOf(program, isMain)] as const,
  );
  const leftOut = grouped(
    roles.filter((role) => !tested.includes(role)),
    ({ program }) => program.kind,
  );
  return {
    processes: Object.fromEntries(processes),
    findings: [
      ...[...leftOut].map(
        ([kind, ofKind]) =>
          `Left out ${list(ofKind.map(({ name }) => name))}, since ${REASONS[kind]}.`,
      ),
      ...processes
        .filter(([, command]) => mayStartSeveral(command, folder))
        .map(
          ([name]) =>
            `The command of ${name} may start several programs. If so, give each its own line under \`processes\`, so that a fault can hit one alone.`,
        ),
    ],
  };
};
