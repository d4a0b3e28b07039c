/**
 * Runs the scenario steps `await: promotion` and `await: demotion`. A promotion means that another
 * server has become the primary or leader. A demotion means that the old one now follows it. The
 * servers are asked through `cluster.succession`, and the outcome is written into the history.
 */

import { until } from '../../model/deadline.ts';
import type { Millis } from '../../model/time.ts';
import type { Cluster } from '../../servers/cluster.ts';
import { SUCCESSION_INTERVAL, type Succession } from '../../servers/server.ts';
import { unlessLate } from '../../testbed/unless-late.ts';
import type { NemesisLog } from './nemesis-log.ts';

export interface PromotionsOptions {
  readonly cluster: Cluster;
  readonly log: NemesisLog;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
}

export class Promotions {
  readonly #options: PromotionsOptions;
  /** The last known primary. If the servers name another, it has been promoted. */
  #primary: string | undefined;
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
    this.#primary = await this.#succession?.primary();
  }

  /**
   * @returns false if the change did not come in time; the history then says why, if the servers
   * show it
   */
  async waitFor(step: string, what: 'promotion' | 'demotion', limit: Millis): Promise<boolean> {
    const { log, signal, progress } = this.#options;
    progress(`waiting for ${what}`);
    const poll = what === 'promotion' ? this.#newPrimaryPoller() : this.#demotedPrimaryPoller();
    const node = await unlessLate(
      until(limit, what, poll, signal, SUCCESSION_INTERVAL),
      undefined,
      signal,
    );
    if (node === undefined) {
      const missed = MISSED_TEXT[this.#succession?.title ?? 'primary'][what];
      const reason = (await this.#succession?.whyNoPromotion()) ?? '';
      log.milestone(step, 'missed', `${missed} within ${limit} ms${reason}`);
      return false;
    }
    if (what === 'demotion') {
      log.milestone(step, 'demoted', this.#succession?.followsProof ?? '', node);
      return true;
    }
    this.#formerPrimary = this.#primary;
    this.#primary = node;
    log.promotion(step, this.#succession?.proof(node) ?? '', node, this.#formerPrimary);
    return true;
  }

  /** Undefined if the servers have no failover. Every wait then times out. */
  get #succession(): Succession | undefined {
    return this.#options.cluster.succession;
  }

  #newPrimaryPoller(): () => Promise<string | undefined> {
    return async () => {
      const primary = await this.#succession?.primary();
      return primary === this.#primary ? undefined : primary;
    };
  }

  #demotedPrimaryPoller(): () => Promise<string | undefined> {
    const former = this.#formerPrimary ?? '';
    return async () => ((await this.#succession?.follows(former)) ? former : undefined);
  }
}

/** By the word that this kind of server uses for its primary. */
const MISSED_TEXT = {
  primary: {
    promotion: 'no replica was promoted',
    demotion: 'the old primary was not made a replica',
  },
  leader: {
    promotion: 'no other leader was chosen',
    demotion: 'the old leader does not follow the new one',
  },
} as const;
