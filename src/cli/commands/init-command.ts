/**
 * `redlock-chaos init python`: copies a starter into the working folder, and prints the commands
 * that test it. Without an argument, `init` writes a configuration for the project in the working
 * folder.
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import type { Command } from 'commander';
import { UsageError } from '../../model/errors.ts';
import { oneOf } from '../../model/options/parsers.ts';
import { list } from '../../model/phrases.ts';
import { starterFile } from '../../servers/runtime/package-root.ts';
import type { Choice, HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { FILE } from '../init/proposal.ts';
import { schemaComment } from '../init/schema-comment.ts';
import { type NewFile, writeNewFiles } from '../init/write-new-files.ts';
import { STARTER_GROUPS, STARTERS, type Starter } from '../starters.ts';

const copyOf = (folder: string, path: string): NewFile => {
  const original = starterFile(folder, path);
  const bytes = readFileSync(original);
  const content = path === FILE ? `${schemaComment()}${bytes}` : bytes;
  return { path, content, mode: statSync(original).mode };
};

const indented = (...commands: readonly string[]): string =>
  commands.flatMap((command) => (command === '' ? [] : `  ${command.trim()}`)).join('\n');

const nextSteps = ({ group, prepare, servers, run, lesson }: Starter): (string | undefined)[] => {
  const test = `npx redlock-chaos test ${run}`;
  const ending =
    lesson ??
    'These commands test the example. Put your own code in its place, and run them again.';
  // There is only one API server of Kubernetes, so nothing can take its place.
  if (group === 'election') return ['Test it with:', indented(prepare, test), servers, ending];
  // A single Redis has no replica to promote.
  const withReplicas = run.replace('--on single', '--on sentinel');
  return [
    'See what a failover does to it:',
    indented(prepare, `npx redlock-chaos run --scenario failover ${withReplicas}`),
    servers,
    lesson ? 'Look for its races, and try other faults:' : 'Try pauses, crashes and other faults:',
    indented(test),
    ending,
  ];
};

const writeStarter = (name: string, starter: Starter): void => {
  const { folder = name, files, summary } = starter;
  const existingFiles = files.filter((file) => existsSync(file));
  if (existingFiles.length > 0) {
    throw new UsageError(
      `${list(existingFiles)} ${existingFiles.length === 1 ? 'exists' : 'exist'} already`,
      { hint: 'Nothing was written. Run the command in an empty folder.' },
    );
  }
  writeNewFiles(files.map((file) => copyOf(folder, file)));
  const paragraphs = [`Wrote ${list(files)}.\n${summary}.`, ...nextSteps(starter)];
  process.stdout.write(`${paragraphs.filter((text) => text !== undefined).join('\n\n')}\n`);
};

const startersIn = (group: string): Choice[] =>
  Object.entries(STARTERS)
    .filter(([, starter]) => starter.group === group)
    .map(([name, { summary }]) => [name, summary]);

const HELP: HelpPage = {
  summary: 'Write a configuration for your project, or an example to start from.',
  description: [
    'Look at the project in this folder, and write the options for its test into `redlock-chaos.yaml`. This recognises a compose file, a Procfile, Django, Rails, Spring Boot and Node.js. For any other application, it marks the line that you must fill in. If the project takes a lock, it also writes a small program that calls your own function, or else your library, such as redlock, redis-py, redsync or Redisson. It runs none of your code, and overwrites no file.',
    'If you name a starter, you get a small example program instead, and the commands that test it.',
  ],
  examples: [
    { purpose: 'Configure the test of your own project:', lines: ['init'] },
    { purpose: 'Or get a small shop to try it on, in an empty folder:', lines: ['init checkout'] },
    { purpose: 'After either, fail the servers over:', lines: ['run --scenario failover'] },
  ],
  groups: [
    {
      title: 'Options',
      options: [
        {
          flags: '--function <file:name>',
          description:
            'Test the lock of this function in TypeScript, JavaScript or Python, such as `src/lock.ts:withLock`, or of a pair, such as `locks.py:acquire,release`.',
        },
      ],
    },
  ],
  choices: Object.fromEntries(
    Object.entries(STARTER_GROUPS).map(([group, title]) => [title, startersIn(group)]),
  ),
};

export const addInitCommand = (program: Command): void => {
  withHelpPage(program.command('init'), HELP)
    .argument(
      '[starter]',
      'Name one of the following examples.',
      oneOf('init', Object.keys(STARTERS)),
    )
    .action(async (name = '', flags: { readonly function?: string }) => {
      const starter = STARTERS[name];
      if (starter && flags.function !== undefined) {
        throw new UsageError(`--function does not go with the example ${name}`, {
          hint: 'Leave one of them out.',
        });
      }
      if (starter) return writeStarter(name, starter);
      // Every other command would otherwise load this code and its parsers.
      const { initProject } = await import('../init/init-project.ts');
      process.stdout.write(initProject(flags.function));
    });
};
