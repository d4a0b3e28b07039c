/**
 * Reads the change from a field of an entry, and works out which field of a log states it. In
 * `{"event":"acquired","msg":"lock acquired"}` two fields do, and the shorter `event` is chosen.
 */

import { ADDED, isAdded, type LogRecord } from '../formats/log-record.ts';
import { changeInMessage, isVague } from '../wording/field-values.ts';
import type { LoggedChange } from '../wording/statement.ts';
import type { FieldMap } from './field-map.ts';
import { type Sample, USUAL_SHARE } from './field-names.ts';

/**
 * The change that this field of an entry states, if any. Three added fields have the change itself
 * as their value. In any other field, it is read from the words.
 */
export const changeIn = (record: LogRecord, field: string): LoggedChange | undefined => {
  const value = record[field];
  if (value === undefined) return undefined;
  if (field === ADDED.change || field === ADDED.vagueChange || field === ADDED.asked.change) {
    return value as LoggedChange;
  }
  return changeInMessage(value);
};

/**
 * The change that an entry states. Vague words are ignored if the log has explicit words for the
 * same change: in a log that says `lock acquired`, `got request` is no `enter`.
 */
export const lockChangeIn = (
  record: LogRecord,
  fieldMap: Pick<FieldMap, 'change' | 'explicit'>,
): LoggedChange | undefined => {
  const change = changeIn(record, fieldMap.change);
  if (!change || isAdded(fieldMap.change)) return change;
  const isAboutSomethingElse =
    fieldMap.explicit.includes(change) && isVague(record[fieldMap.change] ?? '');
  return isAboutSomethingElse ? undefined : change;
};

/** The changes that this field states explicitly in at least one sample. */
export const explicitChanges = (samples: readonly Sample[], field: string): LoggedChange[] => [
  ...new Set(
    samples.flatMap(({ record }) =>
      isVague(record[field] ?? '') ? [] : (changeIn(record, field) ?? []),
    ),
  ),
];

/** How often a field says `enter` and `exit`, and the length of its longest such value. */
type ChangeCounts = Record<'enter' | 'exit' | 'length', number>;

const changeCountsByField = (samples: readonly Sample[]): Map<string, ChangeCounts> => {
  const counts = new Map<string, ChangeCounts>();
  for (const { record } of samples) {
    for (const [name, value] of Object.entries(record)) {
      const mayStateChange = !isAdded(name) || name === ADDED.change || name === ADDED.vagueChange;
      const change = mayStateChange ? changeIn(record, name) : undefined;
      if (change !== 'enter' && change !== 'exit') continue;
      const count = counts.getOrInsert(name, { enter: 0, exit: 0, length: 0 });
      count[change] += 1;
      count.length = Math.max(count.length, value.length);
    }
  }
  return counts;
};

/**
 * Chooses the field that says most often both that a lock was acquired and that it was released.
 * Among equals, a field of the log beats the added `ADDED.change`, and shorter values beat longer
 * ones. `ADDED.vagueChange` is chosen only if there is nothing else.
 */
export const changeField = (samples: readonly Sample[]): string | undefined => {
  const counts = changeCountsByField(samples);
  // A field that has only one of the two changes scores far below one that has both.
  const rawScore = ({ enter, exit }: ChangeCounts): number =>
    Math.min(enter, exit) || (enter + exit) / 1_000;
  const topScore = Math.max(...[...counts.values()].map(rawScore));
  // Scores near the top count as equal, so that a few broken lines do not decide.
  const score = (count: ChangeCounts): number =>
    rawScore(count) >= USUAL_SHARE * topScore ? topScore : rawScore(count);
  const vaguePenalty = (name: string): number => Number(name === ADDED.vagueChange);
  const addedPenalty = (name: string): number => Number(name === ADDED.change);
  const [best] = [...counts].toSorted(
    ([name, count], [otherName, otherCount]) =>
      vaguePenalty(name) - vaguePenalty(otherName) ||
      score(otherCount) - score(count) ||
      addedPenalty(name) - addedPenalty(otherName) ||
      count.length - otherCount.length,
  );
  return best?.[0];
};
