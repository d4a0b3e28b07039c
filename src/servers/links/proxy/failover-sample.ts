/**
 * Thins out the proxy's lines in a run that watches a failover. Such a run lasts for minutes, and a
 * broken client may repeat a query, or reconnect, thousands of times a second.
 *
 * A query or connection that repeats too often is withheld. It is written after all if it turns out
 * to be news: the query hangs, its reply differs from the previous one, or the connection stays
 * open. So the history shows the state of each lasting connection, at most about a second late.
 */

import QuickLRU from 'quick-lru';
import type {
  ChangeLine,
  ConnectionLine,
  ConversationLine,
  QueryLine,
  ReplyLine,
} from '../../../model/stored/conversation.ts';
import { type Clock, millisToNanos, type Nanos } from '../../../model/time.ts';
import { Sampler } from './sampler.ts';

const RATE = { burst: 20, interval: 500 };
/**
 * For the queries that work. It is several times the rate of a request stream, since a request is
 * judged by the queries that it has caused.
 */
const WORKING_RATE = { burst: 50, interval: 50 };
const LONGEST_DELAY: Nanos = millisToNanos(1_000);
/** Beyond this many lines, which is about 20 MB, even the traffic of a known lock is sampled. */
const MOST_LINES_IN_FULL = 60_000;
const QUERIES_REMEMBERED = 10_000;

interface Timed<Line> {
  readonly line: Line;
  readonly at: Nanos;
}

interface ConnectionState {
  /** The line of its opening, until that has been written. */
  withheldOpening: Timed<ConnectionLine> | undefined;
  /** By id, with the oldest first. */
  readonly unanswered: Map<number, Timed<QueryLine>>;
  /** For each shape, the outcome of the last reply that was written. */
  readonly outcomes: Map<string, string>;
  /** For each shape, its latest reply if the history still shows another outcome. */
  readonly withheldReplies: Map<string, Timed<ReplyLine> & { readonly query: QueryLine }>;
}

export interface FailoverSampleOptions {
  readonly clock: Pick<Clock, 'now'>;
  /**
   * True if the test knows the lock's keys. The lock's queries are then sampled only while they
   * fail, because the judge needs each acquire and release to tell who holds the lock.
   */
  readonly isLockKnown: boolean;
  readonly write: (line: ConversationLine) => void;
}

/** A frequent command must not crowd out a rare one that differs only in its keys. */
const groupOf = ({ by, node, shape, families = [] }: QueryLine): string =>
  `${by} ${node} ${shape} ${families[0]}`;

const outcomeOf = ({ error, refused, text }: ReplyLine): string => {
  if (error) return text.split(' ', 1).join();
  return refused ? 'refused' : 'done';
};

export class FailoverSample {
  readonly #options: FailoverSampleOptions;
  readonly #sampler: Sampler;
  readonly #workingSampler: Sampler;
  readonly #connections = new Map<number, ConnectionState>();
  readonly #writtenQueries = new WeakSet<QueryLine>();
  readonly #queries = new QuickLRU<number, QueryLine>({ maxSize: QUERIES_REMEMBERED });
  /** The groups whose last query got an error, or lost its connection. */
  readonly #failingGroups = new Set<string>();
  #lineCount = 0;

  constructor(options: FailoverSampleOptions) {
    this.#options = options;
    this.#sampler = new Sampler(options.clock, RATE);
    this.#workingSampler = new Sampler(options.clock, WORKING_RATE);
  }

  add(line: ConversationLine): void {
    if (line.type === 'connection' && line.state === 'open') this.#onOpen(line);
    else if (line.type === 'connection') this.#onClosed(line);
    else if (line.type === 'request') this.#onQuery(line);
    else if (line.type === 'reply') this.#onReply(line);
    else if (line.type === 'change') this.#onChange(line);
    else this.#write(line);
  }

  /** Writes what has been withheld for too long. Call it several times a second. */
  tick(): void {
    const due = this.#options.clock.now() - LONGEST_DELAY;
    for (const state of this.#connections.values()) {
      if (state.withheldOpening && state.withheldOpening.at <= due) this.#writeOpening(state);
      for (const { query, line, at } of state.withheldReplies.values()) {
        if (at <= due) this.#writeReply(state, query, line);
      }
      // Later queries only wait behind the oldest one.
      const [oldest] = state.unanswered.values();
      if (oldest && oldest.at <= due) this.#writeQuery(oldest.line);
    }
  }

  get #keepsLockInFull(): boolean {
    return this.#options.isLockKnown && this.#lineCount < MOST_LINES_IN_FULL;
  }

  #admits(group: string): boolean {
    return this.#sampler.admit(group) !== undefined;
  }

  #onOpen(line: ConnectionLine): void {
    const state: ConnectionState = {
      withheldOpening: { line, at: this.#options.clock.now() },
      unanswered: new Map(),
      outcomes: new Map(),
      withheldReplies: new Map(),
    };
    this.#connections.set(line.connection, state);
    if (this.#admits(`${line.by} ${line.node} connection`)) this.#writeOpening(state);
  }

  #onClosed(line: ConnectionLine): void {
    const state = this.#connections.get(line.connection);
    if (!state) return;
    for (const query of state.unanswered.values()) this.#failingGroups.add(groupOf(query.line));
    if (!state.withheldOpening) this.#write(line);
    this.#connections.delete(line.connection);
  }

  #onQuery(line: QueryLine): void {
    const state = this.#connections.get(line.connection);
    if (!state) return;
    state.unanswered.set(line.id, { line, at: this.#options.clock.now() });
    this.#queries.set(line.id, line);
    const group = groupOf(line);
    const isFailing = this.#failingGroups.has(group);
    const isKept = line.topic === 'lock' && this.#keepsLockInFull && !isFailing;
    // Some drivers prepare each statement anew, which says nothing about the work.
    const isWorking = !isFailing && line.traits?.use !== 'chatter';
    const omitted = isKept ? 0 : (isWorking ? this.#workingSampler : this.#sampler).admit(group);
    if (omitted !== undefined) this.#writeQuery(line, omitted);
  }

  #onReply(line: ReplyLine): void {
    const state = this.#connections.get(line.connection);
    if (!state) return;
    if (line.request === undefined) {
      if (this.#admits(`${line.by} ${line.node} push`)) this.#write(line);
      return;
    }
    // A subscription gets a reply for each channel, of which the first is enough.
    const query = state.unanswered.get(line.request)?.line;
    if (!query) return;
    state.unanswered.delete(query.id);
    const group = groupOf(query);
    if (line.error) this.#failingGroups.add(group);
    else this.#failingGroups.delete(group);
    const outcome = outcomeOf(line);
    const isNews = state.outcomes.get(query.shape) !== outcome;
    if (this.#writtenQueries.has(query) || (isNews && this.#admits(`${group} ${outcome}`))) {
      this.#writeReply(state, query, line);
    } else if (isNews) {
      const at = state.withheldReplies.get(query.shape)?.at ?? this.#options.clock.now();
      state.withheldReplies.set(query.shape, { query, line, at });
    } else {
      state.withheldReplies.delete(query.shape);
    }
  }

  #onChange(line: ChangeLine): void {
    const { request, ...withoutQuery } = line;
    const query = request === undefined ? undefined : this.#queries.get(request);
    // The many changes of a job queue must not crowd out the two of a lock.
    const group = query ? groupOf(query) : `${line.by} ${line.node}`;
    if (!this.#keepsLockInFull && !this.#admits(`${group} ${line.what}`)) return;
    // The server may report a change before its reply arrives.
    if (query && this.#connections.get(query.connection)?.unanswered.has(query.id)) {
      this.#writeQuery(query);
    }
    this.#write(query && this.#writtenQueries.has(query) ? line : withoutQuery);
  }

  #writeOpening(state: ConnectionState): void {
    const opening = state.withheldOpening;
    state.withheldOpening = undefined;
    if (opening) this.#write(opening.line);
  }

  #writeQuery(query: QueryLine, omitted = 0): void {
    if (this.#writtenQueries.has(query)) return;
    this.#writtenQueries.add(query);
    this.#write(omitted > 0 ? { ...query, omitted } : query);
  }

  #writeReply(state: ConnectionState, query: QueryLine, reply: ReplyLine): void {
    state.outcomes.set(query.shape, outcomeOf(reply));
    state.withheldReplies.delete(query.shape);
    this.#writeQuery(query);
    this.#write(reply);
  }

  #write(line: ConversationLine): void {
    const state = 'connection' in line && this.#connections.get(line.connection);
    if (state) this.#writeOpening(state);
    this.#lineCount += 1;
    this.#options.write(line);
  }
}
