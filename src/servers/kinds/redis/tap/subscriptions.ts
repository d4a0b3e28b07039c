/**
 * Follows the subscriptions of one Redis connection by the server's confirmations, to tell replies
 * from messages.
 */
import { type RespValue, textsOf } from './resp-reader.ts';

const CONFIRMATION = /^([ps]?)(un)?subscribe$/;
const MESSAGE = /^[ps]?message$/;

export class Subscriptions {
  /** By family: channels, patterns (`p`) and shard channels (`s`). */
  readonly #names = new Map<string, Set<string>>();
  /** With RESP3 every push begins with `>`, and a subscriber may send any command. */
  #isResp3 = false;

  get #any(): boolean {
    return [...this.#names.values()].some(({ size }) => size > 0);
  }

  /**
   * Whether it is a message or a confirmation. With RESP2 they look like any list. `awaited`: the
   * command whose reply comes next.
   */
  isPush({ kind, items }: RespValue, awaited: string | undefined): boolean {
    if (kind !== '*' || (this.#isResp3 && this.#any)) return kind === '>';
    const type = items?.[0]?.text ?? '';
    return CONFIRMATION.test(type)
      ? type.toUpperCase() === awaited || this.#any
      : MESSAGE.test(type) && this.#any;
  }

  /**
   * @returns undefined for a message; for a confirmation, its command and how many subscriptions of
   *   its family are left
   */
  confirm(push: RespValue): { readonly command: string; readonly left: number } | undefined {
    const [type = '', name = ''] = textsOf(push);
    const [, family, ends] = CONFIRMATION.exec(type) ?? [];
    if (family === undefined) return undefined;
    this.#isResp3 = push.kind === '>';
    const names = this.#names.get(family) ?? new Set();
    this.#names.set(family, names);
    if (ends) names.delete(name);
    else names.add(name);
    return { command: type.toUpperCase(), left: names.size };
  }

  reset(): void {
    this.#names.clear();
  }
}
