/** Works out where a failed query was sent, from what the application has said about it. */

import { ownFramesAmong, projectFramesAmong } from './choose-frames.ts';
import { frameInComment } from './frames.ts';
import { hintFor, hintOnBuild, NOT_FAILED } from './hints.ts';
import type { ProjectCode } from './project-code.ts';
import type { SourceFrame } from './source-text.ts';
import { isCutOff, stacksIn, unmarkedStacksIn } from './stacks.ts';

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
  readonly frames: readonly SourceFrame[];
  readonly isCutOff?: boolean;
  /** How to get frames, or better ones. */
  readonly hint?: string | undefined;
}

export const locationIn = (reaction: Reaction, code: ProjectCode): QueryLocation => {
  const { marker, texts, comments, failed } = reaction;
  const stacks = [
    ...texts.flatMap((text) => stacksIn(text, marker)),
    // A stack without the marker can be attributed to our query only if no other query has failed.
    ...(failed === 'alone' ? texts.flatMap((text) => unmarkedStacksIn(text, marker)) : []),
  ];
  const candidates = [
    ...stacks.map((stack) => code.framesOf(stack)),
    // A value in the query may look like a comment, so only a file of the project counts.
    projectFramesAmong(code.framesOf(comments.flatMap((comment) => frameInComment(comment) ?? []))),
  ];
  const frames =
    candidates.find((candidate) => projectFramesAmong(candidate).length > 0) ??
    candidates.find((candidate) => candidate.length > 0);
  if (frames) {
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
