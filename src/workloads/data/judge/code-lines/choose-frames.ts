/** Compares the stacks of two queries of one call. In each, the innermost frame comes first. */

import type { CodeFrame } from '../../../../model/stored/code-location.ts';
import {
  isSameFunction,
  isSameLine,
  namesCallee,
  passesRequestOn,
  returnsPromiseOf,
  type SourceFrame,
  storesAnything,
} from './source-text.ts';

type Frames = readonly SourceFrame[];

const MOST_FRAMES = 3;

/** The user's source must stay out of the history. */
export const stored = (frames: Frames): CodeFrame[] =>
  frames.slice(0, MOST_FRAMES).map(({ source: _source, ...frame }) => frame);

export const projectFramesAmong = (frames: Frames): Frames =>
  frames.filter(({ isOutside }) => !isOutside);

/** The frames of installed packages count only if the project has none. */
export const ownFramesAmong = (frames: Frames): Frames =>
  projectFramesAmong(frames).length > 0 ? projectFramesAmong(frames) : frames;

/** The innermost frames that two different queries share are a wrapper, such as `db.query`. */
export const withoutWrapper = (frames: Frames, other: Frames): Frames => {
  const firstDiffering = frames.findIndex((frame, index) => !isSameLine(frame, other[index]));
  // If no frame differs, all are kept. One line can send both queries, as `get_or_create` does.
  return frames.slice(Math.max(firstDiffering, 0));
};

const isPartOf = (part: Frames, whole: Frames): boolean =>
  part.every((frame) => whole.some((other) => isSameLine(frame, other)));

/**
 * The positions of the innermost function that has sent both queries in one invocation. Its callers
 * are the same in both stacks, except that one may be cut off or have gaps.
 */
const forkOf = (earlier: Frames, later: Frames): readonly [number, number] | undefined => {
  for (const [index, frame] of earlier.entries()) {
    const callers = earlier.slice(index + 1);
    const laterIndex = later.findIndex((other, at) => {
      const otherCallers = later.slice(at + 1);
      const haveSameCallers = isPartOf(callers, otherCallers) || isPartOf(otherCallers, callers);
      return haveSameCallers && isSameFunction(frame, other);
    });
    if (laterIndex !== -1) return [index, laterIndex];
  }
  return undefined;
};

/**
 * The lines that lead to the two queries, in the innermost function that both share. There is only
 * one if it leads to both, or if the later stack lacks that function. There is none if the stacks
 * share nothing, or only a dispatcher.
 */
export const linesOfSharedFunction = (earlier: Frames, later: Frames): SourceFrame[] => {
  const [earlierIndex, laterIndex] = forkOf(earlier, later) ?? [earlier.length, later.length];
  const first = earlier[earlierIndex];
  const second = later[laterIndex];
  const callee = later[laterIndex - 1];
  if (first && second && !isSameLine(first, second))
    return callee && passesRequestOn(second) ? [] : [first, second];
  if (!callee) return first ? [first] : [];
  // After `return save(user)`, Node.js no longer has the returning function on its stack.
  const returned = earlier.slice(0, earlierIndex).find((frame) => returnsPromiseOf(frame, callee));
  if (returned) return [returned];
  // A line that reaches two functions without naming them is a loop over handlers, or a framework.
  return first && namesCallee(first, callee) ? [first] : [];
};

/** Leaves out a method such as a repository's `save`, unless that is the route's handler. */
export const withoutHelper = (frames: Frames): Frames => {
  const [innermost, caller] = frames;
  const isHelper =
    innermost &&
    caller &&
    storesAnything(innermost) &&
    namesCallee(caller, innermost) &&
    !passesRequestOn(caller);
  return isHelper ? frames.slice(1) : frames;
};
