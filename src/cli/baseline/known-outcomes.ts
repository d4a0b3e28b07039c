/**
 * Applies the baseline of `run`. `--baseline` adds the accepted failures to what each run is
 * expected to show, and `--update-baseline` rewrites the file so that it accepts the failures of
 * this command.
 *
 * Upgrading redlock-chaos must not break a user's CI, so each scenario has an age relative to the
 * file:
 * - `covered`: the file knows the scenario, and its failures count.
 * - `newer`: it was added after the file was written, and its failures do not count yet.
 * - `undated`: the file does not show whether it was written before this scenario could run on the
 *   lock. Failures that no lock of this kind can avoid do not count, nor does an overrun.
 */

import { existsSync } from 'node:fs';
import {
  acceptableFailuresOf,
  acceptingLimits,
  type BaselineChange,
  baselineChanges,
  entriesWithUnknownNames,
  failsWithoutFault,
  hasEntry,
  obsoleteEntries,
  type RunIdentity,
  withAccepted,
} from '../../judge/baseline/baseline.ts';
import { type ScenarioAge, scenarioAge } from '../../judge/baseline/baseline-scenarios.ts';
import { LOCKS } from '../../locks/built-in/catalogue.ts';
import { EXIT, UsageError } from '../../model/errors.ts';
import type { Expectation } from '../../model/expectation.ts';
import { list, plural } from '../../model/phrases.ts';
import type { Scenario } from '../../model/scenario.ts';
import type { Clock } from '../../model/time.ts';
import { checkRewritable } from '../../model/user-file.ts';
import type { RunResult } from '../../model/verdict.ts';
import { titleOf, titlesOf } from '../../report/outcome/run-in-words.ts';
import type { RunPlan } from '../../run/planning/plan-run.ts';
import { isNewlyFit, WIDENINGS } from '../../workloads/lock/planning/fit/newly-fit.ts';
import type { CommandRuns } from '../output/run-output.ts';
import type { RunFlags } from '../run-flags.ts';
import { type Cell, withExpectation } from '../selection/selection.ts';
import { readBaseline, writeBaseline } from './baseline-file.ts';

export type BaselineFlags = Pick<RunFlags, 'baseline' | 'updateBaseline' | 'reason'>;

type Say = (line: string) => void;

export interface Baseline {
  /** Returns the cells, changed to expect the failures that the baseline accepts. */
  applyTo(cells: readonly Cell[]): readonly Cell[];
  /**
   * Called after the last run: reports how the runs differ from the baseline, or writes a new one.
   * @returns their exit codes
   */
  exitCodes(commandRuns: CommandRuns, say: Say): number[];
  /**
   * The last lines of `--update-baseline`. The report above them shows failures, because the runs
   * were judged before the update.
   */
  closingLines(commandRuns: CommandRuns, exitCode: number): string[];
}

const namesOf = (all: readonly { readonly name: string }[]): string[] =>
  all.map(({ name }) => name);

export const checkBaselineFlags = ({
  baseline: file,
  updateBaseline,
  reason,
}: BaselineFlags): void => {
  if (updateBaseline && file === undefined) {
    throw new UsageError('--update-baseline needs --baseline', {
      hint: 'Such as --baseline accepted.yaml --update-baseline.',
    });
  }
  if (reason !== undefined && !updateBaseline) {
    throw new UsageError('--reason needs --update-baseline', {
      hint: 'Or write the reason into the file.',
    });
  }
  if (file !== undefined && !updateBaseline && !existsSync(file)) {
    throw new UsageError(`--baseline ${file}: there is no such file`, {
      hint: '--update-baseline writes it.',
    });
  }
  if (file !== undefined && updateBaseline) checkRewritable(file);
};

/**
 * `--update-baseline` accepts neither a run that an error cut short (`failure`) nor a lock that
 * fails without any fault.
 */
const isAcceptedByUpdate = (run: RunResult): boolean =>
  run.failure === undefined && !failsWithoutFault(run) && acceptableFailuresOf(run).length > 0;

const NO_BASELINE: Baseline = {
  applyTo: (cells) => cells,
  exitCodes: ({ runs }) => runs.map(({ exitCode }) => exitCode),
  closingLines: () => [],
};

/**
 * Without `--baseline`, this returns a baseline that accepts no failure. `scenarios` are the
 * built-in ones.
 * @throws UsageError if the file cannot be read, or an option lacks the one that it depends on
 */
export const openBaseline = (
  flags: BaselineFlags,
  scenarios: readonly Scenario[],
  clock: Clock,
): Baseline => {
  checkBaselineFlags(flags);
  const { baseline: file, updateBaseline, reason = '' } = flags;
  if (file === undefined) return NO_BASELINE;
  const builtIns = { scenarios: namesOf(scenarios), locks: namesOf(LOCKS) };
  // Beside the scenarios, the file records the name of each "widening": a change of redlock-chaos
  // that made an existing scenario apply to more locks.
  const currentNames = [...builtIns.scenarios, ...Object.keys(WIDENINGS)];
  const { entries, knownScenarios } = existsSync(file)
    ? readBaseline(file)
    : { entries: [], knownScenarios: currentNames };
  // The runs that exist only because of a widening that the file does not know. `expectationOf`
  // fills this list before the runs start.
  const runsFromWidening: RunIdentity[] = [];
  const ageOf = (run: RunIdentity): ScenarioAge => {
    if (hasEntry(entries, run)) return 'covered';
    const age = scenarioAge(run, knownScenarios, builtIns);
    const isSameRun = ({ scenario, lock }: RunIdentity): boolean =>
      scenario === run.scenario && lock === run.lock;
    // The file knows this scenario, but perhaps from a time when it skipped this lock.
    return age === 'covered' && runsFromWidening.some(isSameRun) ? 'undated' : age;
  };

  const expectationOf = (plan: RunPlan): Expectation => {
    const run = { scenario: plan.scenario.name, lock: plan.workload.name, topology: plan.topology };
    if (isNewlyFit(plan, knownScenarios)) runsFromWidening.push(run);
    // An update excuses nothing for its age, so that it sees every failure and can record it.
    const age = updateBaseline ? 'covered' : ageOf(run);
    if (age === 'newer') return { kind: 'any', why: `it is newer than ${file}` };
    if (age === 'undated') return acceptingLimits(plan, `${file} may be older than this scenario`);
    return withAccepted(plan, run, entries);
  };

  /** Says where the file is out of date, and returns the exit code of each run. */
  const compare = (runs: readonly RunResult[], say: Say): number[] => {
    for (const entry of obsoleteEntries(entries, runs)) {
      say(
        `${file}: ${titleOf(entry)} no longer shows ${entry.accepts.join(' or ')}. --update-baseline removes the entry.`,
      );
    }
    const newer = runs.filter((run) => ageOf(run) === 'newer');
    if (newer.length > 0) {
      say(
        `${scenariosOf(newer)}: newer than ${file}, so failures do not count until --update-baseline.`,
      );
    }
    // `run.accepted` is set if the run failed in a way that its expectation excuses.
    const excused = runs.filter((run) => ageOf(run) === 'undated' && run.accepted !== undefined);
    if (excused.length > 0) {
      say(
        `${scenariosOf(excused)}: ${file} may be older, so overruns and limits of this kind of lock do not count until --update-baseline.`,
      );
    }
    return runs.map((run) => (newer.includes(run) ? EXIT.asExpected : run.exitCode));
  };

  /** Rewrites the file, and returns the exit code that each run has under the new file. */
  const update = (runs: readonly RunResult[], say: Say): number[] => {
    const date = clock.date().toISOString().slice(0, 10);
    const changes = baselineChanges(entries, runs, {
      date,
      reason,
      isUncovered: (run) => ageOf(run) !== 'covered',
    });
    writeBaseline(
      file,
      changes,
      [...new Set([...(knownScenarios ?? []), ...currentNames])].toSorted(),
    );
    say(changesInWords(file, changes));
    const failingWithoutFault = runs.filter(failsWithoutFault);
    if (failingWithoutFault.length > 0) {
      say(
        `${file}: not accepted: ${titlesOf(failingWithoutFault)}. It fails without any fault, so the lock itself, or the program around it, is wrong.`,
      );
    }
    return runs.map((run) => {
      // A failure without a fault must fail the update, even in a scenario that is newer than the
      // file.
      if (failingWithoutFault.includes(run))
        return ageOf(run) === 'newer' ? EXIT.violated : run.exitCode;
      return isAcceptedByUpdate(run) ? EXIT.asExpected : run.exitCode;
    });
  };

  return {
    applyTo: (cells) => cells.map((cell) => withExpectation(cell, expectationOf(cell.plan))),
    exitCodes({ runs, skipped, shard }, say) {
      // With `--shard`, `shard.runs` also lists the runs that other machines make.
      const requestedScenarios = [...runs, ...skipped, ...(shard?.runs ?? [])].map(
        ({ scenario }) => scenario,
      );
      const unmatched = entriesWithUnknownNames(entries, runs, { ...builtIns, requestedScenarios });
      if (unmatched.length > 0) {
        say(
          `${file}: no run is about ${titlesOf(unmatched)}. If it was renamed, change the name in the file. Otherwise remove the entry.`,
        );
      }
      return updateBaseline ? update(runs, say) : compare(runs, say);
    },
    closingLines({ runs, isRepeat }, exitCode) {
      const accepted = updateBaseline
        ? runs.filter((run) => !run.asExpected && isAcceptedByUpdate(run))
        : [];
      if (accepted.length === 0) return [];
      return [
        `Accepted now, in ${file}: the failures of ${scenariosOf(accepted)}.`,
        exitCode === EXIT.asExpected
          ? `Accepted failures do not fail the command, so the exit code is 0. From now on, pass only --baseline ${file}.`
          : `Accepted failures do not fail the command. The exit code is ${exitCode} for another reason: see above.`,
        ...(isRepeat
          ? [
              `Only earlier failures were repeated, so ${file} may lack others. Run all scenarios next.`,
            ]
          : []),
      ];
    },
  };
};

const scenariosOf = (runs: readonly RunResult[]): string =>
  list([...new Set(runs.map(({ scenario }) => scenario))]);

export const changesInWords = (
  file: string,
  changes: readonly BaselineChange<{ readonly reason: string }>[],
): string => {
  const added = changes.filter(({ before }) => !before).length;
  const removed = changes.filter(({ after }) => !after).length;
  const unexplained = changes.filter(({ after }) => after?.reason === '').length;
  const parts = [
    `${added} new`,
    `${removed} not needed any more`,
    `${changes.length - added - removed} kept`,
  ];
  const nextStep =
    added > 0 ? ' Commit the file, and leave out --update-baseline from now on.' : '';
  return `${file}: ${parts.join(', ')}.${nextStep}${unexplained > 0 ? ` ${plural(unexplained, 'entry has', 'entries have')} no reason yet: write one.` : ''}`;
};
