/**
 * Runs the scenario steps `await: promotion` and `await: demotion`. A promotion means that another
 * server has become the primary or leader. A demotion means that the old one now follows it. The
 * servers are asked through `cluster.succession`, and the outcome is written into the history.
 */

import { until } from '../../model/deadline.ts';
import type { Action } from '../../model/scenario.ts';
import type { Millis } from '../../model/time.ts';
import type { Cluster, Shard } from '../../servers/cluster.ts';
import { SUCCESSION_INTERVAL, type Succession } from '../../servers/server.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { NemesisLog } from './nemesis-log.ts';

type AwaitedChange = Extract<Action, { readonly await: unknown }>['await'];

export interface PromotionsOptions {
  readonly cluster: Cluster;
  readonly log: NemesisLog;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
}

export class Promotions {
  readonly #options: PromotionsOptions;
  /** The last known primary of each succession. If the servers name another, it has been promoted. */
  readonly #primaries = new Map<Succession | undefined, string | undefined>();
  /**
   * The primary before the last promotion. A demotion is awaited for this server, so a step that
   * awaits the promotion must come first.
   */
  #formerPrimary: string | undefined;

  constructor(options: PromotionsOptions) {
    this.#options = options;
  }

  /** Notes who is the primary. Call it before the first fault. */
  async prepare(): Promise<void> {
    const { cluster } = this.#options;
    for (const { succession } of cluster.shards ?? [cluster]) {
      this.#primaries.set(succession, await succession?.primary());
    }
  }

  /**
   * @returns false if the change did not come in time; the history then says why, if the servers
   * show it
   */
  async waitFor(step: string, what: AwaitedChange, limit: Millis, shard?: Shard): Promise<boolean> {
    const { cluster, log, signal, progress } = this.#options;
    // It is undefined if the servers have no failover. Every wait then times out.
    const { succession } = shard ?? cluster;
    const known = this.#primaries.get(succession);
    progress(`waiting for ${what}`);
    const poll = {
      promotion: () => this.#workingPrimary(succession, known),
      primary: () => this.#workingPrimary(succession),
      demotion: () => this.#demotedPrimary(succession),
    }[what];
    const node = await unlessLate(
      until(limit, what, poll, signal, SUCCESSION_INTERVAL),
      undefined,
      signal,
    );
    if (node === undefined) {
      const missed = MISSED_TEXT[succession?.title ?? 'primary'][what];
      const reason = (await succession?.whyNoPromotion()) ?? '';
      log.milestone(step, 'missed', `${missed} within ${limit} ms${reason}`);
      return false;
    }
    if (what === 'demotion') {
      log.milestone(step, 'demoted', succession?.followsProof ?? '', node);
      return true;
    }
    if (node === known) return true;
    this.#formerPrimary = known;
    this.#primaries.set(succession, node);
    log.promotion(step, succession?.proof(node) ?? '', node, known);
    return true;
  }

  async #workingPrimary(
    succession: Succession | undefined,
    failed?: string,
  ): Promise<string | undefined> {
    const primary = await succession?.primary(failed);
    if (primary === undefined || primary === failed) return undefined;
    // A client with keys on several shards can work only once the whole cluster is up again.
    const { shards = [] } = this.#options.cluster;
    return shards.length <= 1 || (await succession?.isSettledOn?.(primary)) ? primary : undefined;
  }

  async #demotedPrimary(succession: Succession | undefined): Promise<string | undefined> {
    const former = this.#formerPrimary ?? '';
    return (await succession?.follows(former)) ? former : undefined;
  }
}

/** By the word that this kind of server uses for its primary. */
const MISSED_TEXT = {
  primary: {
    primary: 'there was no working primary',
    promotion: 'no replica was promoted',
    demotion: 'the old primary was not made a replica',
  },
  leader: {
    primary: 'there was no working leader',
    promotion: 'no other leader was chosen',
    demotion: 'the old leader does not follow the new one',
  },
} as const;
