/** Sets the data of a trial `lost-write`, or of its rehearsal, beside the serial orders. */

import type { FollowUp, Pair } from '../../../model/app-request.ts';
import { type CallProfile, profilesIn } from '../../../model/data.ts';
import { LOST_WRITE } from '../../../model/lost-writes.ts';
import type { Mismatch, Result } from '../serial/comparison.ts';
import { type Evidence, mismatchIn } from '../serial/serial-answer.ts';
import type { SerialCheck } from '../serial/serial-check.ts';
import type { Round } from '../trials/round.ts';
import { type Usual, usualIn } from './effects.ts';
import type { KeyFamily } from './forgotten-keys.ts';
import { isKeptDespite, type Loss } from './harm.ts';
import type { FollowUpEvidence } from './surplus.ts';

export interface LostWriteRequests {
  readonly pair: Pair;
  readonly followUp: FollowUp;
}

/** The data at one moment, beside the same requests without a failover. */
export interface Comparison {
  readonly evidence: Evidence;
  /** Undefined if the data is the same. */
  readonly mismatch: Mismatch | undefined;
}

/** What is known about the keys that have done the harm. */
export interface Blame {
  readonly blamed: readonly KeyFamily[];
  readonly series: Result | undefined;
}

/** What the rehearsal has shown. `blamed` is empty if undoing the keys does no harm. */
export interface Rehearsed extends Blame {
  readonly changesKeys: boolean;
  /** The request has created a counter that never expires. */
  readonly createsCounter: boolean;
  readonly showsBug: boolean;
  /** How the follow-up has ended when all keys were undone, such as `201`. */
  readonly reply: string | undefined;
  /** The blamed families that it has read or written then. */
  readonly decidingKeysMet: readonly string[];
}

export class Comparer {
  readonly #check: SerialCheck;
  readonly #requests: LostWriteRequests;
  readonly #profile: CallProfile;

  /** @param profile of all requests */
  constructor(check: SerialCheck, requests: LostWriteRequests, profile: CallProfile) {
    this.#check = check;
    this.#requests = requests;
    this.#profile = profile;
  }

  get usual(): Usual {
    return usualIn(this.#check.samplesOf(this.#requests.pair));
  }

  async compare(round: Round): Promise<Comparison> {
    const trial = { ...this.#requests, fault: LOST_WRITE } as const;
    const evidence = this.#check.evidenceOf(trial, this.#profile, await round.observe());
    return { evidence, mismatch: mismatchIn(evidence) };
  }

  evidenceOfFollowUp(
    before: Comparison,
    after: Comparison,
    loss: Loss,
    blame: Blame,
  ): FollowUpEvidence {
    const { pair, followUp } = this.#requests;
    return {
      ...blame,
      before: before.evidence.trial,
      after: after.evidence.trial,
      followUp,
      identity: profilesIn(this.#profile)[pair[0]]?.identity,
      usual: this.usual,
      isKept: isKeptDespite(loss),
      forgottenShapes: loss.shapes,
    };
  }
}
