/**
 * Numbers the contents of replies, so that the history shows whether two replies were equal without
 * having their values. That number is the reply's `answer`. For example, if three queries of one
 * shape return 7, 5 and 7, their answers are 1, 2 and 1.
 *
 * Contents are compared by their digests, unless they are short. A small value could be guessed from
 * its digest, so the digests never leave this module either.
 */

import { createHash, type Hash } from 'node:crypto';
import QuickLRU from 'quick-lru';
import type { ReplyLine } from '../../../model/stored/conversation.ts';
import { bounded } from './proxy-log.ts';

/** The content of one reply, which is hashed as it arrives. */
export interface ReplyContent {
  add(part: Buffer | string): void;
  /** May be called only once. `shape` is that of the reply's query. */
  finish(shape: string): Pick<ReplyLine, 'answer'>;
}

/** To begin a hash takes longer than to compare this many bytes. */
const LONGEST_UNHASHED = 128;
/** A content gets a new number if it returns after at least this many others. */
const CONTENTS_REMEMBERED = 100_000;

export class Answers {
  /** By shape and content. */
  readonly #numbers = new QuickLRU<string, number>({ maxSize: CONTENTS_REMEMBERED });
  /** By shape. */
  readonly #lastNumbers = new Map<string, number>();

  begin(): ReplyContent {
    let start = '';
    let hash: Hash | undefined;
    return {
      add(part) {
        const bytes = typeof part === 'string' ? Buffer.from(part) : part;
        if (start.length + bytes.length > LONGEST_UNHASHED) {
          hash ??= createHash('sha256').update(start, 'latin1');
        }
        if (hash) hash.update(bytes);
        else start += bytes.toString('latin1');
      },
      // The history cuts long shapes. Two that look the same there must share their numbers.
      finish: (shape) => ({
        answer: this.#numberOf(bounded(shape), hash?.digest('binary') ?? start),
      }),
    };
  }

  #numberOf(shape: string, content: string): number {
    const key = `${shape}\0${content}`;
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = (this.#lastNumbers.get(shape) ?? 0) + 1;
      this.#lastNumbers.set(shape, number);
    }
    this.#numbers.set(key, number);
    return number;
  }
}
