/**
 * Collects what is wrong with a history file, such as a missing or unreadable line. A run with a
 * damaged history never passes.
 */

/**
 * - `empty`: the file has no lines.
 * - `unreadable`: a line is not an event in JSON. `torn`: the last line is cut off.
 * - `lost`, `doubled`, `moved`: a line is missing, repeated or out of order.
 * - `no-begin`, `no-end`, `after-end`: the `begin` or `end` line is missing, or a line follows
 *   `end`.
 * - `count`: a writer has another number of lines than `end` states.
 * - `more`: stands for the damage that is not listed.
 */
export type DamageKind =
  | 'empty'
  | 'unreadable'
  | 'torn'
  | 'lost'
  | 'doubled'
  | 'moved'
  | 'no-begin'
  | 'no-end'
  | 'after-end'
  | 'count'
  | 'more';

/** One defect, with the number of the line where it shows (0 if it belongs to no line). */
export interface Damage {
  readonly kind: DamageKind;
  readonly line: number;
  readonly text: string;
}

const MOST_LISTED = 100;

/**
 * Lists the first hundred defects and only counts the rest, since a file that is not a history has
 * a defect in every line.
 */
export class DamageLog {
  readonly #listed: Damage[] = [];
  #unlisted = 0;

  add(damage: Damage): void {
    if (this.#listed.length < MOST_LISTED) this.#listed.push(damage);
    else this.#unlisted += 1;
  }

  get all(): readonly Damage[] {
    return this.#unlisted === 0
      ? this.#listed
      : [
          ...this.#listed,
          { kind: 'more', line: 0, text: `and ${this.#unlisted} more pieces of damage` },
        ];
  }
}
