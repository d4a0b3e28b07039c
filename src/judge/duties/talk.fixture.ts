/** Builds a history with the tap's lines, and names the duties that it breaks. */
import { HistoryBuilder, KEY } from '../../history/history-builder.fixture.ts';
import { upgradeOfLines } from '../../history/older-lines.ts';
import { RunState } from '../../history/run-state.ts';
import { type ChangeLine, type RequestLine, TAP } from '../../model/conversation.ts';
import type { Begin } from '../../model/event.ts';
import { EventDispatcher } from '../checkers/event-dispatcher.ts';
import { breachesIn } from './breaches.ts';

type Change = Omit<ChangeLine, 'type' | 'key' | 'node'> & { readonly key?: string };
type Effect = Omit<Change, 'by' | 'request'>;

export const CREATED: Effect = { what: 'created', ttl: 1_000 };
export const RENEWED: Effect = { what: 'renewed', ttl: 1_000 };
export const DELETED: Effect = { what: 'deleted' };

export class Talk extends HistoryBuilder {
  /** Undefined where the servers keep one store. */
  readonly #node: string | undefined;
  #requests = 0;

  constructor(
    options: ConstructorParameters<typeof HistoryBuilder>[0] & { readonly isStore?: true } = {},
  ) {
    super({ topology: 'single', ...options });
    this.#node = options.isStore ? undefined : 'redis-1';
    for (const node of options.isStore ? [undefined] : (options.nodes ?? ['redis-1'])) {
      this.watch('on', node);
    }
  }

  watch(state: 'on' | 'off', node = this.#node): this {
    return this.line(TAP, { type: 'watch', state, ...(node && { node }) });
  }

  /** A request, what it does, and its reply. */
  send(
    by: string,
    text: string,
    reply: string | undefined,
    effect?: Effect,
    more: Partial<
      Pick<RequestLine, 'node' | 'listens' | 'setsExpiry' | 'unlocks' | 'topic' | 'text'>
    > = {},
  ): this {
    this.#requests += 1;
    const id = this.#requests;
    const where = { by, node: more.node ?? 'redis-1', connection: 1 };
    this.line(TAP, { type: 'request', ...where, id, topic: 'lock', text, shape: text, ...more });
    if (effect) this.change({ ...effect, by, request: id }, this.#node && where.node);
    if (reply !== undefined) {
      this.line(TAP, {
        type: 'reply',
        ...where,
        request: id,
        text: reply,
        ...(/^[A-Z]{4,}$/.test(reply) && { error: true }),
      });
    }
    return this;
  }

  /** A late reply to the last request. */
  answer(by: string, text: string): this {
    return this.line(TAP, {
      type: 'reply',
      by,
      node: 'redis-1',
      connection: 1,
      request: this.#requests,
      text,
    });
  }

  change(change: Change, node = this.#node): this {
    return this.line(TAP, { type: 'change', key: KEY, ...(node && { node }), ...change });
  }

  ask(writer: string): this {
    this.invoke(writer, 'acquire');
    return this;
  }

  /** It asks, creates its entry, and enters. */
  take(writer: string, effect = CREATED): this {
    return this.ask(writer).send(writer, 'SET', 'OK', effect).enter(writer);
  }

  /** It leaves, and its release does this. */
  give(
    writer: string,
    release: (talk: this) => unknown = (talk) => talk.send(writer, 'DEL', '1', DELETED),
  ): this {
    this.exit(writer);
    const op = this.invoke(writer, 'release');
    release(this);
    return this.line(writer, { type: 'ok', op, f: 'release', key: KEY });
  }

  /** The tap closes the contender's connection. */
  disconnect(by: string): this {
    const close = (): this =>
      this.line(TAP, { type: 'connection', by, node: 'redis-1', connection: 1, state: 'closed' });
    return this.during(`${by}>redis-1`, close, 'close-after');
  }

  lose(writer: string): this {
    return this.line(writer, { type: 'exit', op: 0, key: KEY, lost: true });
  }

  /** A fault of the contender's link, while this happens. */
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

  get run(): RunState {
    const run = new RunState(this.events[0] as Begin);
    const dispatcher = new EventDispatcher(run);
    this.wait(300).line('conductor', { type: 'end', counts: {} });
    // Tests state a request by its text, as older histories do.
    for (const [index, event] of this.events.map(upgradeOfLines()).entries()) {
      dispatcher.dispatch(event, index + 1);
    }
    dispatcher.end(this.events.length);
    return run;
  }

  get breaches(): string[] {
    return breachesIn(this.run).map(({ breach }) => breach?.name ?? '');
  }
}
