/** What a profile stores about the requests of a recorded client, which it names only by routes. */

import { z } from 'zod';
import { count, flag, type Stored, texts } from './stored.ts';

/** Finds a request again, in another recording of the same client. */
export interface RequestLocator extends Stored<typeof requestLocator> {}
const requestLocator = z.object({
  /** Such as `POST /orders/{id}/pay`. */
  route: z.string(),
  /** A digest of the shapes of its writes. */
  queries: z.string(),
  /** Its place among the recorded requests of its route, from 0. */
  position: count,
});

/** The data as it was just before or just after a recorded request. */
export interface StateLocator extends Stored<typeof stateLocator> {}
const stateLocator = z.object({ moment: z.enum(['before', 'after']), request: requestLocator });

/** How a request is answered when it does its work. */
export interface UsualAnswer extends Stored<typeof usualAnswer> {}
const usualAnswer = z.object({
  status: count,
  /** The path to which it redirects, with `{id}` in place of each id. */
  redirect: z.string().optional(),
});

/** The recorded request, and the data, from which a profile was learned. */
export interface RecordedCall extends Stored<typeof recordedCall> {}
export const recordedCall = usualAnswer.extend({
  request: requestLocator,
  state: stateLocator,
  /** The tables that it writes, or else the prefixes of its keys. */
  writes: texts,
  /** Only the instance that has served the client accepts it, as with a session in memory. */
  isSticky: flag,
  /** The shapes of the writes that it makes only on data that has grown older. They are no places. */
  agedWrites: texts.exactOptional(),
});

/** Two recorded requests, and data on which each of them does its work. */
export interface RecordedPair extends Stored<typeof recordedPair> {}
export const recordedPair = z.object({
  /** The positions of their profiles. */
  pair: z.tuple([count, count]),
  requests: z.tuple([requestLocator, requestLocator]),
  state: stateLocator,
  /** One of them only makes the writes that come with any request, so the pair is raced last. */
  isRoutine: flag,
});
