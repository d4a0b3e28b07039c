/** The stored results of the data check, and what they say about our settings. */
import type { Millis } from '../../src/model/time.ts';
import type { Method, RunConditions } from '../harness/results.ts';
import type { Tallies } from './check-data.ts';
import { addedHarms, type Harm, type Tally } from './harms.ts';
import { hasDataCheck, type Pair, type Proposal, type Row, resultOf, stallOf } from './rows.ts';
import { type Role, rolesOf } from './service.ts';

/** A line of `data-results.jsonl`. */
export interface DataResult extends RunConditions, Pick<Method, 'build'> {
  /** The row's name. */
  readonly subject: string;
  readonly digest: string;
  readonly stallMillis: Millis;
  /** By the process that was stalled. */
  readonly tallies: Tallies;
}

/** The newest result of the row. One with other code or another length of the stall is void. */
export const dataResultOf = (row: Row, results: readonly DataResult[]): DataResult | undefined =>
  resultOf(
    row,
    results.filter(({ stallMillis }) => stallMillis === stallOf(row.client)),
  );

/** One stall with a client's defaults, beside the same stall with our settings. */
export interface Comparison {
  readonly pair: Pair;
  /** Undefined if the client needs no settings. */
  readonly proposal: Proposal | undefined;
  readonly role: Role;
  readonly defaults: Tally | undefined;
  readonly settings: Tally | undefined;
}

export const comparisonsOf = (
  pairs: readonly Pair[],
  results: readonly DataResult[],
): Comparison[] =>
  pairs.filter(hasDataCheck).flatMap((pair) =>
    (pair.proposals.length > 0 ? pair.proposals : [undefined]).flatMap((proposal) =>
      rolesOf(pair.client).map((role) => ({
        pair,
        proposal,
        role,
        defaults: dataResultOf(pair.defaults, results)?.tallies[role],
        settings: proposal && dataResultOf(proposal.row, results)?.tallies[role],
      })),
    ),
  );

/** The harms that our settings have added to those of the defaults, and that their note omits. */
export const undeclaredHarms = ({ proposal, defaults, settings }: Comparison): Harm[] => {
  if (!defaults || !settings) return [];
  const declared = proposal?.declaredHarms ?? [];
  return addedHarms(defaults, settings).filter((harm) => !declared.includes(harm));
};
