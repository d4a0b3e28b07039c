/**
 * The table of the serial check. It compares the result of overlapping requests (`atOnce`) with the
 * most similar result of sending them one after the other (`inTurn`).
 */

import { z } from 'zod';
import type { Stored } from './stored.ts';

export interface DifferenceRow extends Stored<typeof differenceRow> {}
const differenceRow = z.looseObject({
  what: z.string().describe('such as replies, orders.state or payments'),
  inTurn: z.string().describe('one after the other; values of rows only with --show-values'),
  atOnce: z.string().describe('at once; values of rows only with --show-values'),
});

export interface Counter extends Stored<typeof counter> {}
const counter = z.looseObject({
  what: z.string(),
  change: z.string().describe('such as + 1; other amounts only with --show-values'),
  isField: z.exactOptional(z.literal(true).describe('it is a field within a key of Redis')),
});

/**
 * What their values show about columns and keys, which are named as in `DifferenceRow.what`. The
 * optional lists need a race without a fault, and both serial orders.
 */
export interface ColumnTraits extends Stored<typeof columnTraits> {}
const columnTraits = z
  .looseObject({
    timestamps: z.array(z.string()).describe('their times only move with the clock'),
    counters: z.exactOptional(
      z
        .array(counter)
        .describe(
          'the numbers to which each request adds its own amount, and that have lost a step',
        ),
    ),
    writtenBack: z.exactOptional(
      z
        .array(z.string())
        .describe('only one request changes these, and the race has restored their old values'),
    ),
    contested: z.exactOptional(
      z.array(z.string()).describe('both requests change these in the same row'),
    ),
  })
  .describe('what their values show about the columns');

export interface Difference extends Stored<typeof difference> {}
export const difference = z
  .looseObject({
    rows: z.array(differenceRow),
    hasFault: z.exactOptional(z.literal(true).describe('the result in atOnce came with a fault')),
    order: z
      .array(z.string())
      .describe('the names of the requests, in the order that inTurn shows'),
    ignorable: z.array(z.string()).describe('the values of --ignore that would accept it'),
    traits: z.exactOptional(columnTraits),
  })
  .describe('from the serial check: how requests at once ended, beside the most similar order');
