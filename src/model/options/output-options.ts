/** The options that choose the reports, and what is left on disk. */
import type { OptionTable } from './option.ts';
import { oneOf, repeated } from './parsers.ts';

export const OUTPUT_OPTIONS = {
  report: {
    flags: '--report <name[=file]>',
    description:
      'Print a report, or write it to a file, as in `junit=junit.xml`. The formats are {choices}, or the path of a module.',
    byDefault: '`terminal`',
    parse: repeated,
    choices: 'reports',
    repeats: true,
    topic: 'output',
    commands: ['test', 'run'],
    stored: 'last command',
    changesVerdict: false,
  },
  open: {
    flags: '--open',
    description: 'Open the report in your browser.',
    topic: 'output',
    commands: ['test', 'run'],
    stored: 'last command',
    changesVerdict: false,
  },
  verbose: {
    flags: '--verbose',
    description: 'Show every run, every check and whole timelines.',
    topic: 'output',
    commands: ['test', 'run'],
    stored: 'last command',
    changesVerdict: false,
  },
  json: {
    flags: '--json',
    description: 'Print one JSON document in place of the report.',
    topic: 'output',
    commands: ['test', 'run', 'hunt', 'shrink'],
    stored: 'last command',
    changesVerdict: false,
  },
  folders: {
    flags: '--folders <which>',
    description:
      'Keep the folders of `all` runs in `.redlock-chaos/`, or only those of `failed` runs.',
    byDefault: '`all`',
    parse: oneOf('--folders', ['all', 'failed']),
    topic: 'output',
    commands: ['test', 'run'],
    stored: 'last command',
    changesVerdict: false,
  },
} as const satisfies OptionTable;
