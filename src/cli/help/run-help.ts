/** The help of `redlock-chaos run`. */
import { OPTIONS } from '../../model/options/table.ts';
import type { HelpOverview, HelpPage } from './help-page.ts';
import { configurationInWords, groupsOf } from './options-of-table.ts';
import { EVERYDAY_OPTIONS } from './test-help.ts';

const OVERVIEW: HelpOverview = {
  description:
    'Run the scenarios that you name against your project or a built-in lock. A scenario is a plan of faults, such as a failover of Redis.',
  examples: [
    { purpose: "In your project's folder, write a configuration:", lines: ['init'] },
    {
      purpose: 'Then fail its servers over:',
      lines: ['run --scenario failover'],
    },
    {
      purpose: 'Or pause a holder of the built-in Redlock for longer than its lease:',
      lines: ['run --scenario pause-holder --lock redlock'],
    },
  ],
  options: [
    [OPTIONS.scenario.flags, 'Run these scenarios or groups. `list` shows them.'],
    [OPTIONS.lock.flags, 'Test these built-in locks or modules.'],
    ...EVERYDAY_OPTIONS,
    [OPTIONS.replay.flags, 'Repeat the run in this folder, or the `last` one.'],
    [OPTIONS.lastFailed.flags, 'Repeat the runs that failed.'],
    [OPTIONS.trials.flags, 'Make this many repetitions of each run.'],
    [OPTIONS.report.flags, 'Write a report, such as `junit=junit.xml`.'],
    [OPTIONS.open.flags, 'Open the report in your browser.'],
  ],
  closing: ['To see all options: `npx redlock-chaos run --help-all`'],
};

export const runHelp = (): HelpPage => ({
  summary: 'Run a scenario such as a failover, or repeat an earlier run.',
  overview: OVERVIEW,
  description: [
    `${OVERVIEW.description} To let redlock-chaos choose the faults and race your requests, use \`redlock-chaos test\` instead.`,
    configurationInWords('run'),
  ],
  examples: [
    ...OVERVIEW.examples,
    {
      purpose: 'A failover also takes the options of `test`, such as `--only`:',
      lines: ['run --scenario failover --only demoted'],
    },
    {
      purpose: 'Pause your own program while it holds its lock:',
      lines: ['run --scenario pause-holder --on single -- python worker.py'],
    },
  ],
  groups: groupsOf('run'),
});
