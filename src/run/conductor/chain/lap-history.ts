/**
 * Cuts the history of one lap out of that of its chain. Of the earlier laps it keeps only what still
 * holds: the connections that are open, and what the judge must know about each of them.
 */

import { SUBSCRIBES, UNSUBSCRIBES } from '../../../history/failover/listening.ts';
import type { HistoryEvent } from '../../../model/event.ts';
import { grouped } from '../../../model/grouped.ts';
import type { Begin } from '../../../model/stored/begin-line.ts';
import type { HistoryIndex, IndexedLine } from '../history-index.ts';

const isConnectionClosed = ({ event }: IndexedLine): boolean =>
  event.type === 'connection' && event.state === 'closed';

/**
 * Its opening, its subscriptions, the commands that name its client, its first write, its latest
 * session, and the commands that await their replies.
 */
const stateOfConnection = (lines: readonly IndexedLine[]): IndexedLine[] => {
  const answered = new Set(lines.map(({ event }) => event.type === 'reply' && event.request));
  const commands = lines.flatMap(({ event }) => (event.type === 'request' ? event : []));
  const firstWrite = commands.find(({ traits }) => traits?.use === 'write');
  const sessionCommands = lines.flatMap(({ event }) =>
    event.type === 'reply' && event.session ? [event.request] : [],
  );
  const kept = new Set<number | undefined>(
    commands
      .filter(({ shape, client, id }) => {
        const isAboutSubscription = SUBSCRIBES.test(shape) || UNSUBSCRIBES.test(shape);
        const namesClient = client?.library !== undefined || client?.version !== undefined;
        return isAboutSubscription || namesClient || id === firstWrite?.id || !answered.has(id);
      })
      .map(({ id }) => id),
  );
  if (sessionCommands.length > 0) kept.add(sessionCommands.at(-1));
  return lines.filter(({ event }) => {
    if (event.type === 'request') return kept.has(event.id);
    return event.type === 'reply' ? kept.has(event.request) : event.type === 'connection';
  });
};

const connectionOf = ({ event }: IndexedLine): number | undefined =>
  'connection' in event ? event.connection : undefined;

const stillHolds = ({ type }: HistoryEvent): boolean => type === 'dependencies';

/** The lines that a later lap needs of these. The first one begins the history. */
const carriedOver = ([first, ...lines]: readonly IndexedLine[]): IndexedLine[] => {
  const ofOpenConnections = [...grouped(lines, connectionOf)].flatMap(([connection, ofOne]) =>
    connection === undefined || ofOne.some(isConnectionClosed) ? [] : stateOfConnection(ofOne),
  );
  const kept = [...lines.filter(({ event }) => stillHolds(event)), ...ofOpenConnections];
  return first ? [first, ...kept.sort((one, other) => one.position - other.position)] : [];
};

/** A lap has megabytes of lines, so those of the earlier laps are not read again. */
export class LapHistory {
  #carried: IndexedLine[] = [];
  /** Where the present lap begins in the history of the chain. */
  #firstPosition = 0;

  get isLaterLap(): boolean {
    return this.#firstPosition > 0;
  }

  /** The lines of the present lap so far, with `begin` as the first. */
  linesIn(index: HistoryIndex, begin: Begin): IndexedLine[] {
    const [first, ...lines] = this.#readLines(index);
    if (!first) return [];
    const { writer, incarnation, seq, at } = first.event;
    return [{ ...first, event: { writer, incarnation, seq, at, ...begin } }, ...lines];
  }

  /** Ends the present lap with the last line of the index. */
  turn(index: HistoryIndex): void {
    this.#carried = carriedOver(this.#readLines(index));
    this.#firstPosition = index.lineCount;
  }

  #readLines(index: HistoryIndex): IndexedLine[] {
    const ofLap = index.blocks
      .filter(({ positions }) => positions.last >= this.#firstPosition)
      .flatMap((block) => index.read(block))
      .filter(({ position }) => position >= this.#firstPosition);
    return [...this.#carried, ...ofLap];
  }
}
