/** Runs Docker Compose, as the plugin of `docker` or as the standalone program. */
import { spawn, spawnSync } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { InfrastructureError } from '../../../model/errors.ts';
import type { Millis } from '../../../model/time.ts';
import { kill } from '../process-table.ts';
import { lookForProgram } from '../programs.ts';
import { composeComplaint } from './env-files.ts';

const READ_LIMIT: Millis = 60_000;

type Command = readonly [program: string, ...words: string[]];

const CANDIDATES: readonly Command[] = [['docker', 'compose'], ['docker-compose']];

const outputOf = ([program, ...words]: Command) =>
  spawnSync(program, words, {
    encoding: 'utf8',
    timeout: READ_LIMIT,
    maxBuffer: Number.POSITIVE_INFINITY,
  });

let foundCommand: Command | undefined;

/**
 * The command for Compose 2 or later, or undefined. Version 1 cannot write JSON, and its version
 * text says `docker-compose` in place of `Docker Compose`.
 */
export const lookForCompose = (): Command | undefined => {
  foundCommand ??= CANDIDATES.map(
    ([name, ...words]): Command => [lookForProgram(name) ?? name, ...words],
  ).find((command) => outputOf([...command, 'version']).stdout?.includes('Docker Compose'));
  return foundCommand;
};

const findCompose = (): Command => {
  const command = lookForCompose();
  if (command) return command;
  throw new InfrastructureError(
    '--stack needs Docker Compose 2 or later, as `docker compose` or `docker-compose`, and found neither',
    {
      hint: "Install it (https://docs.docker.com/compose/install/), or start the server with --server 'command'.",
    },
  );
};

export const lastLineOf = (output: string): string =>
  output.trim().split('\n').at(-1)?.trim() || 'none';

interface MergedFiles {
  readonly json: string;
  /** The variables that the files use without a default, and that Compose has left empty. */
  readonly unsetVariables: readonly string[];
}

/** Compose logs `The "TAG" variable is not set`, with backslashes if it has no terminal. */
const UNSET_VARIABLE = /The \\?"(\w+)\\?" variable is not set/g;

/**
 * Merges the files, and fills in their variables. Needs no engine.
 * @throws UsageError with Compose's own complaint
 */
export const composeConfig = (files: readonly string[]): MergedFiles => {
  const { status, stdout, stderr, error } = outputOf([
    ...findCompose(),
    ...files.flatMap((file) => ['--file', file]),
    'config',
    '--format',
    'json',
  ]);
  if (error) {
    throw new InfrastructureError(`docker compose config: ${error.message}`, { cause: error });
  }
  if (status !== 0) throw composeComplaint(files, stderr);
  const unset = [...stderr.matchAll(UNSET_VARIABLE)].map(([, name = '']) => name);
  return { json: stdout, unsetVariables: [...new Set(unset)].sort() };
};

/**
 * A shell script that runs its arguments, and kills their process group if this process dies.
 * Descriptor 3 is a pipe from us, so `read` returns when we are gone. Without this, Compose could
 * go on creating containers after the cleanup.
 */
const END_WITH_PARENT_SCRIPT = '(read -r _ <&3; kill -9 0) 2>/dev/null & exec "$@" 3<&-';

/**
 * Our own containers are in the same project but not in the file, so Compose must not treat them as
 * orphans.
 */
const KEEP_ORPHANS = { COMPOSE_IGNORE_ORPHANS: 'true', COMPOSE_REMOVE_ORPHANS: 'false' };

/** The user's own files, or a file of ours. */
export type ComposeInput =
  | { readonly files: readonly string[] }
  | {
      /**
       * The content of our file. It may contain secrets, so it goes through a pipe and never to
       * disk.
       */
      readonly content: { readonly name: string };
      /** The folder with the user's `.env`. */
      readonly folder: string;
    };

/**
 * Runs Compose with these arguments, such as `up`. It has ended when the promise settles.
 * @throws InfrastructureError with its last line, or the signal's reason
 */
export const runCompose = async (
  input: ComposeInput,
  words: readonly string[],
  signal: AbortSignal,
): Promise<void> => {
  signal.throwIfAborted();
  const options =
    'files' in input
      ? input.files.flatMap((file) => ['--file', file])
      : ['--project-name', input.content.name, '--project-directory', input.folder, '--file', '-'];
  const child = spawn(
    '/bin/sh',
    ['-c', END_WITH_PARENT_SCRIPT, 'sh', ...findCompose(), '--ansi', 'never', ...options, ...words],
    {
      env: { ...process.env, ...KEEP_ORPHANS },
      detached: true,
      stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
    },
  );
  let output = '';
  child.stderr?.on('data', (chunk) => {
    output += String(chunk);
  });
  // An error in writing is ignored: if Compose does not read its input, its exit code says why.
  child.stdin?.on('error', () => {}).end('content' in input ? JSON.stringify(input.content) : '');
  // A negative id means the process group, which includes the script's waiting `read`.
  const endGroup = (): void => {
    if (child.pid !== undefined) kill(-child.pid);
  };
  child.once('exit', endGroup);
  using _ = addAbortListener(signal, endGroup);
  const [code] = await once(child, 'close');
  signal.throwIfAborted();
  if (code !== 0) {
    throw new InfrastructureError(`docker compose ${words[0]}: ${lastLineOf(output)}`);
  }
};
