/**
 * Chooses the frames of a finding, by comparing the frames of the marked query with the frames of
 * the control.
 */

import type { CodeFrame } from '../../../model/duty.ts';

type Frames = readonly CodeFrame[];

const MOST_FRAMES = 3;

export const projectFramesAmong = (frames: Frames): Frames =>
  frames.filter(({ isOutside }) => !isOutside);

/** The innermost frames that two different queries share are a wrapper, such as `db.query`. */
const withoutWrapper = (frames: Frames, control: Frames): Frames => {
  const firstDiffering = frames.findIndex(
    ({ file, line }, index) => file !== control[index]?.file || line !== control[index].line,
  );
  // If no frame differs, all are kept. One line can send both queries, as `get_or_create` does.
  return frames.slice(Math.max(firstDiffering, 0));
};

/** A single frame in the project is shown whatever the control says. */
export const needsControl = (frames: Frames): boolean =>
  frames.length > 0 && projectFramesAmong(frames).length !== 1;

export const chooseFrames = (frames: Frames, control: Frames): Frames => {
  const projectFrames = projectFramesAmong(frames);
  const chosen =
    projectFrames.length > 0
      ? withoutWrapper(projectFrames, projectFramesAmong(control))
      : withoutWrapper(frames, control);
  return chosen.slice(0, MOST_FRAMES);
};
