/** Finds contenders that never follow to a new primary: it is free, and they keep asking the old one. */

import { grantingNodes } from '../../../history/grant.ts';
import type { PendingAcquires } from '../../../history/pending-acquires.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { ServerState } from '../../../history/server-state.ts';
import type { EventOf, NodeAnswer } from '../../../model/event.ts';
import { list, span } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import { TIME_TO_FOLLOW } from '../../../model/tolerances.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Handlers } from '../checker.ts';

interface SeenPromotion {
  readonly node: string;
  readonly line: number;
  /** The node that granted the lock before. */
  readonly old: string | undefined;
  readonly contenders: Set<string>;
  /** Since when no fault has kept contenders from it. */
  servesSince: Nanos | undefined;
  /** When it was last seen without a key. */
  freeAt: Nanos;
  /** The time for which contenders asked for the lock. */
  from: Nanos;
  to: Nanos;
  key: string;
  /** The lines of missed steps, and of the last failed attempt. */
  readonly missedLines: number[];
  lastLine: number;
}

export class UnusedPrimary {
  readonly #servers: ServerState;
  readonly #acquires: PendingAcquires;
  #granting: string | undefined;
  /** Undefined as soon as the new primary is used or hit by a fault. */
  #promotion: SeenPromotion | undefined;

  constructor({ servers, acquires }: RunState) {
    this.#servers = servers;
    this.#acquires = acquires;
  }

  readonly on: Handlers = {
    milestone: (event, line) => this.#milestone(event, line),
    fault: (event) => this.#fault(event),
    observed: (event) => this.#observed(event),
    'ok acquire': (event) => this.#granted(event),
    'fail acquire': (event, line) => this.#refused(event, line),
    'info acquire': (event, line) => this.#refused(event, line),
  };

  #milestone({ what, node, at }: EventOf<'milestone'>, line: number): void {
    if (what === 'missed') this.#promotion?.missedLines.push(line);
    if (what !== 'promoted' || node === undefined || this.#servers.needs !== 'primary') return;
    const attempts = { contenders: new Set<string>(), freeAt: 0, from: Number.POSITIVE_INFINITY, to: 0, key: '' };
    this.#promotion = { node, line, old: this.#granting, servesSince: undefined, ...attempts, missedLines: [], lastLine: line };
    this.#update(at);
  }

  #fault({ at }: EventOf<'fault'>): void {
    if (this.#servers.primary === undefined) this.#promotion = undefined;
    this.#update(at);
  }

  #update(at: Nanos): void {
    if (this.#promotion) this.#promotion.servesSince = this.#servers.primaryServes ? (this.#promotion.servesSince ?? at) : undefined;
  }

  #observed({ nodes, from }: EventOf<'observed'>): void {
    if (!this.#promotion) return;
    const key = nodes[this.#promotion.node];
    if (key === null) this.#promotion.freeAt = from;
    else if (key !== undefined && 'value' in key) this.#promotion = undefined;
  }

  #granted({ answers = [] }: EventOf<'ok'>): void {
    const nodes = grantingNodes({ answers });
    if (!this.#promotion) [this.#granting] = nodes;
    else if (nodes.length === 0 || nodes.includes(this.#promotion.node)) this.#promotion = undefined;
  }

  #refused(event: EventOf<'fail' | 'info'>, line: number): void {
    const { answers = [], at } = event;
    const pending = this.#acquires.of(event);
    const promotion = this.#promotion;
    if (!promotion) return;
    if (answers.some(({ node, said }) => node === promotion.node && hasAnswered(said))) this.#promotion = undefined;
    const from = Math.max(pending?.since ?? at, promotion.servesSince ?? at);
    if (!pending || at - from <= TIME_TO_FOLLOW) return;
    promotion.contenders.add(pending.contender);
    promotion.from = Math.min(promotion.from, from);
    promotion.to = at;
    promotion.key = pending.key;
    promotion.lastLine = line;
  }

  /** Call it after the last line. */
  conclude(): Finding | undefined {
    if (!this.#promotion) return undefined;
    const { node, old, line, contenders, freeAt, from, to, key, missedLines, lastLine } = this.#promotion;
    if (contenders.size === 0 || freeAt - from <= TIME_TO_FOLLOW) return undefined;
    const names = [...contenders].toSorted();
    return {
      check: 'liveness',
      text: `Nobody was granted ${key} for ${span(from, to)}, though ${node} had become the primary and was free: ${list(names)} did not take it there, and may still be connected to ${old ?? 'the old one'}.`,
      key,
      contenders: names,
      from,
      to,
      lines: [line, ...missedLines, lastLine].toSorted((one, other) => one - other),
      counts: true,
    };
  }
}

const hasAnswered = (said: NodeAnswer['said']): boolean => said !== 'timeout' && said !== 'error' && said !== 'unsent';
