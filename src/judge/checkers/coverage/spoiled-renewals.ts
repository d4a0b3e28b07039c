/**
 * Finds holds in which a slow machine has spoiled the test of a cut-off holder. A scenario cuts a
 * holder off from some of its servers, to see what its lock does about that. If the holder leaves
 * because its renewal also timed out on healthy servers, the run does not answer that question.
 */
import { ownersOfLinks } from '../../../history/fault-spans.ts';
import type { Hold } from '../../../history/hold.ts';
import type { RunState } from '../../../history/run-state.ts';
import { effectsOf } from '../../../model/fault-kinds.ts';
import { list } from '../../../model/phrases.ts';
import { type CoverageGap, gapAt, requiredFaultsOf } from './coverage-rule.ts';

const spoiledRenewalOf = (hold: Hold, run: RunState): CoverageGap[] => {
  const { faults, servers } = run;
  const { contender, grant, enterAt, endAt, enterLine, endLine } = hold;
  const failure = grant?.failedExtensions.findLast(({ line }) => hold.isOpenAt(line));
  // A holder that stayed until the end of its lease did not leave because of the timeout.
  if (!grant || !failure || hold.end === 'open' || endAt >= grant.leaseEnd) return [];
  if (grant.confirmations.some(({ line }) => line > failure.line && line < endLine)) return [];
  const wasCutOff = faults
    .disturbing(contender, 'links', enterAt, endAt)
    .some(
      (fault) =>
        requiredFaultsOf(run).includes(fault) &&
        ownersOfLinks(fault).length > 0 &&
        !effectsOf(fault.kind).delaysLinks,
    );
  const faultyNodes = faults.between(0, failure.line).flatMap((fault) => servers.hitBy(fault));
  const silent = (failure.answers ?? []).flatMap(({ node, said }) =>
    said === 'timeout' && !faultyNodes.includes(node) ? [node] : [],
  );
  if (!wasCutOff || silent.length === 0) return [];
  const text = `${contender} left after its renewal had timed out on ${list(silent)}, which had no fault. So the cut tested nothing. Raise the lock's timeout.`;
  return [gapAt([enterLine, endLine], text)];
};

/** In a cluster, a healthy server may be silent because of the others' fault. */
export const spoiledRenewalsIn = (run: RunState): CoverageGap[] =>
  run.servers.areIndependent ? run.holds.all.flatMap((hold) => spoiledRenewalOf(hold, run)) : [];
