/** Decides from the results what a report may say about each client. */
import type { MeasuredClient, Remedy } from '../../src/model/clients/remedy.ts';
import { FAILOVER_IDS, type FailoverId } from '../../src/model/failovers.ts';
import { comparisonsOf, type DataResult, undeclaredHarms } from './data-results.ts';
import { addedHarms, type Harm } from './harms.ts';
import type { Cell, Result } from './measure.ts';
import { type Pair, type Proposal, plainVersion, resultOf } from './rows.ts';

export const isSound = ({ outcome, isSlow, hasCrashed }: Cell): boolean =>
  outcome === 'recovered' && !isSlow && !hasCrashed;

const isRight = (cell: Cell): boolean => isSound(cell) && !cell.miscount;

/** @param unmended the errors with which the settings have crashed, in any failover */
export const kindOf = (
  defaults: Cell | undefined,
  settings: Cell | undefined,
  unmended: readonly string[] = [],
): Remedy['kind'] => {
  if (!defaults || defaults.outcome === 'open') return 'unmeasured';
  if (isSound(defaults)) return 'defaults-recover';
  if (!settings || settings.outcome === 'open') return 'unmeasured';
  if (settings.miscount) return 'none-helps';
  // Such a crash depends on the moment, so the settings were only lucky in this run.
  if (defaults.errors?.some((error) => unmended.includes(error))) return 'none-helps';
  // Even a slow recovery is a remedy for an instance that would stay stuck.
  const endsOutage = defaults.outcome !== 'recovered' && settings.outcome === 'recovered';
  return isSound(settings) || (endsOutage && !settings.hasCrashed) ? 'settings' : 'none-helps';
};

/** The stored results of both parts of the benchmark. */
export interface Evidence {
  readonly pairs: readonly Pair[];
  readonly results: readonly Result[];
  readonly dataResults: readonly DataResult[];
}

/** No warning makes up for these. */
const INEXCUSABLE: readonly Harm[] = ['lost', 'half'];

/** Whether its lines have passed the data check, on this setup or on the one that stands for it. */
const keepsData = ({ row }: Proposal, { pairs, dataResults }: Evidence): boolean => {
  const comparisons = comparisonsOf(pairs, dataResults).filter(
    ({ pair, proposal }) => pair.client === row.client && proposal?.row.variant === row.variant,
  );
  return comparisons.every((comparison) => {
    const { defaults, settings } = comparison;
    if (!defaults || !settings || undeclaredHarms(comparison).length > 0) return false;
    return !addedHarms(defaults, settings).some((harm) => INEXCUSABLE.includes(harm));
  });
};

/** One proposal that helps is enough, however the others have done. */
const BEST_FIRST = ['settings', 'defaults-recover', 'none-helps'] as const;

export const measuredOf = (pair: Pair, evidence: Evidence): MeasuredClient => {
  const { client, setup, defaults, proposals } = pair;
  const withDefaults = resultOf(defaults, evidence.results)?.cells;
  const trials = proposals.map((proposal) => {
    const cells = resultOf(proposal.row, evidence.results)?.cells ?? {};
    const unmended = Object.values(cells).flatMap(({ errors = [] }) => errors);
    const isSafe = keepsData(proposal, evidence);
    const kindIn = (id: FailoverId): Remedy['kind'] => {
      const kind = kindOf(withDefaults?.[id], cells[id], unmended);
      return kind === 'settings' && !isSafe ? 'none-helps' : kind;
    };
    const recovers = FAILOVER_IDS.filter(
      (id) => kindIn(id) === 'settings' || (isSafe && cells[id] && isRight(cells[id])),
    );
    return { kindIn, settings: { ...proposal.settings, recovers, meets: proposal.meets } };
  });
  const failovers = FAILOVER_IDS.flatMap((id) => {
    const kinds = [
      kindOf(withDefaults?.[id], undefined),
      ...trials.map(({ kindIn }) => kindIn(id)),
    ];
    const best = BEST_FIRST.find((kind) => kinds.includes(kind));
    return best ? [[id, best]] : [];
  });
  return {
    client: client.id,
    setup,
    version: plainVersion(client),
    settings: trials.flatMap(({ settings }) => (settings.recovers.length > 0 ? settings : [])),
    failovers: Object.fromEntries(failovers),
  };
};

/** The text of src/model/clients/measured.json. */
export const renderMeasured = (evidence: Evidence): string =>
  `${JSON.stringify(
    evidence.pairs.map((pair) => measuredOf(pair, evidence)),
    null,
    2,
  )}\n`;
