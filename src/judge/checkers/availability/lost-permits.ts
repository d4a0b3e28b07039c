/**
 * Finds a semaphore that has lost permits for good, such as the permit of a killed holder. At the
 * end of a run, the test waits for the semaphore to fill. If it keeps refusing contenders although
 * fewer holders are inside than it has permits, some permits are lost.
 */
import type { RunState } from '../../../history/run-state.ts';
import { plural, span } from '../../../model/phrases.ts';
import { BACKOFF } from '../../../model/tolerances.ts';
import type { StallFinding } from '../hold-findings.ts';
import type { BlockingKeys } from './blocking-keys.ts';
import { polledRefusalsIn } from './polled-refusals.ts';

const refusalsIn = (run: RunState) =>
  run.subject.isSelfDriven
    ? polledRefusalsIn(run).sort((one, other) => one.line - other.line)
    : run.grants.acquires.flatMap(({ outcome: { type, key, at }, line }) =>
        type === 'fail' ? { key, at, line } : [],
      );

/**
 * Undefined if no permit was lost, or if the run does not prove it. Without a proof, the wait that
 * could not fill the semaphore makes the run inconclusive.
 */
export const lostPermitsIn = (
  run: RunState,
  blockingKeys: BlockingKeys,
): StallFinding | undefined => {
  const { contract, controlLines, faults, holds } = run;
  const { permits } = contract;
  // The last step of the run has injected no fault, and has given up its wait.
  const milestones = controlLines.of('milestone');
  const start = milestones.findLast(({ what }) => what === 'triggered');
  if (!permits || !start || faults.of(start.step)) return undefined;
  const end = milestones.find(
    ({ what, step, line }) => what === 'missed' && step === start.step && line > start.line,
  );
  if (!end) return undefined;
  const mostInside = holds.all
    .filter(({ enterLine }) => enterLine > start.line && enterLine < end.line)
    .reduce((most, { key, enterLine }) => Math.max(most, holds.between(key, enterLine).length), 0);
  const refusal = refusalsIn(run).findLast(
    ({ key, line }) => line < end.line && holds.between(key, line).length < permits,
  );
  if (!refusal || mostInside >= permits) return undefined;
  // A dead holder's permit is rightly taken until its lease ends, so the refusals must go on beyond
  // that.
  const blockedUntil = Math.max(
    ...blockingKeys.times.flatMap(({ from, to }) => (from < end.at ? to : [])),
    blockingKeys.endAfter(faults.lastChangeBefore(end.at)),
  );
  // A waiter may sleep for `BACKOFF` between two attempts, so the refusals must go on for at least
  // that long.
  if (refusal.at - Math.max(start.at, blockedUntil) < BACKOFF) return undefined;
  const lost = plural(permits - mostInside, 'permit', 'permits');
  return {
    check: 'liveness',
    text: `${refusal.key} is short of ${lost}: for ${span(start.at, end.at)} it let at most ${mostInside} of ${permits} holders in, and refused the others.`,
    key: refusal.key,
    contenders: [],
    from: start.at,
    to: end.at,
    lines: [start.line, refusal.line, end.line],
    counts: true,
    lasts: true,
  };
};
