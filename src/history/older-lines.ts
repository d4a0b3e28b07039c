/**
 * Upgrades the lines of histories that older versions recorded, so that stored runs can still be
 * judged. There, the proxy described a Redis request or reply only by a text for people, such as
 * `WAIT 2 100`. Current lines have fields for such facts (`replicas: 2`), and this file derives
 * them from the text. Apart from the reports, nothing else reads that text. The wording that is
 * parsed here is frozen in stored runs.
 */

import type { ErrorKind } from '../model/conversation.ts';
import type { EventOf, HistoryEvent } from '../model/event.ts';

const WAIT = /^WAIT ([1-9]\d*)/i;
/** Errors of a Redis that cannot serve any client at the moment. */
const UNREADY = /^(LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|TRYAGAIN|OOM|MISCONF|BUSY)/;
/** Commands that change a part of a value, such as a count or a list, and do not replace it. */
const ADDING = /^(H?INCR|DECR|ZINCR|APPEND|SETRANGE|SETBIT|[LR]P(USH|OP)|LREM)/i;
/** A ZADD of one member. It captures the score. */
const SCORING = /^ZADD \S+ (?:[A-Z]{2} )*([\d.]+) \S+$/i;

/** Any word after the command may be a key. A word with a space stands in quotes. */
const wordsIn = (text: string): string[] =>
  (text.match(/"(?:[^"\\]|\\.)*"|\S+/g) ?? [])
    .slice(1)
    .map((word) => word.replace(/^"(.*)"$/, '$1').replaceAll('\\"', '"'));

const errorKindOf = (text: string): ErrorKind | undefined => {
  if (UNREADY.test(text)) return 'unready';
  return text.startsWith('NOSCRIPT') ? 'unknown-script' : undefined;
};

/** `replicas`: how many a WAIT asks for. `commits`: the request commits a transaction. */
const requestFacts = ({ text }: EventOf<'request'>): Partial<EventOf<'request'>> => {
  const replicas = Number(WAIT.exec(text)?.[1]);
  return {
    keys: wordsIn(text),
    ...(replicas > 0 && { replicas }),
    ...(text === 'EXEC' && { commits: true }),
  };
};

/**
 * `refused`: a conditional request did nothing. `deferred`: the request was queued in a
 * transaction. `replicas`: how many have confirmed a WAIT.
 */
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

/** For a `change` line, which records the effect of `command` on a key. */
const changeFacts = (command: string): Partial<EventOf<'change'>> => {
  const score = Number(SCORING.exec(command)?.[1]);
  return { ...(ADDING.test(command) && { adds: true }), ...(Number.isFinite(score) && { score }) };
};

/**
 * Merges the derived facts with the line, whose own fields win. A spread of both objects would take
 * three times as long as parsing the line.
 */
const withFacts = <E extends HistoryEvent>(event: E, facts: Partial<E>): E =>
  Object.assign(facts, event);

/**
 * Returns a function that upgrades the lines of one history. Call it for each line in order, since
 * it remembers the requests for their replies. It leaves current lines as they are.
 */
export const createLineUpgrader = (): ((event: HistoryEvent) => HistoryEvent) => {
  const olderRequests = new Map<number | undefined, string>();
  return (event) => {
    // Current request lines always have `keys`.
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
