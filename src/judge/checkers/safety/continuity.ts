/**
 * The check `continuity`: a lock may report an extension of its lease as successful only if that
 * lease was never interrupted. For example, c1's lease expires, c2 holds the lock for a while, and
 * then c1's extension succeeds. c1 believes that it had the lock throughout, although c2 may have
 * changed the data.
 */

import { grantingNodes } from '../../../history/grant.ts';
import type { Grant } from '../../../history/holds.ts';
import { isEmpty } from '../../../history/key-readings.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { EventOf } from '../../../model/event.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';

/** Why a lease had ended before its extension was sent. */
interface Interruption {
  readonly words: string;
  readonly contenders: readonly string[];
  readonly line: number;
  readonly at: Nanos;
}

/** Whether two grants came from entirely different servers, as from an old and a new primary. */
const areFromDifferentServers = (one: Grant, other: Grant): boolean => {
  const ofOne = grantingNodes(one);
  const ofOther = grantingNodes(other);
  return ofOne.length > 0 && ofOther.length > 0 && !ofOne.some((node) => ofOther.includes(node));
};

/**
 * The order of the history's lines proves an interruption in one of two ways. Another contender
 * began its attempt after this grant, was granted the lock, and entered before the extension was
 * sent. Or the test read all servers between the grant and the extension, and none had the key.
 */
export class ContinuityCheck implements Checker {
  readonly name = 'continuity';
  readonly #run: RunState;
  readonly #hasTtl: boolean;
  /** For each grant, the line of its program's latest report of a renewal. */
  readonly #reportLines = new Map<Grant, number>();
  readonly #findings = new FirstFindings();
  #extensionCount = 0;
  /** Extensions that succeeded across an interruption. */
  #bridgedCount = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#hasTtl = run.begin.ttl !== undefined;
  }

  readonly on: Handlers = { 'ok extend': (event, line) => this.#extended(event, line) };

  /**
   * The first hold of a later grant, as an interruption of this one. If the key may have several
   * holders, such a hold proves nothing.
   */
  #laterHoldOf(grant: Grant): Interruption | undefined {
    const { holds, contract, servers } = this.#run;
    if (!hasOneHolder(contract)) return undefined;
    const laterHolds = holds.all.slice(
      holds.all.findLastIndex(({ enterLine }) => enterLine < grant.okLine) + 1,
    );
    for (const { grant: other, key, enterLine } of laterHolds) {
      // An attempt that began before this grant may have been granted first, so it proves nothing.
      if (!other || key !== grant.key || other.invokeLine <= grant.okLine || other === grant) {
        continue;
      }
      // If a new primary granted the other hold, the old primary still has this key, and rightly
      // extends it. The nodes of a consensus cluster share one state, so there the node does not
      // matter.
      if (servers.isReplicatedQuorum || !areFromDifferentServers(grant, other)) {
        return {
          words: `${other.contender} had held it`,
          contenders: [other.contender],
          line: enterLine,
          at: other.okAt,
        };
      }
    }
    return undefined;
  }

  /**
   * The first time that the key was on no server, as an interruption. A lock may repair the loss of
   * its key on some servers, but cannot rightly extend a key that none has.
   */
  #absenceOf({ hold }: Grant): Interruption | undefined {
    // An empty reading counts only if the holder is known to have lost its key by then.
    const emptyReading = hold?.readings.find(isEmpty);
    if (!hold || !emptyReading || (lossOf(hold, this.#run)?.at ?? NEVER) > emptyReading.at) {
      return undefined;
    }
    return {
      words: 'the key was gone from every node',
      contenders: [],
      line: emptyReading.line,
      at: emptyReading.at,
    };
  }

  #extended(event: EventOf<'ok'>, line: number): void {
    const { writer, key, at } = event;
    const { holds } = this.#run;
    const grant = holds.latestGrantOf(event);
    this.#extensionCount += 1;
    // Once the holder has left or begun to release, it no longer relies on the extension.
    if (
      !grant ||
      grant.releaseInvokedAt !== undefined ||
      (grant.hold && grant.hold.end !== 'open')
    ) {
      return;
    }
    const invoked = holds.endedOperation;
    // The line after which the extension certainly began. If a program only reports its renewals,
    // that is its previous report. The present one may be much later than the renewal, if the
    // program was paused in between.
    const beganAfter = invoked?.event.reported
      ? (this.#reportLines.get(grant) ?? grant.okLine)
      : (invoked?.line ?? 0);
    if (invoked?.event.reported) this.#reportLines.set(grant, line);
    const [interruption] = [this.#laterHoldOf(grant) ?? [], this.#absenceOf(grant) ?? []]
      .flat()
      .toSorted((one, other) => one.line - other.line);
    if (!interruption || interruption.line > beganAfter) return;
    this.#bridgedCount += 1;
    this.#findings.add({
      check: this.name,
      text: `${writer}'s extension of ${key} succeeded, though ${interruption.words} since it was granted.`,
      key,
      contenders: [writer, ...interruption.contenders],
      from: interruption.at,
      to: at,
      lines: [grant.okLine, interruption.line, line],
      counts: true,
    });
  }

  #summary(): string {
    if (this.#extensionCount === 0) return 'nothing to judge';
    return this.#bridgedCount > 0
      ? `${this.#bridgedCount} of a lease that was lost`
      : 'none of a lost lease';
  }

  conclude() {
    const unlessFailed: CheckVerdict = this.#hasTtl && this.#extensionCount > 0 ? 'pass' : 'info';
    const verdict: CheckVerdict = this.#bridgedCount > 0 ? 'fail' : unlessFailed;
    return {
      name: this.name,
      verdict,
      measured: { what: plural(this.#extensionCount, 'extension'), value: this.#summary() },
      values: { extensions: this.#extensionCount, bridged: this.#bridgedCount },
      findings: this.#findings.all,
    } as const;
  }
}
