/**
 * Finds the secrets in the project's env files, settings files and compose files. The test was never
 * given them, but the application reads them, and may print them.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { orEmpty } from '../model/or-undefined.ts';
import { readComposeFile } from '../servers/runtime/compose/file.ts';
import { composePath } from '../servers/runtime/package-root.ts';
import { unescaped } from '../servers/runtime/stack/host-paths.ts';
import { type Project, readProject } from '../servers/runtime/stack/project.ts';
import { envFilesIn, envFilesOfProject, textsOf, variablesInFile } from '../testbed/env-files.ts';
import { searchedPathsIn } from '../testbed/guard/project-databases.ts';
import { partsOf } from '../testbed/privacy/secret-spellings.ts';
import type { RunFlags } from './run-flags.ts';
import {
  isNameOfSecret,
  isPlainVariable,
  looksLikeSecret,
  passwordsIn,
} from './stored-runs/secrets.ts';

type Setting = readonly [name: string, value: string];

const settingsOf = (variables: object = {}): Setting[] =>
  Object.entries(variables).map(([name, value]) => [name, String(value ?? '')]);

const settingsInEnvFiles = (files: readonly string[]): Setting[] =>
  files.map(variablesInFile).flatMap(settingsOf);

const DATA_FILE = /\.(?:json|ya?ml|toml|ini|cfg|conf|properties)$/;
/** This reaches `src/main/resources/application.properties`. */
const DATA_FILE_DEPTH = 3;
const MOST_DATA_FILES = 300;
/** Captures a name such as `apiKey`, and its value unless that is a reference such as `${KEY}`. */
const SECRET_SETTING =
  /\b(\w{0,40}(?:pass(?:word|wd)?|secret|token|salt|(?:api|access|secret|private)_?key(?:_base)?))["']?[ \t]*[=:][ \t]*["']?([^\s"'$%<{][^\s"']*)/gi;

/**
 * Such files also hold translations and schemas, as in `password: Passwort`. A label in place of
 * those words would spoil the reports, so a value counts only if it has a letter and a digit.
 */
const secretsInDataFiles = (folder: string): Setting[] =>
  searchedPathsIn(folder, DATA_FILE_DEPTH)
    .filter((path) => DATA_FILE.test(path))
    .slice(0, MOST_DATA_FILES)
    .flatMap((path) => textsOf(join(folder, path)))
    .flatMap((text) => [...text.matchAll(SECRET_SETTING)])
    .map(([, name = '', value = '']): Setting => [name, value])
    .filter(([, value]) => /\d/.test(value) && /[a-z]/i.test(value));

/** The parts of a command are judged one by one, so that the rest of it stays readable. */
const settingsInCommand = (name: string, command: unknown): Setting[] => {
  const line = [command ?? []].flat().join(' ');
  const words = line.split(/[\s"']+/).filter((word) => passwordsIn(word).length === 0);
  return [
    ...passwordsIn(line).map((password): Setting => [`${name}_password`, password]),
    ...words.map((word): Setting => ['command', word]),
  ];
};

const settingsInServices = (services: Readonly<Record<string, object>>): Setting[] =>
  Object.entries(services).flatMap(([name, service]) => {
    const { environment, build, entrypoint, command, healthcheck } = service as {
      readonly environment?: object;
      readonly build?: { readonly args?: object };
      readonly entrypoint?: unknown;
      readonly command?: unknown;
      readonly healthcheck?: { readonly test?: unknown };
    };
    const settings: Setting[] = [
      ['service', name],
      ...[environment, build?.args].flatMap(settingsOf),
      ...[entrypoint, command, healthcheck?.test].flatMap((line) => settingsInCommand(name, line)),
    ];
    return settings.map(([key, value]): Setting => [key, unescaped(value)]);
  });

/** The variables that a compose file takes from the environment, wherever it puts them. */
const interpolatedIn = (file: string): Setting[] =>
  textsOf(file)
    .flatMap((text) => [...text.matchAll(/\$\{?(\w+)/g)])
    .map(([, name = '']) => [name, process.env[name] ?? '']);

/** Compose has already merged each `env_file` into its service's variables. */
export const settingsInProject = (project: Project): Setting[] => [
  ...settingsInEnvFiles(envFilesIn(project.folder)),
  ...project.files.flatMap(interpolatedIn),
  ...settingsInServices(project.services),
  ...Object.entries(project.configs ?? {}).flatMap(([name, { content }]) =>
    settingsInCommand(name, unescaped(content ?? '')),
  ),
  ...Object.entries(project.secrets ?? {}).flatMap(([name, { file, environment = '' }]) =>
    (file === undefined ? [process.env[environment] ?? ''] : textsOf(unescaped(file))).map(
      (text): Setting => [`${name}_secret`, text.trim()],
    ),
  ),
];

/** A variable such as `JAVA_OPTS` or `REDIS_ARGS` holds a part of a command. */
const dividedIfCommand = ([name, value]: Setting): Setting[] =>
  /\s/.test(value) && !isNameOfSecret(name) ? settingsInCommand(name, value) : [[name, value]];

/** Only the user's edits count, since our own file is public. */
const settingsInTopologyFile = (file: string): Setting[] => {
  const ourText = unescaped(readFileSync(composePath(), 'utf8'));
  return [...interpolatedIn(file), ...settingsInServices(readComposeFile(file).services)]
    .flatMap(dividedIfCommand)
    .filter(([, value]) => !ourText.includes(value));
};

/** The settings of the project in `folder`, with those of the nearest env file first. */
export const projectSettings = (
  folder: string,
  { stack, topologyFile }: Pick<RunFlags, 'stack' | 'topologyFile'>,
): Setting[] => [
  ...settingsInEnvFiles(envFilesOfProject(folder)),
  ...orEmpty(() => (stack ? settingsInProject(readProject(stack)) : [])),
  ...orEmpty(() => (topologyFile === undefined ? [] : settingsInTopologyFile(topologyFile))),
  ...secretsInDataFiles(folder),
];

/**
 * A password for development is often also the name of a service, a user or a database. A label in
 * all those places would give it away, and would make the reports unreadable. So it is no secret.
 * @param written the user's command and options
 */
export const secretsAmong = (settings: readonly Setting[], written: string): Setting[] => {
  const divided = settings.flatMap(dividedIfCommand);
  const secrets = divided.filter(([name, value]) => looksLikeSecret(name, value));
  const names = divided.filter(([name]) => /^service$|(?:USER|NAME|DB|DATABASE)$/.test(name));
  const publicWords = new Set([...written.split(/[^\w-]+/), ...names.map(([, value]) => value)]);
  const isPublic = (part: string): boolean => publicWords.has(part) && isPlainVariable('', part);
  return secrets.filter(([, value]) => {
    const innerSecrets = partsOf(value).filter((part) => part !== value);
    return !(innerSecrets.length > 0 ? innerSecrets : [value]).every(isPublic);
  });
};
