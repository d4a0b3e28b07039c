/** The kinds of damage to a history file. A damaged history never gets the verdict `holds`. */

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
  | 'version'
  | 'more';

/** One piece of damage, with the line number where it shows (0 where it belongs to no line). */
export interface Damage {
  readonly kind: DamageKind;
  readonly line: number;
  readonly text: string;
}

const MOST_LISTED = 100;

/**
 * Lists the first hundred pieces and counts the rest, since a file that is no history has one in
 * every line.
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
