/**
 * `Facts` wraps the record of a finished run, and adds the conclusions that several causes and
 * explanations share, such as whether the lock renews its lease. Some answers are cached, so ask
 * only after the whole history has been read.
 */

import type { FaultSpan } from '../../history/fault-spans.ts';
import type { Hold } from '../../history/hold.ts';
import { lastSeenAlive } from '../../history/loss.ts';
import { isFor } from '../../history/meaning.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Promotion } from '../../history/server-state.ts';
import { directThefts } from '../../history/thefts.ts';
import type { Exchange } from '../../history/traffic.ts';
import { effectsOf } from '../../model/fault-kinds.ts';
import type { Nanos } from '../../model/time.ts';

/** A release or an extension that hit another contender's key, on one server or on several. */
export interface KeyTheft {
  readonly thief: string;
  /** The query was an extension, and not a release. */
  readonly extended: boolean;
  readonly victim: Hold;
  readonly nodes: readonly string[];
  readonly at: Nanos;
}

export class Facts {
  readonly run: RunState;
  #renews: boolean | undefined;

  constructor(run: RunState) {
    this.run = run;
  }

  /** In the order of time. */
  get keyThefts(): readonly KeyTheft[] {
    const alike = Map.groupBy(
      directThefts(this.run).sort((one, other) => one.change.at - other.change.at),
      ({ thief, victim, what }) => `${thief} ${what} ${victim.entered.line}`,
    );
    return [...alike.values()].flatMap((ofOne) =>
      ofOne.slice(0, 1).map(({ thief, what, victim, change }) => ({
        thief,
        extended: what === 'renewed',
        victim: victim.hold,
        nodes: [...new Set(ofOne.flatMap(({ change }) => change.node ?? []))],
        at: change.at,
      })),
    );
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
    // Without a watch, the lock must have reported an extension, or a reading must have shown the
    // key after its first lease had ended.
    const wasRenewed = (hold: Hold): boolean =>
      hold.grant !== undefined &&
      (hold.grant.extensions.length > 0 || lastSeenAlive(hold, run) > hold.grant.firstLeaseEnd);
    const isWatched = run.entries.all.some(({ created }) => created.exchange && !created.ephemeral);
    // Outside a turn, as in a warm-up, any write to an existing key looks like a renewal.
    const isRenewal = (query: Exchange): boolean =>
      isFor('renew', query) && run.turns.ofProcess(query.by, query.at, query.at).length > 0;
    this.#renews ??=
      run.lock.renews ||
      (isWatched ? run.traffic.all.some(isRenewal) : run.holds.all.some(wasRenewed));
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
