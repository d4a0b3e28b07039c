/**
 * The engine behind `testLock`. It does what the command `test` does, or `run` if the caller has
 * named scenarios. Instead of printing a report, it returns the runs and the message with which the
 * user's test should fail.
 */

import { EXIT, InfrastructureError, ProgramError, UsageError } from '../../model/errors.ts';
import { bugNamed } from '../../model/options/run-options.ts';
import { dataServerIn } from '../../model/options/server-options.ts';
import type { Scenario } from '../../model/scenario.ts';
import { type Answer, answerOf, needsAction } from '../../report/answer/answer.ts';
import { narrativeOf, titleOf } from '../../report/outcome/run-in-words.ts';
import type { CommandRuns } from '../../report/report.ts';
import { renderConclusion, renderWholeProblem } from '../../report/terminal/conclusion.ts';
import { errorOfRun } from '../../run/conductor/outcome.ts';
import { commandMask } from '../../testbed/privacy/command-mask.ts';
import type { LockTestAnswer, LockTestOrder } from '../api/lock-test.ts';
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
    const ignore = (flags.ignore ?? []).map(bugNamed);
    await testAll({ ...flags, ignore }, scenarios, command, {
      ...quietOptions,
      commandLine: { flags: given, command },
    });
  } else {
    await runAll(flags, scenarios, command, quietOptions);
  }
  return testAnswerOf(report);
};

const TERMINAL = { width: 100, color: false, unicode: true };

/** Another test of the same suite may renumber the problems, so the message has their details. */
const messageOf = ({ results, problems }: Answer): string => {
  const grave = problems.filter(needsAction);
  const runs = [...new Set(grave.flatMap((problem) => problem.runs))];
  if (!results.test) {
    const accounts = runs.map((run) =>
      [titleOf(run), ...narrativeOf(run, process.cwd())].join('\n'),
    );
    return [...grave.map(({ title }) => `${title}.`), ...accounts].join('\n\n');
  }
  const details = grave.map((problem) => renderWholeProblem(problem, TERMINAL));
  return [renderConclusion(results, {}, TERMINAL), ...details].join('');
};

/**
 * @throws UsageError for a named scenario that does not fit the lock, unless the lock failed in
 *   another one. InfrastructureError if a run broke down.
 */
const testAnswerOf = (results: CommandRuns): LockTestAnswer => {
  const { runs, skipped, test, failure } = results;
  const answer = answerOf(results);
  const { exitCode } = answer;
  const message = messageOf(answer);
  if (exitCode === EXIT.violated || exitCode === EXIT.unavailable) {
    return { runs, failure: { kind: 'lock failed', message } };
  }
  const [unfit] = skipped;
  if (unfit && !test) throw new UsageError(`${unfit.scenario}: ${unfit.reason}`);
  if (exitCode === EXIT.asExpected) return { runs };
  if (exitCode === EXIT.inconclusive) return { runs, failure: { kind: 'proved nothing', message } };
  const brokenRun = !test && runs.find((run) => run.failure !== undefined);
  if (brokenRun) throw errorOfRun(brokenRun);
  throw new (exitCode === EXIT.usage ? ProgramError : InfrastructureError)(failure ?? message);
};
