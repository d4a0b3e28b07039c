/** Works out where a failed query was sent, from what the application has said about it. */

import type { CodeLocation } from '../../../../model/stored/code-location.ts';
import { ownFramesAmong, projectFramesAmong, stored } from './choose-frames.ts';
import { frameInComment } from './frames.ts';
import { hintFor, hintOnBuild, NOT_FAILED } from './hints.ts';
import type { ProjectCode } from './project-code.ts';
import { isSameLine, type SourceFrame } from './source-text.ts';
import { allStacksIn, isCutOff, stacksIn, unmarkedStacksIn } from './stacks.ts';

type Frames = readonly SourceFrame[];

export interface Reaction {
  readonly marker: string;
  /** What the instance has printed since the query failed, and the body of its reply. */
  readonly texts: readonly string[];
  readonly comments: readonly string[];
  /** Whether the query has failed, and whether any other query of the instance has. */
  readonly failed: 'not' | 'alone' | 'with-others';
  readonly isSwallowed: boolean;
  /** The application is known to be in a language whose stack traces the test reads. */
  readonly hasReadableTraces: boolean;
}

export interface QueryLocation {
  /** All frames, from which locate-code.ts takes a few. */
  readonly frames: Frames;
  readonly isCutOff?: boolean;
  /** How to get frames, or better ones. */
  readonly hint?: string | undefined;
}

/** An ORM's error and that of its driver may both be printed, and be cut off at different frames. */
const longestFormOf = (frames: Frames, candidates: readonly Frames[]): Frames =>
  candidates.reduce((longest, candidate) => {
    const known = ownFramesAmong(longest);
    const own = ownFramesAmong(candidate);
    const goesFurther =
      own.length > known.length && known.every((frame, index) => isSameLine(frame, own[index]));
    return goesFurther ? candidate : longest;
  }, frames);

export const locationIn = (reaction: Reaction, code: ProjectCode): QueryLocation => {
  const { marker, texts, comments, failed } = reaction;
  const stacks = [
    ...texts.flatMap((text) => stacksIn(text, marker)),
    // A stack without the marker can be attributed to our query only if no other query has failed.
    ...(failed === 'alone' ? texts.flatMap((text) => unmarkedStacksIn(text, marker)) : []),
  ];
  const candidates = [
    // If the application has thrown a new error in place of ours, the stack leads to its handler,
    // and not to the query.
    ...stacks.map((stack) => (code.makesError(stack) ? [] : code.framesOf(stack))),
    // A value in the query may look like a comment, so only a file of the project counts.
    projectFramesAmong(code.framesOf(comments.flatMap((comment) => frameInComment(comment) ?? []))),
  ];
  const first =
    candidates.find((candidate) => projectFramesAmong(candidate).length > 0) ??
    candidates.find((candidate) => candidate.length > 0);
  if (first) {
    const frames = longestFormOf(first, candidates);
    return {
      frames,
      isCutOff: isCutOff(stacks[candidates.indexOf(frames)] ?? []),
      hint: ownFramesAmong(frames).map(hintOnBuild)[0],
    };
  }
  const hasMessage = texts.some((text) => text.includes(marker));
  return {
    frames: [],
    hint: failed === 'not' ? NOT_FAILED : hintFor({ ...reaction, stacks, hasMessage }),
  };
};

/**
 * The line at which a request has failed by itself, without an error from any query. No marker ties
 * such an error to its request, so it is undefined unless all traces lead to the same line.
 * @param texts what the instance has printed since the request began, and the body of its reply
 */
export const locationOfOwnError = (
  texts: readonly string[],
  code: ProjectCode,
): CodeLocation | undefined => {
  const [frames = [], ...others] = texts
    .flatMap(allStacksIn)
    .map((stack) => ownFramesAmong(code.framesOf(stack)))
    .filter(({ length }) => length > 0);
  const [innermost] = frames;
  if (!innermost || !others.every(([other]) => isSameLine(innermost, other))) return undefined;
  const hint = hintOnBuild(innermost);
  return { frames: stored(frames), edit: stored([innermost]), ...(hint && { hint }) };
};
