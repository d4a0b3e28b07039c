/** Picks the messages of PostgreSQL that make up the `answer` of a reply. */
import type { ReplyContent } from '../../../links/proxy/answers.ts';
import type { Reply } from '../../../links/proxy/protocol.ts';
import { reportIn, stringsOf, typeOf } from './wire.ts';

/**
 * A query has the same shape with and without a BEGIN or a SET before it, so their tags must not
 * count. ROLLBACK does, because it is also the reply to the COMMIT of a failed transaction.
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
   * A suspended portal ends with its transaction, and the client has then got all the rows that it
   * will ever get. asyncpg reads every single row in that way.
   */
  finish(shape: string, hasTransactionEnded: boolean): Pick<Reply, 'answer'> {
    const isPartial = this.#hasRowsElsewhere || (this.#isSuspended && !hasTransactionEnded);
    return isPartial ? {} : this.#content.finish(shape);
  }
}
