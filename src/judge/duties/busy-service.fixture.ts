/** Builds the history of a service that takes a new key for each order, on a new connection. */
import { TAP } from '../../model/conversation.ts';
import { CREATED, DELETED, RENEWED, Talk } from './talk.fixture.ts';

const laneOf = (copy: string, key: string): string => `${copy}/${key.startsWith('order:') ? 1 : 2}`;

export class BusyService extends Talk {
  #orders = 0;

  constructor() {
    super({ work: true, lockPer: 'key', witness: 'log' });
  }

  takes(copy: string, key: string): this {
    return this.send(copy, 'SET', 'OK', { ...CREATED, key }, { text: `SET ${key}` }).line(laneOf(copy, key), { type: 'enter', op: 1, key });
  }

  renews(copy: string, key: string): this {
    return this.send(copy, 'PEXPIRE', '1', { ...RENEWED, key });
  }

  leaves(copy: string, key: string): this {
    return this.line(laneOf(copy, key), { type: 'exit', op: 1, key });
  }

  deletes(copy: string, key: string): this {
    return this.send(copy, 'DEL', '1', { ...DELETED, key });
  }

  /** One copy ships each order, and another is refused. */
  works(orders: number): this {
    for (const last = this.#orders + orders; this.#orders < last; this.#orders += 1) {
      const [key, copy, rival] = [`order:${this.#orders}`, `c${(this.#orders % 3) + 1}`, `c${((this.#orders + 1) % 3) + 1}`];
      this.takes(copy, key).send(rival, 'SET', 'nil', undefined, { text: `SET ${key}` });
      this.leaves(copy, key).deletes(copy, key);
      this.line(TAP, { type: 'connection', by: copy, node: 'redis-1', connection: 1, state: 'closed' });
    }
    return this;
  }
}
