/**
 * Remembers where lines are missing or damaged. A finding that may depend on such a line does not
 * count.
 */

/**
 * A missing line between these two. `writer` is undefined in logs without sequence numbers, where
 * it may be anybody's line.
 */
export interface Hole {
  readonly writer: string | undefined;
  readonly from: number;
  to: number;
}

/** The lines that a finding is based on, and the writers whose other lines could refute it. */
interface Basis {
  readonly writers: readonly string[] | 'all';
  readonly lines: readonly number[];
}

/** For each writer. Once there are more, the last hole grows. */
const MOST_HOLES = 100;

/** Their lines concern every later line, such as a moved clock or a healed fault. */
const CONCERN_ALL = ['conductor', 'nemesis'];

export class Holes {
  readonly #byWriter = new Map<string | undefined, Hole[]>();

  /** @returns the hole, which may grow. */
  add({ writer, from, to }: Hole): Hole {
    const holes = this.#byWriter.get(writer) ?? [];
    this.#byWriter.set(writer, holes);
    const last = holes.at(-1);
    if (last && (holes.length >= MOST_HOLES || from < last.to)) {
      last.to = Math.max(last.to, to);
      return last;
    }
    const hole: Hole = {
      writer,
      from,
      to: CONCERN_ALL.includes(writer ?? '') ? Number.POSITIVE_INFINITY : to,
    };
    holes.push(hole);
    return hole;
  }

  /** Whether a missing line may refute the finding. */
  mayRefute({ writers, lines }: Basis): boolean {
    const first = Math.min(...lines);
    const last = Math.max(...lines);
    const relevant =
      writers === 'all' ? [...this.#byWriter.keys()] : [undefined, ...CONCERN_ALL, ...writers];
    return relevant.some((writer) =>
      this.#byWriter.get(writer)?.some(({ from, to }) => from <= last && to >= first),
    );
  }
}
