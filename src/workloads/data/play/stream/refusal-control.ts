/**
 * The control for a refusal that has begun after a fault. It sends the same requests at the same
 * pace, to fresh instances on fresh data, and sees whether they end in that refusal without a fault.
 */

import { LASTING, longestStreakOf, needsServer } from '../../../../history/failover/refusals.ts';
import { SIDES } from '../../../../model/app-request.ts';
import type { ControlResult } from '../../../../model/stored/recovery-lines.ts';
import { type Millis, nanosToMillis } from '../../../../model/time.ts';
import type { Stage } from '../../../../run/stage.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { RequestStream } from './request-stream.ts';

/** A retry during the fault may have used up some of a stock, and no two runs keep the same pace. */
const MARGIN = 1.3;
const SPARE_REQUESTS = 20;
const LOOK_INTERVAL: Millis = 200;

export interface RefusalQuestion {
  readonly request: string;
  readonly reply: string;
  /** How often in a row it has come after the fault. */
  readonly streak: number;
  /** How many requests the stream had sent when it began. */
  readonly requests: number;
  /** For how long the stream had gone on by then. */
  readonly time: Millis;
}

interface RefusalTrial {
  readonly question: RefusalQuestion;
  readonly onResult: (result: ControlResult) => void;
}

export interface RefusalOptions {
  /** Makes the run such a control. */
  readonly refusalTrial?: RefusalTrial;
  /** Has such a control played. It resolves to undefined if that gives no answer. */
  readonly onRefusal?:
    | ((question: RefusalQuestion) => Promise<ControlResult | undefined>)
    | undefined;
}

const NO_FAULT: Stage = { whyNoRollCall: 'this run is a control without a fault' };

/** Call it just before the stream starts. */
export const refusalHookOf = (
  bed: DataBed,
  onRefusal: RefusalOptions['onRefusal'],
): Stage['tryWithoutFault'] => {
  const began = bed.now;
  return (
    onRefusal &&
    (({ request, reply, number, from }, streak) => {
      const requests = SIDES.length * number;
      return onRefusal({ request, reply, streak, requests, time: nanosToMillis(from - began) });
    })
  );
};

/** Whether the control for the `earlier` question has gone on for long enough to answer this one. */
export const covers = (earlier: RefusalQuestion, { requests, time }: RefusalQuestion): boolean =>
  MARGIN * earlier.requests >= requests && MARGIN * earlier.time >= time;

export const playRefusalControl = async (
  stream: RequestStream,
  bed: DataBed,
  { question, onResult }: RefusalTrial,
): Promise<Stage> => {
  const record = bed.run.rollCall.failover;
  if (!record) return NO_FAULT;
  // A limit that lets some requests through refuses only a few in a row, and not always as many.
  const streak = Math.min(LASTING, Math.ceil(question.streak / 2));
  const hasCome = (): boolean => longestStreakOf(record.loads, question) >= streak;
  const began = bed.now;
  const isLongEnough = (): boolean =>
    stream.sentCount >= MARGIN * question.requests + SPARE_REQUESTS &&
    bed.since(began) >= MARGIN * question.time;
  stream.start();
  const isOver = (): boolean => hasCome() || isLongEnough() || stream.hasEnded;
  await bed.until(isOver, Number.POSITIVE_INFINITY, LOOK_INTERVAL);
  if (hasCome()) {
    const usesServer = needsServer(record.loads, question, record);
    onResult({ result: 'same', ...(usesServer && { needsServer: true }) });
  } else if (isLongEnough()) {
    onResult({ result: 'absent' });
  }
  return NO_FAULT;
};
