/**
 * Finds the calls that fail only in a race, and writes the warnings of a trial into its history.
 */

import { isNamedIn, lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import { doesWorkOf, signatureOf } from '../../../../history/call-queries.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { idOfWarning } from '../../../../judge/data/finding-id.ts';
import { queryInWords } from '../../../../judge/data/proof-lines.ts';
import { profilesIn } from '../../../../model/call-profile.ts';
import { SERIAL_CHECK } from '../../../../model/data.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { CodeLocation } from '../../../../model/stored/code-location.ts';
import type { RaceLine } from '../../../../model/stored/data-lines.ts';
import type { Round } from '../../play/rounds/round.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { noReply } from '../../service/clients/reply.ts';
import type { QueryOfTrial } from '../code-lines/locate-code.ts';
import { ProjectCode } from '../code-lines/project-code.ts';
import { locationOfOwnError } from '../code-lines/read-location.ts';
import type { Result } from '../serial/comparison.ts';
import { REPLIES } from '../serial/difference.ts';
import type { Warning } from '../serial/warning.ts';

/** MySQL's errors are recorded only by their numbers. */
const MYSQL_ERRORS: Readonly<Record<string, string>> = {
  'error 1020': 'record has changed',
  'error 1062': 'duplicate key',
  'error 1205': 'lock wait timeout',
  'error 1213': 'deadlock',
};

const isDeadlock = ({ reply }: Exchange): boolean =>
  /deadlock|^error 1213$/.test(reply?.text ?? '');

const errorInWords = ({ reply }: Exchange): string => {
  const text = reply?.text ?? '';
  return Object.hasOwn(MYSQL_ERRORS, text) ? `${text}, ${MYSQL_ERRORS[text]}` : text;
};

/**
 * A service that finds its work claimed may ask the client to try again, which is what 503 means.
 * The remedy with WAIT needs that.
 */
const asksToRetry = (call: AppCall, usual: readonly string[]): boolean =>
  call.returned()?.reply.inShort === '503' &&
  call
    .possibleQueries()
    .some(
      (query) => mayWrite(query) && query.reply?.refused && !usual.includes(signatureOf(query)),
    );

/**
 * A warning if a call has failed in a race, although the data may be right. Undefined if it has
 * not.
 * @param failsInTurn whether it fails one after the other too. Undefined without the serial check.
 */
const failureInRace = (
  call: AppCall,
  name: string | undefined,
  profile: CallProfile,
  failsInTurn: boolean | undefined,
): Pick<Warning, 'text' | 'query'> | undefined => {
  const { outcome, inShort, steps } = call.returned()?.reply ?? noReply('');
  const usual = [...profile.first, ...profile.second];
  const failed = call
    .possibleQueries()
    .find((query) => query.reply?.error && !usual.includes(signatureOf(query)));
  if (!failed && asksToRetry(call, profile.first)) return undefined;
  // Without the serial check, only a query with an unusual error shows that the race is to blame.
  const hasFailed = outcome === 'unknown' && (failsInTurn === undefined ? failed : !failsInTurn);
  // `curl -s` exits with 0 on a 500. So if the test has seen no HTTP status, a deadlock that left
  // the call's work undone counts as a failure.
  const hasGivenUp =
    steps.length === 0 &&
    failed &&
    isDeadlock(failed) &&
    !doesWorkOf(profile.first, call.signatures());
  if (!hasFailed && !hasGivenUp) return undefined;
  const sentenceStart = `${name === undefined ? 'A request' : `"${name}"`} can fail${hasFailed ? ` (${inShort})` : ''} when it overlaps another request`;
  if (!failed)
    return {
      text: `${sentenceStart}. No query failed, so look for the error in the instance's output.`,
      query: failed,
    };
  const error = errorInWords(failed);
  const remedy = isDeadlock(failed)
    ? 'Lock rows in the same order everywhere, or retry the transaction.'
    : 'Let that error undo all writes of the request, and then retry or refuse it.';
  return {
    text: `${sentenceStart}: ${failed.node} answered "${error}" to ${queryInWords(failed)}. ${remedy}`,
    query: failed,
  };
};

export interface TrialWarning extends Pick<Warning, 'text' | 'harm'> {
  readonly id: string;
  /** The query that has failed, or the write that the warning is about. */
  readonly marked?: QueryOfTrial | undefined;
  /** Finds the line at which the request has failed, if no query has. */
  readonly locateError?: (() => CodeLocation | undefined) | undefined;
}

interface BlamedWarning extends Warning, Pick<TrialWarning, 'marked'> {
  /** The call that has failed, although none of its queries has. */
  readonly failedCall?: AppCall;
}

const placeOf = (
  query: Exchange,
  call: AppCall,
  profile: CallProfile,
): QueryOfTrial | undefined => {
  const { requests: places } = profilesIn(profile)[call.requestIndex] ?? profile;
  const count =
    call
      .possibleQueries()
      .filter(({ shape }) => shape === query.shape)
      .indexOf(query) + 1;
  const position = places.findIndex(
    (place) => place.shape === query.shape && place.count === count,
  );
  return position === -1 ? undefined : { side: call.side, position };
};

/** Adds the write that an unsuccessful request has left behind in a race, if only one fits. */
export const withLeftoverWrite = (
  warning: Warning,
  { made, race }: Round,
  profile: CallProfile,
): BlamedWarning => {
  if (warning.kind !== 'added-rows' || race?.fault !== 'race') return warning;
  const [marked, ...others] = made
    .filter((call) => call.returned()?.reply.outcome !== 'accepted')
    .flatMap((call) =>
      lastingWrites(call.queries())
        .filter((write) => isNamedIn(warning.harm, write))
        .map((write) => placeOf(write, call, profile)),
    );
  return others.length === 0 ? { ...warning, marked } : warning;
};

/** The output is read now, before later trials add to it. Few warnings need their line. */
const errorLocatorOf = (bed: DataBed, call: AppCall): TrialWarning['locateError'] => {
  const texts = [call.printed(), call.returned()?.reply.errorBody?.() ?? ''];
  const files = bed.filesOf(call.instance);
  return () => locationOfOwnError(texts, new ProjectCode(files, process.cwd()));
};

/**
 * @param failsByHoldAlone the held request fails after such a hold without any rival too
 * @param samples the serial orders. Undefined without the serial check.
 */
export const failuresIn = (
  { race, made }: Round,
  profile: CallProfile,
  {
    failsByHoldAlone,
    samples,
  }: { failsByHoldAlone: boolean; samples: readonly Result[] | undefined },
): BlamedWarning[] =>
  made.slice(0, 2).flatMap((call, index) => {
    if (index === 0 && failsByHoldAlone) return [];
    const name = race?.names?.[index];
    const otherName = race?.names?.[1 - index];
    const ownProfile = profilesIn(profile)[call.requestIndex] ?? profile;
    const failsInTurn = samples?.some(({ calls }) =>
      calls.some(({ side, outcome }) => side === call.side && outcome === 'unknown'),
    );
    const failure = failureInRace(call, name, ownProfile, failsInTurn);
    if (!failure) return [];
    const { query } = failure;
    const replies = made.map((madeCall) => madeCall.returned()?.reply.inShort);
    const how =
      query && isDeadlock(query) ? 'deadlocks with' : `fails with ${replies[index]} beside`;
    const row = { what: REPLIES, inTurn: 'no such failure', atOnce: replies.join(', ') };
    return {
      ...failure,
      kind: 'failure',
      needsFault: false,
      title: `${name ?? 'A request'} ${how} ${name === otherName ? 'itself' : otherName}`,
      harm: [],
      difference: { rows: [row], order: [], ignorable: [] },
      ...(query ? { marked: placeOf(query, call, profile) } : { failedCall: call }),
    };
  });

export const recordWarning = (
  bed: DataBed,
  race: RaceLine,
  warning: BlamedWarning,
): TrialWarning => {
  const { title, text, harm, loss, difference, query, marked, failedCall } = warning;
  const id = idOfWarning(warning, race);
  bed.write({
    type: 'verify',
    step: race.step,
    after: 'trial',
    invariant: SERIAL_CHECK,
    result: 'holds',
    output: text,
    difference,
    warning: { id, title, ...(loss && { harm: loss }), ...(query && { query: query.id }) },
  });
  return {
    id,
    text,
    harm,
    marked,
    locateError: failedCall && errorLocatorOf(bed, failedCall),
  };
};
