/**
 * Explains why a scheduler stopped after its server had lost its data. Many schedulers store their
 * schedule on the server once, when an instance starts. After a restart without persistence, the
 * instances are healthy, but nothing is due any more.
 *
 * The roll call (run/conductor/roll-call.ts) tells this from an instance that hangs. It kills all
 * instances but an idle one, the survivor, and later starts a fresh one. If the schedule was lost,
 * the survivor then works again. Like a job that a restart has lost, that is reported as a limit,
 * and fails no run.
 */

import { dataLossIn } from '../../../history/jobs.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { span } from '../../../model/phrases.ts';
import type { Finding } from '../../../model/verdict.ts';

export const lostSchedule = (run: RunState): Finding | undefined => {
  const { holds, rollCall } = run;
  const loss = dataLossIn(holds.all.at(-1)?.enterAt ?? 0, NEVER, run);
  const othersKilled = rollCall.step('alone');
  const freshStarted = rollCall.step('fresh');
  const isScheduler = holds.periods !== undefined;
  if (!isScheduler || !loss || !othersKilled || !freshStarted) return undefined;

  const survivorWork = rollCall.work.find(({ instance }) =>
    othersKilled.instances.includes(instance),
  );
  // The survivor must have worked only after the fresh instance was started, and without having
  // been killed itself.
  if (
    !survivorWork ||
    survivorWork.line < freshStarted.line ||
    rollCall.killedIdle.has(survivorWork.instance)
  ) {
    return undefined;
  }
  // A fresh instance also restores what the survivor should have restored by itself, such as a
  // script. In that case the survivor's queries got errors, and the stall remains a failure.
  const hadErrors = rollCall.traffic
    .sentBy(survivorWork.instance, othersKilled.at, freshStarted.at)
    .some(({ reply }) => reply?.error && !reply.refused);
  if (hadErrors) return undefined;
  return {
    check: 'liveness',
    text: `After the fault "${loss.words}", no job ran for ${span(loss.healedAt, survivorWork.at)}. ${survivorWork.instance} worked again only when another instance had been started, so the server had lost something that an instance stores at its start, such as the schedule. Store the schedule again after each reconnect, or let the server keep its data on disk.`,
    contenders: [survivorWork.instance],
    from: loss.healedAt,
    to: survivorWork.at,
    lines: [loss.injectLine, freshStarted.line, survivorWork.line],
    counts: false,
    why: 'the servers have lost their data',
    caveat: 'limit',
    harm: 'blocked',
  };
};
