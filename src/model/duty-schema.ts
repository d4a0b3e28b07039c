/**
 * The schemas of the types of duty.ts that both a history and a JSON report store. Their `describe`
 * texts go into docs/runs.schema.json.
 */

import { z } from 'zod';

const columnTraits = z
  .looseObject({
    timestamps: z.array(z.string()).describe('their times only move with the clock'),
    counters: z.exactOptional(
      z.array(
        z.looseObject({
          what: z.string(),
          change: z.string().describe('such as + 1; other amounts only with --show-values'),
          isField: z.exactOptional(z.literal(true).describe('it is a field within a key of Redis')),
        }),
      ),
    ),
    writtenBack: z.exactOptional(
      z.array(z.string()).describe('the race has restored their old values'),
    ),
    contested: z.exactOptional(
      z.array(z.string()).describe('both requests change these in the same row'),
    ),
  })
  .describe('what their values show about the columns');

export const difference = z
  .looseObject({
    rows: z.array(
      z.looseObject({
        what: z.string().describe('such as replies, orders.state or payments'),
        inTurn: z.string().describe('one after the other; values of rows only with --show-values'),
        atOnce: z.string().describe('at once; values of rows only with --show-values'),
      }),
    ),
    hasFault: z.exactOptional(z.literal(true).describe('the result in atOnce came with a fault')),
    order: z
      .array(z.string())
      .describe('the names of the requests, in the order that inTurn shows'),
    ignorable: z.array(z.string()).describe('the values of --ignore that would accept it'),
    traits: z.exactOptional(columnTraits),
  })
  .describe('from the serial check: how requests at once ended, beside the most similar order');

export const codeFrames = z.array(
  z.looseObject({
    file: z.string().describe('relative to the project, unless isOutside is set'),
    line: z.int().nonnegative(),
    function: z.exactOptional(z.string()),
    isOutside: z.exactOptional(z.literal(true).describe("it is none of the project's files")),
  }),
);

export const codeLocation = z
  .looseObject({
    frames: codeFrames.describe(
      'of the stale read or the only marked query: at most three, the innermost first',
    ),
    write: z.exactOptional(codeFrames.describe('the same for the write that depends on that read')),
    edit: z.exactOptional(
      codeFrames.describe(
        'the line to edit, or the lines of the read and the write in one function',
      ),
    ),
    hint: z.exactOptional(
      z.string().describe('why there are no frames, or how to get better ones'),
    ),
  })
  .describe('where the application sends the marked queries of a race');
