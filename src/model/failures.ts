/**
 * The tables of all the ways in which a lock can fail, with the texts that the judge, the reports
 * and the `hunt` command use for them. The names are released, so they must not change.
 *
 * A violation is named after its check, sometimes with a class: `mutual-exclusion:overrun`. A cause
 * is a heading under which `hunt` groups its findings.
 */

import type { Harm } from './harm.ts';

// The checks of the judge.

/**
 * What a failed check means for the run's verdict: `safety` makes it violated, `availability`
 * unavailable, and `validity` inconclusive. A check that decides `nothing` only informs, and must
 * not fail.
 */
export type FailureConsequence = 'safety' | 'availability' | 'validity' | 'nothing';

/** What a failure does to the user's work, in a few words that name no cause. */
export interface Effect {
  readonly text: string;
  readonly kind: Harm;
}

interface CheckRow {
  readonly decides: FailureConsequence;
  /** What the check requires, for readers who do not know its name. */
  readonly requires: string;
  /** If several checks fail, a report names the harm with the lowest rank. */
  readonly harm: (Effect & { readonly rank: number }) | undefined;
}

/** In the order of the reports. */
export const CHECKS = {
  'mutual-exclusion': {
    decides: 'safety',
    requires: 'never two holders at once',
    harm: { rank: 1, text: 'work can run twice at once', kind: 'overlap' },
  },
  'once-per': {
    decides: 'safety',
    requires: 'work is done once in each period',
    harm: { rank: 2, text: 'a job runs twice, or not at all', kind: 'repeated' },
  },
  delivery: {
    decides: 'safety',
    requires: 'each job is done as often as promised',
    harm: { rank: 0, text: 'a job takes effect twice', kind: 'repeated' },
  },
  ledger: {
    decides: 'safety',
    requires: 'no update is lost',
    harm: { rank: 3, text: 'an update is lost', kind: 'wrong-data' },
  },
  fencing: {
    decides: 'safety',
    requires: 'fencing tokens grow',
    harm: { rank: 7, text: 'a stale write can be accepted', kind: 'broken-rule' },
  },
  grant: {
    decides: 'safety',
    requires: 'the lease has not ended when the lock is granted',
    harm: { rank: 5, text: 'work starts without the lock', kind: 'broken-rule' },
  },
  continuity: {
    decides: 'safety',
    requires: 'no holder extends a lock that it has lost',
    harm: { rank: 6, text: 'a holder loses its lock', kind: 'broken-rule' },
  },
  release: {
    decides: 'safety',
    requires: "no holder removes another's key",
    harm: { rank: 4, text: "an instance frees or changes another's lock", kind: 'broken-rule' },
  },
  residue: {
    decides: 'availability',
    requires: 'no key stays behind',
    harm: { rank: 9, text: 'the lock outlasts its work', kind: 'blocked' },
  },
  liveness: {
    decides: 'availability',
    requires: 'the lock works again after a fault',
    harm: { rank: 8, text: 'no instance gets the lock', kind: 'blocked' },
  },
  thresholds: {
    decides: 'availability',
    requires: 'every threshold is met',
    harm: { rank: 10, text: 'a threshold is missed', kind: 'too-slow' },
  },
  data: {
    decides: 'safety',
    requires: 'your data stays correct',
    harm: { rank: 0, text: 'the data goes wrong', kind: 'wrong-data' },
  },
  'lost-signal': {
    decides: 'nothing',
    requires: 'a holder learns that it lost the lock',
    harm: undefined,
  },
  coverage: {
    decides: 'validity',
    requires: 'faults came while the lock was held and wanted',
    harm: undefined,
  },
} as const satisfies Readonly<Record<string, CheckRow>>;

export type CheckName = keyof typeof CHECKS;
export const CHECK_NAMES = Object.keys(CHECKS) as CheckName[];

/** A later version's result may name a check that is not known here. */
export const isSafetyCheck = (name: CheckName): boolean => CHECKS[name]?.decides === 'safety';

/** The checks that a lock can fail. */
type LockCheck = {
  [C in CheckName]: (typeof CHECKS)[C]['decides'] extends 'safety' | 'availability' ? C : never;
}[CheckName];

// The causes under which `hunt` groups its findings.

interface HuntCauseRow {
  /** Describes a finding without a breach. Undefined if only a breach shows this cause. */
  readonly sentence: string | undefined;
  /** The lock stays safe, and keeps contenders waiting. */
  readonly isStandstill: boolean;
  /** A busy machine can produce it, so it counts only if it happens again. */
  readonly dependsOnTime: boolean;
}

// The three combinations of `isStandstill` and `dependsOnTime` that occur.
const CERTAIN = { isStandstill: false, dependsOnTime: false } as const;
const TIMED = { isStandstill: false, dependsOnTime: true } as const;
const STANDSTILL = { isStandstill: true, dependsOnTime: true } as const;

/**
 * The order matters: a cause comes before its possible effects. A stolen key leads to two holders,
 * and those lead to a lost update.
 */
export const HUNT_CAUSES = {
  'false-grant': { ...CERTAIN, sentence: undefined },
  'stolen-key': { ...CERTAIN, sentence: "An instance releases or extends another holder's lock." },
  'expired-grant': { ...CERTAIN, sentence: 'The lock is granted when its lease is already over.' },
  'false-extension': { ...CERTAIN, sentence: 'An extension succeeds although the lock was lost.' },
  'split-brain': {
    ...CERTAIN,
    sentence: 'The lock lets a second holder in while the lease of the first is running.',
  },
  fencing: { ...CERTAIN, sentence: 'A fencing token is not higher than an earlier one.' },
  'dropped-lock': { ...TIMED, sentence: undefined },
  overrun: { ...TIMED, sentence: 'A holder is in the critical section after its lease has ended.' },
  'lost-update': { ...TIMED, sentence: 'An update of the protected data is lost.' },
  'broken-promise': { ...TIMED, sentence: undefined },
  'leftover-key': {
    ...STANDSTILL,
    sentence: 'A key stays on the servers after its owner is done.',
  },
  standstill: { ...STANDSTILL, sentence: 'Instances wait for a lock that nobody holds.' },
} as const satisfies Readonly<Record<string, HuntCauseRow>>;

export type HuntCauseName = keyof typeof HUNT_CAUSES;

// The violations that break no named duty.

/**
 * Why two holders were inside at once. The first class that applies is the overlap's.
 * - `undetermined`: the history cannot tell.
 * - `expired-grant`: a lease was already over when it was granted.
 * - `overrun`: the first holder worked on after its lease had ended.
 * - `chained`: somebody had released or extended a key that was not its own.
 * - `split-brain`: both leases ran at once, for none of these reasons.
 */
export const OVERLAP_CLASSES = [
  'undetermined',
  'expired-grant',
  'overrun',
  'chained',
  'split-brain',
] as const;
export type OverlapClass = (typeof OVERLAP_CLASSES)[number];

interface ViolationRow {
  /** Names the bug in a report. Undefined if it is no bug. */
  readonly title: string | undefined;
  /**
   * What to change. It is set only if the check observes the mistake itself. Otherwise the advice
   * follows from a cause or a missing precaution.
   */
  readonly advice: string | undefined;
  /**
   * Decides which mistake a report names if a run has several.
   * - `root`: it can cause any overlap, so it always comes first.
   * - `plain`: an ordinary mistake.
   * - `lapse`: a lease ran out. That happens to correct locks too, so any `plain` mistake comes
   *   first.
   * - `effect`: it may follow from a lapse, so it does not come before one.
   */
  readonly rank: 'root' | 'plain' | 'lapse' | 'effect';
  /** Undefined if `hunt` does not look for it. */
  readonly cause: HuntCauseName | undefined;
}

const NO_LEASE = 'It reports a grant without a valid lease';
const THEFT = "It releases or renews another holder's lock";

export const VIOLATIONS = {
  'mutual-exclusion:undetermined': {
    title: 'It admits two holders at once',
    advice: undefined,
    rank: 'plain',
    cause: undefined,
  },
  'mutual-exclusion:expired-grant': {
    title: NO_LEASE,
    advice: undefined,
    rank: 'lapse',
    cause: 'expired-grant',
  },
  'mutual-exclusion:overrun': {
    title: 'A holder keeps working after its lock has ended',
    advice: undefined,
    rank: 'lapse',
    cause: 'overrun',
  },
  'mutual-exclusion:chained': {
    title: THEFT,
    advice: undefined,
    rank: 'plain',
    cause: 'stolen-key',
  },
  'mutual-exclusion:split-brain': {
    title: 'It lets two instances do the same work at once',
    advice: undefined,
    rank: 'plain',
    cause: 'split-brain',
  },
  'once-per': {
    title: 'A scheduled job runs twice, or is skipped',
    advice: undefined,
    rank: 'plain',
    cause: undefined,
  },
  delivery: {
    title: 'A job is lost or repeated, which --delivery forbids',
    advice: undefined,
    rank: 'plain',
    cause: undefined,
  },
  ledger: {
    title: 'It loses updates of the protected data',
    advice: undefined,
    rank: 'effect',
    cause: 'lost-update',
  },
  fencing: {
    title: 'Its fencing tokens do not always grow',
    advice: 'Take the fencing tokens from a single counter that only increases.',
    rank: 'plain',
    cause: 'fencing',
  },
  grant: { title: NO_LEASE, advice: undefined, rank: 'effect', cause: 'expired-grant' },
  continuity: {
    title: 'It renews a lock that it has lost',
    advice: 'Renew the lock only while it is yours. If a renewal is refused, stop the work.',
    rank: 'plain',
    cause: 'false-extension',
  },
  release: {
    title: THEFT,
    advice:
      'Release and renew the lock only while it is yours: compare the owner and change the key in one request.',
    rank: 'root',
    cause: 'stolen-key',
  },
  residue: {
    title: 'It leaves keys behind',
    advice: undefined,
    rank: 'plain',
    cause: 'leftover-key',
  },
  liveness: {
    title: 'It stops granting the lock',
    advice: undefined,
    rank: 'plain',
    cause: 'standstill',
  },
  data: { title: 'The data goes wrong', advice: undefined, rank: 'plain', cause: undefined },
  thresholds: { title: undefined, advice: undefined, rank: 'plain', cause: 'standstill' },
} as const satisfies Readonly<
  Record<`mutual-exclusion:${OverlapClass}` | Exclude<LockCheck, 'mutual-exclusion'>, ViolationRow>
>;

/** Undefined for a breach, and for a name of a later version. */
export const violationNamed = (name: string): ViolationRow | undefined =>
  (VIOLATIONS as Readonly<Record<string, ViolationRow>>)[name];

// The duties, and their breaches.

/** Each duty maps to the cause under which `hunt` groups its breaches. */
export const DUTIES = {
  'enter only on a grant': 'false-grant',
  'touch only your own': 'stolen-key',
  'heed a refusal': 'false-extension',
  'keep it': 'dropped-lock',
  'let go': 'leftover-key',
  'wake up': 'standstill',
  'deliver as promised': 'broken-promise',
  // This duty is the application's, and not its lock's.
  'keep the data right': 'lost-update',
} as const satisfies Readonly<Record<string, HuntCauseName>>;

/** The facts about a run's servers that advice may depend on. */
export interface AdvisedServers {
  readonly count: number;
  readonly quorum: number;
  readonly isRedis: boolean;
}

interface BreachRow {
  readonly duty: keyof typeof DUTIES;
  /** Names the bug in a report. */
  readonly title: string;
  /** What to change. A rule may replace it where its proof shows a more specific cause. */
  readonly advice: string | ((servers: AdvisedServers) => string);
  /** It takes the lock from a holder, and so explains the overlap that follows. */
  readonly endsLock: boolean;
  /** Replaces the harm of its check. */
  readonly harm?: Effect;
}

const atomically =
  (action: string) =>
  ({ isRedis }: AdvisedServers): string =>
    `Check that the key still holds your own token, and ${action} it in the same atomic step, with ${isRedis ? 'a Lua script' : 'a conditional request'}.`;

const TELL_HOLDER =
  'Stop renewing, and abort the work. If your program reports to the test on stdout, print `lost KEY`.';

/**
 * The part of each name before the colon is the check that the breach fails. Reports put breaches
 * before all other mistakes, and the earliest of a run first.
 */
export const BREACHES = {
  'grant:no-grant': {
    duty: 'enter only on a grant',
    title: 'It starts its work although the servers have not granted the lock',
    advice:
      'Enter only on a reply that grants the lock. A timeout, an error or an interrupt is a refusal.',
    endsLock: false,
  },
  'grant:no-room': {
    duty: 'enter only on a grant',
    title: 'It takes the lock although it has no room for another holder',
    advice: 'Check for other holders and add your own entry in one request, also in a retry.',
    endsLock: false,
  },
  'grant:out-of-turn': {
    duty: 'enter only on a grant',
    title: 'It starts its work while another instance is ahead of it in the queue',
    advice:
      'After each wake-up, read the whole queue again. Enter only if your entry is the first.',
    endsLock: false,
  },
  'grant:lost-place': {
    duty: 'enter only on a grant',
    title: 'It starts its work after its place in the queue is gone',
    advice:
      'When the wait is over, check that your own entry still exists. If it does not, fail or join the queue again.',
    endsLock: false,
  },
  'grant:minority': {
    duty: 'enter only on a grant',
    title: 'It starts its work with the grants of a minority of the servers',
    advice: ({ quorum, count }) =>
      `Enter only if ${quorum} of the ${count} servers have granted the lock. A server that does not answer has not.`,
    endsLock: false,
  },
  'grant:ignored-wait': {
    duty: 'enter only on a grant',
    title: 'It sends WAIT, and starts its work although too few replicas have its key',
    advice:
      'Compare the reply of WAIT with the number of replicas that you asked for. If it is lower, release the lock and fail.',
    endsLock: false,
  },
  'grant:shared-session': {
    duty: 'enter only on a grant',
    title: 'It takes the lock of a session through a pooler that shares sessions',
    advice:
      'Use pg_advisory_xact_lock, and keep its transaction open during the work. Or connect past the pooler, or in its session mode.',
    endsLock: false,
  },
  'release:foreign-delete': {
    duty: 'touch only your own',
    title: "It deletes another holder's key",
    advice: atomically('delete'),
    endsLock: true,
  },
  'release:foreign-overwrite': {
    duty: 'touch only your own',
    title: "It overwrites another holder's key",
    advice: atomically('write'),
    endsLock: true,
  },
  'release:foreign-renewal': {
    duty: 'touch only your own',
    title: "It prolongs another holder's key",
    advice: atomically('renew'),
    endsLock: false,
  },
  'release:other-name': {
    duty: 'touch only your own',
    title: 'Using one lock name frees or prolongs another',
    advice:
      'Compare the whole name of the lock in every request that takes, renews or releases it.',
    endsLock: true,
  },
  'continuity:silent-retake': {
    duty: 'heed a refusal',
    title: 'It sets a lost key again, and does not tell its holder',
    advice: `Renew only a key that still has your token. If it is gone, another holder may have been inside. ${TELL_HOLDER}`,
    endsLock: false,
  },
  'continuity:ignored-refusal': {
    duty: 'heed a refusal',
    title: 'It goes on renewing after the servers have refused',
    advice: `A renewal that changes nothing means that the lock is lost. ${TELL_HOLDER}`,
    endsLock: false,
  },
  'continuity:stale-leader': {
    harm: { text: 'two leaders keep working', kind: 'overlap' },
    duty: 'heed a refusal',
    title: 'A leader that has lost the lead does not step down',
    advice:
      'Stop leading when the session or the lease ends, and campaign again before any new work. Check that your library reports that loss, and that your code listens for it.',
    endsLock: true,
  },
  'continuity:minority-renewal': {
    duty: 'heed a refusal',
    title: 'It renews on a minority of the servers, and works on',
    advice: ({ quorum, count }) =>
      `A renewal counts only if ${quorum} of the ${count} servers confirm it. Otherwise the lease runs out. ${TELL_HOLDER}`,
    endsLock: false,
  },
  'continuity:early-release': {
    duty: 'keep it',
    title: 'It deletes its own key while its holder is still at work',
    advice:
      'Release the lock only when the work is over. If it must be given up earlier, stop the holder first.',
    endsLock: true,
  },
  'continuity:stopped-renewing': {
    duty: 'keep it',
    title: 'It stops renewing, although no fault prevents it',
    advice:
      'Start the renewal anew with each hold. Clear its state when a hold ends, also after an error or a lost lock.',
    endsLock: true,
  },
  'continuity:abandoned-renewal': {
    duty: 'keep it',
    title: 'One failed renewal ends all renewals, and its holder is not told',
    advice:
      'Catch the error, and try again while the lease lasts. If no renewal succeeds, abort the work. If your program reports to the test on stdout, print `lost KEY`.',
    endsLock: true,
  },
  'continuity:shrinking-lease': {
    duty: 'keep it',
    title: 'Its renewals fall behind, until the lease runs out',
    advice: 'Count each new expiry from the time of its renewal, not from the previous expiry.',
    endsLock: true,
  },
  'continuity:inner-release': {
    duty: 'keep it',
    title: 'The release of an inner hold frees the lock',
    advice: 'Count the holds of an owner, and delete the key only when the count reaches zero.',
    endsLock: true,
  },
  'continuity:needless-loss': {
    duty: 'keep it',
    title: 'A healthy holder loses its lock, or says that it has',
    advice:
      'Compare the timers of the lock with its lease. None may end a hold while its renewals can succeed.',
    endsLock: true,
  },
  'continuity:dropped-at-shutdown': {
    duty: 'keep it',
    title: 'It gives up its lock at SIGTERM, while its work goes on',
    advice:
      'At SIGTERM, take no new work. Keep the lock, its renewal and its connection until the present work has ended or was stopped.',
    endsLock: true,
  },
  'residue:kept-after-failure': {
    duty: 'let go',
    title: 'The lock stays taken after its work has failed',
    advice:
      'Stop the renewal and release the lock on every path, as in a `finally`. On PostgreSQL, roll a failed transaction back first.',
    endsLock: false,
  },
  'residue:late-report': {
    duty: 'let go',
    title: 'It reports on a lock that it has released',
    advice:
      'Stop the timers and watches of a hold in its release. A late signal can stop the next hold.',
    endsLock: false,
  },
  'residue:still-held': {
    duty: 'let go',
    title: 'The lock stays taken after its release has returned',
    advice:
      'Send the release on the connection or with the token that took the lock, and check its reply. If the lock is meant to stay, add --leader or --once-per.',
    endsLock: false,
  },
  'residue:growing-lease': {
    duty: 'let go',
    title: 'The longer a holder has worked or waited, the longer its lock outlives it',
    advice:
      'Set each expiry to the present time plus one lease. Do not add to the previous expiry.',
    endsLock: false,
  },
  'residue:kept-alive': {
    duty: 'let go',
    title: "A former holder keeps a dead holder's lock alive",
    advice:
      'Stop the renewal whenever a hold ends, also after a failed release. Renew only a lock that is still yours.',
    endsLock: false,
  },
  'residue:failed-attempt': {
    duty: 'let go',
    title: 'A failed attempt keeps its grant, and the next attempt adds to it',
    advice: 'Undo an attempt that fails after the server has granted it.',
    endsLock: false,
  },
  'residue:revived-key': {
    duty: 'let go',
    title: 'A renewal brings back a released key',
    advice:
      'Renew only a key that still has your token, or let the release wait for a renewal that is under way.',
    endsLock: false,
  },
  'residue:no-expiry': {
    duty: 'let go',
    title: 'It leaves a key that never expires',
    advice: 'Give the key an expiry in the request that creates it, such as SET … NX PX.',
    endsLock: false,
  },
  'residue:still-renewed': {
    duty: 'let go',
    title: 'It goes on renewing a key that no holder uses',
    advice: 'Stop the renewal whenever a release ends, also with an error. The key then expires.',
    endsLock: false,
  },
  'residue:abandoned-entry': {
    duty: 'let go',
    title: 'It leaves an entry behind that its session keeps alive',
    advice:
      'After an error, look for your own entry and delete it, or end the session. A request without a reply may have been applied.',
    endsLock: false,
  },
  'residue:never-released': {
    duty: 'let go',
    title: 'It sends no release, although it can reach the server',
    advice:
      'Send a release after every hold. Look for what can skip it: a cancelled context or task, a failed renewal that marks the lock as lost, or another thread that clears its token.',
    endsLock: false,
  },
  'residue:wrong-connection': {
    duty: 'let go',
    title: 'It sends its release on another connection than the one that has the lock',
    advice:
      'Keep one connection out of the pool from pg_advisory_lock to pg_advisory_unlock, and check that the latter returns true. Or use pg_advisory_xact_lock in a transaction.',
    endsLock: false,
  },
  'residue:kept-by-connection': {
    duty: 'let go',
    title: 'It does not release its lock, which stays with an open connection',
    advice:
      'On every path, send one pg_advisory_unlock for each grant, or end the transaction of a pg_advisory_xact_lock. If that fails, close the connection instead of returning it to the pool.',
    endsLock: false,
  },
  'liveness:lost-wake-up': {
    duty: 'wake up',
    title: 'A waiter sleeps on although the lock is free',
    advice:
      'Put a time limit on every wait inside an acquire. When it runs out, try again or fail. If the waiter polls, let it poll more often.',
    endsLock: false,
  },
  'liveness:deadlock': {
    duty: 'wake up',
    title: 'Waiters wait for each other: a deadlock',
    advice:
      'Wait only for instances that are ahead of you, and give back a partial grant before you wait.',
    endsLock: false,
  },
  'liveness:blocked-thread': {
    duty: 'wake up',
    title: 'After one thread has had the lock, another thread of the same process is stuck',
    advice:
      'If the lock takes a local mutex before it asks the server, unlock that mutex in every release, even if the lease has ended or a query has failed.',
    endsLock: false,
  },
  'liveness:no-reconnect': {
    duty: 'wake up',
    title: 'A waiter hangs after its connection has ended',
    advice: 'When a connection ends, fail its pending requests, or connect again and repeat them.',
    endsLock: false,
  },
  'liveness:never-granted': {
    duty: 'wake up',
    title: 'It keeps failing to take a lock that is free',
    advice: 'Recover from the error, instead of sending the same request again.',
    endsLock: false,
  },
  'liveness:unused-majority': {
    duty: 'wake up',
    title: 'It lets the grants of a majority expire while the other servers are silent',
    advice:
      'Give each request a timeout that is far below the lease, and check that your client applies it. Or enter as soon as a majority has granted the lock.',
    endsLock: false,
  },
  'liveness:needs-every-server': {
    duty: 'wake up',
    title: 'An attempt gives up at the first dead server, although a majority is up',
    advice: ({ quorum, count }) =>
      `Catch the error of each server by itself, count it as a refusal, and go on to the next one, also in the release. ${quorum} grants of the ${count} servers are enough.`,
    endsLock: false,
  },
  'liveness:no-start': {
    harm: { text: 'a new instance cannot work during an outage', kind: 'blocked' },
    duty: 'wake up',
    title: 'An instance cannot start while one of its servers is down',
    advice:
      'Give the client every address, and let it go on to the next one if a connection fails. Do not wait for all servers at the start.',
    endsLock: false,
  },
  'liveness:no-notification': {
    harm: { text: 'a waiting instance never takes over', kind: 'blocked' },
    duty: 'wake up',
    title: 'A waiter only listens for a notification that does not come',
    advice: ({ isRedis }) =>
      `Put a time limit on the wait, and then ask again. A holder that dies sends no message${isRedis ? ', and Redis announces an expiry only if notify-keyspace-events is set, which a restart can undo' : ''}.`,
    endsLock: false,
  },
  'liveness:hung-instance': {
    harm: { text: 'an instance stops working until it is restarted', kind: 'outage' },
    duty: 'wake up',
    title: 'An instance stays alive, but never works again',
    advice:
      'Catch errors in the loop that asks for work, replace a broken connection, and put a time limit on each request. If the loop ends, let the process exit, so that it is restarted.',
    endsLock: false,
  },
  'delivery:overdue': {
    harm: { text: 'a job is lost, or late', kind: 'not-done' },
    duty: 'deliver as promised',
    title: 'A job is lost, or is not done in time',
    advice:
      "Keep each job in the queue until its work is done, and hand out a dead worker's jobs again. If your queue already does that, but later, let the test wait longer with --job-deadline.",
    endsLock: false,
  },
  'delivery:repeated': {
    duty: 'deliver as promised',
    title: 'A job takes effect twice',
    advice:
      "After claiming a job, check whether it is already done. A worker can also be paused or die after its work has taken effect, so send an Idempotency-Key that is derived from the job's data.",
    endsLock: false,
  },
  'delivery:changing-key': {
    duty: 'deliver as promised',
    title: 'Its idempotency key changes with each try of a job',
    advice: "Derive the key from the job's data, or create it once with the job.",
    endsLock: false,
  },
  'delivery:shared-key': {
    harm: { text: 'a job takes no effect', kind: 'lost' },
    duty: 'deliver as promised',
    title: 'Two jobs share an idempotency key, so one takes no effect',
    advice:
      "Give each job its own key, from its data. A queue's job numbers start again when its server loses data.",
    endsLock: false,
  },
  'data:race': {
    duty: 'keep the data right',
    title: 'Two requests at once break the data',
    advice:
      'Let no other request come between a read and the write that depends on it. Use a conditional write or a unique index, or first lock a row that both requests need with SELECT … FOR UPDATE.',
    endsLock: false,
  },
  'data:stale-holder': {
    duty: 'keep the data right',
    title: 'A holder that has lost its lock still changes the data',
    advice:
      'Let the database refuse a stale write, and roll the request back if it does. Read the row with SELECT … FOR UPDATE, or put the value that was read into the WHERE clause of the write. A fencing token, which is a number that grows each time the lock is granted, works only if the holder stores it when it reads, and writes only if it is still there.',
    endsLock: false,
  },
  'data:half-done': {
    duty: 'keep the data right',
    title: 'An interrupted request leaves its work half done',
    advice:
      'Make its writes in one transaction, or record the work first so that a retry can finish it once. If your application repairs this by itself later, give it more time with --settle.',
    endsLock: false,
  },
  'data:lost-job': {
    duty: 'keep the data right',
    title: 'A job is lost when its worker dies',
    advice:
      'Keep the job on the server until its work is done, for example in a job table, or by moving it to a processing list with BLMOVE. Then requeue the jobs of dead workers. Or let a periodic task enqueue unfinished work again. If your application already does that, give it more time with --settle.',
    endsLock: false,
  },
  'data:repeated-job': {
    duty: 'keep the data right',
    title: 'A job that runs again repeats its writes',
    advice:
      "A queue may deliver a job twice, so make the job idempotent. In the same transaction as its writes, store the job's id under a unique index, or change a state with a conditional UPDATE and stop if that changes no row.",
    endsLock: false,
  },
  'data:slow-call': {
    duty: 'keep the data right',
    title: 'A delayed request breaks the data',
    advice:
      'The same requests are harmless without the delay. Look for a timeout, a retry or a background job that acts while the request is still under way.',
    endsLock: false,
  },
  'data:lost-reply': {
    duty: 'keep the data right',
    title: 'A write is repeated when its reply is lost',
    advice:
      'A broken connection does not say whether the write took effect. Store an id of the request with the write, under a unique index, and let a retry look for that id first.',
    endsLock: false,
  },
  'data:repeated-write': {
    duty: 'keep the data right',
    title: 'A retry after a failover repeats work that was already stored',
    advice:
      'Store an id of the request in the same transaction as its work, under a unique index, and let each retry look for that id first.',
    endsLock: false,
  },
  'data:blocked-lock': {
    harm: { text: 'a lock stays blocked for ever', kind: 'blocked' },
    duty: 'keep the data right',
    title: 'A failover leaves a lock that never expires',
    advice:
      'Take the lock and set its expiry in one command: SET key token NX PX milliseconds. A failover can interrupt a request between any two commands, and can keep it from releasing its lock.',
    endsLock: false,
  },
  'data:repeated-call': {
    harm: { text: 'a call to the API takes effect twice', kind: 'repeated' },
    duty: 'keep the data right',
    title: 'A call to the API takes effect twice',
    advice:
      'A rollback does not undo a call to an API. Send an idempotency key that is derived from the order, such as its id, so that every try has the same key.',
    endsLock: false,
  },
  'data:lost-write': {
    duty: 'keep the data right',
    title: 'A failover forgets a confirmed write, and the data goes wrong',
    advice:
      'A primary confirms a write before its replica has it. Keep what must not be forgotten in your database, in the same transaction as the work.',
    endsLock: false,
  },
  'data:after-failover': {
    duty: 'keep the data right',
    title: 'An invariant is false after a failover',
    advice:
      'Look for code that catches an error of Redis or the database, and still answers with a 2xx status. Also look for a request that fails between two writes, and for a write that is sent twice. If your application repairs this by itself later, give it more time with --job-deadline.',
    endsLock: false,
  },
  'data:dropped-work': {
    duty: 'keep the data right',
    title: 'Confirmed work is lost, since the service stores it nowhere',
    advice:
      'Look for code that catches an error of Redis or the database, and still answers with a 2xx status. Let the request fail, so that its client tries again. If a job does the write, let the queue retry that job until the database is back.',
    endsLock: false,
  },
  'data:miscount': {
    duty: 'keep the data right',
    title: 'Work that you count is lost, repeated or late after a failover',
    advice:
      'If rows are missing, look for code that catches an error of Redis or the database, and still answers with a 2xx status, and for a job that is not retried. If there are too many, let a unique index refuse the second write. If your application catches up by itself later, give it more time with --job-deadline.',
    endsLock: false,
  },
  'data:in-turn': {
    duty: 'keep the data right',
    title: 'The invariant fails even when requests run one after the other',
    advice:
      'This is not a race. Check the logic of the request, and the invariant itself. If the data only needs longer to catch up, give it more time with --settle.',
    endsLock: false,
  },
} as const satisfies Readonly<Record<`${LockCheck}:${string}`, BreachRow>>;

export type BreachName = keyof typeof BREACHES;
export const BREACH_NAMES = Object.keys(BREACHES) as BreachName[];

/** The breaches that only the experiment of the roll call can prove. */
export const ROLL_CALL_BREACHES: readonly BreachName[] = [
  'liveness:hung-instance',
  'liveness:no-notification',
];

/** Undefined for any other violation, and for a name of a later version. */
export const breachNamed = (name: string): BreachRow | undefined =>
  (BREACHES as Readonly<Record<string, BreachRow>>)[name];

/** The part of a breach's name after its check. */
export type BreachClass = BreachName extends `${string}:${infer Class}` ? Class : never;
export const breachClassOf = (name: BreachName): BreachClass =>
  name.slice(name.indexOf(':') + 1) as BreachClass;
/** The check that a breach or any other violation belongs to. */
export const checkOf = (name: string): CheckName => name.split(':')[0] as CheckName;

// The precautions.

interface PrecautionRow {
  readonly title: string;
  /** The advice as a clause. */
  readonly inShort: string;
  /** `timer`: what ends the lock of a silent holder. Undefined if only its connection does. */
  readonly advice: (timer: 'lease' | 'session' | undefined) => string;
}

/**
 * Safeguards whose absence is not a bug. Without one, a holder may work on after its lock is gone,
 * or the lock may outlast its work.
 */
export const PRECAUTIONS = {
  'no-renewal': {
    title: 'It does not renew its lease, so longer work loses the lock',
    inShort: 'renew the lease',
    advice: () => 'Renew the lease until the work is done, or use a lease that outlasts the work.',
  },
  'no-validity-check': {
    title: 'It does not notice that a late grant has used up its lease, and starts its work',
    inShort: 'begin the work only if enough of the lease is left',
    advice: () =>
      'Count the lease from when the request was sent. Enter only if enough of it is left when the reply arrives.',
  },
  'no-lost-signal': {
    title: 'A holder works on after it is cut off or has lost the lock',
    inShort: 'stop the work when the servers no longer answer',
    advice: (timer) =>
      timer
        ? `Count the ${timer} from when the last confirmed renewal was sent, and stop the work before it can end.`
        : 'Stop the work when the connection that holds the lock ends or stops answering.',
  },
  'no-release-on-failure': {
    title: 'It does not release its lock after failed work, so the others wait out the lease',
    inShort: 'release the lock after failed work',
    advice: () => 'Release the lock on every path, as in a `finally`.',
  },
  'no-server-clock': {
    title: "It ends leases by the clients' clocks, so it fails when they disagree",
    inShort: "time leases by the server's clock",
    advice: () =>
      "Let the server's clock decide: send a duration, or compute and compare the times there. Otherwise keep all clocks in step.",
  },
  'no-readonly-reconnect': {
    title: 'It stays connected to a primary that has become a replica',
    inShort: 'connect again when the server says that it is read-only',
    advice: () =>
      'Close the connection when the server says that it is read-only, and open a new one. Only a new connection reaches the new primary, so a pool must not hand out the old one again.',
  },
  'no-reply-timeout': {
    title: 'It does not get past a connection that has gone silent',
    inShort: 'close a connection that stays silent, and open a new one',
    advice: () =>
      'Close a connection that stays silent, and open a new one. If the client asks several servers for the primary, it must skip one that does not answer. The timeout must run in the client, and not on the server. One that fails the query but keeps its connection is not enough, and its error must not end the loop that asks for work. Let the waiting queries fail, because a write that is sent again may run twice.',
  },
  'no-retry-while-valid': {
    title: 'A holder quits at the first error although its lock is valid, and so blocks the others',
    inShort: 'retry for as long as the lock is valid',
    advice: () =>
      'Retry a failed check of the lock for as long as its session is sure to be valid, and only then stop the work. A holder that must quit should end its session first, or else the others wait until that expires.',
  },
  'no-lasting-standby': {
    title: 'Its standbys give up and exit, so nobody takes over if the leader dies',
    inShort: 'let a standby wait for as long as the leader lives',
    advice: () =>
      "Let a standby wait for the lock without a time limit, or ask again when its wait ends. If a supervisor restarts it instead, accept this problem, and check that it does so after this exit code. systemd's Restart=on-failure and Docker's on-failure restart nothing after code 0.",
  },
  'no-short-lease': {
    title: 'A lock whose release is lost keeps every request out for the rest of a long lease',
    inShort: 'use a short lease, and renew it while the work goes on',
    advice: () =>
      'Give this lock a short lease, such as 10 s, and renew it while the work goes on. A release can be lost in any failover, and the new primary then keeps the key until its lease ends.',
  },
  'no-end-of-renewal': {
    title: 'A lock that a failover has left behind is still renewed, and keeps every request out',
    inShort: 'stop renewing a lock whose work has failed or hangs',
    advice: () =>
      'Stop renewing the lock when its work ends, also if the release fails, and limit how long that work may take. A short lease frees the lock only once nothing renews it.',
  },
} as const satisfies Readonly<Record<string, PrecautionRow>>;

export type PrecautionName = keyof typeof PRECAUTIONS;
