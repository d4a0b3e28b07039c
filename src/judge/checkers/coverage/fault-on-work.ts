/**
 * Decides whether one injected fault has tested the lock of programs that report only their work,
 * and not their attempts at the lock.
 *
 * The fault has met the lock if it came while an instance was at work in a hold. It has tested the
 * lock if another instance could then have taken over that work. The evidence is that another
 * instance took new work meanwhile, waited for the same key, or asked a server for it.
 */

import { type FaultSpan, ownersOfLinks } from '../../../history/fault-spans.ts';
import { leaseOf } from '../../../history/held-key.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { blockersOf } from '../../../model/contract.ts';
import { canEndLeases, effectsOf } from '../../../model/fault-kinds.ts';
import { list } from '../../../model/phrases.ts';
import { isContenderName } from '../../../model/scenario.ts';
import type { CheckResult } from '../../../model/verdict.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import { type FaultOutcome, remedyForIdleFault } from './coverage-rule.ts';
import { beganBeside, instanceOf, isFollowedPromptly, newJobsIn } from './handovers.ts';
import { isAnsweredBy, type RivalQueries, takenAt } from './service-keys.ts';

const NAMES_SHOWN = 3;

const someOf = (names: readonly string[]): string =>
  list([...new Set(names)].slice(0, NAMES_SHOWN));

/**
 * The contenders whose own links the fault hit, if none of their programs ran while it acted. A
 * program is started when the test lets its contender pass the gate.
 */
const unstartedTargetsOf = (fault: FaultSpan, { controlLines }: RunState): readonly string[] => {
  const owners = ownersOfLinks(fault);
  const isUnstarted = (owner: string): boolean => {
    const last = controlLines
      .of('gate')
      .findLast(({ writer, at }) => writer === owner && at < fault.healAt);
    return last?.state === 'waiting' && last.line < fault.injectLine;
  };
  return owners.every(isUnstarted) ? owners : [];
};

/**
 * Whether the fault can harm only the locks that existed at its start. Later leases count by the
 * stepped clock, or come from servers that it did not hit.
 */
const harmsOnlyExistingLocks = ({ kind, injectAt }: FaultSpan, { servers }: RunState): boolean => {
  const { movesNodeClock, evictsKeys, silencesNode } = effectsOf(kind);
  return (
    Boolean(movesNodeClock ?? evictsKeys) || (!!silencesNode && !servers.hadEnoughAt(injectAt))
  );
};

/**
 * The holds which show that the servers were granting locks under the fault: a new job, the
 * takeover of a job that another instance is still doing, or any where instances choose their keys.
 */
const grantsUnder = ({ kind, provedAt, healAt }: FaultSpan, run: RunState): Hold[] => {
  const { holds, subject, contract } = run;
  const newJobs = new Set(newJobsIn(run));
  const isTakeover = (hold: Hold): boolean =>
    blockersOf(contract, hold, holds.between(hold.key, hold.enterLine)).length > 0;
  // A clock that is set right again revives the expired keys that nobody has read.
  const until = effectsOf(kind).movesNodeClock ? healAt : NEVER;
  return holds.all
    .filter(({ enterAt }) => enterAt > provedAt && enterAt < until)
    .filter((hold) => subject.choosesKeys || newJobs.has(hold) || isTakeover(hold));
};

/** Whether a waiter took the key after this holder had left it to servers that were able to grant. */
const wasHandedOverUnder = ({ kind, provedAt }: FaultSpan, hold: Hold, run: RunState): boolean =>
  hold.endAt > provedAt &&
  (!effectsOf(kind).silencesNode || run.servers.hadEnoughAt(hold.endAt)) &&
  isFollowedPromptly(hold);

/** An outage tests the instances that ask during it, whether or not one was at work. */
const isOutage = ({ begin }: RunState): boolean => begin.expectation.kind === 'unavailable';

const holdsHitBy = (fault: FaultSpan, run: RunState) => {
  const { kind, targets, injectAt, provedAt, healedAt } = fault;
  const until = harmsOnlyExistingLocks(fault, run) ? Math.min(provedAt, healedAt) : healedAt;
  const exposed = run.holds.all.filter(({ enterAt }) => enterAt < until);
  const hit = exposed.filter(({ endAt }) => endAt > injectAt);
  const ofTargets = hit.filter((hold) => targets.includes(instanceOf(hold)));
  return {
    exposed,
    ofTargets,
    // Only an `exit` proves that a program had worked until then.
    finished: hit.filter(({ end }) => end === 'exit'),
    // If a holder died after its SIGTERM, the takeover of its key is the test.
    orphaned: ofTargets.filter(({ end }) => end === 'death' && effectsOf(kind).terminates),
  };
};

const whyUntested = (
  fault: FaultSpan,
  rivalQueries: RivalQueries,
  run: RunState,
  before: readonly CheckResult[],
): string | undefined => {
  const { words, kind, provedAt } = fault;
  const { exposed, finished, orphaned } = holdsHitBy(fault, run);
  // A queue may hand out a job that lost its lock only at its next check, so the loss of a key that
  // the history does not show can stay unnoticed.
  const mayLoseKeys = harmsOnlyExistingLocks(fault, run) && canEndLeases(kind);
  if (mayLoseKeys && run.lock.isUnwatched) {
    return `Nothing shows whether the jobs kept their locks through "${words}". Give \`key\` or \`who\` the name that stands in the lock's key on Redis, such as the job's id.`;
  }
  // A fault whose effect was never proved is reported elsewhere.
  if (isOutage(run) || provedAt === NEVER) return undefined;

  // If no queue hands out jobs, only a rival's query for a held key can show whether it was lost.
  const needsRival = mayLoseKeys && run.subject.witness !== undefined && run.subject.choosesKeys;
  const wasAskedFor = (hold: Hold): boolean => {
    const queries = rivalQueries.get(hold) ?? [];
    // A rival that got the key just as its holder left was not kept out, and has shown no overlap.
    const mustBeRefused = needsRival && !hasCountingOverlap(before);
    const until = Math.min(
      hold.insideUntil.at,
      mustBeRefused ? takenAt(hold, queries, run) : NEVER,
    );
    return queries.some((query) => query.at > provedAt && isAnsweredBy(query, until));
  };
  // If the servers showed the hold's lease, the queries of rivals for its key are known too.
  const needsOnlyHandover = (hold: Hold): boolean => !needsRival || !leaseOf(hold, run);
  const isTested =
    exposed.some(wasAskedFor) ||
    orphaned.some(({ next }) => next) ||
    finished.some((hold) => wasHandedOverUnder(fault, hold, run) && needsOnlyHandover(hold)) ||
    (!needsRival && finished.some(beganBeside(grantsUnder(fault, run))));
  if (isTested) return undefined;
  if (orphaned.length > 0) {
    return `After "${words}" no instance took over ${someOf(orphaned.map(({ key }) => key))} before the run ended. Add --delivery to wait for each job.`;
  }
  return needsRival
    ? `After "${words}" no other instance was refused a key that was held, so nothing shows whether its holder kept it. Add a --load that asks for the same key each time, or use a longer lease.`
    : `After "${words}" nobody else took new work before ${someOf(finished.map(({ contender }) => contender))} had left: is the work too short? Let a job last about 10 s.`;
};

export const faultOnWork = (
  fault: FaultSpan,
  rivalQueries: RivalQueries,
  run: RunState,
  before: readonly CheckResult[],
): FaultOutcome => {
  const { ofTargets, finished, orphaned } = holdsHitBy(fault, run);
  const unstarted = unstartedTargetsOf(fault, run);
  const wereTargetsIdle = fault.targets.some(isContenderName) && ofTargets.length === 0;
  const hasMetWork = isOutage(run) || finished.length + orphaned.length > 0;
  if (hasMetWork && !wereTargetsIdle && unstarted.length === 0) {
    return { met: true, gap: whyUntested(fault, rivalQueries, run, before) };
  }
  const who = unstarted.length > 0 ? `: ${list(unstarted)} had not been let in yet` : '';
  const gap = `"${fault.words}" came while no instance was working${who}. ${remedyForIdleFault(run)}`;
  return { met: false, gap };
};
