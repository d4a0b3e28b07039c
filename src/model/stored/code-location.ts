/** The lines of the application's code that have sent a query. */

import { z } from 'zod';
import type { Stored } from './stored.ts';

/** A line of code that was running when a query was sent. */
export interface CodeFrame extends Stored<typeof codeFrame> {}
const codeFrame = z.looseObject({
  file: z.string().describe('relative to the project, unless isOutside is set'),
  line: z.int().nonnegative(),
  function: z.exactOptional(z.string()),
  isOutside: z.exactOptional(z.literal(true).describe("it is none of the project's files")),
});

export const codeFrames = z.array(codeFrame);

export interface CodeLocation extends Stored<typeof codeLocation> {}
export const codeLocation = z
  .looseObject({
    frames: codeFrames.describe(
      'of the stale read or the only marked query: at most three, the innermost first',
    ),
    write: z.exactOptional(codeFrames.describe('the same for the write that depends on that read')),
    edit: z.exactOptional(
      codeFrames.describe(
        'the line to edit, or the lines of the read and the write in one function; by default the first of frames',
      ),
    ),
    hint: z.exactOptional(
      z.string().describe('why there are no frames, or how to get better ones'),
    ),
  })
  .describe('where the application sends the marked queries of a race');
