/**
 * Handles an application that stops working during its preflight, although no fault was injected.
 * That may be a real bug, such as a lock that is never released after a rare race, and a second try
 * would miss it. So the preflight's own events are stored as a run of the scenario `baseline`, and
 * judged like any other run.
 */

import { checkHistory } from '../../../judge/check-history.ts';
import { applicationOf, type CustomLock } from '../../../model/custom-lock.ts';
import { RedlockChaosError } from '../../../model/errors.ts';
import type { Begin, Body, HistoryEvent } from '../../../model/event.ts';
import { incarnationOf } from '../../../model/life.ts';
import type { Scenario } from '../../../model/scenario.ts';
import { isoDate, millis, type Nanos } from '../../../model/time.ts';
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
  FIRST_COPY,
  type PreflightBed,
  type PreflightOptions,
  SECOND_COPY,
} from '../../lock/preflight/preflight-bed.ts';
import { applicationWorkload } from '../application-workload.ts';
import { commonestLine, linesPrintedBy } from '../stage/commonest-line.ts';
import { WorkProgress } from '../stage/work-progress.ts';

const SEED = 'preflight';
const COPIES = [FIRST_COPY, SECOND_COPY];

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
 * It needs no stories (steps), since an application has its own story for a scenario of this name.
 */
const BASELINE: Scenario = {
  name: 'baseline',
  sentence: 'Two copies work without a fault.',
  story: 'The preflight starts two copies, and waits for their work.',
  sources: [],
  locks: [],
  stories: {},
};

/**
 * Turns the preflight's events into the text of a history file that ends with `last`.
 *
 * A preflight records the changes of every key, and no values. Those lines are left out, so that
 * the judge does not take other data for the lock.
 */
const historyOf = (
  { foundLock: _, notFound: __, ...begin }: Begin,
  events: readonly HistoryEvent[],
  last: Body,
  now: Nanos,
): string => {
  const counts: Record<string, number> = {};
  const ofConductor = (body: Body, at: Nanos): HistoryEvent => ({
    writer: 'conductor',
    incarnation: 1,
    seq: 0,
    at,
    ...body,
  });
  const unwatched = events.filter(({ type }) => type !== 'watch' && type !== 'change');
  const lines = [
    ofConductor(begin, 0),
    ...unwatched,
    ofConductor(last, now),
    ofConductor({ type: 'end', counts }, now),
  ].map((event) => {
    const seq = (counts[incarnationOf(event)] ?? 0) + 1;
    counts[incarnationOf(event)] = seq;
    return `${JSON.stringify({ ...event, seq })}\n`;
  });
  return lines.join('');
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
  const { all: nodes } = await bed.servers.serversInUse(undefined);
  const { events, now, origin } = bed;
  const { clock, watch } = bed.history;
  const application = applicationOf(customLock.traits);
  const infra = infraOf(deployment);
  const { foundLock } = customLock.traits;
  const progress = new WorkProgress(watch.run, {
    copies: COPIES,
    worksOnce: application?.worksOnce === true,
    hasNewServers: infra !== 'external',
    foundLock,
  });
  for (const event of events) progress.see(event);
  const standstill = progress.standstillAt(now);
  if (!standstill) return undefined;

  const lock = { ...customLockDefinition(customLock), topologies: [customLock.on] };
  const plan = planRun(
    BASELINE,
    applicationWorkload(lock, customLock),
    { chosen: 'by-name', lockOptions: {} },
    SEED,
  );
  const folder = createRunFolder(process.cwd(), clock, [BASELINE.name, SEED]);
  const printed = commonestLine(linesPrintedBy(COPIES, bed.keepLogs(folder.logs)));
  const startedAt = isoDate(clock.wall() - millis(now));
  const begin = {
    ...beginLineOf({ plan, deployment, seed: SEED, origin, clock }, { keys: [], nodes }),
    startedAt,
  };
  folder.write(
    'history.jsonl',
    historyOf(begin, events, { ...standstill, ...(printed && { printed }) }, now),
  );
  writeRecipe(folder, plan, { seed: SEED, infra, version: packageVersion(), compose });
  const judged = await checkHistory(folder.history);
  const result: RunResult = {
    scenario: BASELINE.name,
    lock: plan.workload.name,
    topology: plan.topology,
    infra,
    seed: SEED,
    ...judgedOutcome(judged),
    phases: [{ name: 'workload', ok: true, summary: 'the preflight', took: millis(now) }],
    versions: { 'redlock-chaos': packageVersion(), node: process.version },
    images: {},
    events: judged.events,
    folder: folder.path,
  };
  writeResult(result);
  return result;
};
