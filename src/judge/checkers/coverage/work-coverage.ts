/**
 * Decides whether a run has really tested the lock of self-driven programs.
 *
 * Without recorded attempts, contention between the instances has to be inferred:
 * - An instance took a key right after another had left it, so it had been waiting.
 * - An instance's query for a held key was recorded.
 * - An instance took a new job from a queue. A queue prefers released jobs to new ones, so it would
 *   have taken another instance's job if that had been free.
 */

import type { RunState } from '../../../history/run-state.ts';
import { grouped } from '../../../model/grouped.ts';
import { list } from '../../../model/phrases.ts';
import { hasCountingOverlap } from '../hold-findings.ts';
import { unusedContractIn } from './contention.ts';
import { type CoverageGap, type CoverageRule, faultCoverageOf } from './coverage-rule.ts';
import { faultOnWork } from './fault-on-work.ts';
import { beganBeside, instanceOf, newJobsIn, promptHandoversIn } from './handovers.ts';
import { whyLateGrantIsUntested } from './late-grants.ts';
import { isAnsweredBy, keyFiguresOf, rivalQueriesIn } from './service-keys.ts';
import { unmetLossesOfWork } from './unmet-losses.ts';

const LOSSES_SHOWN = 3;

const uncontendedInWords = ({ holds, begin, subject }: RunState): string => {
  const [shared] = [...grouped(holds.all, ({ key }) => key)]
    .map(([key, own]) => ({ key, count: own.length, instances: new Set(own.map(instanceOf)) }))
    .toSorted((one, other) => other.instances.size - one.instances.size);
  if (shared && shared.instances.size > 1) {
    return `${shared.key} was done ${shared.count} times, by ${list([...shared.instances].toSorted())} in turn. No instance was waiting for a key while another had it, so nothing was tested. If it is to be done once in each period, give that period, such as --once-per 2s.`;
  }
  const byInstance = [...grouped(holds.all, instanceOf).values()];
  const keys = [...new Set(holds.all.map(({ key }) => key))];
  const hasKeyPerInstance =
    keys.length === byInstance.length && byInstance.every((own) => own.length > 1);
  if (
    subject.witness &&
    hasKeyPerInstance &&
    keys.length > 1 &&
    keys.length <= begin.contenders.length
  ) {
    return `Each instance took a key of its own, again and again: ${list(keys)}. If they got the same request, that is probably a bug: the key must not depend on the process.`;
  }
  return subject.choosesKeys
    ? 'No two instances ever wanted the same key, so nothing was tested. Let them work on fewer keys.'
    : 'Only one instance was at work at a time, and no two had the same lock, so nothing was tested.';
};

export const workCoverage: CoverageRule = (run, before) => {
  const { witness, choosesKeys } = run.subject;
  const rivalQueries = rivalQueriesIn(run);
  const faults = faultCoverageOf(run, 'somebody at work', (fault) =>
    faultOnWork(fault, rivalQueries, run, before),
  );
  const finished = run.holds.all.filter(({ end }) => end === 'exit');
  const askedFor = [...rivalQueries].flatMap(([hold, queries]) =>
    queries.some((query) => isAnsweredBy(query, hold.insideUntil.at)) ? hold : [],
  );
  // A lower bound for the number of holds that another instance wanted. Each source sees only some
  // of them: a queue shows no rival's query, and an instance that polls shows no prompt handover.
  // One hold may be seen by several, so they are not added up.
  const contended = Math.max(
    promptHandoversIn(run),
    askedFor.length,
    finished.filter(beganBeside(newJobsIn(run))).length,
  );
  const gapsOf = (): CoverageGap[] => {
    if (finished.length === 0) return ['Nobody finished any work, so nothing was tested.'];
    if (contended === 0) return [uncontendedInWords(run)];
    const lateGrantGap = witness && !hasCountingOverlap(before) && whyLateGrantIsUntested(run);
    return [
      ...unusedContractIn(run),
      ...faults.gaps,
      ...(lateGrantGap ? [lateGrantGap] : []),
      ...faults.neverInjected,
    ];
  };
  const losses = unmetLossesOfWork(run, before);
  return {
    faults,
    measured: {
      what: choosesKeys
        ? 'holds that another instance waited for'
        : 'holds while another instance took new work',
      value: `${Math.min(contended, finished.length)} of ${finished.length}`,
    },
    values: {
      grants: finished.length,
      attempts: null,
      contended,
      injected: faults.required,
      lostUnmet: losses.length,
      ...(witness && keyFiguresOf(askedFor, run)),
    },
    gaps: [...losses.slice(0, LOSSES_SHOWN), ...gapsOf()],
  };
};
