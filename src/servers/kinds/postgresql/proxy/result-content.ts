/**
 * Picks the messages of a reply that are hashed for its `answer`: each row (D), an error's code
 * (E), and some tags of CommandComplete (C). A reply that lacks some of its rows gets no answer.
 */
import type { ReplyContent } from '../../../links/proxy/answers.ts';
import type { Reply } from '../../../links/proxy/protocol.ts';
import { reportIn, stringsOf, typeOf } from './wire.ts';

/**
 * Matches the tags that count: those with a number of rows, and ROLLBACK, which is also the reply
 * to the COMMIT of a failed transaction. BEGIN and SET must not count, because a query has the same
 * shape with and without them.
 */
const TAG_WITH_CONTENT = /\d$|^ROLLBACK$/;
const TAG_WITH_ROWS_ELSEWHERE = /^(?:COPY|DECLARE)\b/;

export class ResultContent {
  readonly #content: ReplyContent;
  #hasRowsElsewhere = false;
  #isSuspended = false;

  constructor(content: ReplyContent) {
    this.#content = content;
  }

  add(message: Buffer): void {
    const type = typeOf(message);
    if (type === 'D') {
      this.#content.add(message);
    } else if (type === 'E') {
      this.#content.add(`E${reportIn(message).code}`);
    } else if (type === 's') {
      this.#isSuspended = true;
    } else if (type === 'C') {
      const [tag = ''] = stringsOf(message, 1);
      this.#hasRowsElsewhere ||= TAG_WITH_ROWS_ELSEWHERE.test(tag);
      if (TAG_WITH_CONTENT.test(tag)) this.#content.add(message);
    }
  }

  /**
   * A portal is suspended (s) when it has sent as many rows as the client asked for. If its
   * transaction has ended too, no more rows can follow, and the reply is complete. asyncpg reads
   * every single row in that way.
   */
  finish(shape: string, hasTransactionEnded: boolean): Pick<Reply, 'answer'> {
    const isPartial = this.#hasRowsElsewhere || (this.#isSuspended && !hasTransactionEnded);
    return isPartial ? {} : this.#content.finish(shape);
  }
}
