/**
 * Decides what a repeated call to the work address (see repeat-check.ts) means for its trial. It is
 * a bug if the user has promised with `--delivery` that nothing takes effect twice, or if the
 * serial check is on and two requests only had to overlap. Otherwise it is a warning.
 */

import { interruptsCall } from '../../../../model/data.ts';
import { forbidsRepeat } from '../../../../model/delivery.ts';
import { plural } from '../../../../model/phrases.ts';
import { appRequestsOf, type ServiceOptions } from '../../../../model/service.ts';
import type { RepeatedCall } from '../../../../model/stored/data-lines.ts';
import type { Difference } from '../../../../model/stored/difference.ts';
import { WORK_NODE } from '../../../../model/work-route.ts';
import { REPLIES, repliesInWords } from './difference.ts';
import type { CountedTrial, Repeat } from './repeat-check.ts';
import type { SerialAnswer } from './serial-answer.ts';
import { warningFrom } from './warning.ts';
import type { Precaution } from './work-effects.ts';

export interface RepeatEvidence {
  readonly repeat: Repeat;
  readonly trial: Pick<CountedTrial, 'pair' | 'followUp' | 'fault' | 'observation'>;
  /** The trial has held back a call to the work address, or its answer. */
  readonly hitsWork: boolean;
  readonly hasFailedInvariant: boolean;
  readonly options: ServiceOptions;
}

const hasNewKeyEachTime = ({ effects }: Repeat): boolean =>
  effects.every(({ idempotencyKey }) => idempotencyKey !== undefined);

const situationOf = ({ fault, followUp }: RepeatEvidence['trial'], hitsWork: boolean): string => {
  if (fault === 'race') return 'two requests overlap';
  if (fault === 'lost-write') {
    return `${followUp === 'new' ? 'a new request comes' : 'a client retries'} after a failover has forgotten a write`;
  }
  if (fault === 'kill') return "an instance dies after the API's answer";
  if (fault === 'deploy') return "a deploy stops an instance after the API's answer";
  if (fault !== 'lost-reply') return 'an instance is delayed';
  return hitsWork ? "the API's answer is lost" : 'the reply to a query is lost';
};

const precautionInWords = ({ kind, route }: Precaution): string =>
  kind === 'lookup'
    ? `That proves no bug, since the application first asked "${route}", and only a real API would have shown it the earlier call.`
    : `That proves no bug, since the application also called "${route}", which may undo one of them.`;

const warningOf = ({ repeat, trial, hitsWork }: RepeatEvidence): string => {
  const { fault } = trial;
  const seen = `When ${situationOf(trial, hitsWork)}, the call "${repeat.effects[0].route}" to ${WORK_NODE} is repeated, and takes effect again.`;
  if (repeat.precaution) return `${seen} ${precautionInWords(repeat.precaution)}`;
  const remedy = hasNewKeyEachTime(repeat)
    ? 'Each try has another idempotency key, so derive that key from the order.'
    : 'Send an idempotency key that is derived from the order.';
  const options = `${fault === 'race' ? '--verify-serial, or with ' : ''}--delivery exactly-once or at-most-once`;
  return `${seen} ${remedy} With ${options}, this is a bug.`;
};

const differenceOf = ({ repeat, trial, options }: RepeatEvidence): Difference => {
  const { effects, inTurn, nearest } = repeat;
  // A self-driven application gets no requests, so its table has no row of replies.
  const hasReplies = appRequestsOf(options).length > 0;
  const requests = trial.pair.map((index) => appRequestsOf(options)[index]);
  return {
    rows: [
      {
        what: REPLIES,
        inTurn: repliesInWords(nearest.calls),
        atOnce: repliesInWords(trial.observation.calls),
      },
      {
        what: effects[0].route,
        inTurn: plural(inTurn, 'call'),
        atOnce: plural(effects.length, 'call'),
      },
    ].slice(hasReplies ? 0 : 1),
    order: nearest.calls.flatMap(({ side }) => requests[side - 1]?.name ?? []),
    ignorable: trial.fault === 'race' ? [`table:${WORK_NODE}`] : [],
    ...(trial.fault !== 'race' && { hasFault: true }),
  };
};

const bugOf = (evidence: RepeatEvidence): SerialAnswer => {
  const { effects, inTurn } = evidence.repeat;
  const repeat: RepeatedCall = {
    route: effects[0].route,
    effects: effects.map(({ instance, at }) => ({ copy: instance, at })),
    ...(hasNewKeyEachTime(evidence.repeat) && { hasChangingKey: true }),
  };
  return {
    result: 'broken',
    output: `"${repeat.route}" took effect ${effects.length} times, and only ${inTurn === 1 ? 'once' : `${inTurn} times`} one after the other`,
    difference: differenceOf(evidence),
    harm: [WORK_NODE],
    repeat,
  };
};

/**
 * @param serial what the comparison of the rows has given. Undefined if the serial check is off.
 */
export const withRepeat = (
  serial: SerialAnswer | undefined,
  evidence: RepeatEvidence,
): SerialAnswer | undefined => {
  const { repeat, trial, hasFailedInvariant, options } = evidence;
  const haveRowsDiffered = serial?.tables?.some((table) => table !== WORK_NODE) === true;
  // If overlapping requests have also broken the rows, the repeat is not reported. They have a bug
  // that an idempotency key would not mend.
  const areRowsBroken = hasFailedInvariant || (serial?.result === 'broken' && haveRowsDiffered);
  if (areRowsBroken && !interruptsCall(trial.fault)) return serial;

  const isForbidden =
    forbidsRepeat(options.delivery) || (trial.fault === 'race' && options.verifySerial);
  if (isForbidden && !repeat.precaution) return bugOf(evidence);
  const warning = warningOf(evidence);
  const keepsSerialAnswer = serial && (haveRowsDiffered || serial.result === 'error');
  return {
    ...(keepsSerialAnswer ? serial : { result: 'holds', output: warning }),
    repeatWarning: warningFrom(
      { kind: 'repeated-call', text: warning },
      [repeat.effects[0].route],
      differenceOf(evidence),
    ),
  };
};
