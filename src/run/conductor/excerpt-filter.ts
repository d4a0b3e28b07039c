/**
 * Chooses the lines of a history that an excerpt needs. A run may have played a thousand trials, of
 * which an excerpt is about a few.
 */

import type { EventOf, HistoryEvent } from '../../model/event.ts';
import { grouped } from '../../model/grouped.ts';
import {
  type Block,
  type HistoryIndex,
  type IndexedLine,
  queryIdOf,
  type Range,
} from './history-index.ts';

const isWithin = ({ first, last }: Range, number: number): boolean =>
  first <= number && number <= last;

const mayHaveAny = (range: Range, numbers: readonly number[]): boolean =>
  numbers.some((number) => isWithin(range, number));

const entryIdOf = ({ node, db, key, entry }: EventOf<'change'>): string =>
  JSON.stringify([node, db, key, entry]);

/** Looks up the lines of one excerpt, and reads no block twice. */
class LineFinder {
  readonly #index: HistoryIndex;
  readonly #linesOfBlocks = new Map<Block, IndexedLine[]>();

  constructor(index: HistoryIndex) {
    this.#index = index;
  }

  #read(block: Block): IndexedLine[] {
    return this.#linesOfBlocks.getOrInsertComputed(block, () => this.#index.read(block));
  }

  #find(mayHave: (block: Block) => boolean, isWanted: (line: IndexedLine) => boolean) {
    return this.#index.blocks
      .filter(mayHave)
      .flatMap((block) => this.#read(block).filter(isWanted));
  }

  inPart(part: Range): IndexedLine[] {
    return this.#find(
      ({ positions }) => positions.first <= part.last && positions.last >= part.first,
      ({ position }) => isWithin(part, position),
    );
  }

  /** These queries, with their replies and changes. */
  ofQueries(ids: readonly number[]): IndexedLine[] {
    const wanted = new Set<number | undefined>(ids);
    return this.#find(
      ({ queryIds }) => mayHaveAny(queryIds, ids),
      ({ event }) => wanted.has(queryIdOf(event)),
    );
  }

  /** The lines that open and close the connections of these lines. */
  ofConnections(lines: readonly IndexedLine[]): IndexedLine[] {
    const wanted = new Set(
      lines.flatMap(({ event }) => ('connection' in event ? event.connection : [])),
    );
    const numbers = [...wanted];
    return this.#find(
      ({ connections }) => mayHaveAny(connections, numbers),
      ({ event }) => event.type === 'connection' && wanted.has(event.connection),
    );
  }

  callsOf(step: string): IndexedLine[] {
    return this.#find(
      ({ stepsOfCalls }) => stepsOfCalls.has(step),
      ({ event }) => event.type === 'call' && event.step === step,
    );
  }

  /**
   * For each entry that changes in the part, its last earlier change other than a renewal. Without
   * that line, a write over the entry would look like its creation.
   */
  changesBefore(part: readonly IndexedLine[]): IndexedLine[] {
    const start = part[0]?.position ?? 0;
    const changes = part.map(({ event }) => event).filter((event) => event.type === 'change');
    const keysToFind = new Map(changes.map((change) => [entryIdOf(change), change.key]));
    const takeIfPrevious = ({ event, position }: IndexedLine): boolean =>
      position < start &&
      event.type === 'change' &&
      event.what !== 'renewed' &&
      keysToFind.delete(entryIdOf(event));
    return this.#index.blocks
      .filter(({ positions }) => positions.first < start)
      .reverse()
      .flatMap((block) => {
        const hasKey = [...keysToFind.values()].some((key) => block.changedKeys.has(key));
        return hasKey ? this.#read(block).toReversed().filter(takeIfPrevious) : [];
      });
  }
}

/**
 * The faults that overlap a part. A fault that was not proved or not healed is always included,
 * because it casts doubt on the other steps too.
 */
const relevantFaults = (
  { rareLines }: HistoryIndex,
  parts: readonly (readonly IndexedLine[])[],
): ReadonlySet<HistoryEvent> => {
  const faultLines = rareLines.map(({ event }) => event).filter((event) => event.type === 'fault');
  const timeOf = (line: IndexedLine | undefined) => line?.event.at ?? 0;
  const faults = [...grouped(faultLines, ({ step }) => step).values()].filter((lines) => {
    const end = lines.at(-1);
    if (end?.phase !== 'healed' || lines.some(({ phase }) => phase === 'unproved')) return true;
    return parts.some((part) => lines[0].at <= timeOf(part.at(-1)) && end.at >= timeOf(part[0]));
  });
  return new Set(faults.flat());
};

/** The evidence of these steps, in the order of the history. */
export const linesAbout = (index: HistoryIndex, steps: readonly string[]): IndexedLine[] => {
  const finder = new LineFinder(index);
  const parts = steps.map((step) => finder.inPart(index.partOf(step)));
  const ofSteps = [
    ...parts.flat().filter(({ event }) => event.type !== 'call-profile'),
    ...parts.flatMap((part) => finder.changesBefore(part)),
    ...finder.ofQueries(steps.flatMap((step) => index.partOf(step).waitingQueryIds)),
  ];
  const faults = relevantFaults(index, parts);
  const lines = [
    ofSteps,
    finder.ofQueries(ofSteps.flatMap(({ event }) => queryIdOf(event) ?? [])),
    finder.ofConnections(ofSteps),
    steps.flatMap((step) => finder.callsOf(step)),
    index.rareLines.filter(({ event }) => event.type !== 'fault' || faults.has(event)),
    index.lastProfile ?? [],
  ].flat();
  const byPosition = new Map(lines.map((line) => [line.position, line]));
  return [...byPosition.values()].sort((one, other) => one.position - other.position);
};
