/** Safety: an extension succeeds only if the lease was never interrupted: no other contender held the lock meanwhile, and the key was never gone. */

import { grantingNodes } from '../../../history/grant.ts';
import type { Grant } from '../../../history/holds.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { isEmpty } from '../../../history/snapshots.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import type { EventOf } from '../../../model/event.ts';
import { endedIncarnation, holderIncarnation, incarnationOf } from '../../../model/life.ts';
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

/** A grant without an `exit` or a release. */
interface HeldLease {
  readonly grant: Grant;
  interruption: Interruption | undefined;
  /** The line of its program's latest report of a renewal, or of the grant. The next reported renewal began after it. */
  reportLine: number;
}

const areApart = (one: Grant, other: Grant): boolean => {
  const [ofOne, ofOther] = [grantingNodes(one), grantingNodes(other)];
  return ofOne.length > 0 && ofOther.length > 0 && !ofOne.some((node) => ofOther.includes(node));
};

/**
 * The order of the lines proves an interruption. Either another contender began its attempt after this grant's `ok`, was granted the lock and entered
 * before the extension was invoked. Or an observation between grant and extension found the token on no node.
 */
export class ContinuityCheck implements Checker {
  readonly name = 'continuity';
  readonly #run: RunState;
  readonly #hasTtl: boolean;
  /** Otherwise another holder does not show whose lease had ended. */
  readonly #hasOneHolder: boolean;
  readonly #isReplicatedQuorum: boolean;
  readonly #leases: HeldLease[] = [];
  readonly #findings = new FirstFindings();
  #extensions = 0;
  #bridged = 0;

  constructor(run: RunState) {
    const { begin, servers } = run;
    this.#run = run;
    this.#hasOneHolder = hasOneHolder(begin.contract);
    this.#hasTtl = begin.ttl !== undefined;
    this.#isReplicatedQuorum = servers.isReplicatedQuorum;
  }

  readonly on: Handlers = {
    closed: (hold) => this.#end(holderIncarnation(hold), hold.key),
    opened: ({ grant }, line) => {
      if (grant && this.#hasOneHolder) this.#heldByAnother(grant, line);
    },
    granted: (grant) => {
      this.#end(holderIncarnation(grant), grant.key);
      this.#leases.push({ grant, interruption: undefined, reportLine: grant.okLine });
    },
    'invoke release': (event) => this.#end(incarnationOf(event), event.key),
    'ok extend': (event, line) => this.#extended(event, line),
    death: (event) => this.#end(endedIncarnation(event)),
  };

  #end(life: string, key?: string): void {
    for (let at = this.#leases.length - 1; at >= 0; at -= 1) {
      const grant = this.#leases[at]?.grant;
      if (grant && holderIncarnation(grant) === life && (key === undefined || grant.key === key)) this.#leases.splice(at, 1);
    }
  }

  #heldByAnother(other: Grant, line: number): void {
    for (const lease of this.#leases) {
      const { grant } = lease;
      if (grant === other || grant.key !== other.key || other.invokeLine <= grant.okLine) continue;
      // Of two primaries, the old one still has the key, and rightly extends it.
      if (!this.#isReplicatedQuorum && areApart(grant, other)) continue;
      lease.interruption ??= { words: `${other.contender} had held it`, contenders: [other.contender], line, at: other.okAt };
    }
  }

  /** A lock may mend the loss of some of its keys. It cannot rightly extend a key that no server has. */
  #absenceOf({ hold }: Grant): Interruption | undefined {
    const empty = hold?.snapshots.find(isEmpty);
    if (!hold || !empty || (lossOf(hold, this.#run)?.at ?? NEVER) > empty.at) return undefined;
    return { words: 'the key was gone from every node', contenders: [], line: empty.line, at: empty.at };
  }

  #extended(event: EventOf<'ok'>, line: number): void {
    const { writer, key, at } = event;
    const lease = this.#leases.find(({ grant }) => grant.key === key && holderIncarnation(grant) === incarnationOf(event));
    this.#extensions += 1;
    if (!lease) return;
    const invoked = this.#run.holds.endedOperation;
    // A program may be stopped between a true renewal and its report.
    const beganAfter = invoked?.event.reported ? lease.reportLine : (invoked?.line ?? 0);
    if (invoked?.event.reported) lease.reportLine = line;
    const { grant } = lease;
    const [interruption] = [lease.interruption ?? [], this.#absenceOf(grant) ?? []].flat().toSorted((one, other) => one.line - other.line);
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
    const verdict: CheckVerdict = this.#bridged > 0 ? 'fail' : this.#hasTtl && this.#extensions > 0 ? 'pass' : 'info';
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
