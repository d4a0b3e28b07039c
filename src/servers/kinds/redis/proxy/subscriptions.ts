/**
 * Tracks the pub/sub subscriptions of one Redis connection, from the server's confirmations. The
 * proxy pairs replies with queries by their order, so it must recognise pushes: messages and
 * confirmations, which are not ordinary replies.
 */
import { type RespValue, textsOf } from './resp-reader.ts';

const CONFIRMATION = /^([ps]?)(un)?subscribe$/;
const MESSAGE = /^[ps]?message$/;

export class Subscriptions {
  /** The subscribed names, by family: channels (''), patterns (`p`) and shard channels (`s`). */
  readonly #names = new Map<string, Set<string>>();
  /** With RESP3 every push begins with `>`, and a subscriber may send any command. */
  #isResp3 = false;

  get #isSubscribed(): boolean {
    return [...this.#names.values()].some(({ size }) => size > 0);
  }

  /**
   * Whether a value is a message or a confirmation. With RESP2 these look like any other list.
   * `awaited` is the name of the command whose reply comes next.
   */
  isPush({ kind, items }: RespValue, awaited: string | undefined): boolean {
    // In RESP3, the type `>` settles it. Only a list (`*`) that may be RESP2 needs a look at its
    // first word.
    if (kind !== '*' || (this.#isResp3 && this.#isSubscribed)) return kind === '>';
    const type = items?.[0]?.text ?? '';
    // Without a subscription, such a list may be ordinary data that begins with the same word. The
    // exception is the confirmation of the command that is awaited.
    return CONFIRMATION.test(type)
      ? type.toUpperCase() === awaited || this.#isSubscribed
      : MESSAGE.test(type) && this.#isSubscribed;
  }

  /**
   * Applies a push to the subscriptions.
   * @returns undefined for a message; for a confirmation, its command and how many subscriptions of
   *   its family are left
   */
  confirm(push: RespValue): { readonly command: string; readonly left: number } | undefined {
    const [type = '', name = ''] = textsOf(push);
    const [, family, isUnsubscribe] = CONFIRMATION.exec(type) ?? [];
    if (family === undefined) return undefined;
    this.#isResp3 = push.kind === '>';
    const names = this.#names.getOrInsert(family, new Set());
    if (isUnsubscribe) names.delete(name);
    else names.add(name);
    return { command: type.toUpperCase(), left: names.size };
  }

  reset(): void {
    this.#names.clear();
  }
}
