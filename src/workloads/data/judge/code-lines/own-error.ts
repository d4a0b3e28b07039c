/** Finds the line at which a request has failed by itself, without an error from any query. */

import type { CodeLocation } from '../../../../model/stored/code-location.ts';
import { ownFramesAmong, stored } from './choose-frames.ts';
import { hintOnBuild } from './hints.ts';
import type { ProjectCode } from './project-code.ts';
import { isSameLine } from './source-text.ts';
import { allStacksIn } from './stacks.ts';

/**
 * No marker ties such an error to its request. So it is undefined unless all traces lead to the
 * same line.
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
