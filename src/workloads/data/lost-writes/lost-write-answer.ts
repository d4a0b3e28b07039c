/** Decides what the comparison of the data means for a trial `lost-write`. */

import {
  coversKey,
  coversPattern,
  isKeyName,
  KEY_PREFIX,
  nameOfFamily,
} from '../../../model/data-names.ts';
import { patternOfKey } from '../../../model/key-pattern.ts';
import type { ForgottenKeys } from '../../../model/lost-writes.ts';
import { duration, list } from '../../../model/phrases.ts';
import { shellWords } from '../../../model/shell-words.ts';
import { WORK_NODE } from '../../../model/work-route.ts';
import { type Mismatch, mayBeChance } from '../serial/comparison.ts';
import { differenceInWords, harmOf } from '../serial/difference.ts';
import {
  differenceIn,
  type Evidence,
  type SerialAnswer,
  withDifference,
} from '../serial/serial-answer.ts';
import { AS_IN_TURN, differs, NO_BUG, notDone, pairInWords } from '../serial/serial-words.ts';
import { type Warning, type WarningText, warningFrom } from '../serial/warning.ts';
import type { Comparison } from './comparer.ts';
import { type CountedTables, countedHarmIn } from './counted-harm.ts';
import { tablesOfAttempts, type Usual } from './effects.ts';
import type { KeyFamily } from './forgotten-keys.ts';
import type { Harm, Shortfall } from './harm.ts';
import { isCounter } from './shared-numbers.ts';
import { type Doubt, isBug, type Surplus } from './surplus.ts';

export interface LostWriteFacts {
  readonly afterFailover: Comparison;
  /** Undefined if no follow-up was sent. */
  readonly afterFollowUp: Comparison | undefined;
  readonly usual: Usual;
  readonly harm: Harm;
  readonly isConfirmed: boolean;
  readonly forgotten: readonly KeyFamily[];
  /** The request has a job, so its queue may be among the forgotten keys. */
  readonly isAsync: boolean;
  /** The values of `--ignore`. */
  readonly ignored: readonly string[];
  /** The tables of `--count`. */
  readonly counted?: CountedTables | undefined;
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

const shortfallInWords =
  ({ kind, waited }: Shortfall) =>
  (name: string, what: string): WarningText =>
    kind === 'late'
      ? notDone(name, what, waited)
      : {
          kind: 'lost-work',
          loss: 'lost',
          text: `A failover can lose the work of ${name} after its client was told that it had succeeded. That shows in ${what}${waited ? `, also after ${duration(waited)}` : ''}. This is a limit of asynchronous replication.`,
        };

const STATE_INVARIANT = 'If it must not happen, state an invariant with --verify-sql or --verify.';

const DOUBTS: Readonly<Record<Doubt, string>> = {
  throttle: `Without a failover, a further request is kept from that write too, as by a throttle or a cache. ${STATE_INVARIANT}`,
  stopped: `The request was still kept from the rest of its work, as by a unique index, so that write may only record the attempt. ${STATE_INVARIANT}`,
  expired: `The forgotten key would have expired by then without a failover too. ${STATE_INVARIANT}`,
  'no-counter': `Nothing shows that this value comes from a counter. ${STATE_INVARIANT}`,
  'no-new-request':
    'The test cannot tell an idempotency key from a throttle here, since it cannot make a new request. To let it decide, write {job} in place of the value that identifies the request.',
  'may-restart': `The forgotten counter expires, and may then give out its numbers again without any failover. ${STATE_INVARIANT}`,
};

const surplusInWords =
  ({ kind, tables, doubt = 'throttle' }: Surplus) =>
  (name: string): WarningText => {
    const seen =
      kind === 'repeated'
        ? `${name} can write to ${list(tables)} once more than usual`
        : `two requests ${name} can store the same value in ${list(tables)}, where each usually has its own`;
    return {
      kind: doubt === 'no-counter' ? 'after-failover' : 'lost-throttle',
      text: `After a failover has forgotten a key, ${seen}. That proves no bug. ${DOUBTS[doubt]}`,
    };
  };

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

const missingJobIn = ({ harm, afterFailover }: LostWriteFacts): Warning[] => {
  if (harm.jobMissingFor === undefined) return [];
  const waited = duration(harm.jobMissingFor);
  const title = `A confirmed job is not done ${waited} after a failover`;
  const text = `A failover has forgotten the job of ${nameOf(afterFailover.evidence)}, although the client was told that the request had succeeded. No worker has taken that job within ${waited}. It changes none of the data that the test compares, so it may send an email or refresh a cache. If a periodic task enqueues it again later, give it more time with --job-deadline.`;
  return [
    warningOnKey(
      { kind: 'lost-work', loss: 'not-done', title, text },
      'the job',
      'done',
      'not done',
    ),
  ];
};

/** The forgotten keys that the comparison does not judge, since the data is in a database. */
const unjudgedKeysIn = ({ afterFailover: { evidence }, forgotten, ignored }: LostWriteFacts) =>
  forgotten
    .map((family) => ({ ...family, what: KEY_PREFIX + family.name }))
    .filter(({ what }) => !evidence.reference.isData(what))
    .filter(({ name }) => !ignored.some((value) => coversPattern(value, name)));

/** The comparison leaves the keys of a queue out, and the job's own result speaks for those. */
const keysBesideQueueIn = (facts: LostWriteFacts) => {
  const compared = facts.usual.alone.flatMap(({ changes }) => changes);
  const isCompared = (key: string): boolean => compared.some(({ table }) => coversKey(table, key));
  return unjudgedKeysIn(facts).filter(({ keys }) => !facts.isAsync || keys.some(isCompared));
};

const namesOf = (families: readonly KeyFamily[]): string[] => [
  ...new Set(
    families
      .flatMap(({ keys }) => keys)
      .map((key) => nameOfFamily(patternOfKey(key)).slice(KEY_PREFIX.length)),
  ),
];

/** Two requests cannot show whether a counter is a stock or a rate limit, so the report names it. */
export const forgottenKeysIn = (facts: LostWriteFacts): ForgottenKeys | undefined => {
  const families = keysBesideQueueIn(facts);
  const isNumber = ({ values }: KeyFamily): boolean =>
    values.every((value) => Number.isFinite(Number(value)));
  const counters = families.filter((family) => isCounter(family, facts.usual) && isNumber(family));
  return families.length > 0
    ? { families: namesOf(families), counters: namesOf(counters) }
    : undefined;
};

/** A cache may lose any entry, but is harmed by one that should have gone. */
const staleKeysIn = (facts: LostWriteFacts): Warning[] =>
  unjudgedKeysIn(facts)
    .filter(({ isRemoved }) => isRemoved)
    .map(({ what }) => {
      const name = nameOf(facts.afterFailover.evidence);
      const text = `A failover can bring back ${what}, which ${name} has deleted, as with a stale cache or a session after its logout. ${NO_BUG}`;
      return warningOnKey({ kind: 'keys', text }, what, 'deleted', 'still there');
    });

/** What a request has taken from a stored number can be taken again. */
const loweredKeysIn = (facts: LostWriteFacts): Warning[] =>
  keysBesideQueueIn(facts)
    .filter(({ isLowered }) => isLowered)
    .map(({ what }) => {
      const text = `A failover can undo what ${nameOf(facts.afterFailover.evidence)} has subtracted from ${what}, while the request's rows stay. The test cannot tell whether that does harm. It does for a stock or a balance, which belong in your database. To fail the test on this, state an invariant. To accept it, add --ignore ${shellWords([what])}.`;
      return warningOnKey({ kind: 'forgotten-key', text }, what, 'lowered', 'as before');
    });

/**
 * A queue or an audit log rightly counts another attempt, a cache is behind, and calls have a check
 * of their own.
 */
const isOnlyBookkeeping = ({ evidence, mismatch }: Comparison, usual: Usual): boolean => {
  const ofAttempts = [...evidence.queues, ...tablesOfAttempts(usual), WORK_NODE];
  return (mismatch?.tables ?? []).every((table) => ofAttempts.includes(table) || isKeyName(table));
};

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

/** What the data shows when an invariant has failed, which then needs no verdict of its own. */
export const answerBesideInvariant = ({
  afterFailover,
  afterFollowUp,
}: LostWriteFacts): SerialAnswer => {
  const { evidence, mismatch } = afterFollowUp ?? afterFailover;
  return mismatch ? bugOf(evidence, mismatch) : PASSED;
};

export const answerOnLostWrites = (facts: LostWriteFacts): SerialAnswer => {
  const { afterFailover, afterFollowUp, isConfirmed, usual } = facts;
  const { shortfall, surplus } = facts.harm;
  const last = afterFollowUp ?? afterFailover;
  const differsInWork = !isOnlyBookkeeping(last, usual);
  if (!isConfirmed) return withWarnings(differsInWork ? warningOn(last, halfDone) : []);
  if (last.mismatch && surplus && isBug(surplus)) return bugOf(last.evidence, last.mismatch);
  const countedHarm = countedHarmIn(facts.harm, facts.counted);
  const { evidence, mismatch } = countedHarm === 'shortfall' ? afterFailover : last;
  if (countedHarm && mismatch) return bugOf(evidence, mismatch);

  return withWarnings([
    ...(shortfall ? warningOn(afterFailover, shortfallInWords(shortfall)) : []),
    ...missingJobIn(facts),
    ...(surplus ? warningOn(last, surplusInWords(surplus)) : []),
    ...(differsInWork && !shortfall && !surplus ? warningOn(last, otherResult) : []),
    ...staleKeysIn(facts),
    ...(surplus ? [] : loweredKeysIn(facts)),
  ]);
};
