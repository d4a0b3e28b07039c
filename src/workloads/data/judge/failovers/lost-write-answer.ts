/** Decides what the comparison of the data means for a trial `lost-write`. */

import {
  coversKey,
  coversPattern,
  isKeyName,
  KEY_PREFIX,
  nameOfFamily,
} from '../../../../model/data-names.ts';
import { patternOfKey } from '../../../../model/key-pattern.ts';
import { duration, list } from '../../../../model/phrases.ts';
import { shellWords } from '../../../../model/shell-words.ts';
import type { ForgottenKeys } from '../../../../model/stored/data-facts.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import type { KeyFamily } from '../../play/failovers/forgotten-keys.ts';
import { logsOfAttemptsIn, type Usual } from '../account/usual-work.ts';
import { differenceInWords } from '../serial/difference.ts';
import {
  type Evidence,
  failureOf,
  PASSED,
  type Reading,
  type SerialAnswer,
  usualWorkIn,
  withDifference,
} from '../serial/serial-answer.ts';
import { differs, NO_BUG, notDone, pairInWords } from '../serial/serial-words.ts';
import { type Warning, type WarningText, warningFrom } from '../serial/warning.ts';
import type { FailoverMarks } from '../trials/trial-outcome.ts';
import { type Doubt, type Harm, isBug, type Shortfall, type Surplus } from './forgotten-work.ts';
import { isCounter } from './shared-numbers.ts';

export interface LostWriteFacts {
  readonly afterFailover: Reading;
  /** Undefined if no follow-up was sent. */
  readonly afterFollowUp: Reading | undefined;
  readonly usual: Usual;
  readonly harm: Harm;
  readonly isConfirmed: boolean;
  readonly forgotten: readonly KeyFamily[];
  /** The request has a job, so its queue may be among the forgotten keys. */
  readonly isAsync: boolean;
  readonly hasFailedInvariant: boolean;
}

const nameOf = ({ requests }: Evidence): string => pairInWords(requests.map(({ name }) => name));

const warningOn = (
  { evidence, mismatch }: Reading,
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
  attempts: `The request was still kept from the rest of its work, as by a unique index, so that write may only record the attempt. ${STATE_INVARIANT}`,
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
const unjudgedKeysIn = ({ afterFailover: { evidence }, forgotten }: LostWriteFacts) =>
  forgotten
    .map((family) => ({ ...family, what: KEY_PREFIX + family.name }))
    .filter(({ what }) => !evidence.reference.isData(what))
    .filter(
      ({ name }) => !evidence.options.ignoredData?.some((value) => coversPattern(value, name)),
    );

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
const forgottenKeysIn = (facts: LostWriteFacts): ForgottenKeys | undefined => {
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
const isOnlyBookkeeping = ({ evidence, mismatch }: Reading): boolean => {
  const ofAttempts = [...evidence.queues, ...logsOfAttemptsIn(usualWorkIn(evidence)), WORK_NODE];
  return (mismatch?.tables ?? []).every((table) => ofAttempts.includes(table) || isKeyName(table));
};

const bugOf = (reading: Reading): SerialAnswer =>
  reading.mismatch ? failureOf(differs(differenceInWords(reading.mismatch)), reading) : PASSED;

const withWarnings = (warnings: readonly Warning[]): SerialAnswer =>
  warnings.length > 0
    ? { result: 'holds', output: list(warnings.map(({ text }) => text)), warnings }
    : PASSED;

export const marksOf = (facts: LostWriteFacts): FailoverMarks => {
  const { shortfall, jobMissingFor } = facts.harm;
  const forgottenKeys = facts.isConfirmed && forgottenKeysIn(facts);
  const lacksWork = shortfall !== undefined && shortfall.tables.length > 0;
  return {
    ...(lacksWork &&
      (shortfall.kind === 'late' ? { lateAfter: shortfall.waited } : { losesWork: true })),
    ...(jobMissingFor !== undefined && { lateAfter: jobMissingFor }),
    ...(forgottenKeys && { forgottenKeys }),
  };
};

export const answerOnLostWrites = (facts: LostWriteFacts): SerialAnswer => {
  const { afterFailover, afterFollowUp: last = afterFailover, isConfirmed } = facts;
  const { shortfall, surplus } = facts.harm;
  // The invariant is the verdict, and the data only shows what has gone wrong.
  if (facts.hasFailedInvariant) return bugOf(last);
  const differsInWork = !isOnlyBookkeeping(last);
  if (!isConfirmed) return withWarnings(differsInWork ? warningOn(last, halfDone) : []);
  if (surplus && isBug(surplus)) return bugOf(last);
  const isCounted = (table: string) => afterFailover.evidence.counted?.includes(table);
  if (shortfall?.tables.some(isCounted)) return bugOf(afterFailover);

  return withWarnings([
    ...(shortfall ? warningOn(afterFailover, shortfallInWords(shortfall)) : []),
    ...missingJobIn(facts),
    ...(surplus ? warningOn(last, surplusInWords(surplus)) : []),
    ...(differsInWork && !shortfall && !surplus ? warningOn(last, otherResult) : []),
    ...staleKeysIn(facts),
    ...(surplus ? [] : loweredKeysIn(facts)),
  ]);
};
