/**
 * Safety: an extension succeeds only if the lease was never interrupted: no other contender held
 * the lock meanwhile, and the key was never gone.
 */

import { grantingNodes } from '../../../history/grant.ts';
import type { Grant } from '../../../history/holds.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { isEmpty } from '../../../history/snapshots.ts';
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

const areApart = (one: Grant, other: Grant): boolean => {
  const ofOne = grantingNodes(one);
  const ofOther = grantingNodes(other);
  return ofOne.length > 0 && ofOther.length > 0 && !ofOne.some((node) => ofOther.includes(node));
};

/**
 * The order of the lines proves an interruption. Either another contender began its attempt after
 * this grant's `ok`, was granted the lock and entered before the extension was invoked. Or an
 * observation between grant and extension found the token on no node.
 */
export class ContinuityCheck implements Checker {
  readonly name = 'continuity';
  readonly #run: RunState;
  readonly #hasTtl: boolean;
  /**
   * For each grant, the line of its program's latest report of a renewal. The next reported renewal
   * began after it.
   */
  readonly #reportLines = new Map<Grant, number>();
  readonly #findings = new FirstFindings();
  #extensions = 0;
  #bridged = 0;

  constructor(run: RunState) {
    this.#run = run;
    this.#hasTtl = run.begin.ttl !== undefined;
  }

  readonly on: Handlers = { 'ok extend': (event, line) => this.#extended(event, line) };

  /**
   * The first hold of a later grant. If the key has several holders, that does not show whose lease
   * had ended.
   */
  #laterHoldOf(grant: Grant): Interruption | undefined {
    const { holds, contract, servers } = this.#run;
    if (!hasOneHolder(contract)) return undefined;
    const since = holds.all.slice(
      holds.all.findLastIndex(({ enterLine }) => enterLine < grant.okLine) + 1,
    );
    for (const { grant: other, key, enterLine } of since) {
      if (!other || key !== grant.key || other.invokeLine <= grant.okLine || other === grant) {
        continue;
      }
      // Of two primaries, the old one still has the key, and rightly extends it.
      if (servers.isReplicatedQuorum || !areApart(grant, other)) {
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
   * A lock may mend the loss of some of its keys. It cannot rightly extend a key that no server
   * has.
   */
  #absenceOf({ hold }: Grant): Interruption | undefined {
    const empty = hold?.snapshots.find(isEmpty);
    if (!hold || !empty || (lossOf(hold, this.#run)?.at ?? NEVER) > empty.at) return undefined;
    return {
      words: 'the key was gone from every node',
      contenders: [],
      line: empty.line,
      at: empty.at,
    };
  }

  #extended(event: EventOf<'ok'>, line: number): void {
    const { writer, key, at } = event;
    const { holds } = this.#run;
    const grant = holds.latestGrantOf(event);
    this.#extensions += 1;
    if (
      !grant ||
      grant.releaseInvokedAt !== undefined ||
      (grant.hold && grant.hold.end !== 'open')
    ) {
      return;
    }
    const invoked = holds.endedOperation;
    // A program may be stopped between a true renewal and its report.
    const beganAfter = invoked?.event.reported
      ? (this.#reportLines.get(grant) ?? grant.okLine)
      : (invoked?.line ?? 0);
    if (invoked?.event.reported) this.#reportLines.set(grant, line);
    const [interruption] = [this.#laterHoldOf(grant) ?? [], this.#absenceOf(grant) ?? []]
      .flat()
      .toSorted((one, other) => one.line - other.line);
    if (!interruption || interruption.line > beganAfter) return;
    this.#bridged += 1;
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

  conclude() {
    const verdict: CheckVerdict =
      this.#bridged > 0 ? 'fail' : this.#hasTtl && this.#extensions > 0 ? 'pass' : 'info';
    return {
      name: this.name,
      verdict,
      measured: {
        what: plural(this.#extensions, 'extension'),
        value:
          this.#extensions === 0
            ? 'nothing to judge'
            : this.#bridged > 0
              ? `${this.#bridged} of a lease that was lost`
              : 'none of a lost lease',
      },
      values: { extensions: this.#extensions, bridged: this.#bridged },
      findings: this.#findings.all,
    } as const;
  }
}
