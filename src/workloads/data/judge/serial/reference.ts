/**
 * Derives from the samples of one pair of requests what its trials are compared with. It corrects
 * which replies count as refusals, leaves out the writes of background jobs and locks, and keeps
 * the facts on which the repeats of an order agree.
 */

import type { Pair } from '../../../../model/app-request.ts';
import {
  coversKey,
  ignoreValueOf,
  isKeyName,
  KEY_PREFIX,
  nameOfFamily,
} from '../../../../model/data-names.ts';
import { grouped } from '../../../../model/grouped.ts';
import type { KeyChange } from '../../../../model/table-changes.ts';
import type { Millis } from '../../../../model/time.ts';
import { agreementOf, type Facts, listOfFacts, within } from '../../learn/facts/facts.ts';
import type { Effects } from '../../learn/facts/fields.ts';
import { oddOnesAmong } from '../../learn/facts/readings.ts';
import {
  type RowChange,
  rowChangesOf,
  tablesOf,
  textOfChange,
} from '../../learn/facts/row-changes.ts';
import type { Period } from '../../learn/facts/times.ts';
import type { KeyRules } from '../../service/rows/compared-data.ts';
import type {
  Observation,
  ObservedCall,
  Sample,
  SerialOrder,
} from '../../service/rows/observation.ts';
import { withoutJobsOf } from './background-rows.ts';
import type { ClientOf, Result } from './comparison.ts';
import { outcomesOf, writesOf } from './comparison.ts';
import { evictionsFor, hasDoneWithout, nameOfEviction, withWritesToData } from './data-keys.ts';
import { type FamilyOf, keyFamiliesIn } from './key-families.ts';
import { patternAmong, rowChangeOfKey } from './key-rows.ts';
import { refusalsLearnedFrom } from './learned-refusals.ts';
import { isReplyTable, rowsOfReplies } from './reply-rows.ts';

/** Stands in for a table's name if it is the outcomes of the calls that are irregular. */
export const THE_REPLIES = 'the replies';

/**
 * A key that lives at most this long, such as that of a rate limit, may expire during any trial.
 */
const BRIEF_LIFE: Millis = 10_000;
/**
 * If a preparation adds more rows to a table, they are bulk data, and would only slow every
 * comparison down.
 */
const MOST_PREPARED_ROWS = 200;

/** An order that was played without the keys of one family. */
export type Eviction = Pick<Sample, 'order' | 'observation'>;

/** Samples of the same order have differed, even after all that varies anyway was left out. */
export interface Irregularity {
  /** A table, or `THE_REPLIES`. */
  readonly what: string;
  readonly order: SerialOrder;
  /** How many samples differ from the most frequent result. */
  readonly oddSamples: number;
}

interface Setting {
  readonly pair: Pair;
  /** Groups of repeats from other pairs. They only show which values vary. */
  readonly borrowed: readonly (readonly Sample[])[];
  readonly evictions: readonly Eviction[];
  readonly ignored: readonly string[];
  readonly keys: KeyRules;
  /** What background jobs have written in each watch. */
  readonly watches: readonly (readonly RowChange[])[];
  readonly clientOf: ClientOf;
  period(): Period;
}

export interface Reference {
  /** The results of whole calls one after the other. */
  readonly serial: readonly Result[];
  /** The results of commands whose HTTP requests took turns, and of calls whose job came late. */
  readonly interleaved: readonly Result[];
  readonly irregularities: readonly Irregularity[];
  /** The columns and keys whose values are not compared, such as `orders.id`. */
  readonly varying: readonly string[];
  /** The columns in which the calls only move a time with the clock, such as `users.updated_at`. */
  readonly renewed: readonly string[];
  /** The patterns of the changed keys that are not compared at all. */
  readonly keysLeftOut: readonly string[];
  /** Whether any call has changed any data that the check reads, even if that is not compared. */
  readonly hasChanges: boolean;
  /** The orders that are yet to show whether some keys are data. */
  readonly dueEvictions: readonly SerialOrder[];
  readonly clientOf: ClientOf;
  /**
   * Whether a difference in this table is a bug. A difference in a cache or a reply is a warning.
   */
  isData(table: string): boolean;
  resultOf(observation: Observation): Result;
}

type SampleResult = Result & Pick<Sample, 'order' | 'kind'>;

const irregularitiesIn = (alike: readonly [SampleResult, ...SampleResult[]]): Irregularity[] => {
  const textOf = (sample: Result, what: string): string =>
    what === THE_REPLIES
      ? outcomesOf(sample)
      : sample.changes
          .filter(({ table }) => table === what)
          .map(textOfChange)
          .sort()
          .join();
  return [THE_REPLIES, ...tablesOf(alike.flatMap(({ changes }) => changes))].flatMap((what) => {
    const oddSamples = oddOnesAmong(alike.map((sample) => textOf(sample, what)));
    return oddSamples > 0 ? { what, order: alike[0].order, oddSamples } : [];
  });
};

/**
 * A service may answer 202 and do nothing, because another request is doing the work. So a status
 * that no serial order has does not show that the request has had its effect.
 */
const hasNewStatus = (call: ObservedCall, samples: readonly Result[]): boolean =>
  call.outcome === 'accepted' &&
  !samples.some(({ calls }) =>
    calls.some(({ side, inShort }) => side === call.side && inShort === call.inShort),
  );

/**
 * The patterns of the keys of locks. A key that stays changed is no lock: a script that runs twice
 * can look like a lock and its release too.
 */
const lockKeysIn = ({ calls, keys = [] }: Observation): string[] =>
  calls
    .flatMap(({ lockKeys = [] }) => lockKeys)
    .filter((pattern) => !keys.some(({ key }) => patternAmong([pattern], key)));

/** Returns a function that lists all that the calls of an observation have done themselves. */
const effectsReader = (
  groups: readonly (readonly Sample[])[],
  setting: Setting,
  familyOf: FamilyOf,
) => {
  const { ignored, watches } = setting;
  const withoutJobs = withoutJobsOf(
    watches,
    groups.map((group) => group.map(({ observation }) => rowChangesOf(observation.changes))),
  );
  const lockKeys = groups.flat().flatMap(({ observation }) => lockKeysIn(observation));
  const patterns = [...new Set([...setting.keys.ofBackground, ...lockKeys])];
  return (observation: Observation, pair = setting.pair) => {
    const { calls, changes, keys = [], prepared = [] } = observation;
    const patternOf = ({ key }: KeyChange) => patternAmong(patterns, key);
    const ownKeys = keys.filter((change) => patternOf(change) === undefined);
    const keyRows = ownKeys
      .filter(({ key }) => !ignored.some((name) => coversKey(name, key)))
      .map((change) => rowChangeOfKey(change, familyOf(change.key)))
      // `{id}` also stands for the ids that look like words, which only the family shows.
      .filter(({ table }) => !ignored.includes(ignoreValueOf(table)));
    const smallTables = prepared.filter(({ added }) => added.length <= MOST_PREPARED_ROWS);
    return {
      changes: [
        ...withoutJobs(rowChangesOf(changes, ignored)),
        ...keyRows,
        ...rowsOfReplies(calls, pair),
      ],
      prepared: withoutJobs(rowChangesOf(smallTables)).filter(({ kind }) => kind !== 'removed'),
      keysLeftOut: keys.flatMap((change) => patternOf(change)?.replace('**', '*') ?? []),
      hasChanges: ownKeys.length + withoutJobs(rowChangesOf(changes)).length > 0,
    };
  };
};

/** @param neededKeys the families without which the calls have not done their usual work */
const isDataPredicateFor = (
  samples: readonly Sample[],
  { data }: KeyRules,
  familyOf: FamilyOf,
  neededKeys: readonly string[],
): Reference['isData'] => {
  const keys = samples.flatMap(({ observation }) => observation.keys ?? []);
  const briefFamilies = new Set(
    keys
      .filter(({ before, after }) => Number((after ?? before)?.ttl) <= BRIEF_LIFE)
      .map(({ key }) => nameOfFamily(familyOf(key))),
  );
  const isDataKey = (family: string): boolean =>
    data === 'all' ? !briefFamilies.has(family) : neededKeys.includes(family);
  return (table) => (isKeyName(table) ? isDataKey(table) : !isReplyTable(table));
};

const nameOfColumn = ({ table, column }: { table: string; column: string }): string =>
  isKeyName(table) ? table : `${table}.${column}`;

const isSerial = ({ order }: SampleResult): boolean => !order.turns && !order.lateJob;

/**
 * Whether a periodic task keeps a summary in this table, such as the revenue of the day. No request
 * writes it before its reply, and two requests change no more of its rows than one does. If it
 * varies with the moment of that task, it must not keep the other tables from being judged.
 */
const isRollUp = (table: string, samples: readonly Result[]): boolean => {
  const mostRowsIn = (some: readonly Result[]): number =>
    Math.max(0, ...some.map(({ changes }) => changes.filter((row) => row.table === table).length));
  const ownWrites = samples.flatMap(writesOf).filter(({ isOfJob }) => !isOfJob);
  return (
    ownWrites.every((write) => write.table && !table.split('.').includes(write.table)) &&
    mostRowsIn(samples) <=
      Math.max(1, mostRowsIn(samples.filter(({ calls }) => calls.length === 1)))
  );
};

export const referenceFrom = (rawSamples: readonly Sample[], setting: Setting): Reference => {
  const refusals = refusalsLearnedFrom(
    rawSamples.flatMap(({ observation, isMirrored }) => (isMirrored ? [] : observation)),
    setting.pair[0] === setting.pair[1],
  );
  const samples = rawSamples.map(({ observation, ...sample }) => ({
    ...sample,
    observation: { ...observation, calls: observation.calls.map(refusals.inTurn) },
  }));
  const groups = [
    ...grouped(samples, ({ kind, observation }) => `${kind} ${outcomesOf(observation)}`).values(),
  ];
  const familyOf = keyFamiliesIn(
    [...groups, ...setting.borrowed].map((group) =>
      group.map(({ observation }) => (observation.keys ?? []).map(({ key }) => key)),
    ),
  );
  const effectsOf = effectsReader(groups, setting, familyOf);
  const repeats = groups.map((group) =>
    group.map((sample) => ({ ...sample, ...effectsOf(sample.observation) })),
  );
  const borrowed = setting.borrowed.map((group) =>
    group.map(({ observation, order, endedAt }) => ({
      ...effectsOf(observation, order.pair),
      endedAt,
    })),
  );
  const agreement = agreementOf([...repeats, ...borrowed], setting.period());
  const factsOf = (effects: Effects): Facts => agreement.factsOf(effects, setting.period());
  const results = repeats.flat().map((repeat): SampleResult => {
    const { order, kind, movedKeys, observation } = repeat;
    return { order, kind, movedKeys, calls: observation.calls, ...factsOf(repeat) };
  });
  const changedTables = tablesOf(results.flatMap(listOfFacts));
  const evictions = (
    setting.keys.data === 'overwritten' ? evictionsFor(samples, familyOf) : []
  ).filter(({ evicted = '' }) => changedTables.includes(evicted));
  const playedOf = (order: SerialOrder): Eviction | undefined =>
    setting.evictions.find((played) => nameOfEviction(played.order) === nameOfEviction(order));
  const neededKeys = evictions.flatMap((order) => {
    const { evicted = '' } = order;
    const { observation } = playedOf(order) ?? {};
    if (!observation) return [];
    const calls = observation.calls.map(refusals.inTurn);
    const result = { calls, ...factsOf(effectsOf(observation)) };
    return hasDoneWithout(evicted, result, results, setting.clientOf) ? [] : evicted;
  });
  const isData = isDataPredicateFor(samples, setting.keys, familyOf, neededKeys);
  const withKeyWrites = (call: ObservedCall): ObservedCall =>
    withWritesToData(call, (key) => isData(nameOfFamily(familyOf(key))));
  const irregularities = [
    ...grouped(results.filter(isSerial), ({ kind }) => kind).values(),
  ].flatMap(irregularitiesIn);
  // Irregular keys and reply bodies are not compared. Keys come and go for many reasons, and must
  // not keep the rest of the data from being judged.
  const rollUps = irregularities
    .map(({ what }) => what)
    .filter((what) => agreement.varying.some(({ table }) => table === what))
    .filter((table) => !isKeyName(table) && isData(table) && isRollUp(table, results));
  const tablesLeftOut = irregularities
    .filter(({ what, oddSamples }) => !isData(what) || (isKeyName(what) && oddSamples > 1))
    .map(({ what }) => what)
    .concat(rollUps);
  const isCompared = (table: string): boolean => !tablesLeftOut.includes(table);
  const compared = results.map((sample) =>
    within({ ...sample, calls: sample.calls.map(withKeyWrites) }, isCompared),
  );
  const serial = compared.filter(isSerial);
  const varying = agreement.varying
    .filter(({ table }) => !isReplyTable(table) && (isCompared(table) || rollUps.includes(table)))
    .map(nameOfColumn);
  const keysLeftOut = [
    ...repeats.flat().flatMap((repeat) => repeat.keysLeftOut),
    ...tablesLeftOut.filter(isKeyName).map((name) => name.slice(KEY_PREFIX.length)),
  ];
  return {
    serial,
    interleaved: compared.filter((sample) => !isSerial(sample)),
    irregularities: irregularities.filter(({ what }) => isCompared(what)),
    varying: [...new Set(varying)],
    renewed: agreement.renewed.map(nameOfColumn),
    keysLeftOut: [...new Set(keysLeftOut)],
    hasChanges: repeats.flat().some(({ hasChanges }) => hasChanges),
    dueEvictions: evictions.filter((order) => !playedOf(order)),
    clientOf: setting.clientOf,
    isData,
    resultOf: (observation) => ({
      calls: observation.calls
        .map(refusals.atOnce)
        .map(withKeyWrites)
        .map((call) =>
          hasNewStatus(call, serial) ? { ...call, outcome: 'unknown' as const } : call,
        ),
      ...within(factsOf(effectsOf(observation)), isCompared),
    }),
  };
};
