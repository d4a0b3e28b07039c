/** What the tap shows of a service's keys: which of them another copy asked for during a hold, and how near the holds came to the end of their leases. */

import type { Hold } from '../../../history/holds.ts';
import type { KeyLease } from '../../../history/key-leases.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { processOf } from '../../../model/life.ts';
import { span } from '../../../model/phrases.ts';
import { millis, type Nanos } from '../../../model/time.ts';
import { LEASE_DATING_ERROR } from '../../../model/tolerances.ts';
import type { CheckResult, Finding } from '../../../model/verdict.ts';
import { pauseBehindOverrun } from '../overlap/service-overlaps.ts';
import { allowsOverrun } from './outlived-leases.ts';
import { allowsOverlaps } from './unmet-losses.ts';

const LOSSES_KEPT = 100;

/** A request of another copy for the key of an open hold. */
export interface RivalRequest {
  readonly hold: Hold;
  readonly at: Nanos;
}

export interface AnsweredRival extends RivalRequest {
  readonly answeredAt: Nanos;
}

export const hasOverlap = (results: readonly CheckResult[]): boolean =>
  results.some(({ name, findings }) => name === 'mutual-exclusion' && findings.some(({ counts }) => counts));

export class ServiceKeys {
  readonly #run: RunState;
  readonly #asked = new Map<number, RivalRequest>();
  readonly #contendedHolds = new WeakSet<Hold>();
  /** When the first request was sent that got a hold's key for another copy. */
  readonly #takenAt = new WeakMap<Hold, Nanos>();
  /** Whether each key was contended. */
  readonly #keys = new Map<string, boolean>();
  readonly #losses: { readonly hold: Hold; readonly lease: KeyLease; readonly at: Nanos }[] = [];
  /** Holds during which a server answered another copy's request for their key. */
  contended = 0;
  #keyCount = 0;
  #contendedKeys = 0;
  #longest: Nanos = 0;

  constructor(run: RunState) {
    this.#run = run;
  }

  requested({ id, by, keys = [], at }: EventOf<'request'>): void {
    const holds = keys.flatMap((key) => this.#run.holds.open(key));
    const hold = holds.find(({ contender }) => processOf(contender) !== by);
    if (hold) this.#asked.set(id, { hold, at });
  }

  /** @returns the request, if it was a rival's and the hold still lasts */
  answered({ request = -1, error, at }: EventOf<'reply'>): AnsweredRival | undefined {
    const rival = this.#asked.get(request);
    if (!rival || error || rival.hold.end !== 'open') return undefined;
    if (!this.#contendedHolds.has(rival.hold)) this.contended += 1;
    this.#contendedHolds.add(rival.hold);
    if (this.#keys.get(rival.hold.key) !== true) this.#contendedKeys += 1;
    this.#keys.set(rival.hold.key, true);
    return { ...rival, answeredAt: at };
  }

  changed({ what, key, request = -1 }: EventOf<'change'>): void {
    const rival = this.#asked.get(request);
    // One vote of several is no grant.
    if (what !== 'created' || rival?.hold.key !== key || this.#run.servers.grantsNeeded > 1) return;
    this.#takenAt.set(rival.hold, Math.min(rival.at, this.#takenAt.get(rival.hold) ?? rival.at));
  }

  /** Whether the hold's own key refused the request. The end of a hold may be read late, so ask after the last line. */
  wasKeptOut({ hold, answeredAt }: AnsweredRival): boolean {
    return answeredAt < Math.min(hold.endAt, this.#takenAt.get(hold) ?? hold.endAt);
  }

  opened({ key }: Hold): void {
    if (!this.#keys.has(key)) this.#keyCount += 1;
    this.#keys.set(key, this.#keys.get(key) ?? false);
  }

  closed(hold: Hold): void {
    const { leases } = this.#run;
    const lease = leases.of(hold);
    if (!lease || hold.end !== 'exit' || hold.certainLine === hold.enterLine || leases.mayBeRenewed(lease)) return;
    const removedAt = lease.removal?.by === lease.copy ? undefined : lease.removal?.at;
    const at = Math.min(lease.end, removedAt ?? lease.end);
    if (at + LEASE_DATING_ERROR < hold.certainAt && this.#losses.length < LOSSES_KEPT) this.#losses.push({ hold, lease, at });
    if (!lease.isRenewed) this.#longest = Math.max(this.#longest, hold.certainAt - lease.grantedAt);
  }

  get values(): Readonly<Record<string, number>> {
    // In a run with faults, the test makes holds longer.
    const { ttl } = this.#run.begin;
    const isMeasured = ttl !== undefined && this.#longest > 0 && this.#run.faults.all.length === 0;
    return {
      keys: this.#keyCount,
      contendedKeys: this.#contendedKeys,
      ...(isMeasured && { longestHoldMillis: Math.round(millis(this.#longest)), leaseMillis: ttl }),
    };
  }

  /** Holds that went on without their key. `before`: earlier results. An overlap that counts makes them superfluous, as does a run that allows one. */
  findings(before: readonly CheckResult[]): readonly Finding[] {
    const { expectation } = this.#run.begin;
    if (hasOverlap(before) || allowsOverlaps(expectation) || allowsOverrun(expectation)) return [];
    return this.#losses.map(({ hold, lease, at }) => {
      const { contender, key, enterLine, endLine, certainAt } = hold;
      const why = at === lease.end ? pauseBehindOverrun(hold, this.#run) : undefined;
      const loss =
        at === lease.end ? `its lease ended after ${span(lease.grantedAt, at)}` : `its key was gone after ${span(lease.grantedAt, at)}`;
      return {
        check: 'coverage',
        text: `${contender} held ${key} for ${span(lease.grantedAt, certainAt)}, and ${loss}. Only luck kept everybody else out.`,
        key,
        contenders: [contender],
        from: at,
        to: certainAt,
        lines: [enterLine, endLine],
        counts: why === undefined,
        ...(why !== undefined && { why }),
      };
    });
  }
}
