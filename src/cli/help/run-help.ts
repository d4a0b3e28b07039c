/** The help of `redlock-chaos run`. */
import type { Scenario } from '../../model/scenario.ts';
import type { HelpGroup, HelpPage } from './help-page.ts';
import { optionsIn } from './options-of-table.ts';

export const applicationGroupOf = (command: 'run' | 'hunt'): HelpGroup => ({
  title: 'An application or a worker',
  introduction:
    'Your application runs as it is. To show the test its work, let it request `$WORK_URL/KEY`, where `KEY` names what must not run twice at once.',
  options: optionsIn(command, 'application'),
});

export const promisesGroupOf = (command: 'run' | 'hunt'): HelpGroup => ({
  title: 'What the lock promises',
  introduction: 'Without these options, a lock promises one holder at a time.',
  options: optionsIn(command, 'promises'),
});

export const runHelp = (scenarios: readonly Scenario[]): HelpPage => ({
  summary: 'Run a scenario such as a failover, or repeat an earlier run.',
  description: [
    'Run the scenarios that you name against a built-in lock or your own program, and report what happened in each. A scenario is a plan of faults, such as a failover of Redis while an instance holds the lock. To let redlock-chaos choose the faults and race your requests, use `redlock-chaos test` instead.',
    'You can also set these options in `redlock-chaos.yaml`, without their dashes.',
  ],
  examples: [
    {
      purpose: 'In a folder with a `redlock-chaos.yaml`, fail over the servers of your project:',
      lines: ['run --scenario failover'],
    },
    {
      purpose: 'That command also takes the options of `test`, for example to play one kind:',
      lines: ['run --scenario failover --only demoted'],
    },
    {
      purpose: 'In any other folder, see what a failover does to the built-in locks:',
      lines: ['run failover'],
    },
    {
      purpose: 'Pause your own program while it holds its lock:',
      lines: ['run pause-holder --on single -- python worker.py'],
    },
  ],
  groups: [
    { title: 'Most used', options: optionsIn('run', 'common', scenarios) },
    { title: 'Repeating and skipping runs', options: optionsIn('run', 'repeat', scenarios) },
    applicationGroupOf('run'),
    { title: 'An application of several processes', options: optionsIn('run', 'processes') },
    {
      title: "An application's data",
      introduction:
        'An invariant is a rule that your data must always meet, such as that the stock is never negative.',
      options: optionsIn('run', 'data'),
    },
    { title: 'The lock and its holders', options: optionsIn('run', 'lock') },
    promisesGroupOf('run'),
    {
      title: 'Your own servers',
      introduction: 'Choose one of `--server`, `--stack` and `--own-redis`, in place of `--on`.',
      options: optionsIn('run', 'ownServers'),
    },
    { title: 'Where the servers run', options: optionsIn('run', 'infra') },
    { title: 'What passes', options: optionsIn('run', 'passes') },
    { title: 'Time and CI', options: optionsIn('run', 'time') },
    { title: 'Output', options: optionsIn('run', 'output') },
  ],
});
