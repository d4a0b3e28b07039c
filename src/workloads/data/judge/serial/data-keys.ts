/**
 * Finds the keys of Redis that are data although the application has a database too, as a balance
 * is. Such a key has no expiry. A request reads a value from it and then overwrites it, or it changes
 * that key and stores nothing else.
 *
 * A cache that is written through looks the same. So an experiment deletes the key just before that
 * request. The application does without a cache, or fills it again, whereas it cannot bring data back.
 */

import { nameOfFamily } from '../../../../model/data-names.ts';
import { firstOfEach } from '../../../../model/grouped.ts';
import { without } from '../../../../model/without.ts';
import { differingFacts, within } from '../../learn/facts/facts.ts';
import { textOfChange } from '../../learn/facts/row-changes.ts';
import type { ObservedCall, Sample, SerialOrder } from '../../service/rows/observation.ts';
import { type ClientOf, fittingSamples, outcomesOf, type Result, shapesOf } from './comparison.ts';
import type { FamilyOf } from './key-families.ts';

/** The keys that an accepted call writes. Those of a job are its queue's. */
const keysWrittenBy = ({ outcome, writesBesideData = [] }: ObservedCall): string[] =>
  outcome === 'accepted' && !writesBesideData.some(({ isOfJob }) => isOfJob)
    ? writesBesideData.flatMap(({ keys }) => keys)
    : [];

/** The keys to which the sample's last call has given a new value that builds on the old one. */
const overwrittenKeysIn = (sample: Sample, samples: readonly Sample[]): string[] => {
  const {
    order,
    observation: { calls, keys = [] },
    movedKeys,
  } = sample;
  const hadOtherValue = (key: string): boolean =>
    calls.length === 1
      ? keys.some((change) => change.key === key && change.before && change.after)
      : movedKeys?.includes(key) === true;
  const call = calls.at(-1);
  if (!call) return [];
  // A retry may store nothing either, although the work of its request is a row.
  const storesRows = samples.some((other) =>
    other.observation.calls.some(
      ({ side, writes }) =>
        writes.length > 0 && other.order.pair[side - 1] === order.pair[call.side - 1],
    ),
  );
  return [...(call.overwrittenKeys ?? []), ...(storesRows ? [] : keysWrittenBy(call))].filter(
    hadOtherValue,
  );
};

const isPlain = ({ order: { turns, lateJob, idleFor }, isMirrored }: Sample): boolean =>
  !turns && !lateJob && !idleFor && !isMirrored;

/** Equal for two orders that make the same experiment. */
export const nameOfEviction = ({ evicted, calls }: SerialOrder): string =>
  `${evicted} ${calls.length}`;

/**
 * The experiments for each family of keys that may be data. One call alone is not enough, since a
 * missing key may count as just the value that the setup gives it, such as 0.
 */
export const evictionsFor = (samples: readonly Sample[], familyOf: FamilyOf): SerialOrder[] => {
  const nameOf = (key: string): string => nameOfFamily(familyOf(key));
  const expiring = samples
    .flatMap(({ observation }) => observation.keys ?? [])
    .filter(({ before, after }) => (before?.ttl ?? after?.ttl) !== undefined)
    .map(({ key }) => nameOf(key));
  const orders = samples.filter(isPlain).flatMap((sample) => {
    const { order, observation } = sample;
    const calls = order.calls.slice(0, observation.calls.length);
    return overwrittenKeysIn(sample, samples)
      .map(nameOf)
      .filter((family) => calls.length <= 2 && !expiring.includes(family))
      .map((evicted) => ({ pair: order.pair, followUp: order.followUp, calls, evicted }));
  });
  return firstOfEach(orders, nameOfEviction);
};

/**
 * A cache may lose any entry. It is harmed by a wrong entry, or by an entry that should have gone.
 */
export const hasOnlyLostKeys = (sample: Result, trial: Result): boolean => {
  const surplus = without(trial.changes, sample.changes, textOfChange);
  const outdated = without(sample.changes, trial.changes, textOfChange).filter(
    ({ kind }) => kind !== 'new',
  );
  return (
    surplus.every(({ kind }) => kind === 'removed') &&
    outdated.length <= surplus.length &&
    differingFacts(sample, trial).relations.length === 0
  );
};

/**
 * Whether the calls have got their usual replies, have made their usual writes to the database, and
 * have left the keys as usual or not at all. A status alone proves little, since a service whose
 * stock is gone may say "sold out" with 200.
 */
export const hasDoneWithout = (
  family: string,
  experiment: Result,
  samples: readonly Result[],
  clientOf: ClientOf,
): boolean => {
  const keysOf = (result: Result): Result => ({
    ...within(result, (table) => table === family),
    relations: [],
  });

  const writesOf = ({ calls }: Result): string[] => shapesOf(calls.at(-1)?.writes ?? []);
  const usesDatabase = writesOf(experiment).length > 0 || experiment.calls.at(-1)?.reads.length;
  const isKeyBack = keysOf(experiment).changes.some(({ kind }) => kind !== 'removed');
  if (!usesDatabase && !isKeyBack) return false;
  return fittingSamples(experiment, samples, clientOf).some(
    (sample) =>
      outcomesOf(sample) === outcomesOf(experiment) &&
      writesOf(sample).every((shape) => writesOf(experiment).includes(shape)) &&
      hasOnlyLostKeys(keysOf(sample), keysOf(experiment)),
  );
};

/** Counts the call's writes to the keys that are data among its other writes. */
export const withWritesToData = (
  call: ObservedCall,
  isDataKey: (key: string) => boolean,
): ObservedCall => {
  const toData = call.writesBesideData?.filter(({ keys }) => keys.some(isDataKey)) ?? [];
  return toData.length > 0 ? { ...call, writes: [...call.writes, ...toData] } : call;
};
