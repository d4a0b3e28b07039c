/**
 * Splits a command that starts several programs at once, as `concurrently`, `run-p`, `foreman` and
 * the shell's `&` do. Each program needs instances of its own, so that a fault can hit a worker and
 * leave the web process alone.
 */
import { posix } from 'node:path';
import { parse, type Statement } from 'unbash';
import { commandsIn, wordsOfCommand } from '../../model/shell-script.ts';
import { shellWords } from '../../model/shell-words.ts';
import { procfileLinesIn } from '../../testbed/procfile.ts';
import { filesInFolder, packageSectionIn } from '../../testbed/project-files.ts';
import { DEEPEST_SCRIPT, LAUNCHER, optionValues, pathFrom } from './invocations.ts';

export interface Part {
  /** What the project calls it, such as the name of its script. May be empty. */
  readonly label: string;
  /** The steps that run before it, and before the other parts too, such as `cd api`. */
  readonly before: readonly string[];
  readonly command: string;
}

type Scripts = ReadonlyMap<string, string>;

const CONTROL_FLOW = /(^|[;&|]\s*)(if|for|while|until|case)\s|`/;
/** These only look after the programs in the background. */
const JOB_CONTROL = /^((wait|trap|sleep|exit|kill|fg|echo)\b|\w+=\$!$)/;
const ASSIGNMENT = /^(\w+=(?:"[^"]*"|'[^']*'|\S)*) +/;
/** A command that is taken out of a script must still find the programs of its dependencies. */
const PACKAGE_PATH = 'export PATH="$PWD/node_modules/.bin:$PATH"';
const NEEDS_NO_PACKAGE_PATH =
  /^(cd \S+ && )?(\w+=\S* +)*(node|npm|pnpm|yarn|bun|cd|export) [^;&|]*$/;

const scriptsIn = (folder: string): Scripts => packageSectionIn(filesInFolder(folder), 'scripts');

const partOf = (command: string, label = ''): Part => ({ label, before: [], command });

/** npm does not always pass a signal on, so a plain `node` is started directly. */
export const commandOfScript = (name: string, scripts: Scripts): string => {
  const text = scripts.get(name) ?? '';
  const isPlain = /^node [^;&|]*$/.test(text) && !scripts.has(`pre${name}`);
  return isPlain ? text : `npm run ${shellWords([name])}`;
};

const firstWordsOf = (script: string): string[] =>
  commandsIn(parse(script)).slice(0, 1).flatMap(wordsOfCommand);

/** One of the commands that `;`, `&` and line breaks separate. */
interface Piece {
  readonly text: string;
  readonly isInBackground: boolean;
  /** Its parts between `&&`. */
  readonly steps: readonly string[];
}

const pieceOf = (script: string, { command, background = false }: Statement): Piece => {
  const { commands, operators } =
    command.type === 'AndOr' ? command : { commands: [command], operators: [] };
  const starts = commands.filter((_, index) => operators[index - 1] !== '||');
  const ends = commands.filter((_, index) => operators[index] !== '||');
  return {
    text: script.slice(command.pos, command.end),
    isInBackground: background,
    steps: starts.map(({ pos }, index) => script.slice(pos, ends[index]?.end)),
  };
};

/** `*` stands for one part of a name for npm-run-all, and for any text for concurrently. */
const scriptParts = (task: string, scripts: Scripts, wildcard: string): Part[] => {
  const [, pattern = '', excluded, rest = ''] = /^([^\s(]*)(?:\(!([^)]*)\))?(.*)/.exec(task) ?? [];
  const source = pattern
    .split(/(\*+)/)
    .map((piece) => ({ '*': wildcard, '**': '.*' })[piece] ?? RegExp.escape(piece))
    .join('');
  const isExcluded = (name: string) => excluded?.split('|').some((word) => name.includes(word));
  return [...scripts.keys()]
    .filter((name) => new RegExp(`^${source}$`).test(name) && !isExcluded(name))
    .map((name) => partOf(rest ? `npm run ${name}${rest}` : commandOfScript(name, scripts), name));
};

const VALUE_OPTION =
  /^(-[nmscplt]|--(names|name-separator|max-(processes|parallel)|success|prefix(-colors|-length)?|hide|timestamp-format|restart-(tries|after)|kill-(signal|timeout)|default-input-target|teardown|npm-path))$/;

const ofConcurrently = (words: readonly string[], scripts: Scripts): Part[] => {
  const names = optionValues(words, '-n', '--names')[0]?.split(/[,|]/) ?? [];
  return words
    .filter((word, index) => !word.startsWith('-') && !VALUE_OPTION.test(words[index - 1] ?? ''))
    .flatMap((word, index) => {
      const [, task] = /^(?:npm|yarn|pnpm|bun|node):(.+)/.exec(word) ?? [];
      const parts = task === undefined ? [partOf(word)] : scriptParts(task, scripts, '.*');
      const label = parts.length === 1 && names[index];
      return label ? parts.map((part) => ({ ...part, label })) : parts;
    });
};

/** Only the last group of tasks can keep running, so the earlier ones prepare it. */
const ofRunAll = (words: readonly string[], scripts: Scripts): Part[] => {
  const start = words.findLastIndex((word) =>
    /^(-[a-z]*[ps][a-z]*|--(parallel|serial|sequential))$/.test(word),
  );
  const tasksIn = (group: readonly string[]): Part[] =>
    group.flatMap((word) => scriptParts(word, scripts, '[^:]*'));
  const tasks = tasksIn(words.slice(start + 1));
  const earlier = tasksIn(words.slice(0, start + 1));
  const isParallel = /^(-[a-z]*p[a-z]*|--parallel)$/.test(words[start] ?? '');
  const before = [...earlier, ...(isParallel ? [] : tasks.slice(0, -1))].map((one) => one.command);
  return (isParallel ? tasks : tasks.slice(-1)).map((part) => ({ ...part, before }));
};

const ofProcfileRunner = (words: readonly string[], folder: string): Part[] => {
  const positional = words.filter(
    (word, index) => !word.startsWith('-') && !/^-[-\w]+$/.test(words[index - 1] ?? ''),
  );
  const named = optionValues(words, '-f', '-j', '--procfile')[0];
  const file = named ?? positional.find((word) => word.includes('Procfile')) ?? 'Procfile';
  const lines = procfileLinesIn(filesInFolder(folder).read(file)).filter(
    ({ name }) => name !== 'release',
  );
  const chosen = lines.filter(({ name }) => positional.join().split(',').includes(name));
  const before = file.includes('/') ? [`cd ${shellWords([posix.dirname(file)])}`] : [];
  return (chosen.length > 0 ? chosen : lines).map(({ name, command }) => ({
    label: name,
    before,
    command,
  }));
};

const ofScript = (name: string, scripts: Scripts, folder: string, depth: number): Part[] => {
  const parts = partsOf(scripts.get(name) ?? '', folder, depth + 1);
  if (parts.length < 2) return [];
  const hook = scripts.has(`pre${name}`) ? [`npm run pre${name}`] : [];
  return parts.map((part) => {
    const needsPath =
      part.before[0] !== PACKAGE_PATH &&
      [...part.before, part.command].some((one) => !NEEDS_NO_PACKAGE_PATH.test(one));
    return { ...part, before: [...(needsPath ? [PACKAGE_PATH] : []), ...hook, ...part.before] };
  });
};

/** The name of the script that this command runs without further arguments. */
const scriptNameIn = (command: string): string | undefined =>
  /^(?:npm|pnpm|yarn|bun)(?: run(?:-script)?)?(?: -s| --silent)? ([\w:.-]+)$/.exec(command)?.[1];

/** What this program starts. Empty if it is no launcher that we know. */
const childrenOf = (command: string, folder: string, depth: number): Part[] => {
  const [path = '', ...words] = firstWordsOf(command);
  const program = posix.basename(path);
  const scripts = scriptsIn(folder);
  const script = scriptNameIn(command);
  if (script) return ofScript(script, scripts, folder, depth);
  if (/^conc(urrently)?$/.test(program)) return ofConcurrently(words, scripts);
  if (program === 'run-p') {
    return ofRunAll(['-p', ...words.filter((word) => !word.startsWith('-'))], scripts);
  }
  if (/^(npm-run-all2?|run-s)$/.test(program)) return ofRunAll(words, scripts);
  if (/^(foreman|honcho|nf|forego|goreman|overmind|hivemind)$/.test(program)) {
    return ofProcfileRunner(words, folder);
  }
  return /^(ba)?sh$/.test(program) && words[0] === '-c' ? [partOf(words[1] ?? '')] : [];
};

/** The folder in which a command runs after these steps. */
const folderAfter = (steps: readonly string[], folder: string): string =>
  steps.reduce((current, step) => {
    const [program, path] = firstWordsOf(step);
    return program === 'cd' && path ? pathFrom(current, path) : current;
  }, folder);

/** Splits each of these again, after the steps that they have in common. */
const splitFurther = (
  parts: readonly Part[],
  steps: readonly string[],
  folder: string,
  depth: number,
) =>
  parts.flatMap((part) => {
    const before = [...steps, ...part.before];
    return partsOf(part.command, folderAfter(before, folder), depth + 1).map((inner) => ({
      label: inner.label || part.label,
      before: [...before, ...inner.before],
      command: inner.command,
    }));
  });

const inBackground = (pieces: readonly Piece[], folder: string, depth: number): Part[] => {
  const wanted = pieces.filter(({ text }) => text.includes('&&') || !JOB_CONTROL.test(text));
  const keepsRunning = (piece: Piece): boolean => piece.isInBackground || piece === wanted.at(-1);
  return wanted.filter(keepsRunning).flatMap((piece) => {
    const steps = wanted.slice(0, wanted.indexOf(piece)).filter((one) => !keepsRunning(one));
    const command = piece.text.replace(/^\((.*)\)$/s, '$1').trim();
    return splitFurther(
      [partOf(command)],
      steps.map(({ text }) => text),
      folder,
      depth,
    );
  });
};

const ofLastStep = (pieces: readonly Piece[], folder: string, depth: number): Part[] => {
  const steps = pieces.flatMap((piece) => piece.steps);
  let last = steps.pop() ?? '';
  // With `|` or `||`, the programs depend on each other.
  if (/^(Pipeline|AndOr)$/.test(parse(last).commands[0]?.command.type ?? '')) return [];
  for (;;) {
    const [start, assignment] = ASSIGNMENT.exec(last) ?? LAUNCHER.exec(last)?.slice(0, 1) ?? [];
    if (start === undefined) break;
    if (assignment) steps.push(`export ${assignment}`);
    last = last.slice(start.length).trimStart();
  }
  const children = /^\(.*\)$/s.test(last)
    ? [partOf(last.slice(1, -1))]
    : childrenOf(last, folderAfter(steps, folder), depth);
  return splitFurther(children, steps, folder, depth);
};

/** The programs that a command starts side by side. Any other command is its own only part. */
export const partsOf = (command: string, folder: string, depth = 0): Part[] => {
  const { commands, errors } = parse(command);
  if (depth > DEEPEST_SCRIPT || errors || CONTROL_FLOW.test(command)) return [partOf(command)];
  const pieces = commands.map((statement) => pieceOf(command, statement));
  const parts = pieces.some(({ isInBackground }) => isInBackground)
    ? inBackground(pieces, folder, depth)
    : ofLastStep(pieces, folder, depth);
  if (parts.length > 1) return parts;
  const name = scriptNameIn(command) ?? '';
  const direct = commandOfScript(name, scriptsIn(folder));
  return [partOf(direct.startsWith('node ') ? direct : command, name)];
};
