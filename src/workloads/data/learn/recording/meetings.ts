/**
 * Recognises a pair that would only repeat an earlier one. For example, a client adds the same item
 * to its cart twice. On the data before its checkout, both requests do exactly the same.
 */

import { createHash } from 'node:crypto';
import { signatureOf, usesRows } from '../../../../history/call-queries.ts';
import { columnsOf, rowChangesOf, textOfChange } from '../facts/row-changes.ts';
import { withoutTimes } from '../facts/times.ts';
import { locatorOf, type RecordedRequest } from './recording.ts';
import type { Replay } from './replay.ts';

type Behaviour = Pick<Replay, 'queries' | 'changes'>;

/** The rows keep their values, since those tell the requests of two users apart. */
const textOf = ({ queries, changes }: Behaviour): string[] => [
  ...queries.map(signatureOf),
  ...rowChangesOf(changes).map((change) => {
    const values = columnsOf(change.values, (column) => column !== change.idColumn);
    return withoutTimes(textOfChange({ ...change, values }));
  }),
];

/**
 * Equal for two guests of one host that have the same URL and body, and behave alike. Undefined if
 * the guest uses keys, whose values a replay lacks.
 * @param replays the guest alone, and then after the host
 */
export const digestOfMeeting = (
  host: RecordedRequest,
  { route, message }: RecordedRequest,
  [alone, afterHost]: readonly [Behaviour, Behaviour],
): string | undefined => {
  if (alone.queries.some((query) => query.keys?.length && !usesRows(query))) return undefined;
  if (alone.changes.length === 0) return undefined;
  const behaviour = [textOf(alone), afterHost.queries.map(signatureOf)];
  return createHash('sha256')
    .update(JSON.stringify([locatorOf(host), route, message.head.url, behaviour]))
    .update(message.body)
    .digest('hex');
};
