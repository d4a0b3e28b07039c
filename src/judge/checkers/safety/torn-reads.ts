/**
 * Finds readers of a read-write lock whose data changed while they held the lock, which means that
 * a writer got in. Each reader reads the ledger at the start and at the end of its hold, and the
 * two values must be equal.
 */
import type { RunState } from '../../../history/run-state.ts';
import { holderIncarnation, incarnationOf } from '../../../model/incarnation.ts';
import type { Finding } from '../../../model/verdict.ts';
import { MOST_FINDINGS } from '../checker.ts';

export const tornReadsIn = ({ grants, holds }: RunState): Finding[] => {
  const readsByHold = Map.groupBy(grants.reads, ({ outcome, line }) =>
    holds
      .between(outcome.key, line)
      .find((hold) => hold.shared && holderIncarnation(hold) === incarnationOf(outcome)),
  );
  const findings = [...readsByHold].flatMap(([hold, [first, last]]): Finding[] => {
    if (!hold || !first || !last || first.outcome.value === last.outcome.value) return [];
    const { key, contender, certainLine } = hold;
    const mayHaveLeftBeforeLastRead = certainLine < last.line;
    if (mayHaveLeftBeforeLastRead) return [];
    const text = `The data of ${key} changed while ${contender} was reading it.`;
    const lines = [first.line, last.line];
    return [
      { check: 'ledger', text, key, contenders: [contender], lines, counts: true, ofOverlap: true },
    ];
  });
  return findings.slice(0, MOST_FINDINGS);
};
