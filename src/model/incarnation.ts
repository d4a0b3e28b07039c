/**
 * Names the incarnations of the writers of a history, such as `c1#2`. The names are cached, because
 * reading a history needs several for each line.
 */

/** By writer, and then by the number of the incarnation. */
const cachedNames = new Map<string, string[]>();
/** These limit the cache, since a damaged history may have very many writers, or huge numbers. */
const MAX_CACHED_WRITERS = 10_000;
const MAX_CACHED_INCARNATION = 1_000;

export const incarnationName = (writer: string, incarnation: number): string => {
  if (writer === last.writer && incarnation === last.incarnation) return last.name;
  last = { writer, incarnation, name: cachedNameOf(writer, incarnation) };
  return last.name;
};

/** The latest result. Most lines are about the same process as the line before. */
let last = { writer: '', incarnation: 0, name: '#0' };

const cachedNameOf = (writer: string, incarnation: number): string => {
  const known = cachedNames.get(writer)?.[incarnation];
  if (known !== undefined) return known;
  const name = `${writer}#${incarnation}`;
  if (incarnation > MAX_CACHED_INCARNATION || cachedNames.size >= MAX_CACHED_WRITERS) return name;
  const names = cachedNames.get(writer) ?? [];
  names[incarnation] = name;
  cachedNames.set(writer, names);
  return name;
};

/** The incarnation that wrote a line. */
export const incarnationOf = ({
  writer,
  incarnation,
}: {
  readonly writer: string;
  readonly incarnation: number;
}): string => incarnationName(writer, incarnation);

/** The incarnation that a hold or a grant belongs to. */
export const holderIncarnation = ({
  contender,
  incarnation,
}: {
  readonly contender: string;
  readonly incarnation: number;
}): string => incarnationName(contender, incarnation);

/** The incarnation that a `kill` or `death` line is about. */
export const endedIncarnation = ({
  contender,
  of,
}: {
  readonly contender: string;
  readonly of: number;
}): string => incarnationName(contender, of);

/**
 * The process that a writer runs in: `c1` for its second thread `c1/2`, and for its job `c1/job-7`.
 */
export const processOf = (writer: string): string => {
  const end = writer.indexOf('/');
  return end === -1 ? writer : writer.slice(0, end);
};
