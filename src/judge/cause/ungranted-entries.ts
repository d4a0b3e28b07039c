/**
 * Finds contenders that entered although no server can have granted them the lock, because their
 * program treats an error as a grant.
 */

import type { Grant, Hold } from '../../history/holds.ts';
import type { RunState } from '../../history/run-state.ts';
import type { Nanos } from '../../model/time.ts';
import type { Handlers } from '../checkers/checker.ts';

/**
 * The proof that no server can have granted the lock. `holder` had it from the only server that
 * could.
 */
export type UngrantedEntry =
  | { readonly proof: 'too-few-servers' }
  | { readonly proof: 'old-primary-taken'; readonly holder: string }
  | { readonly proof: 'new-primary-taken'; readonly holder: string; readonly primary: string };

const isOn = (node: string | undefined, { answers }: Grant): boolean =>
  answers.some((answer) => answer.node === node && answer.said === 'granted');

const isRunning = ({ releaseInvokedAt, leaseEnd }: Grant, at: Nanos): boolean =>
  releaseInvokedAt === undefined && leaseEnd > at;

export class UngrantedEntries {
  readonly #run: RunState;
  readonly #entries = new WeakMap<Hold, UngrantedEntry>();
  /** The latest grant, and the latest one of a server that is no longer the primary. */
  #latest: Grant | undefined;
  #latestOfOld: Grant | undefined;
  /**
   * The old primary still had a lock when it was demoted. Until then it refused all others, and
   * afterwards it grants nothing.
   */
  #handedOver = false;

  constructor(run: RunState) {
    this.#run = run;
  }

  readonly on: Handlers = {
    granted: (grant) => {
      this.#latest = grant;
      if (!isOn(this.#promoted, grant)) this.#latestOfOld = grant;
    },
    milestone: ({ what, node, at }) => {
      if (what === 'promoted') {
        this.#latestOfOld = this.#latest;
        this.#handedOver = false;
      }
      const last = this.#latestOfOld;
      if (what === 'demoted') {
        this.#handedOver = last !== undefined && isOn(node, last) && isRunning(last, at);
      }
    },
    opened: (hold) => {
      const entry = this.#examine(hold);
      if (entry) this.#entries.set(hold, entry);
    },
  };

  of(hold: Hold): UngrantedEntry | undefined {
    return this.#entries.get(hold);
  }

  /** The node promoted last, if one server decides and another can take its place. */
  get #promoted(): string | undefined {
    const { needs, promotion } = this.#run.servers;
    return needs === 'primary' ? promotion?.node : undefined;
  }

  #examine({ contender, key, keylessSince, enterAt }: Hold): UngrantedEntry | undefined {
    if (keylessSince === undefined) return undefined;
    const { servers, holds, lock } = this.#run;
    if (keylessSince > (servers.tooFewSince ?? Number.POSITIVE_INFINITY)) {
      return { proof: 'too-few-servers' };
    }
    const primary = this.#promoted;
    if (primary === undefined || !this.#latest) return undefined;
    const { lease = Number.POSITIVE_INFINITY } = lock;
    const open = holds.open(key);
    const rival = open.find(
      (hold) =>
        hold.contender !== contender &&
        hold.keylessSince !== undefined &&
        enterAt - hold.keylessSince < lease,
    );
    // A grant of the new primary can only be lost by another mistake.
    if (rival && !isOn(primary, this.#latest)) {
      return { proof: 'old-primary-taken', holder: rival.contender };
    }
    if (!this.#handedOver || this.#latestOfOld?.contender === contender) return undefined;
    const holder = open.find(
      ({ grant }) => grant && isOn(primary, grant) && isRunning(grant, enterAt),
    );
    return holder && { proof: 'new-primary-taken', holder: holder.contender, primary };
  }
}
