/**
 * `redlock-chaos init python`: copies a starter, which is a small example program with a lock, into
 * the working folder, and prints the commands that test it. `starters.ts` lists the starters.
 * Without an argument, `init` writes a configuration for the project in the working folder.
 */
import { copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { Argument, type Command } from 'commander';
import { InfrastructureError, messageOf, UsageError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { starterFile } from '../../servers/runtime/package-root.ts';
import { initProject } from '../init/init-project.ts';
import { oneOf } from '../options.ts';
import { STARTERS } from './starters.ts';

const copyStarterFile = (folder: string, file: string): void => {
  try {
    mkdirSync(dirname(file), { recursive: true });
    copyFileSync(starterFile(folder, file), file);
  } catch (cause) {
    throw new InfrastructureError(`cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
};

const OTHER_REDIS_HINT =
  'For a lock on Sentinel, or on several independent Redis, say --on sentinel or --on independent.\n';

const writeStarter = (language: string): void => {
  const {
    folder = language,
    files = [],
    uses,
    prepare: prepareCommand,
    servers: serversNote,
    run: runArguments,
    lesson,
  } = STARTERS[language] ?? {};
  const existingFiles = files.filter((file) => existsSync(file));
  if (existingFiles.length > 0) {
    throw new UsageError(
      `${list(existingFiles)} ${existingFiles.length === 1 ? 'exists' : 'exist'} already`,
      {
        hint: 'Nothing was written. Go to another folder, or move it away.',
      },
    );
  }
  for (const file of files) copyStarterFile(folder, file);
  // A starter with a `lesson` is an application with a deliberate bug, which the lesson introduces.
  // Its options are in its configuration file, so `test` needs no arguments.
  if (lesson) {
    const commands = [prepareCommand, 'npx redlock-chaos test'].filter(Boolean).join('\n  ');
    process.stdout.write(
      `${list(files)}: a service with ${uses}. Then:\n\n  ${commands}\n\n${lesson}\n`,
    );
    return;
  }
  const text = `${list(files)}: a lock with ${uses}. Put yours in its place. Then:

  ${prepareCommand}
  npx redlock-chaos test ${runArguments}

${serversNote ? `${serversNote}\n` : ''}${runArguments?.includes('--on single') ? OTHER_REDIS_HINT : ''}It says whether there is something to fix. To run only one scenario: npx redlock-chaos run pause-holder ${runArguments}
`;
  process.stdout.write(text);
};

export const addInitCommand = (program: Command): void => {
  const languages = Object.keys(STARTERS);
  program
    .command('init')
    .description(
      'Write a configuration for the project in this folder, or an example to start from',
    )
    .addArgument(
      new Argument('[language]', `write this example: ${languages.join(', ')}`).argParser(
        oneOf('init', languages),
      ),
    )
    .action((language: string | undefined) => {
      if (language === undefined) process.stdout.write(initProject());
      else writeStarter(language);
    });
};
