/** Decides from the results what a report may say about each client. */
import type { MeasuredClient, Remedy } from '../../src/model/clients/remedy.ts';
import { FAILOVER_IDS } from '../../src/model/failovers.ts';
import type { Cell, Result } from './measure.ts';
import { type Pair, plainVersion, type Row } from './rows.ts';

/** The newest result of the row. One that was measured with other code or packages is void. */
export const resultOf = <Stored extends Pick<Result, 'subject' | 'digest'>>(
  row: Row,
  results: readonly Stored[],
): Stored | undefined =>
  results.findLast(({ subject, digest }) => subject === row.name && digest === row.digest);

export const isSound = ({ outcome, isSlow, hasCrashed }: Cell): boolean =>
  outcome === 'recovered' && !isSlow && !hasCrashed;

/** @param unmended the errors with which the settings have crashed, in any failover */
export const kindOf = (
  defaults: Cell | undefined,
  settings: Cell | undefined,
  unmended: readonly string[] = [],
): Remedy['kind'] => {
  if (!defaults || defaults.outcome === 'open') return 'unmeasured';
  if (isSound(defaults)) return 'defaults-recover';
  if (!settings || settings.outcome === 'open') return 'unmeasured';
  // Such a crash depends on the moment, so the settings were only lucky in this run.
  if (defaults.errors?.some((error) => unmended.includes(error))) return 'none-helps';
  // Even a slow recovery is a remedy for an instance that would stay stuck.
  const endsOutage = defaults.outcome !== 'recovered' && settings.outcome === 'recovered';
  return isSound(settings) || (endsOutage && !settings.hasCrashed) ? 'settings' : 'none-helps';
};

export const measuredOf = (pair: Pair, results: readonly Result[]): MeasuredClient => {
  const { client, setup, defaults, proposal } = pair;
  const withDefaults = resultOf(defaults, results)?.cells;
  const withSettings = proposal && resultOf(proposal.row, results)?.cells;
  const unmended = Object.values(withSettings ?? {}).flatMap(({ errors = [] }) => errors);
  const kinds = FAILOVER_IDS.map((id) => [
    id,
    kindOf(withDefaults?.[id], withSettings?.[id], unmended),
  ]);
  const failovers = Object.fromEntries(kinds.filter(([, kind]) => kind !== 'unmeasured'));
  const settings = proposal && { settings: proposal.settings };
  return { client: client.id, setup, version: plainVersion(client), ...settings, failovers };
};

/** The text of src/model/clients/measured.json. */
export const renderMeasured = (pairs: readonly Pair[], results: readonly Result[]): string =>
  `${JSON.stringify(
    pairs.map((pair) => measuredOf(pair, results)),
    null,
    2,
  )}\n`;
