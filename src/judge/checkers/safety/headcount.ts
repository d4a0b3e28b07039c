/**
 * Checks the resource that a semaphore protects: it must never have more users than there are
 * permits. The resource is a set of names, to which each holder adds its own, and which it then
 * reads. A "crowd" is a read that shows too many current holders.
 *
 * For a semaphore, this takes the place and the name of the check `ledger`, which looks for lost
 * updates and so needs a single holder.
 */
import type { RunState } from '../../../history/run-state.ts';
import { holderIncarnation } from '../../../model/incarnation.ts';
import { list, plural } from '../../../model/phrases.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { MOST_FINDINGS } from '../checker.ts';
import { hasCountingOverlap } from '../hold-findings.ts';

/**
 * A user that died stays in the set, and may have died before its death was recorded. So a user
 * counts only if it was certainly inside for the whole read.
 */
const countsIn = ({ grants, holds }: RunState) =>
  grants.reads.map(({ invoked, outcome: { key, value = '' }, line }) => {
    const names = value.split(' ');
    const users = holds
      .between(key, line)
      .filter(
        ({ enterLine, certainLine }) => enterLine < (invoked?.line ?? line) && certainLine >= line,
      )
      .filter((hold) => names.includes(holderIncarnation(hold)));
    return { key, line, contenders: users.map(({ contender }) => contender) };
  });

export const headcountCheck = (run: RunState, permits: number): Checker => ({
  name: 'ledger',
  conclude(_, before) {
    const reads = run.grants.reads.length;
    // A crowd counts only if the check `mutual-exclusion` has proved an overlap.
    const mayHaveCrowds = hasCountingOverlap(before);
    const counts = countsIn(run).filter(
      ({ contenders }) => mayHaveCrowds || contenders.length <= permits,
    );
    const findings = counts
      .filter(({ contenders }) => contenders.length > permits)
      .slice(0, MOST_FINDINGS)
      .map(({ key, contenders, line }): Finding => {
        const text = `The resource had ${contenders.length} users at once (${list(contenders)}), and has room for ${permits}.`;
        return {
          check: 'ledger',
          text,
          key,
          contenders,
          lines: [line],
          counts: true,
          ofOverlap: true,
        };
      });
    const mostUsers = counts.reduce((most, { contenders }) => Math.max(most, contenders.length), 0);
    const unlessFailed = reads > 0 ? 'pass' : 'info';
    return {
      name: 'ledger',
      verdict: findings.length > 0 ? 'fail' : unlessFailed,
      measured: {
        what: `${plural(reads, 'count')} of users`,
        value: reads > 0 ? `at most ${mostUsers}, with room for ${permits}` : 'nothing to judge',
      },
      values: { counts: reads, mostUsers },
      findings,
    };
  },
});
