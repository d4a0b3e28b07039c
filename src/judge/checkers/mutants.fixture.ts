/** Mutants: deliberate mistakes in the checkers. The tests of a checker must fail for each of its mutants. */

export interface Mutant {
  /** The test file that must fail. */
  readonly test: string;
  /** The changed file, and a folder above it. */
  readonly file: string;
  readonly breaks: string;
  /** Must occur exactly once in the file. */
  readonly find: string;
  readonly replace: string;
}

const of =
  (test: string, file = `checkers/${test}.ts`) =>
  (breaks: string, find: string, replace: string): Mutant => ({ test, file, breaks, find, replace });

const mutualExclusion = of('mutual-exclusion');
const ledger = of('ledger');
const fencing = of('fencing');
const grant = of('grant');
const continuity = of('continuity');
const release = of('release', 'history/owners.ts');
const residue = of('residue');
const liveness = of('liveness');
const hanging = of('liveness', 'checkers/hanging-attempts.ts');
const sessions = of('liveness', 'checkers/blocking-keys.ts');
const standstills = of('standstills');
const asking = of('standstills', 'history/pending-acquires.ts');
const lostSignal = of('lost-signal');
const thresholds = of('thresholds');
const waiting = of('thresholds', 'history/pending-acquires.ts');
const waits = of('thresholds', 'checkers/distribution.ts');
const coverage = of('coverage');

export const MUTANTS: readonly Mutant[] = [
  mutualExclusion('a dying holder counts as alive', 'pair.inside.certainLine > pair.entering.enterLine ?', 'true ?'),
  mutualExclusion('a moved wall clock is ignored', 'this.#clockMovedDuring(holds, from) ?', 'false ?'),
  mutualExclusion(
    'every overrun counts',
    'return this.#overrunExpected ? undefined : this.#overrunExcuses.of(...holds, length);',
    'return undefined;',
  ),
  ledger('no write is ever stale', 'write.replaced !== write.basis', 'false'),
  ledger('a write without an answer counts as lost', "if (overwritten?.state !== 'certain')", 'if (!overwritten)'),
  ledger('only the last of the lost updates is found', 'value = overwritten.replaced;', 'return;'),
  fencing('a repeated token is ignored', 'if (same)', 'if (same && false)'),
  fencing('concurrent grants count as consecutive', 'okLine < invokeLine', 'okLine > 0'),
  fencing('tokens are compared as strings', 'before.token > token', 'String(before.token) > String(token)'),
  grant('a lease that expired before its grant is accepted', 'if (left <= 0)', 'if (left <= -5_000)'),
  grant('the lock is blamed for a stopped process', "decisionOf(grant, 'earliest')", "decisionOf(grant, 'latest')"),
  grant('the tolerance for an unknown start also applies to a reported one', 'grant.startReported ? 0 : tolerance', 'tolerance'),
  continuity('an earlier holder counts as a later one', 'other.invokeLine <= grant.okLine', 'false'),
  continuity(
    'an unreadable node counts as empty',
    'keys.every((value) => value === null)',
    "keys.every((value) => value === null || 'error' in value)",
  ),
  continuity('another holder breaks no lease', 'if (grant && this.#hasOneHolder) this.#heldByAnother(grant, line);', ''),
  release('an expired key can be stolen', 'leaseEnd > at', 'true'),
  release('a key that was being released can be stolen', '(owner.releaseInvokedAt ?? Number.POSITIVE_INFINITY) > at', 'true'),
  release('a key granted after the thief sent its request can be stolen', 'grantedAt < sentAt', 'true'),
  residue('a release has no time to arrive', 'from - done.at <= CLEANUP_TIME', 'false'),
  residue('a node cut off by a fault is blamed on the lock', '!this.#isHealthySince(node, done.since)', 'false'),
  residue('a key without a TTL is ignored', 'pttl === FOR_EVER &&', 'false &&'),
  hanging('waiting for a holder counts as hanging', 'answered && holds.isFree(key)', 'answered'),
  hanging(
    'the whole attempt counts as time without a holder',
    'if (until - freeSince <= this.#limit || until - freeSince - this.#run.pauses.total(writer, freeSince, until) <= this.#limit) return;',
    'if (until - at <= this.#limit) return;',
  ),
  liveness('a missed recovery is ignored', 'const missed = missedRecovery(event);', 'const missed = undefined;'),
  sessions('a session excuses a stall for ever', ' && at < this.endAfter(this.#orphanedAt)', ''),
  standstills('a running lease does not explain a wait', '.until, leaseEnd)', '.until)'),
  standstills('the faults always leave enough servers', 'if (enoughSince === undefined) return;', ''),
  asking('a paused contender counts as asking', 'if (slot?.isPending) slot.since += event.to - event.from;', ''),
  lostSignal('an unanswered extension counts as a signal', "'fail extend':", "'info extend':"),
  lostSignal('a grant to another contender does not count as a loss', 'if (takenAfter &&', 'if (false &&'),
  lostSignal('a missing signal counts as an immediate one', 'if (toldAt === undefined)', 'if (false)'),
  waiting('each attempt waits from its own start', 'if (!slot.isPending) {', 'slot.from = at;\n    if (!slot.isPending) {'),
  waits('an unfinished wait counts as finished', "bucket[isExact ? 'exact' : 'atLeast'] += 1;", 'bucket.exact += 1;'),
  thresholds('limits are reversed', '(below ? value < limit : value > limit)', '(below ? value > limit : value < limit)'),
  coverage('a run without grants is accepted', 'if (this.#grants === 0)', 'if (false)'),
  coverage('a run without contention is accepted', 'else if (this.#contended === 0 &&', 'else if (false &&'),
  coverage('a fault that met no lock is accepted', 'if (!met && !this.#refused)', 'if (false)'),
];
