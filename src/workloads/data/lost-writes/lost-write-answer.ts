/** Decides what the comparison of the data means for a trial `lost-write`. */

import { coversKey, isKeyName, KEY_PREFIX } from '../../../model/data-names.ts';
import type { LostWriteHarm } from '../../../model/lost-writes.ts';
import { duration, list } from '../../../model/phrases.ts';
import { shellWords } from '../../../model/shell-words.ts';
import type { Millis } from '../../../model/time.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { type Mismatch, mayBeChance } from '../serial/comparison.ts';
import { differenceInWords, harmOf } from '../serial/difference.ts';
import {
  differenceIn,
  type Evidence,
  type SerialAnswer,
  withDifference,
} from '../serial/serial-answer.ts';
import { AS_IN_TURN, differs, NO_BUG, pairInWords } from '../serial/serial-words.ts';
import { type Warning, type WarningText, warningFrom } from '../serial/warning.ts';
import { isShortLived, type KeyFamily } from './forgotten-keys.ts';

/** The data at one moment, beside the same requests without a failover. */
export interface Comparison {
  readonly evidence: Evidence;
  /** Undefined if the data is the same. */
  readonly mismatch: Mismatch | undefined;
  readonly harm: LostWriteHarm | undefined;
}

export interface LostWriteFacts {
  readonly afterFailover: Comparison;
  /** Undefined if the request was not sent again. */
  readonly afterRetry: Comparison | undefined;
  readonly isConfirmed: boolean;
  /** The keys that have done the harm, or else all forgotten ones. */
  readonly blamed: readonly KeyFamily[];
  readonly forgotten: readonly KeyFamily[];
  /** The request has a job, so its queue may be among the forgotten keys. */
  readonly isAsync: boolean;
  /** The values of `--ignore`. */
  readonly ignored: readonly string[];
  /** How long the test has waited for missing work. */
  readonly waited: Millis | undefined;
}

const PASSED = { result: 'holds', output: AS_IN_TURN } as const;

const nameOf = ({ requests }: Evidence): string => pairInWords(requests.map(({ name }) => name));

const warningOn = (
  { evidence, mismatch }: Comparison,
  textOf: (name: string, what: string) => WarningText,
): Warning[] =>
  mismatch
    ? [withDifference(textOf(nameOf(evidence), differenceInWords(mismatch)), evidence, mismatch)]
    : [];

const lostWork =
  (waited: Millis | undefined) =>
  (name: string, what: string): WarningText => ({
    kind: 'lost-work',
    text: `A failover can lose the work of ${name} after its client was told that it had succeeded. That shows in ${what}${waited ? `, also after ${duration(waited)}` : ''}. This is a limit of asynchronous replication, so it fails the test only with --require failover, or if an invariant forbids it.`,
  });

const lostThrottle = (name: string, what: string): WarningText => ({
  kind: 'lost-throttle',
  text: `After a failover, ${name} can take effect once more than usual, which shows in ${what}. That is only a warning, since the forgotten key lives for less than an hour or leads to status 429, as a throttle does. If it is an idempotency key, store it in your database under a unique index. To fail the test on this, state an invariant.`,
});

const halfDone = (name: string, what: string): WarningText => ({
  kind: 'half-done',
  text: `While a replica lags, ${name} can fail after some of its writes. That shows in ${what}. ${NO_BUG}`,
});

const otherResult = (name: string, what: string): WarningText => ({
  kind: 'after-failover',
  text: `After a failover has forgotten its writes, ${name} can end differently than usual. That shows in ${what}. ${NO_BUG}`,
});

const warningOnKey = (text: WarningText, what: string, inTurn: string, atOnce: string): Warning =>
  warningFrom(text, [what], {
    rows: [{ what, inTurn, atOnce }],
    order: [],
    ignorable: [],
    hasFault: true,
  });

/** The forgotten keys that the comparison does not judge, since the data is in a database. */
const unjudgedKeysIn = ({ afterFailover: { evidence }, forgotten, ignored }: LostWriteFacts) =>
  forgotten
    .map((family) => ({ ...family, what: KEY_PREFIX + family.name }))
    .filter(({ what }) => !evidence.reference.isData(what))
    .filter(({ name }) => !ignored.some((value) => coversKey(value, name.replaceAll('*', '1'))));

/** A cache may lose any entry, but is harmed by one that should have gone. */
const staleKeysIn = (facts: LostWriteFacts): Warning[] =>
  unjudgedKeysIn(facts)
    .filter(({ isRemoved }) => isRemoved)
    .map(({ what }) => {
      const name = nameOf(facts.afterFailover.evidence);
      const text = `A failover can bring back ${what}, which ${name} has deleted, as with a stale cache or a session after its logout. ${NO_BUG}`;
      return warningOnKey({ kind: 'keys', text }, what, 'deleted', 'still there');
    });

/**
 * A session or a rate limit expires. A key that does not may be a stock as well as a count of
 * visits, and two requests cannot show which.
 */
const permanentKeysIn = (facts: LostWriteFacts): Warning[] => {
  const { evidence } = facts.afterFailover;
  // The comparison leaves the keys of a queue out, and the job's own result speaks for those.
  const isCompared = (what: string): boolean =>
    evidence.reference.serial.some(({ changes }) => changes.some(({ table }) => table === what));
  return unjudgedKeysIn(facts)
    .filter(({ lifetime, isRemoved }) => lifetime === Number.POSITIVE_INFINITY && !isRemoved)
    .filter(({ what }) => !facts.isAsync || isCompared(what))
    .map(({ what }) => {
      const text = `A failover can forget what ${nameOf(evidence)} has written to ${what}, which never expires. The test cannot tell whether that does harm. It does for a stock, a balance or a job for later, which belong in your database. To fail the test on this, state an invariant. To accept it, add --ignore ${shellWords([what])}.`;
      return warningOnKey({ kind: 'forgotten-key', text }, what, 'written', 'as before');
    });
};

const onlyThrottles = ({ blamed, afterFailover: { evidence } }: LostWriteFacts): boolean =>
  (blamed.length > 0 && blamed.every(isShortLived)) ||
  evidence.reference.serial.some(({ calls }) => calls[1]?.inShort === '429');

/** A queue rightly counts another attempt, a cache is behind, and calls have a check of their own. */
const isOnlyBookkeeping = ({ evidence, mismatch }: Comparison): boolean =>
  (mismatch?.tables ?? []).every(
    (table) => evidence.queues.includes(table) || isKeyName(table) || table === WORK_NODE,
  );

const bugOf = (evidence: Evidence, mismatch: Mismatch): SerialAnswer => ({
  result: 'broken',
  output: differs(differenceInWords(mismatch)),
  difference: differenceIn(evidence, mismatch),
  harm: harmOf(mismatch),
  tables: mismatch.tables,
  ...(mayBeChance(mismatch) && { mayBeChance: true }),
});

const withWarnings = (warnings: readonly Warning[]): SerialAnswer =>
  warnings.length > 0
    ? { result: 'holds', output: list(warnings.map(({ text }) => text)), warnings }
    : PASSED;

export const hasSurplus = (comparison: Comparison | undefined): boolean =>
  comparison?.harm === 'repeated' || comparison?.harm === 'number';

/** What the data shows when an invariant has failed, which then needs no verdict of its own. */
export const answerBesideInvariant = ({
  afterFailover,
  afterRetry,
}: LostWriteFacts): SerialAnswer => {
  const { evidence, mismatch } = afterRetry ?? afterFailover;
  return mismatch ? bugOf(evidence, mismatch) : PASSED;
};

export const answerOnLostWrites = (facts: LostWriteFacts): SerialAnswer => {
  const { afterFailover, afterRetry, isConfirmed, waited } = facts;
  const last = afterRetry ?? afterFailover;
  if (!isConfirmed) return withWarnings(isOnlyBookkeeping(last) ? [] : warningOn(last, halfDone));
  if (last.mismatch && hasSurplus(last) && !onlyThrottles(facts)) {
    return bugOf(last.evidence, last.mismatch);
  }

  const isMissing = afterFailover.harm === 'missing';
  const hasOtherResult = !isMissing && !hasSurplus(last) && !isOnlyBookkeeping(last);
  return withWarnings([
    ...(isMissing ? warningOn(afterFailover, lostWork(waited)) : []),
    ...(hasSurplus(last) ? warningOn(last, lostThrottle) : []),
    ...(hasOtherResult ? warningOn(last, otherResult) : []),
    ...staleKeysIn(facts),
    ...(hasSurplus(last) ? [] : permanentKeysIn(facts)),
  ]);
};
