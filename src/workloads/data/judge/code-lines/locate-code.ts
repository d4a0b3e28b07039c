/** Finds the lines that send the marked queries of a finding, and the line to edit. */

import type { Side } from '../../../../model/app-request.ts';
import type { CallQuery } from '../../../../model/stored/call-query.ts';
import type { CodeLocation } from '../../../../model/stored/code-location.ts';
import {
  linesOfSharedFunction,
  ownFramesAmong,
  stored,
  withoutHelper,
  withoutWrapper,
} from './choose-frames.ts';
import { controlFor, counterpartOf, standInFor } from './choose-queries.ts';
import { CUT_OFF, WRITE_NOT_FOUND } from './hints.ts';
import type { QueryLocation } from './read-location.ts';
import { isSameLine, type SourceFrame } from './source-text.ts';

/** Its numbers are positions in the profile of that side's request. */
export interface QueryOfTrial {
  readonly side: Side;
  readonly position: number;
  /** The write that depends on this read. */
  readonly write?: number | undefined;
  /** The query with which the harm ends. */
  readonly closesWith?: number | undefined;
}

interface Located extends QueryLocation {
  readonly at: CallQuery;
}

interface Call {
  readonly places: readonly CallQuery[];
  /** Lets the query fail, which takes a few requests, and perhaps a new run. It has a cache. */
  readonly locate: (at: CallQuery) => Promise<QueryLocation>;
}

const located = async (at: CallQuery, { locate }: Call): Promise<Located> => {
  const location = await locate(at);
  return { ...location, at, frames: ownFramesAmong(location.frames) };
};

const hasFrames = (query: Located | undefined): boolean => Boolean(query?.frames.length);

/** A commit is often sent by the framework, from no line of the application. */
const statementAt = ({ places }: Call, position = -1): CallQuery | undefined =>
  places[position]?.role === 'commit' ? undefined : places[position];

const partnerOf = (marked: Located, query: QueryOfTrial, call: Call): CallQuery | undefined => {
  const write = statementAt(call, query.write);
  // Any other partner only helps to choose a frame, and a read with a single one leaves no choice.
  if (write || (marked.frames.length === 1 && !marked.at.writes)) return write;
  const closing = statementAt(call, query.closesWith);
  // The harm may end at a read, as when an ORM loads a row again in order to save it.
  if (closing) return closing.writes ? closing : (counterpartOf(closing, call.places) ?? closing);
  // The line of this counterpart is not proved to matter, so it must not be the only one.
  return hasFrames(marked) ? counterpartOf(marked.at, call.places) : undefined;
};

const orStandIn = async (other: Located | undefined, traced: Located, call: Call) => {
  if (!other || hasFrames(other)) return other;
  const standIn = traced.frames.length > 1 && standInFor(other.at, traced.at, call.places);
  return standIn ? located(standIn, call) : other;
};

/** Stacks that never part do not show where a wrapper ends, and each server has its own. */
const showsWrapperOf = ({ at, frames }: Located, other: Located): boolean =>
  other.at.node === at.node &&
  other.frames.slice(0, frames.length).some((frame, index) => !isSameLine(frame, frames[index]));

const unwrapped = async (
  query: Located,
  other: Located | undefined,
  call: Call,
): Promise<Located> => {
  const comparedWith = ({ frames }: Located): Located => ({
    ...query,
    frames: withoutWrapper(query.frames, frames),
  });
  if (other && showsWrapperOf(query, other)) return comparedWith(other);
  const control = query.frames.length > 1 && controlFor(query.at, call.places);
  return control ? comparedWith(await located(control, call)) : query;
};

/** The line of `one` in the function that it shares with `other`, and then that of `other`. */
const sharedLinesOf = (one: Located, other: Located, { places }: Call): SourceFrame[] =>
  places.indexOf(one.at) < places.indexOf(other.at)
    ? linesOfSharedFunction(one.frames, other.frames)
    : linesOfSharedFunction(other.frames, one.frames).toReversed();

const hintOnUnshared = (traced: Located, other: Located | undefined, lacksWrite: boolean) => {
  if (other && (traced.isCutOff || other.isCutOff || other.hint === CUT_OFF)) return CUT_OFF;
  return lacksWrite ? WRITE_NOT_FOUND : undefined;
};

/** @param traced the marked query, or its partner if only that has frames */
const locationFrom = (
  traced: Located,
  other: Located | undefined,
  query: QueryOfTrial,
  call: Call,
): CodeLocation => {
  const framesAt = (position = -1): readonly SourceFrame[] =>
    [traced, other].find((one) => one?.at === call.places[position])?.frames ?? [];
  const write = framesAt(query.write);
  // The second line is shown only if it leads to the write, and not to some other partner.
  const shared = (other ? sharedLinesOf(traced, other, call) : []).filter(
    (frame, index) => index === 0 || write.includes(frame),
  );
  // A read in middleware serves every route, so it is the write that has to change.
  const unshared = withoutHelper(write.length > 0 ? write : traced.frames).slice(0, 1);
  const lacksWrite = statementAt(call, query.write) !== undefined && write.length === 0;
  const hint =
    traced.hint ?? (shared.length > 0 ? undefined : hintOnUnshared(traced, other, lacksWrite));
  return {
    frames: stored(framesAt(query.position)),
    ...(write.length > 0 && { write: stored(write) }),
    edit: stored(shared.length > 0 ? shared : unshared),
    ...(hint && { hint }),
  };
};

export const locateCode = async (
  query: QueryOfTrial,
  call: Call,
): Promise<CodeLocation | undefined> => {
  const markedAt = call.places[query.position];
  if (!markedAt) return undefined;
  const marked = await located(markedAt, call);
  const partnerAt = partnerOf(marked, query, call);
  const partner = partnerAt && (await located(partnerAt, call));
  const traced = [marked, partner].find(hasFrames);
  if (!traced) return { frames: [], ...(marked.hint && { hint: marked.hint }) };
  const other = await orStandIn(traced === marked ? partner : marked, traced, call);
  return locationFrom(
    await unwrapped(traced, other, call),
    other && (await unwrapped(other, traced, call)),
    query,
    call,
  );
};
