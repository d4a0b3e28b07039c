import { DATA_NODE } from '../../model/data.ts';
import type { FailoverCase } from '../../model/failovers.ts';
import { anyOf } from '../../model/phrases.ts';
import { isOnlyFailovers } from '../../model/question.ts';
import type { RecoveryResult } from '../../model/recovery.ts';
import type { TestFacts } from '../../model/test-facts.ts';
import { PRODUCT_NAMES, productOfOn } from '../../model/topology.ts';
import type { RunResult } from '../../model/verdict.ts';
import type { Answer } from './answer.ts';

export const MOST_NAMED = 3;

/** Whether the test asks about nothing but failovers. */
export const asksOnlyAboutFailovers = ({ only }: TestFacts): boolean => isOnlyFailovers(only);

/** Whether it also plays kinds of failover, so that its whole answer is the table of those. */
export const isFailoverTest = (facts: TestFacts): boolean =>
  asksOnlyAboutFailovers(facts) && Number(facts.recovery?.planned.length) > 0;

/** Names some rows of `recovery`, as in `if the primary freezes`, or `after 5 failovers`. */
export const whenInWords = (rows: readonly Answer[]): string =>
  rows.length > MOST_NAMED
    ? `after ${rows.length} failovers`
    : `if ${anyOf(rows.map(({ question }) => question))}`;

/** The result behind a row of `recovery`. */
export const recoveryOf = ({ runs: [run] }: Answer): RecoveryResult | undefined =>
  run?.result.recovery;

export const isBackAtWork = ({ instances }: RecoveryResult): boolean =>
  instances.every(({ afterMillis }) => afterMillis !== undefined);

/**
 * The heading of a failover's column, such as `Redis`, or the name of a service in a compose file.
 * @param results any runs of the test, which all know its servers
 */
export const serverNameOf = ({ server }: FailoverCase, results: readonly RunResult[]): string => {
  if (server !== undefined && server !== DATA_NODE) return server;
  const nameOf = (wanted: string | undefined): string | undefined => {
    const products = results.flatMap(({ recovery, topology, on }) => [
      recovery?.server === wanted ? recovery?.product : undefined,
      wanted === undefined ? productOfOn(on ?? topology) : undefined,
    ]);
    const product = products.find(Boolean);
    return product && PRODUCT_NAMES[product];
  };
  const first = nameOf(undefined) ?? 'the server';
  if (server === undefined) return first;
  const ofData = results.find(({ dataServer }) => dataServer)?.dataServer ?? nameOf(DATA_NODE);
  return ofData === first ? `${ofData} of --data` : (ofData ?? 'the database');
};

/** By its row and its column, as in `demoted on Redis`. */
export const cellNameOf = (failover: FailoverCase, results: readonly RunResult[]): string =>
  `${failover.failover} on ${serverNameOf(failover, results)}`;
