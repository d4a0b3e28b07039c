/**
 * Sums up MongoDB's reply to a command for the history, such as `returned 1 document`. No value of a
 * document is recorded, and neither is the message of an error, which may quote one.
 */

import { type DeserializeOptions, type Document, serialize } from 'bson';
import { plural } from '../../../../model/phrases.ts';
import type { ReplyContent } from '../../../links/proxy/answers.ts';
import type { Query, Reply } from '../../../links/proxy/protocol.ts';

/** The documents that a query has found are only counted and hashed, so they stay bytes. */
export const WITH_RAW_BATCHES: DeserializeOptions = {
  fieldsAsRaw: { firstBatch: true, nextBatch: true },
  bsonRegExp: true,
};

/** The error of a single write has only its code. */
const CODE_NAMES: Readonly<Record<number, string>> = {
  112: 'WriteConflict',
  121: 'DocumentValidationFailure',
  11000: 'DuplicateKey',
};

const documents = (count: number): string =>
  count === 0 ? 'no documents' : plural(count, 'document');

export const errorIn = (reply: Document): Document | undefined =>
  Number(reply['ok']) === 1 ? reply['writeErrors']?.[0] : reply;

const errorText = ({ code, codeName = CODE_NAMES[code] }: Document): string =>
  codeName ? `error ${code}, ${codeName}` : `error ${code}`;

const batchIn = ({ cursor }: Document): Uint8Array[] | undefined =>
  cursor?.firstBatch ?? cursor?.nextBatch;

const counted = (verb: string, count: number): Reply => ({
  text: `${verb} ${documents(count)}`,
  ...(count === 0 && { refused: true }),
});

const ofRead = (reply: Document): Reply => {
  const found = batchIn(reply) ?? reply['values'];
  if (found) return counted('returned', found.length);
  return { text: 'returned a number', ...(reply['n'] === 0 && { refused: true }) };
};

/**
 * An update that writes the values which a document has already must not count as refused, since a
 * lost update often is just that.
 */
const ofUpdate = ({ n, nModified, upserted, lastErrorObject: outcome }: Document): Reply => {
  if (upserted ?? outcome?.upserted) return counted('inserted', upserted?.length ?? 1);
  const matched: number = outcome?.n ?? n;
  if (matched === 0) return counted('matched', 0);
  // The reply to `findAndModify` does not say whether the document has changed.
  if (outcome) return { ...counted('updated', matched), mayBeNoOp: true };
  if (nModified > 0) return counted('changed', nModified);
  return { text: `matched ${documents(matched)} without a change`, mayBeNoOp: true };
};

const ofSuccess = ({ traits, shape }: Query, reply: Document): Reply => {
  if (traits?.use === 'read') return ofRead(reply);
  if (traits?.use === 'commit' || traits?.use === 'control') return { text: shape };
  const count: number | undefined = reply['lastErrorObject']?.n ?? reply['n'];
  if (traits?.use !== 'write' || count === undefined) return { text: 'OK' };
  if (traits.verb === 'UPDATE') return ofUpdate(reply);
  return counted(traits.verb === 'INSERT' ? 'inserted' : 'deleted', count);
};

const outcomeOf = (query: Query, reply: Document): Reply => {
  const error = errorIn(reply);
  if (!error) return ofSuccess(query, reply);
  // An error aborts a transaction. Outside one, the earlier writes of the same command stay.
  const hasWrittenPart = reply['n'] > 0 && query.transactionId === undefined;
  return hasWrittenPart
    ? { text: `${ofSuccess(query, reply).text}, and then ${errorText(error)}` }
    : { text: errorText(error), error: true };
};

/** @param content collects what the reply has returned, if its `answer` is wanted */
export const describeReply = (
  query: Query,
  reply: Document,
  content: ReplyContent | undefined,
): Reply => {
  const outcome = outcomeOf(query, reply);
  const { n, value, values } = reply;
  content?.add(outcome.text);
  for (const part of batchIn(reply) ?? [serialize({ n, value, values })]) {
    content?.add(Buffer.from(part.buffer, part.byteOffset, part.length));
  }
  const isDeferred =
    query.transactionId !== undefined &&
    query.traits?.use === 'write' &&
    !outcome.error &&
    !outcome.refused;
  return {
    request: query.id,
    ...outcome,
    ...(isDeferred && { deferred: true }),
    ...content?.finish(query.shape),
  };
};
