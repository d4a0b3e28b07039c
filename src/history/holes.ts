/**
 * Remembers the holes in a history. The judge does not count a finding that a missing line could
 * refute. For example, two holds only seem to overlap if the `exit` of the first one is missing.
 */

/**
 * A missing line between the line numbers `from` and `to`. `writer` is the process whose line is
 * missing. It is undefined in logs without sequence numbers, where the line may be anybody's.
 */
export interface Hole {
  readonly writer: string | undefined;
  readonly from: number;
  to: number;
}

/** The lines that a finding is based on, and the writers whose other lines could refute it. */
interface Basis {
  readonly writers: readonly string[];
  readonly lines: readonly number[];
}

/** The limit for each writer. Beyond it, the last hole grows instead. */
const MAX_HOLES = 100;

/**
 * The lines of these writers, such as a moved clock or a healed fault, affect every later line. So
 * their holes never end.
 */
const GLOBAL_WRITERS = ['conductor', 'nemesis'];

export class Holes {
  readonly #byWriter = new Map<string | undefined, Hole[]>();

  /** @returns the stored hole, whose `to` the caller may extend */
  add({ writer, from, to }: Hole): Hole {
    const holes = this.#byWriter.getOrInsert(writer, []);
    const last = holes.at(-1);
    if (last && (holes.length >= MAX_HOLES || from < last.to)) {
      last.to = Math.max(last.to, to);
      return last;
    }
    const hole: Hole = {
      writer,
      from,
      to: GLOBAL_WRITERS.includes(writer ?? '') ? Number.POSITIVE_INFINITY : to,
    };
    holes.push(hole);
    return hole;
  }

  mayRefute({ writers, lines }: Basis): boolean {
    const first = Math.min(...lines);
    const last = Math.max(...lines);
    return [undefined, ...GLOBAL_WRITERS, ...writers].some((writer) =>
      this.#byWriter.get(writer)?.some(({ from, to }) => from <= last && to >= first),
    );
  }
}
