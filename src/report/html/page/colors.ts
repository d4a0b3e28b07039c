/**
 * Browser code of the HTML report: the colours of the timeline, and what they mean. They are read
 * from the page's CSS variables, so they follow the reader's light or dark theme.
 */
import type { BarKind, Picture } from '../picture-data.ts';

export const colorOf = (name: string): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/**
 * The CSS variable for each mark on the row of faults: a fault that lasts (`span`), or a moment at
 * which something was killed, came `back`, or was promoted to primary. Other bars use the variable
 * of their own name.
 */
const FAULT_MARK_COLORS: Readonly<Record<string, string>> = {
  span: 'fault',
  kill: 'moment',
  back: 'moment',
  promoted: 'moment',
};

export const colorOfBar = (kind: BarKind): string => colorOf(FAULT_MARK_COLORS[kind] ?? kind);

type Meanings = Readonly<Partial<Record<BarKind | 'overlap', string>>>;

const OF_ANY_RUN: Meanings = {
  key: 'the server has the key',
  'seen-key': 'the server was seen with the key, and may have had it for longer',
  gate: 'is held back by the test',
  stopped: 'is paused',
  blocked: 'has its event loop blocked',
  span: 'a fault is active',
};

/** What each kind of bar means, in the order of the legend. */
export const MEANINGS: Readonly<Record<Picture['shows'], Meanings>> = {
  lock: {
    overlap: 'two holders at once',
    waiting: 'waits for the lock',
    holding: 'holds the lock',
    'past-lease': 'works on after its lease has ended',
    indeterminate: 'may be dead already',
    kept: 'is kept in the critical section by the test',
    ...OF_ANY_RUN,
  },
  work: {
    overlap: 'the same work runs twice at once',
    holding: 'is working',
    indeterminate: 'may be dead already',
    kept: 'is kept at work by the test',
    ...OF_ANY_RUN,
  },
  requests: {
    request: 'handles a request',
    holding: 'holds the lock',
    'past-lease': 'goes on without the lock',
    query: 'a query',
    delayed: 'the query that the test delays or interrupts',
    deciding: 'the deciding write',
    ...OF_ANY_RUN,
  },
};
