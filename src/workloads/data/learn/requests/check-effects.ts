/**
 * Refuses a test whose requests do nothing, since it could only pass. A wrong path, a missing login
 * or missing rows are the usual reasons.
 *
 * Among several requests, two kinds may rightly change nothing on the data of `--setup`: a request
 * that only reads, and a request that needs another one first, as a refund needs a payment.
 */

import type { AppRequest } from '../../../../model/app-request.ts';
import { UsageError } from '../../../../model/errors.ts';
import { appRequestsOf, hasInvariant } from '../../../../model/service.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import type { SavedData } from '../../../../testbed/stores.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { restoreData } from '../../service/calls/restore-data.ts';
import type { LearnedRequest, Learning } from './learning.ts';

type Attempt = Pick<LearnedRequest, 'index' | 'first' | 'hasChangedData'>;

const READING_METHODS = ['GET', 'HEAD'];

/**
 * A refused request has not got to the work that the user wants to test. If the user has given an
 * invariant, only the data counts, and not the reply.
 */
const failsWithoutInvariant = ({ options }: DataBed, { first }: Attempt): boolean =>
  first.reply.outcome !== 'accepted' && !hasInvariant(options);

const hasEffect = (bed: DataBed, attempt: Attempt): boolean =>
  attempt.first.sent.length > 0 &&
  attempt.hasChangedData !== false &&
  !failsWithoutInvariant(bed, attempt);

const LOGIN_HINT =
  "The request seems to need a login. To send a token from your environment, add --header 'Authorization: Bearer ${TOKEN}', and the test fills in the variable TOKEN. For a login with a cookie or a CSRF token, see docs/guides/recipes.md.";

const ROWS_HINT =
  "The database starts empty, so let --setup create the rows that the request needs. If another request must create them, send that first with --prepare 'curl -sSf -X POST http://127.0.0.1:{listen}/PATH', where the test fills in {listen}.";

const GENERAL_HINT = `Check its path, its body and its login. ${ROWS_HINT}`;

const HINTS_BY_STATUS: Readonly<Record<string, string>> = {
  401: LOGIN_HINT,
  403: LOGIN_HINT,
  404: `Check its path. ${ROWS_HINT}`,
};

const noEffectError = (bed: DataBed, attempt: Attempt): UsageError => {
  const { index, first } = attempt;
  const { inShort, inFull } = first.reply;
  const symptom =
    first.sent.length === 0 ? "sent no request to the test's servers" : 'changed no data';
  const isLoadWithInvariant = !bed.options.requests && !bed.options.verifySerial;
  if (isLoadWithInvariant) {
    return new UsageError(
      `the first request ${symptom}, so no invariant could fail (--load: ${inFull})`,
      {
        hint: 'Check the route of --load, the rows that --setup leaves for it, and that the application uses the addresses of the test. If it answers with errors while it starts, let --load retry, as with curl -sf --retry 10.',
      },
    );
  }
  const { name } = appRequestsOf(bed.options)[index] as AppRequest;
  if (first.reply.outcome !== 'accepted') {
    return new UsageError(
      `nothing was tested, because "${name}" fails even without a fault or a second request (${inFull})`,
      {
        hint: HINTS_BY_STATUS[inShort] ?? GENERAL_HINT,
      },
    );
  }
  const symptomOfRequest =
    first.sent.length === 0 ? "sent no query to the test's servers" : symptom;
  return new UsageError(`"${name}" ${symptomOfRequest}, so it cannot race (${inFull})`, {
    hint: 'Check its path, since the test follows no redirect. Also check that its reply is no refusal or login page, that --setup leaves the rows that it needs, and that the application uses the addresses of the test, such as DATABASE_URL. If it does not, it may have changed another database, such as your own or a SQLite file.',
  });
};

/** @throws UsageError if the test has only this request, and it has certainly done nothing */
export const refuseIfOnlyRequest = (bed: DataBed, attempt: Attempt): void => {
  const isOnly = appRequestsOf(bed.options).length === 1;
  if (isOnly && !hasEffect(bed, attempt)) throw noEffectError(bed, attempt);
};

/** The test cannot see the method of a command, so any command may be meant to read. */
const onlyReads = ({ options }: DataBed, { index, first }: Attempt): boolean => {
  const request = appRequestsOf(options)[index] as AppRequest;
  const mayRead = 'command' in request || READING_METHODS.includes(request.http.method);
  return mayRead && first.reply.outcome === 'accepted' && first.sent.length > 0;
};

/**
 * Tries a request without an effect again, after each request that has one.
 * @returns the request with the queries that it then sends, or undefined if it still does nothing
 */
const tryAfterOtherRequests = async (
  { bed, calls, changes, step }: Learning,
  request: LearnedRequest,
  all: readonly LearnedRequest[],
  saved: SavedData,
): Promise<LearnedRequest | undefined> => {
  const nameOf = (index: number) => appRequestsOf(bed.options)[index]?.name;
  const remembered = all.flatMap(({ profile }) => profile.remembered ?? []);
  for (const { index } of all.filter((other) => hasEffect(bed, other))) {
    await restoreData(bed, saved, remembered);
    await calls.prepare([index, request.index]);
    await calls.make(step, VICTIM);
    const hasChangedData = await changes.watch();
    const first = await calls.observe(step, RIVAL);
    if (hasEffect(bed, { ...request, first, hasChangedData: await hasChangedData() })) {
      bed.warn(
        `"${nameOf(request.index)}" has an effect only after "${nameOf(index)}", so it was not raced with itself. To test that, give it a preparation that both sides share (--prepare).`,
      );
      return { ...request, isIdle: true, sent: [...request.sent, ...first.queries] };
    }
  }
  return undefined;
};

/**
 * Returns the requests, with `isIdle` on those that have no effect on the data of `--setup`.
 * @param saved undefined if the data cannot be restored
 * @throws UsageError for a request that has no effect, and is of neither kind that may rightly have
 * none
 */
export const checkEffects = async (
  learning: Learning,
  requests: readonly LearnedRequest[],
  saved: SavedData | undefined,
): Promise<LearnedRequest[]> => {
  const { bed } = learning;
  // Without a restore, this run has learned only one request, and any of the others may write.
  const mayHaveWriter = !saved || requests.some((request) => hasEffect(bed, request));
  const checked: LearnedRequest[] = [];
  for (const request of requests) {
    const effective = hasEffect(bed, request)
      ? request
      : saved && (await tryAfterOtherRequests(learning, request, requests, saved));
    const canRace = effective || (mayHaveWriter && onlyReads(bed, request));
    if (!canRace) throw noEffectError(bed, request);
    const { name } = appRequestsOf(bed.options)[request.index] as AppRequest;
    if (!effective) bed.warn(`"${name}" changes no data, so the test compared only its reply.`);
    checked.push(effective ?? { ...request, isIdle: true });
  }
  return checked;
};
