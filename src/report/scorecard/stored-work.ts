/** Adds what a failover has done to the stored work to the rows of the situation `recovery`. */

import { type FailoverName, failoverNameOf, isInterruption } from '../../model/failovers.ts';
import type { RecoveryFacts, RecoveryResult } from '../../model/recovery.ts';
import { arrangementOf, PRODUCT_NAMES } from '../../model/topology.ts';
import { type Miscount, miscountOf } from '../../model/work-count.ts';
import type { Answer } from './answer.ts';
import { saying } from './answer-parts.ts';
import { CLASS_LABELS, type ScoredRun } from './scored-run.ts';

const WARNINGS: Record<Miscount, string> = {
  lost: 'work is lost',
  'not-done': 'work is not done',
  repeated: 'work is repeated',
  'sum-differs': 'a sum differs',
};
export const UNCONFIRMED = 'seen once';

const whyUnconfirmed = (name: FailoverName, { unconfirmed = [] }: RecoveryFacts): string =>
  unconfirmed.find(({ failover }) => failover === name)?.why ?? 'that is not confirmed';

/**
 * A wrong count is only a warning, and meets `--require recovery`. Whether a client repeats a write
 * in such a run is a matter of timing, which must not make a CI job flaky.
 */
export const withStoredWork = (
  row: Answer,
  run: ScoredRun,
  recovery: RecoveryResult,
  facts: RecoveryFacts,
): Answer => {
  const { falseInvariant, work } = recovery;
  if (falseInvariant && !falseInvariant.isUnconfirmed) {
    const bug = run.isIgnored
      ? ({ colour: 'yellow', label: `${CLASS_LABELS.bug}, ignored` } as const)
      : ({ colour: 'red', label: CLASS_LABELS.bug, bugRuns: [run] } as const);
    return { ...row, ...bug };
  }
  if (row.outcome !== 'survives') return row;
  if (falseInvariant) {
    const text = `${row.effect}, but ${whyUnconfirmed(failoverNameOf(recovery), facts)}`;
    return { ...row, colour: 'yellow', label: UNCONFIRMED, ...saying(text) };
  }
  const miscount = miscountOf(work);
  return miscount ? { ...row, colour: 'yellow', label: WARNINGS[miscount] } : row;
};

/** The tables for the option `count`. Empty if the user has given it. */
export const countedTablesOf = (runs: readonly ScoredRun[]): string[] => {
  const tables = runs.flatMap(({ result }) => {
    const work = result.recovery?.work;
    return (work?.kind === 'counted' && !work.isNamed && work.tables) || [];
  });
  return [...new Set(tables)];
};

/** Offers the line that turns the count into a check. */
export const countOfferOf = (runs: readonly ScoredRun[]): string[] => {
  const tables = countedTablesOf(runs);
  if (tables.length === 0) return [];
  return [
    `To fail the test if work is lost, repeated or late, name its tables in your configuration: \`count: ${tables.join(', ')}\`.`,
  ];
};

const replicaOf = (topology: string, failovers: string): string[] => {
  if (arrangementOf(topology)?.failover?.loses === 'nothing') return [];
  if (arrangementOf(topology)?.failover?.keepsWritesWith === 'synchronous')
    return [`In ${failovers}, the standby was synchronous.`];
  return [
    `In ${failovers}, the replica did not lag. The test tries that only in "the servers fail over".`,
  ];
};

/** Says which replica the counted failovers had. Empty if none was counted, or none can lag. */
export const replicaInWords = (rows: readonly Answer[]): string[] => {
  const sentences = rows.flatMap(({ runs: [run] }) => {
    if (!run?.result.recovery?.work) return [];
    const { failover, failingTopology, product } = run.result.recovery;
    if (isInterruption(failover)) return [];
    const failovers =
      failingTopology && product ? `the failovers of ${PRODUCT_NAMES[product]}` : 'these failovers';
    return replicaOf(failingTopology ?? run.result.topology, failovers);
  });
  return [...new Set(sentences)];
};
