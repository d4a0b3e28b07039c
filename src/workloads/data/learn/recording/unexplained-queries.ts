/**
 * Finds the signs of a job that has run during the turn of another request. For example, a payment
 * sends its receipt a second after its reply, just while the client loads the next page. That page
 * then has a write in the recording that its replay lacks. And after the payment's replay, a query
 * comes that no request accounts for.
 */

import { lastingWrites, mayWrite } from '../../../../history/call-effects.ts';
import type { Exchange } from '../../../../history/traffic.ts';
import { without } from '../../../../model/without.ts';
import { distinctShapesOf, type RecordedRequest } from './recording.ts';
import type { Replay } from './replay.ts';

const shapeOf = ({ shape }: Exchange): string => shape;

export class UnexplainedQueries {
  readonly #explained = new Set<Exchange>();

  #explain(queries: readonly Exchange[], except: readonly Exchange[]): void {
    const exceptions = new Set(except);
    for (const query of queries) if (!exceptions.has(query)) this.#explained.add(query);
  }

  /**
   * A replay and its recorded requests explain what they have in common. Writes are counted, since
   * a job may send the same statement as a request. The number of reads may depend on a cache.
   * @param group the recorded requests, of which the first was replayed
   */
  addReplay(
    group: readonly Pick<RecordedRequest, 'sent'>[],
    { sent, returnedAt }: Pick<Replay, 'sent' | 'returnedAt'>,
  ): void {
    const replayedWrites = lastingWrites(sent);
    for (const request of group) {
      const writes = lastingWrites(request.sent);
      this.#explain(writes, without(writes, replayedWrites, shapeOf));
    }
    const recorded = group[0]?.sent ?? [];
    const shapes = distinctShapesOf(recorded);
    const usual = sent.filter(({ at, shape }) => at <= returnedAt && shapes.includes(shape));
    this.#explain(usual, without(usual.filter(mayWrite), recorded, shapeOf));
  }

  among(queries: readonly Exchange[]): Exchange[] {
    return queries.filter((query) => !this.#explained.has(query));
  }
}
