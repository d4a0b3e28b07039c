/**
 * The check `grant`: a successful acquire must leave its holder a valid lease. It fails if the
 * lease was already over when the lock reported the grant, as after a very slow reply. It also
 * fails if the lock claims a lease that is longer than its ttl. The check also measures the least
 * time that any grant had left.
 */

import {
  decisionOf,
  type Grant,
  type GrantDecision,
  grantingNodes,
} from '../../../history/grant.ts';
import { entriesSetByAcquire } from '../../../history/granted-entries.ts';
import { lossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { duration } from '../../../model/phrases.ts';
import { type Millis, millisToNanos, nanosToMillis } from '../../../model/time.ts';
import { SHORTEST_GAP } from '../../../model/tolerances.ts';
import type { CheckVerdict, Finding } from '../../../model/verdict.ts';
import { type Checker, MOST_FINDINGS } from '../checker.ts';

const timeLeft = ({ at, leaseEnd }: GrantDecision): Millis => nanosToMillis(leaseEnd - at);

/**
 * The grants of a majority had expired before the last server answered. The lease of such a lock
 * looks new, since the key on that server is.
 */
const expiredVotesOf = (grant: Grant, run: RunState): GrantDecision | undefined => {
  const { hold, answers } = grant;
  const { areIndependent, grantsNeeded } = run.servers;
  if (!hold || !areIndependent || answers.length === 0) return undefined;
  if (grantingNodes(grant).length >= grantsNeeded) return undefined;
  const loss = lossOf(hold, run);
  const at = Math.max(
    ...entriesSetByAcquire(grant, run).map(({ created }) => created.exchange?.reply?.at ?? 0),
  );
  return loss?.how === 'expired' && loss.at < at ? { at, leaseEnd: loss.at } : undefined;
};

/**
 * The time that the lease had left when the lock accepted the grant. If its process was paused
 * during the acquire, that may have been before or after the pause. It is undefined if the lease was
 * over only afterwards.
 */
const leaseLeftAt = (grant: Grant, run: RunState): Millis | undefined => {
  const expired = expiredVotesOf(grant, run);
  const left = timeLeft(expired ?? decisionOf(grant, 'latest'));
  return !expired && left <= 0 && timeLeft(decisionOf(grant, 'earliest')) > 0 ? undefined : left;
};

/** By how much the lease that the lock claims (`until`) is longer than its ttl; 0 if it is not. */
const overstatementOf = (grant: Grant, ttl: Millis): Millis => {
  const { until, start, startReported, pausedInAcquire } = grant;
  const excess = until === undefined ? 0 : nanosToMillis(until - (start + millisToNanos(ttl)));
  // If the lock does not report its `start`, the time at which the test called the lock is used
  // instead. The attempt may have begun later, after a recorded pause or one too short to be
  // recorded (`SHORTEST_GAP`).
  const tolerance = pausedInAcquire ? NEVER : nanosToMillis(SHORTEST_GAP);
  return excess > (startReported ? 0 : tolerance) ? excess : 0;
};

const findingAbout = (grant: Grant, text: string): Finding => ({
  check: 'grant',
  text,
  key: grant.key,
  contenders: [grant.contender],
  from: grant.invokedAt,
  to: grant.okAt,
  lines: [grant.invokeLine, grant.okLine],
  counts: true,
});

const leastOf = (times: readonly Millis[]): Millis =>
  times.reduce((least, time) => Math.min(least, time), NEVER);

const roundedOrNull = (time: Millis): Millis | null =>
  Number.isFinite(time) ? Math.round(time) : null;

export const grantCheck = (run: RunState): Checker => ({
  name: 'grant',
  conclude() {
    const { all } = run.grants;
    const { ttl } = run.begin;
    const judged = all.flatMap((grant) => {
      const left = ttl === undefined ? undefined : leaseLeftAt(grant, run);
      return left === undefined ? [] : { grant, left, excess: overstatementOf(grant, ttl ?? 0) };
    });
    const findings = judged.flatMap(({ grant, left, excess }) =>
      [
        left <= 0 &&
          `${grant.contender} was granted ${grant.key} when its lease had been over for ${duration(-left)}.`,
        excess > 0 &&
          `The lock reported to ${grant.contender} a lease of ${grant.key} that is ${duration(excess)} longer than its ttl.`,
      ].flatMap((text) => (text ? findingAbout(grant, text) : [])),
    );
    const expired = judged.filter(({ left }) => left <= 0).length;
    const overstated = findings.length - expired;
    const leastLeft = leastOf(judged.map(({ left }) => left));
    const leftAtExits = run.holds.all.flatMap(({ end, endAt, grant }) =>
      end === 'exit' && grant ? nanosToMillis(grant.leaseEnd - endAt) : [],
    );
    const measuredOfGood = {
      what: 'least time left at a grant',
      value: leastLeft < NEVER ? duration(leastLeft) : 'not known',
    };
    const measuredOfBad =
      expired > 0
        ? { what: `${expired} of ${all.length} granted with no time left`, value: 'none' }
        : {
            what: `${overstated} of ${all.length} claimed for too long`,
            value: `by up to ${duration(-leastOf(judged.map(({ excess }) => -excess)))}`,
          };
    const unlessFailed: CheckVerdict = leastLeft < NEVER ? 'pass' : 'info';
    return {
      name: 'grant',
      verdict: findings.length > 0 ? 'fail' : unlessFailed,
      measured: findings.length > 0 ? measuredOfBad : measuredOfGood,
      values: {
        grants: all.length,
        bad: findings.length,
        undetermined: ttl === undefined ? 0 : all.length - judged.length,
        leastLeftMillis: roundedOrNull(leastLeft),
        leastLeftAtExitMillis: roundedOrNull(leastOf(leftAtExits)),
      },
      findings: findings.slice(0, MOST_FINDINGS),
    };
  },
});
