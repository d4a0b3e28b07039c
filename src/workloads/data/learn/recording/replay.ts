/** Sends one recorded request alone, on saved data, and compares the result with the recording. */

import { plainName } from '../../../../history/queries/sql-names.ts';
import { list } from '../../../../model/phrases.ts';
import type { RecordedCall, UsualAnswer } from '../../../../model/stored/recorded-call.ts';
import { type TableChanges, textOfRow } from '../../../../model/table-changes.ts';
import type { Millis } from '../../../../model/time.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { AppCall, Calls, FinishedCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import type { Sessions } from '../../service/clients/clients.ts';
import { UNPREPARED } from '../../service/clients/preparation.ts';
import type { RawRequest } from '../../service/clients/raw-request.ts';
import type { CallReply, HttpAnswer } from '../../service/clients/reply.ts';
import type { PlannedCall } from '../../service/rows/observation.ts';
import type { Activity, RecordedRequest } from './recording.ts';
import { leadsTo, RouteNamer } from './routes.ts';

/** A cold instance may need this long. */
const REPLY_LIMIT: Millis = 60_000;
/** This limit is shorter, because a request that waited when it was recorded may never reply. */
const LIMIT_AFTER_WAIT: Millis = 10_000;

export interface Replay extends FinishedCall, Activity {
  /** The former text of each row that it has changed or removed, with its table. */
  readonly oldRows: ReadonlyMap<string, string>;
  readonly changes: readonly TableChanges[];
  /** The data that it has left. */
  readonly after: SavedData;
}

interface SendAloneOptions extends PlannedCall {
  readonly step: string;
  readonly request: RecordedRequest;
  /**
   * Saved data that is nearly the same as the current data. Saving the current data is quicker with
   * it as a base.
   */
  readonly state: SavedData;
  /** Runs when the reply has come. */
  readonly afterReply?: ((call: AppCall) => Promise<void>) | undefined;
}

export const sessionsOf = (first: RecordedRequest, second = first): Sessions => ({
  1: { ...UNPREPARED, recorded: first.message },
  2: { ...UNPREPARED, recorded: second.message },
});

/** Call it when the data is restored, and the request is assigned to its side. */
export const sendAlone = async (
  bed: DataBed,
  calls: Calls,
  options: SendAloneOptions,
): Promise<Replay> => {
  const { step, request, state, afterReply } = options;
  const before = await bed.stores.save(state);
  const call = await calls.begin(step, options);
  const limit = request.hasWaited ? LIMIT_AFTER_WAIT : REPLY_LIMIT;
  if (await bed.news.until(() => call.returned() !== undefined, limit)) await afterReply?.(call);
  else call.abandon();
  await calls.finish(call);
  const after = await bed.stores.save(before);
  const changes = bed.stores.changesBetween(before, after);
  const oldRows = changes.flatMap(({ table, removed }) =>
    removed.map((row) => [textOfRow(row), plainName(table)] as const),
  );
  return {
    ...(await calls.summaryOf(call)),
    tables: changes.map(({ table }) => plainName(table)),
    oldRows: new Map(oldRows),
    changes,
    after,
  };
};

export const hasUsualAnswer = (
  { looks }: Pick<CallReply, 'looks'>,
  { status, redirect }: UsualAnswer,
): boolean => looks?.status === status && leadsTo(looks.location, redirect);

/** A JSON Web Token says in its middle part when it expires. */
const hasExpiredToken = ({ head }: RawRequest, now: number): boolean =>
  [...`${head.url} ${head.fields.join()}`.matchAll(/\beyJ[\w-]+\.([\w-]+)\./g)].some(
    ([, claims = '']) =>
      1_000 * Number(/"exp": ?(\d+)/.exec(Buffer.from(claims, 'base64url').toString())?.[1]) <= now,
  );

export const asksForLogin = ({
  status,
  location = '',
}: Pick<HttpAnswer, 'status' | 'location'>): boolean =>
  [401, 403, 419].includes(status) || /log-?in|sign[-_]?in|auth/i.test(location);

const likelyReasonFor = ({ looks }: CallReply, message: RawRequest, now: number): string => {
  if (hasExpiredToken(message, now))
    return 'because its token has expired. Let tokens last for an hour in the test';
  if (looks?.status === 429) return 'probably because of a rate limit';
  return looks && asksForLogin(looks)
    ? 'probably because its token has expired or works only once, or because its session was kept in memory and has ended'
    : 'probably because it depends on something that is not restored, such as the time, a file or the memory of an instance';
};

const answerInWords = (status: number, redirect: string | undefined): string =>
  `status ${status}${redirect === undefined ? '' : ` to ${redirect}`}`;

/** What every replay of a request must repeat. */
export type Expectation = UsualAnswer & Pick<RecordedCall, 'writes'>;

/**
 * How a replay differs from the recording, and the likely reason. Undefined if it does not.
 * @param now in milliseconds since 1970
 */
export const whyBroken = (
  { message }: RecordedRequest,
  { reply, written }: { readonly reply: CallReply; readonly written: readonly string[] },
  usual: Expectation,
  now: number,
): string | undefined => {
  const { looks } = reply;
  const missing = usual.writes.filter((name) => !written.includes(name));
  const reason = likelyReasonFor(reply, message, now);
  if (hasUsualAnswer(reply, usual)) {
    return missing.length > 0 ? `it did not write ${list(missing)} again, ${reason}` : undefined;
  }
  const got = looks
    ? answerInWords(looks.status, looks.location && new RouteNamer().patternOf(looks.location))
    : 'no reply';
  return `it got ${got} in place of ${answerInWords(usual.status, usual.redirect)}, ${reason}`;
};
