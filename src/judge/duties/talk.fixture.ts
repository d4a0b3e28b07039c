/**
 * A test helper that builds a history with the queries, replies and key changes that the proxy
 * would write, and then names the duties that the lock broke in it.
 *
 * For example, `new Talk().take('c1').give('c1').breaches` is empty: c1 sets its key, enters,
 * leaves and deletes its key. The `writer` or `by` of a method is the contender that acts.
 */
import { HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { createMigration } from '../../history/migrate-history.ts';
import { RunState } from '../../history/run-state.ts';
import { PROXY } from '../../model/conversation.ts';
import type { Begin } from '../../model/stored/begin-line.ts';
import type { ChangeLine, QueryLine } from '../../model/stored/conversation.ts';
import { EventDispatcher } from '../checkers/event-dispatcher.ts';
import { breachesIn } from './breaches.ts';

type Change = Omit<ChangeLine, 'type' | 'key' | 'node'> & { readonly key?: string };
type Effect = Omit<Change, 'by' | 'request'>;

export const CREATED: Effect = { what: 'created', ttl: 1_000 };
export const RENEWED: Effect = { what: 'renewed', ttl: 1_000 };
export const DELETED: Effect = { what: 'deleted' };

export class Talk extends HistoryBuilder {
  /** Undefined with `isStore`, where the servers form one store by consensus, as etcd's do. */
  readonly #node: string | undefined;
  #queries = 0;

  constructor(
    options: ConstructorParameters<typeof HistoryBuilder>[0] & { readonly isStore?: true } = {},
  ) {
    super({ topology: 'single', ...options });
    this.#node = options.isStore ? undefined : 'redis-1';
    for (const node of options.isStore ? [undefined] : (options.nodes ?? ['redis-1'])) {
      this.watch('on', node);
    }
  }

  /** Starts or stops the recording of changes on a server. */
  watch(state: 'on' | 'off', node = this.#node): this {
    return this.line(PROXY, { type: 'watch', state, ...(node && { node }) });
  }

  /**
   * A query, its effect on the key, and its reply. A reply in capitals, such as `NOSCRIPT`, is an
   * error.
   */
  send(
    by: string,
    text: string,
    reply: string | undefined,
    effect?: Effect,
    queryFields: Partial<
      Pick<QueryLine, 'node' | 'listens' | 'setsExpiry' | 'unlocks' | 'topic' | 'text'>
    > = {},
  ): this {
    this.#queries += 1;
    const id = this.#queries;
    const where = { by, node: queryFields.node ?? 'redis-1', connection: 1 };
    this.line(PROXY, {
      type: 'request',
      ...where,
      id,
      topic: 'lock',
      text,
      shape: text,
      ...queryFields,
    });
    if (effect) this.change({ ...effect, by, request: id }, this.#node && where.node);
    if (reply !== undefined) {
      this.line(PROXY, {
        type: 'reply',
        ...where,
        request: id,
        text: reply,
        ...(/^[A-Z]{4,}$/.test(reply) && { error: true }),
      });
    }
    return this;
  }

  /** A late reply to the last query. */
  answer(by: string, text: string): this {
    return this.line(PROXY, {
      type: 'reply',
      by,
      node: 'redis-1',
      connection: 1,
      request: this.#queries,
      text,
    });
  }

  change(change: Change, node = this.#node): this {
    return this.line(PROXY, { type: 'change', key: KEY, ...(node && { node }), ...change });
  }

  ask(writer: string): this {
    this.invoke(writer, 'acquire');
    return this;
  }

  /** The contender asks for the lock, creates its key, and enters. */
  take(writer: string, effect = CREATED): this {
    return this.ask(writer).send(writer, 'SET', 'OK', effect).enter(writer);
  }

  /** The contender leaves and releases the lock. By default, the release deletes its key. */
  give(
    writer: string,
    release: (talk: this) => unknown = (talk) => talk.send(writer, 'DEL', '1', DELETED),
  ): this {
    this.exit(writer);
    const op = this.invoke(writer, 'release');
    release(this);
    return this.line(writer, { type: 'ok', op, f: 'release', key: KEY });
  }

  /** The proxy closes the contender's connection. */
  disconnect(by: string): this {
    const close = (): this =>
      this.line(PROXY, { type: 'connection', by, node: 'redis-1', connection: 1, state: 'closed' });
    return this.during(`${by}>redis-1`, close, 'close-after');
  }

  /** The contender leaves because its lock reports that it is lost. */
  lose(writer: string): this {
    return this.line(writer, { type: 'exit', op: 0, key: KEY, lost: true });
  }

  /** Wraps the events that `happen` adds in a fault of `target`, a link such as `c1>redis-1`. */
  during(target: string, happen: (talk: this) => unknown, kind = 'cut'): this {
    const fault = {
      type: 'fault',
      step: 'fault',
      fault: kind,
      targets: [target],
      nodes: target.split('>').slice(1),
      detail: 'cut',
    } as const;
    this.line('nemesis', { ...fault, phase: 'inject' });
    happen(this);
    return this.line('nemesis', { ...fault, phase: 'healed' });
  }

  /** Ends the history, and reads it into the record that the rules use. */
  get run(): RunState {
    const run = new RunState(this.events[0] as Begin);
    const dispatcher = new EventDispatcher(run);
    this.wait(300).line('conductor', { type: 'end', counts: {} });
    // Tests state a query by its text, as histories of version 1 do.
    for (const [index, event] of this.events.map(createMigration()).entries()) {
      dispatcher.dispatch(event, index + 1);
    }
    dispatcher.end();
    return run;
  }

  get breaches(): string[] {
    return breachesIn(this.run).map(({ breach }) => breach?.name ?? '');
  }
}
