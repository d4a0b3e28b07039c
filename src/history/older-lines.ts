/**
 * Older versions of the tap wrote only a text for people. This derives the facts of today's lines
 * from that text, and is its only reader outside the reports. The wording that it parses is frozen
 * in stored runs.
 */
import type { ErrorKind } from '../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../model/event.ts';

const WAIT = /^WAIT ([1-9]\d*)/i;
const UNREADY = /^(LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|TRYAGAIN|OOM|MISCONF|BUSY)/;
const ADDING = /^(H?INCR|DECR|ZINCR|APPEND|SETRANGE|SETBIT|[LR]P(USH|OP)|LREM)/i;
const SCORING = /^ZADD \S+ (?:[A-Z]{2} )*([\d.]+) \S+$/i;

/** Any word after the command may be a key. A word with a space stands in quotes. */
const wordsIn = (text: string): string[] =>
  (text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [])
    .slice(1)
    .map((word) => word.replace(/^"(.*)"$/, '$1').replaceAll('\\"', '"'));

const errorKindOf = (text: string): ErrorKind | undefined =>
  UNREADY.test(text) ? 'unready' : text.startsWith('NOSCRIPT') ? 'unknown-script' : undefined;

const requestFacts = ({ text }: EventOf<'request'>): Partial<EventOf<'request'>> => {
  const replicas = Number(WAIT.exec(text)?.[1]);
  return {
    keys: wordsIn(text),
    ...(replicas > 0 && { replicas }),
    ...(text === 'EXEC' && { commits: true }),
  };
};

const replyFacts = (
  { text, error }: EventOf<'reply'>,
  request: string,
): Partial<EventOf<'reply'>> => {
  const errorKind = error && errorKindOf(text);
  return {
    ...(errorKind && { errorKind }),
    ...((text === '0' || text === 'nil') && { refused: true }),
    ...(text === 'QUEUED' && { deferred: true }),
    ...(WAIT.test(request) && /^\d+$/.test(text) && { replicas: Number(text) }),
  };
};

const changeFacts = (command: string): Partial<EventOf<'change'>> => {
  const score = Number(SCORING.exec(command)?.[1]);
  return { ...(ADDING.test(command) && { adds: true }), ...(Number.isFinite(score) && { score }) };
};

/**
 * The line's own fields win. A spread of both objects would take three times as long as parsing the
 * line.
 */
const withFacts = <E extends HistoryEvent>(event: E, facts: Partial<E>): E =>
  Object.assign(facts, event);

/**
 * @returns a function for the lines of one history, in their order. It leaves today's lines as they
 *   are.
 */
export const upgradeOfLines = (): ((event: HistoryEvent) => HistoryEvent) => {
  const olderRequests = new Map<number | undefined, string>();
  return (event) => {
    if (event.type === 'request' && !event.keys) {
      olderRequests.set(event.id, event.text);
      return withFacts(event, requestFacts(event));
    }
    if (olderRequests.size === 0 || (event.type !== 'reply' && event.type !== 'change')) {
      return event;
    }
    const request = olderRequests.get(event.request) ?? '';
    if (event.type === 'reply') return withFacts(event, replyFacts(event, request));
    return withFacts(event, changeFacts(event.command ?? request));
  };
};
