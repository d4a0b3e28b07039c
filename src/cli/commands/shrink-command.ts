/**
 * `redlock-chaos shrink` takes the folder of a failed run, and writes the smallest scenario in
 * which the lock still fails for the same cause. Steps are removed from the run's story for as long
 * as the failure repeats.
 */

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { EXIT, UsageError } from '../../model/errors.ts';
import { anyText, offering, RUN_FOLDERS } from '../../model/options/parsers.ts';
import type { Scenario, Story } from '../../model/scenario.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { huntCauseOf, type Scope } from '../../workloads/lock/hunt/cause.ts';
import { withLockOptions } from '../../workloads/lock/hunt/hunter.ts';
import { type Failure, investigate } from '../../workloads/lock/hunt/investigate.ts';
import { configurationFor } from '../configuration/choose-subject.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import type { HelpPage } from '../help/help-page.ts';
import { groupsOf } from '../help/options-of-table.ts';
import { withHelpPage } from '../help/with-help-page.ts';
import { handBack } from '../hunt/hand-back.ts';
import { type HuntBed, onHuntBed } from '../hunt/hunt-bed.ts';
import { exitCodeOf, findAsData, frequencyInWords } from '../hunt/hunt-report.ts';
import { withSecretsKnown } from '../private-flags.ts';
import { type RunFlags, withDefaults } from '../run-flags.ts';
import { selectReplay, serverOptionOf } from '../selection/replay.ts';
import { storedRunFolder } from '../stored-runs/last-command.ts';
import { withOptionsOfRun, withStoredOptions } from '../stored-runs/replay-options.ts';
import { storedRun } from '../stored-runs/stored-run.ts';
import { buildProgram } from './build-program.ts';

/**
 * The story of a run, made fit for any lock: it drops `needs`, the features that a lock must have
 * to run the story. The expected outcome is that of `reference`, the built-in lock of the same
 * kind. Its required violations become optional, since fewer steps need not produce them.
 */
const storyToShrink = ({
  story: { needs: _, ...story },
  reference,
  lockOptions,
}: RunPlan): Story => {
  const original = reference?.expectation ?? story.expect;
  const expect =
    original.kind === 'violations'
      ? { ...original, required: [], allowed: [...original.required, ...original.allowed] }
      : original;
  return withLockOptions({ ...story, expect }, lockOptions);
};

/**
 * Repeats the failure, reduces its steps, and writes the scenario file. Resolves to the exit code.
 * @param scope `own` counts only failures that the built-in lock of the same kind avoids, and `any`
 *   counts all
 */
const shrinkOn = async (bed: HuntBed, failure: Failure, scope: Scope): Promise<number> => {
  using statusLine = bed.progress.ofRun(`shrink ${failure.result.scenario}`);
  const find = await investigate(failure, { ...bed, scope, doing: statusLine.doing });
  statusLine[Symbol.dispose]();
  // `shared`: the built-in lock fails in the same way. The user has asked to shrink this failure
  // all the same, so start again and count every failure.
  if (find === 'shared') return shrinkOn(bed, failure, 'any');
  const finds = find.isRepeatable ? [await handBack(find, bed)] : [];
  if (bed.flags.json) {
    process.stdout.write(`${JSON.stringify({ finds: finds.map(findAsData) }, null, 2)}\n`);
  } else if (finds.length === 0) {
    process.stdout.write(
      find.isCutShort
        ? ' Ended before the run was repeated.\n'
        : ` ${frequencyInWords(find)} That is too rare to reduce it to fewer steps.\n`,
    );
  }
  return find.isRepeatable ? exitCodeOf(find) : EXIT.inconclusive;
};

const HELP: HelpPage = {
  summary: 'Reduce a failed run of a lock to the smallest scenario that fails.',
  description: [
    'Take a run in which a lock failed, and remove faults from it for as long as it fails in the same way. The result is a small scenario file, which is easier to understand and to put into a bug report.',
  ],
  groups: groupsOf('shrink'),
};

export const addShrinkCommand = (program: Command, scenarios: readonly Scenario[]): void => {
  withHelpPage(program.command('shrink'), HELP)
    .argument(
      '<run>',
      'Name the folder of the run, or `last` for the most recent one.',
      offering(['last', RUN_FOLDERS], anyText),
    )
    .action(async (named: string, typed: Partial<RunFlags>) => {
      const folder = storedRunFolder(named);
      const result = await storedRun(resolve(folder));
      // If the run shows several failures, prefer one that the built-in lock avoids.
      const scope = huntCauseOf(result, 'own') ? 'own' : 'any';
      const cause = huntCauseOf(result, scope);
      if (!cause) {
        throw new UsageError(`${folder}: the lock did not fail in this run`, {
          hint: 'Name a run that was not safe, or unavailable.',
        });
      }
      const configuration = configurationFor({ flags: { replay: folder }, command: [] }, scenarios);
      // The run's own options are reused. The configuration only supplies what a run does not
      // store, such as the option that names the user's servers.
      const configured = withConfiguration(
        { flags: withOptionsOfRun(folder, typed, configuration.flags), command: [] },
        configuration,
        () => serverOptionOf(folder, typed.infra),
      );
      const flags = withStoredOptions(
        withSecretsKnown(withDefaults(configured.flags), configured.command),
        configuration.flags,
      );
      buildProgram(flags);
      await onHuntBed(
        flags,
        () => selectReplay(folder, flags),
        (bed, { plan }) => shrinkOn(bed, { story: storyToShrink(plan), result, cause }, scope),
      );
    });
};
