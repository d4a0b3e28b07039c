/**
 * The engine behind `testLock`. It does what the command `test` does, or `run` if the caller has
 * named scenarios. Instead of printing a report, it returns the runs and the message with which the
 * user's test should fail.
 */

import { EXIT, InfrastructureError, ProgramError, UsageError } from '../../model/errors.ts';
import { bugNamed } from '../../model/options/run-options.ts';
import { dataServerIn } from '../../model/options/server-options.ts';
import type { Scenario } from '../../model/scenario.ts';
import { situationNamed } from '../../model/situation-names.ts';
import type { RunResult } from '../../model/verdict.ts';
import { openFindingOf } from '../../report/outcome/open-finding.ts';
import { narrativeOf, titleOf } from '../../report/outcome/run-in-words.ts';
import { testStatusOf } from '../../report/outcome/test-status.ts';
import { problemsOf } from '../../report/problems/problems.ts';
import { scorecardOf } from '../../report/scorecard/scorecard.ts';
import { renderConclusion } from '../../report/terminal/conclusion.ts';
import { renderWholeProblem } from '../../report/terminal/draw-problems.ts';
import { styleOf } from '../../report/text/style.ts';
import { errorOfRun } from '../../run/conductor/outcome.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import type { LockTestAnswer, LockTestOrder } from '../api/lock-test.ts';
import type { CommandRuns } from '../output/run-output.ts';
import { withSecretsKnown } from '../private-flags.ts';
import { runAll } from '../run/run-all.ts';
import { ALL, type RunFlags, withDefaults } from '../run-flags.ts';
import { withStoredOptions } from '../stored-runs/replay-options.ts';
import { testAll } from './test-all.ts';

/**
 * @throws UsageError for a scenario that does not fit the lock, InfrastructureError if a run broke
 *   down
 */
export const runForTest = async (
  order: LockTestOrder,
  scenarios: readonly Scenario[],
): Promise<LockTestAnswer> => {
  const { lock, scenarios: scenario = [ALL], accept = {}, ...options } = order;
  // A string is the path of a module, and a list is the command of a program.
  const module = typeof lock === 'string' ? [lock] : undefined;
  const command = typeof lock === 'string' ? [] : lock;
  // This output prints nothing. The command calls `finish` after its last run, which fills
  // `report`.
  let report: CommandRuns = { runs: [], skipped: [] };
  const output = {
    async ran() {},
    async finish(all: CommandRuns) {
      report = commandMask.data(all);
      return [];
    },
    async failed() {},
  };
  const reasons = Object.fromEntries(
    Object.entries(accept).flatMap(([name, reason]) =>
      reason === undefined ? [] : [[name, reason]],
    ),
  );
  // `withDefaults` may rewrite or remove `on` and `data`. They are left out of `rest`, so that a
  // removed option does not come back.
  const { on: _, data, ...rest } = options;
  const given = {
    ...(options as Partial<RunFlags>),
    ...(data !== undefined && { data: dataServerIn(data) }),
  };
  const orderedFlags = {
    ...rest,
    ...withStoredOptions(withDefaults(given)),
    scenario,
    accept: reasons,
    ...(module && { lock: module }),
  };
  const flags = withSecretsKnown(orderedFlags, command);
  const quietOptions = { outputOf: async () => output, isRemembered: false };
  if (!order.scenarios) {
    // Validates the names, as `--require` and `--ignore` do.
    const rules = {
      require: (flags.require ?? []).map(situationNamed('--require')),
      ...(flags.only && { only: flags.only.map(situationNamed('--only')) }),
      ignore: (flags.ignore ?? []).map(bugNamed),
    };
    const exitCode = await testAll({ ...flags, ...rules }, scenarios, command, {
      ...quietOptions,
      commandLine: { flags: given, command },
    });
    return answerOfTest(exitCode, report);
  }
  await runAll(flags, scenarios, command, quietOptions);
  return answerOfScenarios(report);
};

/**
 * The answer for the whole `test`, which follows from its exit code.
 * @throws InfrastructureError if a run broke down
 */
const answerOfTest = (exitCode: number, report: CommandRuns): LockTestAnswer => {
  const { runs } = report;
  const terminal = { width: 100, color: false, unicode: true };
  // Another test of the same suite may renumber the problems, so the message has their details.
  const details = (report.test ? problemsOf(scorecardOf(report), report.test) : [])
    .filter(({ level, failovers }) => level !== 'note' && failovers.length > 0)
    .map((problem) => renderWholeProblem(problem, styleOf(terminal)));
  const message = [renderConclusion(report, {}, terminal), ...details].join('');
  if (exitCode === EXIT.asExpected) return { runs };
  if (exitCode === EXIT.violated || exitCode === EXIT.unavailable) {
    return { runs, failure: { kind: 'lock failed', message } };
  }
  if (exitCode === EXIT.inconclusive) return { runs, failure: { kind: 'proved nothing', message } };
  throw new (exitCode === EXIT.usage ? ProgramError : InfrastructureError)(
    report.failure ?? message,
  );
};

/** Whether a run that did not pass speaks against the lock. */
const isFinding = (run: RunResult): boolean => {
  // A violation stands even if the run broke down later.
  if (run.verdict === 'violated') return true;
  const hasBrokenDown = run.failure !== undefined;
  if (hasBrokenDown) return false;
  // An inconclusive run may still have an open finding, such as a lost lock that no rival took.
  return run.verdict !== 'inconclusive' || openFindingOf(run) !== undefined;
};

const failureInWords = (run: RunResult): string => {
  const finding = run.verdict === 'inconclusive' ? openFindingOf(run) : undefined;
  return [
    titleOf(run),
    ...(finding === undefined ? [] : [finding]),
    ...narrativeOf(run, process.cwd()),
  ].join('\n');
};

/**
 * The answer for named scenarios.
 * @throws UsageError for a scenario that does not fit the lock, unless the lock failed in another
 *   one. InfrastructureError if a run broke down.
 */
const answerOfScenarios = ({ runs, skipped, failure }: CommandRuns): LockTestAnswer => {
  const failed = runs.filter((run) => testStatusOf(run) !== 'passed');
  const message = failed.map(failureInWords).join('\n\n');
  if (failed.some(isFinding)) return { runs, failure: { kind: 'lock failed', message } };
  const brokenRun = failed.find((run) => run.failure !== undefined);
  if (brokenRun) throw errorOfRun(brokenRun);
  const [unfit] = skipped;
  if (unfit) throw new UsageError(`${unfit.scenario}: ${unfit.reason}`);
  if (failure !== undefined) throw new InfrastructureError(failure);
  return { runs, ...(failed.length > 0 && { failure: { kind: 'proved nothing', message } }) };
};
