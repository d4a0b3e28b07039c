/**
 * Reads what a service's Dockerfile says about the image that it builds: its base image, its
 * command and its ports. That tells an application from a customised server, such as PostgreSQL
 * with one more extension, without building anything.
 */
import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { unescaped } from './host-paths.ts';
import type { Build } from './project.ts';

/** One stage of a Dockerfile, with all that it inherits from earlier stages. */
export interface BuiltImage {
  /** The image from a registry on which the stage is based, such as `node:20-slim`. */
  readonly base: string;
  readonly entrypoint?: string;
  readonly command?: string;
  readonly exposed: readonly string[];
  readonly workdir: string;
  /** What it copies from the build context. A `target` that ends with `/` is a folder. */
  readonly copies: readonly { readonly source: string; readonly target: string }[];
}

/** The instructions, each on one line, as a keyword in upper case and its argument. */
const instructionsIn = (text: string): (readonly [keyword: string, argument: string])[] =>
  text
    .replace(/^\s*#.*\n/gm, '')
    .replace(/\\[ \t]*\r?\n/g, ' ')
    // The lines of a here-document are a script, in which `from x import y` is no instruction.
    .replace(/<<-?["']?(\w+)["']?[^\n]*\n[\s\S]*?^\s*\1\s*$/gm, '')
    .split(/\r?\n/)
    .map((line) => {
      const [, keyword = '', argument = ''] = /^\s*(\w+)\s+(.*)/.exec(line) ?? [];
      return [keyword.toUpperCase(), argument.trim()];
    });

/** Turns `["node", "web.js"]` into `node web.js`. The shell form stays as it is. */
const commandLineOf = (argument: string): string => {
  try {
    const words: unknown = JSON.parse(argument);
    return Array.isArray(words) ? words.join(' ') : argument;
  } catch {
    return argument;
  }
};

const withCopy = (stage: BuiltImage, argument: string): BuiltImage => {
  // With `--from`, the files come from another stage or image, and not from the build context.
  if (argument.includes('--from=')) return stage;
  const sources = commandLineOf(argument.replace(/^(--\S+\s+)+/, '')).split(/\s+/);
  const destination = sources.pop() ?? '';
  const isFolder = /(^\.|\/)$/.test(destination);
  const target = posix.resolve(stage.workdir, destination) + (isFolder ? '/' : '');
  return { ...stage, copies: [...stage.copies, ...sources.map((source) => ({ source, target }))] };
};

const withInstruction = (stage: BuiltImage, keyword: string, argument: string): BuiltImage => {
  if (keyword === 'CMD') return { ...stage, command: commandLineOf(argument) };
  if (keyword === 'ENTRYPOINT') return { ...stage, entrypoint: commandLineOf(argument) };
  if (keyword === 'WORKDIR') return { ...stage, workdir: posix.resolve(stage.workdir, argument) };
  if (keyword === 'COPY' || keyword === 'ADD') return withCopy(stage, argument);
  if (keyword !== 'EXPOSE') return stage;
  return { ...stage, exposed: [...stage.exposed, ...argument.split(/\s+/)] };
};

/**
 * The variables of `ENV A=1 B="2 3"`, or of the older form `ENV A 1`. An `ARG` may have no value.
 */
const variablesIn = (keyword: string, argument: string): (readonly [string, string?])[] => {
  const words = [...argument.matchAll(/(?:"[^"]*"|'[^']*'|\S)+/g)].map(([word]) =>
    word.replace(/["']/g, ''),
  );
  const [first = '', ...rest] = words;
  if (keyword === 'ENV' && !first.includes('=')) return [[first, rest.join(' ')]];
  return words.map((word) => {
    const [name = '', ...value] = word.split('=');
    return value.length > 0 ? [name, value.join('=')] : [name];
  });
};

/** The stage that `build` selects, which is its `target` or else the last one. */
export const parseDockerfile = (text: string, build: Build = {}): BuiltImage | undefined => {
  const values = new Map<string, string>();
  const expanded = (argument: string): string =>
    argument.replace(
      /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g,
      (_, braced, fallback, bare) => values.get(braced ?? bare) || (fallback ?? ''),
    );
  const define = (keyword: string, argument: string): void => {
    for (const [name, value = values.get(name) ?? ''] of variablesIn(keyword, argument)) {
      values.set(name, String(build.args?.[name] ?? expanded(value)));
    }
  };
  const stages = new Map<string, BuiltImage>();
  let stageName = '';
  for (const [keyword, argument] of instructionsIn(text)) {
    const stage = stages.get(stageName);
    if (keyword === 'ARG' || keyword === 'ENV') {
      define(keyword, argument);
    } else if (keyword === 'FROM') {
      const words = expanded(argument).split(/\s+/);
      // The form is `FROM [--option] base [AS name]`, where the base may be an earlier stage.
      const [base = '', , name = `#${stages.size}`] = words.filter((word) => !/^--/.test(word));
      stageName = name.toLowerCase();
      stages.set(
        stageName,
        stages.get(base.toLowerCase()) ?? { base, exposed: [], workdir: '/', copies: [] },
      );
    } else if (stage) {
      // The variables in a command are not expanded, since they get their values only in the
      // running container.
      const value = ['CMD', 'ENTRYPOINT'].includes(keyword) ? argument : expanded(argument);
      stages.set(stageName, withInstruction(stage, keyword, value));
    }
  }
  return stages.get(build.target?.toLowerCase() ?? stageName);
};

/** Undefined if the Dockerfile cannot be read, as when the context is the URL of a repository. */
export const readDockerfile = (build: Build, folder: string): BuiltImage | undefined => {
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline } = build;
  if (inline !== undefined) return parseDockerfile(unescaped(inline), build);
  try {
    const path = resolve(folder, unescaped(context), unescaped(dockerfile));
    return parseDockerfile(readFileSync(path, 'utf8'), build);
  } catch {
    return undefined;
  }
};
