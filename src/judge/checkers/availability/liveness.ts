/** Liveness: the lock recovers from the faults, has no standstill, and answers every attempt. */

import { type MissedRecovery, missedRecovery, RECOVERY } from '../../../history/recovery.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { duration, plural } from '../../../model/phrases.ts';
import { millis, type Nanos, nanos } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY } from '../../../model/tolerances.ts';
import type { CheckResult, CheckVerdict, Finding } from '../../../model/verdict.ts';
import { type Checker, type Handlers, inOrder } from '../checker.ts';
import { FirstFindings } from '../first-findings.ts';
import type { StallFinding } from '../hold-findings.ts';
import { BlockingKeys } from './blocking-keys.ts';
import { GrantTimes } from './grant-times.ts';
import { HangingAttempts, PENDING_TTLS } from './hanging-attempts.ts';
import { LeasedTime } from './leased-time.ts';
import { LostPermits } from './lost-permits.ts';
import { SilentServers } from './silent-servers.ts';
import { type StandstillSummary, Standstills } from './standstills.ts';

const DEATHS_REMEMBERED = 100;

export class Liveness implements Checker {
  readonly name = 'liveness';
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #blockingKeys: BlockingKeys;
  readonly #silent: SilentServers;
  readonly #standstills: Standstills;
  readonly #hanging: HangingAttempts;
  readonly #times: GrantTimes;
  readonly #lostPermits: LostPermits;
  readonly #inUse = new LeasedTime();
  readonly #findings = new FirstFindings<StallFinding>();
  /** Lines of the steps that were missed since the last grant. A failed recovery explains them. */
  #missedSteps: number[] = [];
  readonly #deaths: EventOf<'death'>[] = [];
  #enteredAt: Nanos = 0;
  /** The time of the last grant or confirmed extension. */
  #workedAt: Nanos = Number.NEGATIVE_INFINITY;
  #recovery: 'in time' | 'failed' | 'not seen' = 'in time';
  /** A missed recovery for which a key may have blocked the lock. The run may go on until that excuse has ended. */
  #excused: Finding | undefined;

  constructor(run: RunState) {
    this.#run = run;
    this.#blockingKeys = new BlockingKeys(run);
    this.#silent = new SilentServers(run);
    this.#standstills = new Standstills(run, this.#silent, this.#blockingKeys);
    this.#hanging = new HangingAttempts(run, this.#findings);
    this.#times = new GrantTimes(run);
    this.#lostPermits = new LostPermits(run, this.#blockingKeys);
    this.on = inOrder(
      this.#blockingKeys.on,
      this.#silent.on,
      this.#standstills.on,
      this.#hanging.on,
      this.#times.on,
      this.#lostPermits.on,
      {
        opened: ({ enterAt }) => {
          this.#enteredAt = enterAt;
        },
        closed: (hold) => this.#inUse.closed(hold),
        granted: ({ okAt }) => {
          this.#workedAt = okAt;
          this.#missedSteps = [];
        },
        'ok extend': ({ at }) => {
          this.#workedAt = at;
        },
        death: (event) => {
          this.#deaths.push(event);
          if (this.#deaths.length > DEATHS_REMEMBERED) this.#deaths.shift();
        },
        milestone: (event, line) => {
          if (event.step === RECOVERY) this.#withdrawExcused();
          const missed = missedRecovery(event);
          if (missed) this.#judgeRecovery(missed, event, line);
          else if (event.what === 'missed') this.#missedSteps.push(line);
        },
      },
    );
  }

  get #hadFaults(): boolean {
    return this.#run.faults.all.length > 0;
  }

  #withdrawExcused(): void {
    if (!this.#excused) return;
    this.#findings.remove(this.#excused);
    this.#excused = undefined;
    this.#recovery = 'in time';
  }

  /** A holder with a running lease rightly keeps others out, which is no failure of the lock. */
  #judgeRecovery({ seen, wanted, within }: MissedRecovery, { at, detail }: EventOf<'milestone'>, line: number): void {
    if (this.#recovery !== 'in time') return;
    const from = at - nanos(within);
    const inUse = 2 * this.#inUse.between(from, at, this.#run.holds.unfinished().holds) > nanos(within);
    if (inUse && this.#workedAt > this.#blockingKeys.faultAt) return;
    const why = this.#excuse(inUse, from, at);
    this.#recovery = why === undefined ? 'failed' : 'not seen';
    const finding = this.#findings.add({
      check: this.name,
      text: this.#hadFaults
        ? `The lock ${why === undefined ? 'did not work again' : 'was not seen to work again'}: ${detail}.`
        : `The lock ${why === undefined ? 'stopped working' : 'was not seen to go on working'}, and no fault had met it: ${seen} of ${wanted} grants came${within > 0 ? ` in ${duration(within)}` : ''}.`,
      contenders: [],
      lines: [...this.#missedSteps, line],
      counts: why === undefined,
      lasts: nanos(within) >= BACKOFF && at - this.#enteredAt > this.#run.lock.longestWait,
      ...(why !== undefined && { why }),
    });
    if (why !== undefined && why === this.#blockingKeys.excuseAt(at)) this.#excused = finding;
  }

  /** Another possible reason for the missing grants; undefined if there is none, or if too few servers were running. */
  #excuse(inUse: boolean, from: Nanos, to: Nanos): string | undefined {
    if (this.#run.servers.tooFewSince !== undefined) return undefined;
    if (inUse) return 'a holder was inside with a running lease for most of that time';
    const blocked = this.#blockingKeys.excuseAt(to);
    if (blocked !== undefined) return blocked;
    if (this.#hadOnlyRestarted(from, to)) return 'its programs had been restarted, and had only just asked for it';
    return this.#silent.excuse(from, to);
  }

  /** Programs that end again and again are no such case: their lock may be the reason. */
  #hadOnlyRestarted(from: Nanos, to: Nanos): boolean {
    const restarted = this.#deaths.filter(({ at }) => at >= from).map(({ contender }) => contender);
    const hasJustAsked = to - (this.#times.waitingSince ?? Number.NEGATIVE_INFINITY) < BUSY_DELAY;
    return hasJustAsked && restarted.length > 0 && new Set(restarted).size === restarted.length;
  }

  conclude(lastAt: Nanos) {
    const hanging = this.#hanging.conclude(lastAt);
    const { measured, values, by } = this.#times.conclude(lastAt);
    const standstills = this.#standstills.conclude();
    const findings = [...this.#findings.all, ...standstills.findings, ...[this.#lostPermits.finding ?? []].flat()];
    const isUncertain = this.#recovery === 'not seen' || standstills.isUncertain;
    const unlessFailed: CheckVerdict = isUncertain ? 'inconclusive' : this.#times.hasGrants ? 'pass' : 'info';
    return {
      name: this.name,
      verdict: findings.some(({ counts }) => counts) ? 'fail' : unlessFailed,
      measured: this.#failure(standstills, hanging) ?? measured,
      values: { hanging, standstills: standstills.count, ...values },
      by,
      findings,
    } as const;
  }

  #failure({ count, longest }: StandstillSummary, hanging: number): CheckResult['measured'] | undefined {
    if (this.#recovery !== 'in time')
      return {
        what: this.#hadFaults ? 'working again after the faults' : 'working to the end',
        value: this.#recovery === 'failed' ? 'no' : 'not seen',
      };
    if (this.#lostPermits.finding) return { what: 'permits at the end', value: 'some are lost' };
    if (count > 0) return { what: plural(count, 'standstill'), value: `${duration(millis(longest))} at most` };
    return hanging > 0 ? { what: plural(hanging, 'attempt hung', 'attempts hung'), value: `over ${PENDING_TTLS} ttl` } : undefined;
  }
}
