/**
 * Lets a pair learn from earlier pairs which values its requests generate. If `pay` and `comment`
 * have each been raced with themselves, their ids, times and tokens are known. One playing of each
 * of their common orders is then enough.
 *
 * These repeats never explain a trial. If a further value varies in the new pair, a trial differs
 * from its samples, and the usual experiments then repeat its orders.
 */

import { grouped } from '../../../../model/grouped.ts';
import { textOfRow } from '../../../../model/table-changes.ts';
import { rowChangesOf } from '../../learn/facts/row-changes.ts';
import type { ObservedCall, Sample } from '../../service/rows/observation.ts';
import { shapesOf } from './comparison.ts';

/** Equal if the last calls of two samples have the same request, reply and writes. */
const workOf = ({ order, observation }: Sample): string => {
  const { side, inShort, writes } = observation.calls.at(-1) as ObservedCall;
  return [order.pair[side - 1], inShort, ...shapesOf(writes)].join();
};

/** The rows and keys that have got another value. All keys count as one table. */
const changedRowsIn = (samples: readonly Sample[]) =>
  samples.flatMap(({ observation: { changes, keys = [] } }) => [
    ...rowChangesOf(changes).flatMap(({ kind, table, id }) =>
      kind === 'changed' ? { table, name: `${table} ${textOfRow(id)}` } : [],
    ),
    ...keys.flatMap(({ key, before, after }) => (before && after ? { table: '', name: key } : [])),
  ]);

/**
 * A column may have a token in one row and a counter in the next, and only repeats with those very
 * rows tell the two apart.
 */
const tellsRowsApart = (repeats: readonly Sample[], samples: readonly Sample[]): boolean => {
  const known = new Set(changedRowsIn(repeats).map(({ name }) => name));
  return [...grouped(changedRowsIn(samples), ({ table }) => table).values()].every(
    (rows) =>
      rows.every(({ name }) => name === rows[0].name) || rows.every(({ name }) => known.has(name)),
  );
};

export class SharedRepeats {
  /** By their work, the repeats of a single call on the same data. */
  readonly #repeats = new Map<string, readonly Sample[]>();

  /** @param samples all samples of one pair */
  add(samples: readonly Sample[]): void {
    const alone = samples.filter(({ observation }) => observation.calls.length === 1);
    for (const repeats of grouped(alone, (sample) => `${sample.kind} ${workOf(sample)}`).values()) {
      if (repeats.length > 1) this.#repeats.set(workOf(repeats[0]), repeats);
    }
  }

  /**
   * Undefined if any call in these samples has done something that no earlier pair has repeated, as
   * when the first request makes the second one fail.
   */
  repeatsFor(samples: readonly Sample[]): (readonly Sample[])[] | undefined {
    const groups = [...new Set(samples.map(workOf))].map((work) => this.#repeats.get(work));
    if (!groups.every((group) => group !== undefined)) return undefined;
    return tellsRowsApart(groups.flat(), samples) ? groups : undefined;
  }
}
