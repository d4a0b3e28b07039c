/**
 * Names one process of a writer: `c1#2` is its second. Names are cached, because each line of a
 * history needs several.
 */

const NAMES = new Map<string, string[]>();
/** A damaged history may name very many writers. */
const CACHED_WRITERS = 10_000;

export const incarnationName = (writer: string, incarnation: number): string => {
  if (writer === last.writer && incarnation === last.incarnation) return last.name;
  last = { writer, incarnation, name: nameOf(writer, incarnation) };
  return last.name;
};

/** The latest answer. Most lines are about the same process as the line before. */
let last = { writer: '', incarnation: 0, name: '#0' };

const nameOf = (writer: string, incarnation: number): string => {
  const known = NAMES.get(writer)?.[incarnation];
  if (known !== undefined) return known;
  const name = `${writer}#${incarnation}`;
  if (incarnation > 1_000 || NAMES.size >= CACHED_WRITERS) return name;
  const names = NAMES.get(writer) ?? [];
  names[incarnation] = name;
  NAMES.set(writer, names);
  return name;
};

export const incarnationOf = ({
  writer,
  incarnation,
}: {
  readonly writer: string;
  readonly incarnation: number;
}): string => incarnationName(writer, incarnation);

/** The process that a hold or a grant belongs to. */
export const holderIncarnation = ({
  contender,
  incarnation,
}: {
  readonly contender: string;
  readonly incarnation: number;
}): string => incarnationName(contender, incarnation);

/** The process that a `kill` or `death` line is about. */
export const endedIncarnation = ({
  contender,
  of,
}: {
  readonly contender: string;
  readonly of: number;
}): string => incarnationName(contender, of);

/** `c1/2` is the second asker of the process c1, and `c1/job-7` is one of its jobs. */
export const processOf = (writer: string): string => {
  const end = writer.indexOf('/');
  return end === -1 ? writer : writer.slice(0, end);
};
