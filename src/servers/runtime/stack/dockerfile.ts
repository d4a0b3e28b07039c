/**
 * Reads what a service's Dockerfile says about the image that it builds: its base image, its
 * command and its ports. That tells an application from a customised server, such as PostgreSQL
 * with one more extension, without building anything.
 */

import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { Copy, DockerfileParser, type Instruction, PropertyInstruction } from 'dockerfile-ast';
import { jsonIn, orUndefined } from '../../../model/or-undefined.ts';
import { decodeText } from '../../../model/text-encoding.ts';
import { unescaped } from './host-paths.ts';
import type { Build } from './project.ts';

/** A script for the shell, or the words of the exec form, such as `["node", "web.js"]`. */
type CommandLine = string | readonly string[];

/** One stage of a Dockerfile, with all that it inherits from earlier stages. */
export interface BuiltImage {
  /** The image from a registry on which the stage is based, such as `node:20-slim`. */
  readonly base: string;
  readonly entrypoint?: CommandLine;
  readonly command?: CommandLine;
  readonly exposed: readonly string[];
  readonly workdir: string;
  /** What it copies from the build context. A `target` that ends with `/` is a folder. */
  readonly copies: readonly { readonly source: string; readonly target: string }[];
}

/** The library's `getJSONStrings` would read `["a b"]` as `ab`. */
const commandLineOf = (argument: string): CommandLine => {
  const words = jsonIn(argument);
  return Array.isArray(words) ? words.map(String) : argument;
};

const wordsOf = (argument: string): string[] => {
  const line = commandLineOf(argument);
  return typeof line === 'string' ? line.split(/\s+/) : [...line];
};

const withCopy = (stage: BuiltImage, argument: string): BuiltImage => {
  const sources = wordsOf(argument);
  const destination = sources.pop() ?? '';
  const isFolder = /(^\.|\/)$/.test(destination);
  const target = posix.resolve(stage.workdir, destination) + (isFolder ? '/' : '');
  return { ...stage, copies: [...stage.copies, ...sources.map((source) => ({ source, target }))] };
};

/** Such files come from another stage or image, and not from the build context. */
const copiesFromImage = (instruction: Instruction): boolean =>
  instruction instanceof Copy && instruction.getFromFlag() !== null;

const withInstruction = (stage: BuiltImage, keyword: string, argument: string): BuiltImage => {
  if (keyword === 'CMD') return { ...stage, command: commandLineOf(argument) };
  if (keyword === 'ENTRYPOINT') return { ...stage, entrypoint: commandLineOf(argument) };
  if (keyword === 'WORKDIR') return { ...stage, workdir: posix.resolve(stage.workdir, argument) };
  if (keyword === 'COPY' || keyword === 'ADD') return withCopy(stage, argument);
  if (keyword !== 'EXPOSE') return stage;
  return { ...stage, exposed: [...stage.exposed, ...argument.split(/\s+/)] };
};

/** The variables of an `ENV` or an `ARG`. An `ARG` may have no value. */
const variablesIn = (instruction: PropertyInstruction): (readonly [string, string | null])[] => {
  // The library takes `ARG A B=1` for the older form `ENV A 1`, so it gets one variable at a time.
  const texts = instruction.getPropertyArguments().map((word) => `ARG ${word.getValue()}`);
  const declarations =
    instruction.getKeyword() === 'ARG'
      ? DockerfileParser.parse(texts.join('\n')).getARGs()
      : [instruction];
  return declarations
    .flatMap((one) => one.getProperties())
    .map((property) => [property.getName(), property.getValue()]);
};

/** The stage that `build` selects, which is its `target` or else the last one. */
export const parseDockerfile = (text: string, build: Build = {}): BuiltImage | undefined => {
  const values = new Map<string, string>();
  const expanded = (argument: string): string =>
    argument.replace(
      /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g,
      (_, braced, fallback, bare) => values.get(braced ?? bare) || (fallback ?? ''),
    );
  const define = (instruction: PropertyInstruction): void => {
    for (const [name, value] of variablesIn(instruction)) {
      values.set(name, String(build.args?.[name] ?? expanded(value ?? values.get(name) ?? '')));
    }
  };
  const stages = new Map<string, BuiltImage>();
  let stageName = '';
  for (const instruction of DockerfileParser.parse(text).getInstructions()) {
    const keyword = instruction.getKeyword();
    // It comes without options such as `--platform` and `--chown`.
    const argument = instruction.getArgumentsContent() ?? '';
    const stage = stages.get(stageName);
    if (instruction instanceof PropertyInstruction && keyword !== 'LABEL') {
      define(instruction);
    } else if (keyword === 'FROM') {
      // The form is `FROM base [AS name]`, where the base may be an earlier stage.
      const [base = '', , name = `#${stages.size}`] = wordsOf(expanded(argument));
      stageName = name.toLowerCase();
      stages.set(
        stageName,
        stages.get(base.toLowerCase()) ?? { base, exposed: [], workdir: '/', copies: [] },
      );
    } else if (stage && !copiesFromImage(instruction)) {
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
  const path = resolve(folder, unescaped(context), unescaped(dockerfile));
  return orUndefined(() => parseDockerfile(decodeText(readFileSync(path)), build));
};
