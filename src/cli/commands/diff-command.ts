/**
 * `redlock-chaos diff BEFORE AFTER`: compares two stored sets of runs, such as those of two nightly
 * builds, and prints one line for each scenario and lock whose outcome changed. The exit code is 1
 * if something got worse.
 */
import type { Command } from 'commander';
import { EXIT } from '../../model/errors.ts';
import { plural } from '../../model/phrases.ts';
import { compareRuns, type RunChange } from '../../report/answer/compare-runs.ts';
import { titleOf } from '../../report/outcome/run-in-words.ts';
import { styleOf } from '../../report/text/style.ts';
import type { HelpPage } from '../help/help-page.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { say } from '../output/output.ts';
import { terminalOptions } from '../output/terminal.ts';
import { runsAt } from '../stored-runs/runs-at.ts';

const describeChange = ({ before, after, ...change }: RunChange): string => {
  const outcome =
    before !== undefined && after !== undefined
      ? `${after}; it was: ${before}`
      : `${after ?? before}`;
  return `${change.kind.padEnd(6)}  ${titleOf(change)}: ${outcome}`;
};

const HELP: HelpPage = {
  summary: 'Compare two reports, and list what has changed.',
  description: [
    'Compare two reports, such as those of two nightly jobs, and list the runs whose outcome has changed, with the worst change first. The exit code is 1 if something got worse.',
  ],
  examples: [{ purpose: 'Compare two nights:', lines: ['diff yesterday.json today.json'] }],
};

export const addDiffCommand = (program: Command): void => {
  withHelpPage(program.command('diff'), HELP)
    .argument('<before>', 'Name a file that `--report json=FILE` has written, or a folder of runs.')
    .argument('<after>', 'Name the later file or folder.')
    .action(async (before: string, after: string) => {
      const earlierRuns = await runsAt(before);
      const laterRuns = await runsAt(after);
      const changes = compareRuns(earlierRuns, laterRuns);
      const style = styleOf(terminalOptions());
      const noChangeLines =
        changes.length === 0 ? [`No change in ${plural(laterRuns.runs.length, 'run')}.`] : [];
      for (const line of [...changes.map(describeChange), ...noChangeLines]) {
        process.stdout.write(`${style.text(line)}\n`);
      }
      for (const [path, { failure }] of [
        [before, earlierRuns],
        [after, laterRuns],
      ] as const) {
        if (failure !== undefined) say(`${path} is incomplete: ${failure}`);
      }
      // A change `counts` if a run got worse, or if a new run does not pass.
      const hasRegression = changes.some(({ counts }) => counts);
      const isIncomplete = laterRuns.failure !== undefined;
      if (hasRegression) process.exitCode = EXIT.violated;
      else process.exitCode = isIncomplete ? EXIT.infrastructure : EXIT.asExpected;
    });
};
