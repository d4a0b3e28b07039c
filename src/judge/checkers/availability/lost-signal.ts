/**
 * The check `lost-signal`: measures how long a holder that had lost its lock stayed in the critical
 * section before its lost signal. It also counts the holders without a signal, and those that got
 * one before any loss. The check only informs, but the user can limit that time with a threshold.
 */

import { type Grant, possibleLeaseEnd } from '../../../history/grant.ts';
import type { Hold } from '../../../history/hold.ts';
import { earlyLossOf } from '../../../history/loss.ts';
import type { RunState } from '../../../history/run-state.ts';
import { NEVER } from '../../../history/time-span.ts';
import { hasOneHolder } from '../../../model/contract.ts';
import { duration, plural, span } from '../../../model/phrases.ts';
import { type Nanos, nanosToMillis } from '../../../model/time.ts';
import type { Finding } from '../../../model/verdict.ts';
import type { Checker } from '../checker.ts';
import { MOST_FINDINGS } from '../checker.ts';

/** Whether and when a holder got its lost signal. `early` is a precaution or a false alarm. */
type Signal =
  | { readonly kind: 'told'; readonly delay: Nanos }
  | { readonly kind: 'never' | 'early'; readonly finding: Finding };

/**
 * When another contender was granted the lock during this hold, or `NEVER`. If the lock admits
 * several holders, another grant takes nothing from this one.
 */
const takenAtOf = (hold: Hold, index: number, { grants: { all }, contract }: RunState): Nanos => {
  if (!hasOneHolder(contract)) return NEVER;
  const { okLine = 0 } = all[index] ?? {};
  for (let later = index + 1; later < all.length; later += 1) {
    const other = all[later] as Grant;
    if (other.okLine < hold.enterLine) continue;
    if (!hold.isOpenAt(other.okLine)) break;
    if (other.key === hold.key && other.invokeLine > okLine) return other.okAt;
  }
  return NEVER;
};

/**
 * The holder learns of a loss from a refused extension, or from a signal of the lock, which ends
 * its hold. A successful extension cancels an earlier refusal, unless the lock had been taken.
 */
const toldAtOf = (hold: Hold, grant: Grant, takenAt: Nanos): Nanos | undefined => {
  const confirmedLine = grant.confirmations.findLast(({ line }) => hold.isOpenAt(line))?.line ?? 0;
  const refusal = grant.failedExtensions.find(
    ({ type, line, at }) =>
      type === 'fail' && hold.isOpenAt(line) && (line > confirmedLine || at >= takenAt),
  );
  return refusal?.at ?? (hold.lossReported ? hold.endAt : undefined);
};

/**
 * A lock is lost when its lease ends during the hold, when the servers lose its key, or when
 * another contender is granted the lock.
 */
const signalOf = (grant: Grant, index: number, run: RunState): Signal | undefined => {
  const { hold } = grant;
  if (!hold) return undefined;
  const { contender, key, enterLine, lossReported } = hold;
  // Without a signal, only the time in which the holder was provably inside is measured.
  const [to, line] = lossReported ? [hold.endAt, hold.endLine] : [hold.certainAt, hold.certainLine];
  const takenAt = takenAtOf(hold, index, run);
  const lostAt = Math.min(
    possibleLeaseEnd(grant, to),
    takenAt,
    earlyLossOf(hold, run)?.at ?? NEVER,
  );
  const findingOf = (text: string): Finding => ({
    check: 'lost-signal',
    text,
    key,
    contenders: [contender],
    from: Math.min(lostAt, to),
    to,
    lines: [enterLine, line],
    counts: false,
  });
  if (lostAt >= to) {
    const when =
      lostAt < NEVER ? `${span(to, lostAt)} before its lease ended` : 'though nobody else had it';
    const text = `${contender} was told that it had lost ${key} ${when}.`;
    return lossReported ? { kind: 'early', finding: findingOf(text) } : undefined;
  }
  const toldAt = toldAtOf(hold, grant, takenAt);
  if (toldAt !== undefined) return { kind: 'told', delay: Math.max(0, toldAt - lostAt) };
  const text = `${contender} had lost ${key} and was inside for another ${span(lostAt, to)} without being told.`;
  return { kind: 'never', finding: findingOf(text) };
};

export const lostSignalCheck = (run: RunState): Checker => ({
  name: 'lost-signal',
  conclude() {
    const signals = run.grants.all.flatMap((grant, index) => signalOf(grant, index, run) ?? []);
    const { told = [], never = [], early = [] } = Object.groupBy(signals, ({ kind }) => kind);
    const longest = nanosToMillis(
      signals.reduce((most, signal) => Math.max(most, 'delay' in signal ? signal.delay : 0), 0),
    );
    const lost = told.length + never.length;
    const parts = [
      never.length > 0 && `${never.length} without a lost signal`,
      told.length > 0 && `told within ${duration(longest)}`,
      early.length > 0 && `${early.length} notified before any loss`,
    ];
    const summary = parts.filter(Boolean).join(', ') || 'no loss to report';
    const isOneUntoldLoss = never.length === 1 && signals.length === 1;
    return {
      name: 'lost-signal',
      verdict: 'info',
      measured: {
        what: `${plural(lost, 'holder')} lost the lock`,
        value: isOneUntoldLoss ? 'no lost signal before its exit' : summary,
      },
      values: {
        lost,
        told: told.length,
        never: never.length,
        early: early.length,
        longestMillis: told.length > 0 ? Math.round(longest) : null,
      },
      findings: signals
        .flatMap((signal) => ('finding' in signal ? signal.finding : []))
        .sort(({ to: one = 0 }, { to: other = 0 }) => one - other)
        .slice(0, MOST_FINDINGS),
    };
  },
});
