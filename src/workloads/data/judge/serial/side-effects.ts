/**
 * Compares what lies beside the data, once that is right: the keys of a Redis that is not the only
 * store, and the bodies of the replies. Only the samples with the trial's data count.
 */

import { coversPattern, isKeyName } from '../../../../model/data-names.ts';
import { PLACEHOLDERS } from '../../../../model/key-pattern.ts';
import { differingFacts, listOfFacts, within } from '../../learn/facts/facts.ts';
import { tablesOf } from '../../learn/facts/row-changes.ts';
import { fittingSamples, type Mismatch, mismatchOf, type Result } from './comparison.ts';
import { hasOnlyLostKeys } from './data-keys.ts';
import type { Reference } from './reference.ts';
import { isReplyTable } from './reply-rows.ts';

/** If more keys without an id differ at once, their names are probably ids, as slugs are. */
const MOST_SINGLE_KEYS = 3;

/** Undefined if nothing differs. A difference in Redis comes before one in the replies. */
export const mismatchBesideData = (trial: Result, reference: Reference): Mismatch | undefined => {
  const { serial, interleaved, isData, clientOf } = reference;
  const samples = fittingSamples(trial, [...serial, ...interleaved], clientOf).filter(
    (sample) =>
      listOfFacts(differingFacts(within(sample, isData), within(trial, isData))).length === 0,
  );
  if (samples.length === 0) return undefined;
  const names = tablesOf([trial, ...samples].flatMap(listOfFacts)).filter((name) => !isData(name));
  /** The rows of these tables, and how they relate to each other and to the data. */
  const partOf = (result: Result, tables: readonly string[]): Result => ({
    ...within(result, (table) => tables.includes(table)),
    relations: result.relations.filter(
      ({ table, target }) => tables.includes(table) && (tables.includes(target) || isData(target)),
    ),
  });
  const mismatchAmong = (tables: readonly string[]): Mismatch | undefined =>
    mismatchOf(
      partOf(trial, tables),
      samples.map((sample) => partOf(sample, tables)),
      clientOf,
    );
  // Each cache is filled independently, so each pattern of keys may match another serial order.
  const wrongKeys = names
    .filter(isKeyName)
    .filter(
      (name) =>
        !samples.some((sample) => hasOnlyLostKeys(partOf(sample, [name]), partOf(trial, [name]))),
    );
  if (wrongKeys.length > 0) return mismatchAmong(wrongKeys);
  const hasAllReplies = trial.calls.every(({ outcome }) => outcome !== 'unknown');
  return hasAllReplies ? mismatchAmong(names.filter(isReplyTable)) : undefined;
};

/** Like `mismatchBesideData`, for only the keys with these patterns. */
export const mismatchInKeys = (
  patterns: readonly string[],
  trial: Result,
  reference: Reference,
): Mismatch | undefined => {
  if (patterns.length === 0) return undefined;
  const isCompared = (table: string): boolean =>
    reference.isData(table) ||
    (isKeyName(table) && patterns.some((key) => coversPattern(table, key)));
  const narrowed = (result: Result): Result => within(result, isCompared);
  return mismatchBesideData(narrowed(trial), {
    ...reference,
    serial: reference.serial.map(narrowed),
    interleaved: reference.interleaved.map(narrowed),
  });
};

/** Splits a mismatch in Redis by family of keys, so that each family gets a warning of its own. */
export const byFamily = (mismatch: Mismatch): Mismatch[] => {
  const hasId = (name: string): boolean => name.replaceAll(PLACEHOLDERS, '*').includes('*');
  const singleKeys = mismatch.tables.filter((name) => !hasId(name));
  const together = singleKeys.length > MOST_SINGLE_KEYS ? singleKeys : [];
  const apart = mismatch.tables.filter((name) => !together.includes(name));
  return [...apart.map((name) => [name]), ...(together.length > 0 ? [together] : [])].map(
    (tables) => {
      const partOf = (result: Result): Result => ({
        ...result,
        changes: result.changes.filter(({ table }) => tables.includes(table)),
        relations: result.relations.filter(({ table }) => tables.includes(table)),
      });
      return {
        ...mismatch,
        tables,
        trial: partOf(mismatch.trial),
        nearest: partOf(mismatch.nearest),
      };
    },
  );
};
