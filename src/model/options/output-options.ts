/** The options that choose the reports, and what is left on disk. */
import type { OptionTable } from './option.ts';
import { oneOf, repeated } from './parsers.ts';

export const OUTPUT_OPTIONS = {
  report: {
    flags: '--report <name[=file]>',
    description:
      'Print a report in this format, or write it to a file, as in `junit=junit.xml`. The formats are {choices}, or the path of a module of your own. You can repeat this option.',
    byDefault: '`terminal`',
    parse: repeated,
    choices: 'reports',
    groups: { test: 'output', run: 'common' },
    stored: 'last command',
    changesVerdict: false,
  },
  open: {
    flags: '--open',
    description:
      'Open the report as a page in your browser. It is written to `.redlock-chaos/report.html`, unless you name a file with `--report html=FILE`.',
    groups: { test: 'output', run: 'output' },
    stored: 'last command',
    changesVerdict: false,
  },
  verbose: {
    flags: '--verbose',
    description: 'Show every run and every check, what was skipped, and whole timelines.',
    groups: { test: 'output', run: 'output' },
    stored: 'last command',
    changesVerdict: false,
  },
  json: {
    flags: '--json',
    description: 'Print one JSON document in place of the report.',
    groups: { test: 'output', run: 'output', hunt: 'output' },
    stored: 'last command',
    changesVerdict: false,
  },
  folders: {
    flags: '--folders <which>',
    description:
      'Choose which runs keep their folder of logs and evidence in `.redlock-chaos/`: `all` keeps the folder of every run, and `failed` only the folders of failed runs.',
    byDefault: '`all`',
    parse: oneOf('--folders', ['all', 'failed']),
    groups: { test: 'output', run: 'output' },
    stored: 'last command',
    changesVerdict: false,
  },
} as const satisfies OptionTable;
