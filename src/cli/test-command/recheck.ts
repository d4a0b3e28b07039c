/** Implements `test --recheck`, by narrowing the earlier test down to the pairs of one finding. */

import type { Source } from '../../model/custom-lock.ts';
import { DATA_FAULTS } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { covers, LAGGING_STANDBY } from '../../model/name-tree.ts';
import { withId } from '../../model/occurrence.ts';
import { flagOf, valuesOf } from '../../model/options/table.ts';
import { isRechecked, recheckedAmong } from '../../model/recheck.ts';
import type { Recheck } from '../../model/stored/recheck.ts';
import type { Configuration } from '../configuration/read-configuration.ts';
import { withConfiguration } from '../configuration/with-configuration.ts';
import type { RunFlags } from '../run-flags.ts';
import { readEarlierTest } from '../stored-runs/earlier-test.ts';
import { withOptionsOfRun } from '../stored-runs/replay-options.ts';
import { isOneScenario, isPartlyChosen } from './choose-situations.ts';

type Flags = Partial<RunFlags>;

/** These options need the whole test. */
const CONFLICTING_OPTIONS = ['updateBaseline', 'shard'] as const;

/**
 * Adds the earlier test's command line to the typed one, whose options win.
 * @param configured the options of the configuration file
 * @throws UsageError
 */
export const withEarlierTest = (typed: Configuration, configured: Flags): Configuration => {
  const id = typed.flags.recheck;
  if (id === undefined) return typed;
  const conflict = CONFLICTING_OPTIONS.find((name) => typed.flags[name] !== undefined);
  if (conflict) {
    throw new UsageError(
      `--recheck searches the pairs of one finding, and ${flagOf(conflict)} needs the whole test`,
      { hint: 'Leave out one of them.' },
    );
  }
  const earlier = readEarlierTest(id);
  const occurrences = withId(earlier.occurrences, id);
  const others = earlier.occurrences.filter(
    (other) => !occurrences.includes(other) && isRechecked({ occurrences }, other.pair),
  );
  const rechecked = {
    id,
    occurrences,
    others,
    ...valuesOf(earlier, ['working', 'hosts', 'changed', 'changedTwice']),
  };
  const { flags, command } = withConfiguration(typed, earlier);
  const { env } = withOptionsOfRun(earlier.folder, flags, configured);
  return { command, flags: { ...flags, ...(env && { env }), rechecked } };
};

/**
 * The finding alone decides whether faults are tried, and whether the command passes. So this drops
 * the options that would, which lets a user add `--recheck` to the command of any test.
 */
export const withRulesOfRecheck = (flags: Flags): Flags => {
  if (!flags.rechecked) return flags;
  const { baseline, require, recoverWithin, racesOnly, shard, only, skip, ...others } = flags;
  const kept = { ...others, ...(skip && { skip: skip.filter(isOneScenario) }) };
  if (!flags.rechecked.occurrences.some(({ fault }) => fault)) return { ...kept, racesOnly: true };
  const situations = [...new Set(Object.values(DATA_FAULTS).flat())];
  const chosen = situations.filter((id) => !only || isPartlyChosen(id, only));
  // The finding may need this kind, which is played only if it is named.
  const kinds = [...(only ?? []), ...(require ?? [])].filter((name) =>
    covers(LAGGING_STANDBY, name),
  );
  return { ...kept, only: [...chosen, ...kinds] };
};

/**
 * Keeps the written requests that have a part in the finding.
 * @throws UsageError if there is none
 */
export const withRecheckedRequests = (source: Source, recheck: Recheck | undefined): Source => {
  if (!recheck || source.kind !== 'program' || !source.service?.requests) return source;
  const all = source.service.requests;
  const names = recheckedAmong(
    recheck,
    all.map(({ name }) => name),
  );
  const requests = all.filter(({ name }) => names.includes(name));
  if (requests.length > 0) return { ...source, service: { ...source.service, requests } };
  throw new UsageError(
    `--recheck ${recheck.id}: it has shown in "${recheck.occurrences[0]?.pair}", and this test has no such requests`,
    { hint: 'If you have renamed a request, run the whole test.' },
  );
};
