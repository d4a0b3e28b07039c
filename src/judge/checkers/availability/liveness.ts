/** Liveness: the lock recovers from the faults, has no standstill, and answers every attempt. */

import type { Hold } from '../../../history/holds.ts';
import { type MissedRecovery, missedRecovery, RECOVERY } from '../../../history/recovery.ts';
import type { RunState } from '../../../history/run-state.ts';
import type { EventOf } from '../../../model/event.ts';
import { hasPhases } from '../../../model/found-lock.ts';
import { grouped } from '../../../model/grouped.ts';
import { duration, plural } from '../../../model/phrases.ts';
import { millis, type Nanos, nanos } from '../../../model/time.ts';
import { BACKOFF, BUSY_DELAY, ROUND_TRIP } from '../../../model/tolerances.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import { type Checker, type Handlers, inOrder } from '../checker.ts';
import { MOST_FINDINGS } from '../first-findings.ts';
import type { StallFinding } from '../hold-findings.ts';
import { BlockingKeys } from './blocking-keys.ts';
import { GrantTimes } from './grant-times.ts';
import { waitedOutLease } from './left-lease.ts';
import { LostPermits } from './lost-permits.ts';
import { SilentServers } from './silent-servers.ts';
import { HANGING_LEASES, Stalls } from './stalls.ts';
import { stoppedWork } from './stopped-work.ts';

/**
 * For how long holders had a running lease between `from` and `to`, from their grants on. Nobody
 * else could be granted the lock then.
 */
const leasedTime = (holds: readonly Hold[], from: Nanos, to: Nanos): Nanos =>
  holds.reduce((sum, { grant, enterAt, end, certainAt }) => {
    const until = Math.min(to, end === 'open' ? to : certainAt, grant?.leaseEnd ?? to);
    return sum + Math.max(0, until - Math.max(from, grant?.okAt ?? enterAt));
  }, 0);

/**
 * Every job that an application began is finished, and none came twice. After a fault, only a
 * backlog is likelier to end than to get stuck.
 */
const mayHaveDrained = ({
  begin: { application, foundLock },
  turns,
  holds,
  faults,
}: RunState): boolean => {
  if (
    !application ||
    hasPhases(foundLock) ||
    (faults.all.length > 0 && nanos(application.interval) > ROUND_TRIP)
  ) {
    return false;
  }
  const jobs = [...grouped(holds.all, ({ key }) => key).values()];
  return (
    jobs.length > 1 &&
    jobs.every(
      (tries) => tries.filter((hold) => turns.of(hold).exited?.how === 'done').length === 1,
    )
  );
};

export class Liveness implements Checker {
  readonly name = 'liveness';
  readonly on: Handlers;
  readonly #run: RunState;
  readonly #blockingKeys: BlockingKeys;
  readonly #silent: SilentServers;
  readonly #stalls: Stalls;
  readonly #times: GrantTimes;
  readonly #lostPermits: LostPermits;
  /** Lines of the steps that were missed since the last grant. A failed recovery explains them. */
  #missedSteps: number[] = [];
  readonly #deaths: EventOf<'death'>[] = [];
  /** The time of the last grant or confirmed extension. */
  #workedAt: Nanos = Number.NEGATIVE_INFINITY;
  #missedRecovery: StallFinding | undefined;
  /** Its excuse ends by itself. The run may go on until then, and try the recovery again. */
  #mayRecoverYet = false;

  constructor(run: RunState) {
    this.#run = run;
    this.#blockingKeys = new BlockingKeys(run);
    this.#silent = new SilentServers(run);
    this.#stalls = new Stalls(run, this.#silent, this.#blockingKeys);
    this.#times = new GrantTimes(run);
    this.#lostPermits = new LostPermits(run, this.#blockingKeys);
    this.on = inOrder(
      this.#blockingKeys.on,
      this.#silent.on,
      this.#stalls.on,
      this.#times.on,
      this.#lostPermits.on,
      {
        granted: ({ okAt }) => {
          this.#workedAt = okAt;
          this.#missedSteps = [];
        },
        'ok extend': ({ at }) => {
          this.#workedAt = at;
        },
        death: (event) => {
          this.#deaths.push(event);
        },
        standstill: (event, line) => {
          this.#missedRecovery = stoppedWork(event, line);
        },
        milestone: (event, line) => {
          if (event.step === RECOVERY && this.#mayRecoverYet) this.#missedRecovery = undefined;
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

  /** A holder with a running lease rightly keeps others out, which is no failure of the lock. */
  #judgeRecovery(
    { seen, wanted, within }: MissedRecovery,
    { at, detail }: EventOf<'milestone'>,
    line: number,
  ): void {
    if (this.#missedRecovery) return;
    const from = at - nanos(within);
    const inUse = 2 * leasedTime(this.#run.holds.all, from, at) > nanos(within);
    if (inUse && this.#workedAt > this.#blockingKeys.faultAt) return;
    const { why, isTemporary = false } = this.#excuse(inUse, from, at);
    this.#mayRecoverYet = isTemporary;
    this.#missedRecovery = {
      check: this.name,
      text: this.#hadFaults
        ? `The lock ${why === undefined ? 'did not work again' : 'was not seen to work again'}: ${detail}.`
        : `The lock ${why === undefined ? 'stopped working' : 'was not seen to go on working'}, and no fault had hit it: ${seen} of ${wanted} grants came${within > 0 ? ` in ${duration(within)}` : ''}.`,
      contenders: [],
      lines: [...this.#missedSteps, line],
      counts: why === undefined,
      lasts:
        nanos(within) >= BACKOFF &&
        at - (this.#run.holds.all.at(-1)?.enterAt ?? 0) > this.#run.lock.longestWait,
      ...(why !== undefined && { why }),
    };
  }

  /**
   * Another possible reason for the missing grants. There is none if too few servers were running.
   */
  #excuse(
    inUse: boolean,
    from: Nanos,
    to: Nanos,
  ): { readonly why?: string | undefined; readonly isTemporary?: true } {
    if (this.#run.servers.tooFewSince !== undefined) return {};
    if (inUse) return { why: 'a holder was inside with a running lease for most of that time' };
    if (mayHaveDrained(this.#run)) {
      return {
        why: 'its queue may have run out of jobs. Let the application or --load keep adding some',
      };
    }
    const blocked = this.#blockingKeys.excuseAt(to);
    if (blocked !== undefined) return { why: blocked, isTemporary: true };
    if (this.#hadOnlyRestarted(from, to)) {
      return { why: 'its programs had been restarted, and had only just asked for it' };
    }
    return { why: this.#silent.excuse(from, to) };
  }

  /** Programs that end again and again are no such case: their lock may be the reason. */
  #hadOnlyRestarted(from: Nanos, to: Nanos): boolean {
    const restarted = this.#deaths.filter(({ at }) => at >= from).map(({ contender }) => contender);
    const hasJustAsked = to - (this.#times.waitingSince ?? Number.NEGATIVE_INFINITY) < BUSY_DELAY;
    return hasJustAsked && restarted.length > 0 && new Set(restarted).size === restarted.length;
  }

  conclude(lastAt: Nanos) {
    const { hanging, standstills } = this.#stalls.conclude(lastAt);
    const { measured, values, by } = this.#times.conclude(lastAt);
    const leftLease = waitedOutLease(this.#run);
    const findings = [
      leftLease,
      this.#missedRecovery,
      ...hanging.slice(0, MOST_FINDINGS),
      ...standstills.slice(0, MOST_FINDINGS),
      this.#lostPermits.finding,
    ].filter((finding) => finding !== undefined);
    const lengths = standstills.filter(({ counts }) => counts).map(({ from, to }) => to - from);
    const unlessFailed: CheckVerdict =
      findings.length > 0 ? 'inconclusive' : this.#times.hasGrants ? 'pass' : 'info';
    return {
      name: this.name,
      verdict: findings.some(({ counts }) => counts) ? 'fail' : unlessFailed,
      measured:
        this.#failure(lengths, hanging.length) ??
        (leftLease ? { what: 'the lock after failed work', value: 'left to expire' } : measured),
      values: { hanging: hanging.length, standstills: lengths.length, ...values },
      by,
      findings,
    } as const;
  }

  /** `standstills`: their lengths. */
  #failure(standstills: readonly Nanos[], hanging: number): CheckResult['measured'] | undefined {
    if (this.#missedRecovery) {
      return {
        what: this.#hadFaults ? 'working again after the faults' : 'working to the end',
        value: this.#missedRecovery.counts ? 'no' : 'not seen',
      };
    }
    if (this.#lostPermits.finding) return { what: 'permits at the end', value: 'some are lost' };
    if (standstills.length > 0) {
      return {
        what: plural(standstills.length, 'standstill'),
        value: `${duration(millis(Math.max(...standstills)))} at most`,
      };
    }
    return hanging > 0
      ? {
          what: plural(hanging, 'attempt hung', 'attempts hung'),
          value: `over ${HANGING_LEASES} ttl`,
        }
      : undefined;
  }
}
