/**
 * Observes whether a call is getting on, or is kept out by something such as a lock. A trial holds
 * back one call while a second one runs, and must release the first as soon as the second waits for
 * it, but no sooner. A second call that is merely slow would otherwise never overlap the first.
 *
 * The evidence is, in this order:
 * - The database says that the call's statement waits for a lock.
 * - The call repeats a query, or subscribes to a change, and sends nothing new.
 * - It sends nothing for much longer than a usual call ever does, and uses no processor.
 */

import { doneAt } from '../../../../history/call-effects.ts';
import { hasSucceeded, signatureOf, usesRows } from '../../../../history/call-queries.ts';
import { type Exchange, serverOf } from '../../../../history/traffic.ts';
import type { CallProfile } from '../../../../model/stored/call-profile.ts';
import type { KeptOut } from '../../../../model/stored/data-lines.ts';
import type { Millis } from '../../../../model/time.ts';
import type { AppCall } from '../../service/calls/calls.ts';
import type { DataBed } from '../../service/calls/data-bed.ts';
import { areIdle } from '../../service/calls/readiness.ts';

/** Each look at a call compares all its queries, and may ask the database. */
export const LOOK_INTERVAL: Millis = 30;
/** The database is asked about a statement once it has been without a reply for this long. */
const ASK_AFTER: Millis = 20;
/**
 * These margins allow for the machine's jitter. Each is added to a multiple of the longest pause in
 * a usual call (`gap`).
 */
const POLLING_MARGIN: Millis = 100;
const SILENCE_MARGIN: Millis = 500;
/** How long the instance is watched to see whether it computes. */
const IDLE_SAMPLE: Millis = 150;
/**
 * A call that makes no progress for this long beyond the limit of silence counts as kept out,
 * however busy it looks.
 */
const BUSY_LIMIT: Millis = 10_000;

/** How a call is kept out, and at which server. The server is unknown if it has sent nothing. */
export interface Obstacle {
  readonly how: KeptOut;
  readonly node: string | undefined;
}

/** Separates the queries that a usual call also sends from the queries that it does not. */
export const compareWithUsual = (
  queries: readonly Exchange[],
  { first }: Pick<CallProfile, 'first'>,
): { usual: Exchange[]; unusual: Exchange[] } => {
  const unmatched = [...first];
  const usual: Exchange[] = [];
  const unusual: Exchange[] = [];
  for (const query of queries) {
    const index = unmatched.indexOf(signatureOf(query));
    if (index === -1) unusual.push(query);
    else usual.push(query);
    if (index !== -1) unmatched.splice(index, 1);
  }
  return { usual, unusual };
};

/**
 * Finds the call's last step forward: a query that a usual call has too, or a query that this call
 * has not sent before. `repeats` are the queries since then. `isUnusual` says that the step has
 * been answered, and that a usual call has no such query and reply.
 */
export const lastProgressIn = (
  queries: readonly Exchange[],
  profile: Pick<CallProfile, 'first'>,
): { last: Exchange | undefined; repeats: Exchange[]; isUnusual: boolean } => {
  const usual = new Set(compareWithUsual(queries, profile).usual);
  const seen = new Set<string>();
  let lastIndex = -1;
  for (const [index, query] of queries.entries()) {
    // The reply is left out, since the latest attempt may still lack one.
    const kind = `${serverOf(query)} ${query.shape} ${query.keys}`;
    if (usual.has(query) || !seen.has(kind)) lastIndex = index;
    seen.add(kind);
  }
  const last = queries[lastIndex];
  const isUnusual = last?.reply !== undefined && !usual.has(last);
  return { last, repeats: queries.slice(lastIndex + 1), isUnusual };
};

/**
 * A long statement is recorded with `…` in its middle, and the database may cut its end. It may also
 * name only the collection, as in `orders.…`.
 */
const isSameStatement = ({ text }: Exchange, statement: string): boolean =>
  statement.endsWith('.…')
    ? text.startsWith(statement.slice(0, -1))
    : statement.startsWith(text.split('…')[0]?.trimEnd() ?? text);

/**
 * Asks the database about the statements of the call that have no reply yet.
 * @returns `running` if it is working on them, and undefined if there are none or it cannot tell
 */
const askDatabase = async (
  bed: DataBed,
  call: AppCall,
): Promise<Obstacle | 'running' | undefined> => {
  const pending = call
    .possibleQueries()
    .filter((query) => !query.reply && (usesRows(query) || query.commits));
  if (pending.length === 0) return undefined;
  if (pending.every(({ at }) => bed.since(at) < ASK_AFTER)) return 'running';
  const statements = await bed.stores.blockedStatements();
  if (!statements) return undefined;
  const blocked = pending.find((query) =>
    statements.some((statement) => isSameStatement(query, statement)),
  );
  return blocked ? { how: 'blocked', node: blocked.node } : 'running';
};

/** What keeps this unfinished call out. Undefined if it is making progress. */
export const obstacleOf = async (
  bed: DataBed,
  call: AppCall,
  profile: CallProfile,
): Promise<Obstacle | undefined> => {
  const databaseAnswer = await askDatabase(bed, call);
  if (typeof databaseAnswer === 'object') return databaseAnswer;

  const { last, repeats, isUnusual } = lastProgressIn(call.queries(), profile);
  const stalledFor = bed.since(last ? doneAt(last) : call.from);
  const node = (repeats.findLast((query) => !hasSucceeded(query)) ?? repeats.at(-1) ?? last)?.node;
  const isPollingOrListening = repeats.length >= 2 || (isUnusual && last?.listens);
  if (isPollingOrListening && stalledFor > 2 * profile.gap + POLLING_MARGIN)
    return { how: 'refused', node };

  const silenceLimit = 3 * profile.gap + SILENCE_MARGIN;
  if (stalledFor < silenceLimit) return undefined;
  const isStuck =
    stalledFor > silenceLimit + BUSY_LIMIT ||
    (databaseAnswer !== 'running' &&
      (await areIdle(bed, [call.instance, ...bed.workers], IDLE_SAMPLE)));
  const hasMovedOn = call.isOver() || lastProgressIn(call.queries(), profile).last !== last;
  if (!isStuck || hasMovedOn) return undefined;
  return { how: isUnusual || repeats.length > 0 ? 'refused' : 'silent', node };
};
