/**
 * Numbers the contents of replies, so that the history shows whether two replies were equal without
 * having their values. That number is the reply's `answer`. For example, if three queries of one
 * shape return 7, 5 and 7, their answers are 1, 2 and 1.
 *
 * Contents are compared by their digests. A small value could be guessed from its digest, so the
 * digests never leave this module.
 */
import { createHash } from 'node:crypto';
import type { ReplyLine } from '../../../model/conversation.ts';
import { bounded } from './proxy-log.ts';

/** The content of one reply, which is hashed as it arrives. */
export interface ReplyContent {
  add(part: Buffer | string): void;
  /** May be called only once. `shape` is that of the reply's query. */
  finish(shape: string): Pick<ReplyLine, 'answer'>;
}

export class Answers {
  /** For each shape, the number of each digest. */
  readonly #numbers = new Map<string, Map<string, number>>();

  begin(): ReplyContent {
    const hash = createHash('sha256');
    return {
      add: (part) => void hash.update(part),
      // The history cuts long shapes. Two that look the same there must share their numbers.
      finish: (shape) => ({ answer: this.#numberOf(bounded(shape), hash.digest('binary')) }),
    };
  }

  #numberOf(shape: string, digest: string): number {
    const numbers = this.#numbers.get(shape) ?? new Map<string, number>();
    const number = numbers.get(digest) ?? numbers.size + 1;
    this.#numbers.set(shape, numbers.set(digest, number));
    return number;
  }
}
