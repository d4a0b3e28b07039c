/**
 * Handles an application that stops working during its preflight, although no fault was injected.
 * That may be a real bug, such as a lock that is never released after a rare race, and a second try
 * would miss it. So the preflight's own events are stored as a run of the scenario `baseline`, and
 * judged like any other run.
 */

import { checkHistory } from '../../../judge/check-history.ts';
import { applicationOf, type CustomLock } from '../../../model/custom-lock.ts';
import { RedlockChaosError } from '../../../model/errors.ts';
import type { Body, HistoryEvent } from '../../../model/event.ts';
import { incarnationOf } from '../../../model/incarnation.ts';
import type { Scenario } from '../../../model/scenario.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import { isoDate, type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { RunResult } from '../../../model/verdict.ts';
import { beginLineOf } from '../../../run/conductor/begin-line.ts';
import { writeResult } from '../../../run/conductor/execute.ts';
import { createRunFolder } from '../../../run/conductor/folder.ts';
import { judgedOutcome } from '../../../run/conductor/outcome.ts';
import { writeRecipe } from '../../../run/conductor/recipe.ts';
import { planRun } from '../../../run/planning/plan-run.ts';
import { packageVersion } from '../../../servers/runtime/package-root.ts';
import { infraOf } from '../../../testbed/deployment.ts';
import { customLockDefinition } from '../../lock/planning/custom-lock-definition.ts';
import {
  FIRST_INSTANCE,
  type PreflightBed,
  type PreflightOptions,
  SECOND_INSTANCE,
} from '../../lock/preflight/preflight-bed.ts';
import { applicationWorkload } from '../application-workload.ts';
import { commonestLine, linesPrintedBy } from '../stage/commonest-line.ts';
import { WorkProgress } from '../stage/work-progress.ts';

const SEED = 'preflight';
const INSTANCES = [FIRST_INSTANCE, SECOND_INSTANCE];

/**
 * The preflight has ended with a finding, so no run can follow. A command that has reports puts
 * `result` into them.
 */
export class StoppedWorkError extends RedlockChaosError {
  readonly exitCode: number;
  readonly result: RunResult;

  constructor(result: RunResult) {
    super(result.outcome.join(' '), { hint: `Its history is in ${result.folder}.` });
    this.exitCode = result.exitCode;
    this.result = result;
  }
}

/**
 * The scenario that the stored run claims to be. `stories`, which would have its steps, can stay
 * empty: the plan for an application looks the steps up by the scenario's name.
 */
const BASELINE: Scenario = {
  name: 'baseline',
  sentence: 'Two instances work without a fault.',
  story: 'The preflight starts two instances, and waits for their work.',
  sources: [],
  locks: [],
  stories: {},
};

/** An event that the test itself writes. Its `seq` is set when the history is numbered. */
const eventOfTest = (body: Body, at: Nanos): HistoryEvent => ({
  writer: 'conductor',
  incarnation: 1,
  seq: 0,
  at,
  ...body,
});

/**
 * Turns the preflight's events into the text of a history file that ends with `standstill`.
 *
 * A preflight records the changes of every key, and no values. The judge could take other data for
 * the lock, so those events (`watch` and `change`) are left out. So are the two fields of the first
 * line that say whether the lock was found among them.
 */
const historyOf = (
  { foundLock: _, notFound: __, ...begin }: Begin,
  events: readonly HistoryEvent[],
  standstill: Body,
  now: Nanos,
): string => {
  // Each process numbers its lines from 1, and the `end` line states how many each has written. The
  // loop below fills this object, and so completes it just before it writes the `end` line.
  const linesByWriter: Record<string, number> = {};
  const withoutKeyChanges = events.filter(({ type }) => type !== 'watch' && type !== 'change');
  const history = [
    eventOfTest(begin, 0),
    ...withoutKeyChanges,
    eventOfTest(standstill, now),
    eventOfTest({ type: 'end', counts: linesByWriter }, now),
  ];
  let text = '';
  for (const event of history) {
    const writer = incarnationOf(event);
    const seq = (linesByWriter[writer] ?? 0) + 1;
    linesByWriter[writer] = seq;
    text += `${JSON.stringify({ ...event, seq })}\n`;
  }
  return text;
};

/**
 * Writes the run's folder, and judges it.
 * @returns undefined if nothing shows that work is left, so that the application may simply have
 *   finished
 */
export const judgeStoppedWork = async (
  bed: PreflightBed,
  customLock: CustomLock,
  { deployment, compose }: PreflightOptions,
): Promise<RunResult | undefined> => {
  const nodes = bed.servers.names;
  const { events, now, origin } = bed;
  const { clock, watch } = bed.history;
  const application = applicationOf(customLock.traits);
  const infra = infraOf(deployment);
  const { foundLock } = customLock.traits;
  const progress = new WorkProgress(watch.run, {
    instances: INSTANCES,
    worksOnce: application?.worksOnce === true,
    // `external` servers are the user's own, and may remember work from before the test.
    hasNewServers: infra !== 'external',
    foundLock,
  });
  for (const event of events) progress.see(event);
  const standstill = progress.standstillAt(now);
  if (!standstill) return undefined;

  // A stored run needs a plan, so this makes the one that `baseline` would have had.
  const lock = { ...customLockDefinition(customLock), topologies: [customLock.on] };
  const plan = planRun(
    BASELINE,
    applicationWorkload(lock, customLock),
    { chosen: 'by-name', lockOptions: {} },
    SEED,
  );
  const folder = createRunFolder(process.cwd(), clock, [BASELINE.name, SEED]);
  bed.copyLogsTo(folder);
  // The line that the instances printed most often is usually the error that stops them.
  const printed = commonestLine(linesPrintedBy(INSTANCES, folder.logs));
  const startedAt = isoDate(clock.wall() - nanosToMillis(now));
  const begin = {
    ...beginLineOf({ plan, deployment, seed: SEED, origin, clock }, { keys: [], nodes }),
    startedAt,
  };
  folder.writeHistory(
    historyOf(begin, events, { ...standstill, ...(printed && { printed }) }, now),
  );
  writeRecipe(folder, plan, {
    seed: SEED,
    infra,
    version: packageVersion(),
    compose,
    options: deployment.storedOptions,
  });
  await folder.store();
  const judged = await checkHistory(folder.history);
  const result: RunResult = {
    scenario: BASELINE.name,
    lock: plan.workload.name,
    topology: plan.topology,
    infra,
    seed: SEED,
    ...judgedOutcome(judged),
    phases: [{ name: 'workload', ok: true, summary: 'the preflight', took: nanosToMillis(now) }],
    versions: { 'redlock-chaos': packageVersion(), node: process.version },
    images: {},
    events: judged.events,
    folder: folder.path,
  };
  writeResult(result);
  return result;
};
