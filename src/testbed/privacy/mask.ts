/** Hides secrets and tokens in texts, data and JSON. The README says where that happens. */

import { StringDecoder } from 'node:string_decoder';
import type { HistoryEvent } from '../../model/event.ts';
import { ANY_LABEL, SECRET_LABEL } from '../../model/hidden-labels.ts';
import { KeyTokens } from './key-tokens.ts';
import { SecretValues } from './secret-values.ts';

/**
 * A file that a later command works from keeps its tokens, since only the label of a secret can be
 * turned back.
 */
export type Hidden = 'secrets' | 'secrets and tokens';

export interface SecretVariable {
  readonly name: string;
  readonly value: string;
}

/** The last line of a killed run may end within a string. */
const JSON_STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"?/g;

/** Copies plain data, and changes each text in it, including the names of its fields. */
const withTexts = <Data>(data: Data, change: (text: string) => string): Data => {
  if (typeof data === 'string') return change(data) as Data;
  if (Array.isArray(data)) return data.map((item) => withTexts(item, change)) as Data;
  if (!data || Object.getPrototypeOf(data) !== Object.prototype) return data;
  return Object.fromEntries(withTexts(Object.entries(data), change)) as Data;
};

/** A text may be masked twice, as a report is that goes to the terminal. */
const betweenLabels = (text: string, change: (text: string) => string): string =>
  text.includes('[')
    ? text
        .split(ANY_LABEL)
        .map((piece, index) => (index % 2 === 0 ? change(piece) : piece))
        .join('')
    : change(text);

export class Mask {
  readonly #secrets = new SecretValues();
  readonly #tokens = new KeyTokens();
  readonly #variables: SecretVariable[] = [];
  readonly #listeners: ((secret: SecretVariable) => void)[] = [];
  /** The texts whose tokens stay readable. Undefined while no token is hidden at all. */
  #publicText: string | undefined;

  get secrets(): readonly SecretVariable[] {
    return this.#variables;
  }

  /** Calls the listener with each secret that is added from now on. */
  onSecret(listener: (secret: SecretVariable) => void): void {
    this.#listeners.push(listener);
  }

  get isEmpty(): boolean {
    return this.#secrets.isEmpty && this.#tokens.isEmpty;
  }

  addSecret(name: string, value: string): void {
    if (!this.#secrets.add(name, value)) return;
    this.#variables.push({ name, value });
    for (const listener of this.#listeners) listener({ name, value });
  }

  /**
   * Adds a secret from a file. Its label has the variable's name, so that it also fits where the
   * variable is set in the environment, as in CI. If that name stands for another value, as
   * `API_KEY` may in `.env` and `.env.local`, it gets a number.
   */
  addFoundSecret(variable: string, value: string): void {
    for (let number = 1; ; number += 1) {
      const name = number === 1 ? variable : `${variable}_${number}`;
      const known = this.#secrets.get(name) ?? process.env[name] ?? value;
      if (known !== value) continue;
      this.addSecret(name, value);
      return;
    }
  }

  /** @param publicText what the user has written. An id in it names a request or a file. */
  hideTokens(publicText: string): void {
    this.#publicText = `${this.#publicText ?? ''} ${publicText}`;
  }

  showTokens(): void {
    this.#publicText = undefined;
  }

  /** Learns the tokens in the keys that the event names. */
  observe(event: HistoryEvent): void {
    const publicText = this.#publicText;
    if (publicText === undefined || (event.type !== 'request' && event.type !== 'change')) return;
    for (const key of event.type === 'change' ? [event.key] : (event.keys ?? [])) {
      const rest = this.#secrets.hide(key).replace(SECRET_LABEL, ' ');
      this.#tokens.learn(rest, (token) => publicText.includes(token));
    }
  }

  text(text: string, hidden: Hidden = 'secrets and tokens'): string {
    const withTokens = betweenLabels(text, (piece) => this.#secrets.hide(piece));
    return hidden === 'secrets' ? withTokens : this.#tokens.hide(withTokens);
  }

  data<Data>(data: Data, hidden?: Hidden): Data {
    return this.isEmpty ? data : withTexts(data, (text) => this.text(text, hidden));
  }

  /** Changes only the strings in whole lines of JSON, so its numbers and its syntax are safe. */
  json(lines: string, hidden?: Hidden): string {
    if (this.isEmpty) return lines;
    // A history repeats a few hundred strings.
    const known = new Map<string, string>();
    return lines.replace(JSON_STRING, (literal) =>
      known.getOrInsertComputed(literal, () => this.#literal(literal, hidden)),
    );
  }

  #literal(literal: string, hidden?: Hidden): string {
    try {
      const text: string = JSON.parse(literal);
      const masked = this.text(text, hidden);
      return masked === text ? literal : JSON.stringify(masked);
    } catch {
      return this.text(literal, hidden);
    }
  }

  async *history(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    if (this.isEmpty) return yield* chunks;
    const decoder = new StringDecoder();
    let rest = '';
    for await (const chunk of chunks) {
      const text = rest + decoder.write(chunk);
      const end = text.lastIndexOf('\n') + 1;
      yield Buffer.from(this.json(text.slice(0, end)));
      rest = text.slice(end);
    }
    yield Buffer.from(this.json(rest));
  }

  /** Puts the secrets back into what an earlier command has stored or printed. */
  revealed<Data>(data: Data): Data {
    return withTexts(data, (text) => {
      // The variable of a request is not known before that request is sent.
      for (const [, name = ''] of text.matchAll(SECRET_LABEL)) {
        const value = process.env[name];
        if (value !== undefined && this.#secrets.get(name) === undefined)
          this.addSecret(name, value);
      }
      return this.#secrets.reveal(text);
    });
  }
}
