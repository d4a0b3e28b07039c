/**
 * `redlock-chaos init python`: copies a starter into the working folder, and prints the commands
 * that test it. Without an argument, `init` writes a configuration for the project in the working
 * folder.
 */
import { copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Command } from 'commander';
import { InfrastructureError, messageOf, UsageError } from '../../model/errors.ts';
import { oneOf } from '../../model/options/parsers.ts';
import { list } from '../../model/phrases.ts';
import { starterFile } from '../../servers/runtime/package-root.ts';
import type { Choice, HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { initProject } from '../init/init-project.ts';
import { STARTER_GROUPS, STARTERS, type Starter } from '../starters.ts';

const copyStarterFile = (folder: string, file: string): void => {
  try {
    mkdirSync(dirname(file), { recursive: true });
    copyFileSync(starterFile(folder, file), file);
  } catch (cause) {
    throw new InfrastructureError(`cannot write ${file}: ${messageOf(cause)}`, { cause });
  }
};

const OTHER_REDIS_HINT =
  'To test failovers too, replace --on single by --on sentinel. For Redlock on\nseveral Redis servers, use --on independent.';

const nextSteps = ({ prepare, servers, run, lesson }: Starter): (string | undefined)[] => {
  const commands = [prepare, `npx redlock-chaos test ${run}`.trim()]
    .filter((command) => command !== '')
    .map((command) => `  ${command}`)
    .join('\n');
  if (lesson) return ['Test it with:', commands, lesson];
  return [
    'Test it as it is, and then put your own code in its place:',
    commands,
    servers,
    run.includes('--on single') ? OTHER_REDIS_HINT : undefined,
    'To run only one scenario:',
    `  npx redlock-chaos run pause-holder ${run}`,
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
  for (const file of files) copyStarterFile(folder, file);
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
    'Look at the project in this folder, and write the options for its test into `redlock-chaos.yaml`. This recognises a compose file, a Procfile, Django, Rails, Spring Boot and Node.js. For any other application, it marks the line that you must fill in. For a lock library such as redlock, redis-py, redsync or Redisson, it also writes a small program that tests it. It runs none of your code, and overwrites no file.',
    'If you name a starter, you get a small example program instead, and the commands that test it.',
  ],
  examples: [
    { purpose: 'Configure the test of your own project:', lines: ['init'] },
    { purpose: 'Or try the test on a small shop, in an empty folder:', lines: ['init checkout'] },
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
    .action((name = '') => {
      const starter = STARTERS[name];
      if (starter) writeStarter(name, starter);
      else process.stdout.write(initProject());
    });
};
