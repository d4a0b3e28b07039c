/**
 * `Facts` wraps the record of a finished run, and adds the conclusions that several causes and
 * explanations share, such as whether the lock renews its lease. Some answers are cached, so ask
 * only after the whole history has been read.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import { leaseOf } from '../../history/held-key.ts';
import type { Grant, Hold } from '../../history/holds.ts';
import { lastSeenAlive } from '../../history/loss.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Promotion } from '../../history/server-state.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';
import { UngrantedEntries } from './ungranted-entries.ts';

/**
 * A release or an extension that hit another contender's key. The record has one `Theft` for each
 * server, and this joins those of one query.
 */
export interface KeyTheft {
  readonly thief: string;
  /** The query was an extension, and not a release. */
  readonly extended: boolean;
  readonly victim: Grant;
  readonly nodes: string[];
  readonly at: Nanos;
  readonly line: number;
}

export class Facts {
  readonly run: RunState;
  readonly ungrantedEntries: UngrantedEntries;
  #keyThefts: KeyTheft[] | undefined;
  #renews: boolean | undefined;

  constructor(run: RunState) {
    this.run = run;
    this.ungrantedEntries = new UngrantedEntries(run);
  }

  /** In the order of the history. The thefts of one query have the same line. */
  get keyThefts(): readonly KeyTheft[] {
    if (this.#keyThefts) return this.#keyThefts;
    const joined: KeyTheft[] = [];
    for (const { owner: victim, node, ...theft } of this.run.holds.thefts) {
      const last = joined.at(-1);
      if (last?.line === theft.line && last.victim === victim) last.nodes.push(node);
      else joined.push({ ...theft, victim, nodes: [node] });
    }
    this.#keyThefts = joined;
    return joined;
  }

  get faults(): readonly FaultSpan[] {
    return this.run.faults.all;
  }

  get promotions(): readonly Promotion[] {
    return this.run.servers.promotions;
  }

  /**
   * Whether the lock renews its lease during a hold, as far as this run or the preflight has shown.
   */
  get renews(): boolean {
    const { run } = this;
    // There are three signs: the lock reported an extension, the test saw the key after its first
    // lease had ended, or the recorded changes of the key include a renewal.
    const wasRenewed = (hold: Hold): boolean =>
      (hold.grant !== undefined &&
        (hold.grant.extensions.length > 0 ||
          lastSeenAlive(hold, run) > hold.grant.firstLeaseEnd)) ||
      (leaseOf(hold, run)?.renewals.length ?? 0) > 0;
    this.#renews ??= run.lock.renews || run.holds.all.some(wasRenewed);
    return this.#renews;
  }

  /** The servers that a fault had killed, and not yet started again. */
  downAt(moment: Nanos): string[] {
    // The faults that lose keys are the kills of a server. `healAt` is when its restart begins.
    return this.faults.flatMap(({ kind, injectAt, healAt, nodes }) =>
      effectsOf(kind).losesKeys && injectAt < moment && moment < healAt ? nodes : [],
    );
  }

  /**
   * A fault of servers that began or ended between `from` and `to`. A planned failover
   * (`handsOver`) counts throughout, because the old primary stops at a moment that no line
   * records.
   */
  changeOfServers(from: Nanos, to: Nanos): FaultSpan | undefined {
    const isWithin = (at: Nanos): boolean => at >= from && at <= to;
    return this.faults.find(
      ({ kind, nodes, injectAt, provedAt, healAt, healedAt }) =>
        nodes.length > 0 &&
        (effectsOf(kind).handsOver
          ? injectAt <= to && healedAt >= from
          : [injectAt, provedAt, healAt, healedAt].some(isWithin)),
    );
  }
}
