/**
 * Replaces the user's secrets by labels, and back. Many places shorten a text before it is shown,
 * and a program may wrap its lines, so this also finds the pieces of a secret.
 */

import { SECRET_LABEL, secretLabel } from '../../model/hidden-labels.ts';
import { isOwnWord } from './own-words.ts';
import { isAddress, spellingsOf } from './secret-spellings.ts';

/** A shorter text turns up everywhere by chance. */
const SHORTEST = 6;
/** A piece with letters and digits, or with mixed case, is no chance from this length. */
const RANDOM_PIECE = 8;
const LONG_PIECE = 20;
/** No place cuts a text to less than this without marking the cut with `…`. */
const CUT_TEXT = 100;
const PATH = /(?:^|[ =:])\/(?:Users|Volumes|[a-z_-]{2,})\//;

/**
 * A text is probed at every third character for four characters of a secret. That meets each piece
 * of `SHORTEST` characters, and takes the same time for any number of secrets.
 */
const PROBE = 4;
const STRIDE = SHORTEST - PROBE + 1;

const probeAt = (text: string, at: number): number =>
  (text.charCodeAt(at) << 21) ^
  (text.charCodeAt(at + 1) << 14) ^
  (text.charCodeAt(at + 2) << 7) ^
  text.charCodeAt(at + 3);

interface Secret {
  readonly name: string;
  /** Its position among the spellings of the variable, from 1. */
  readonly number: number;
  readonly text: string;
  /** The pieces of an address or a path also stand in others, such as that of a run's folder. */
  readonly hasPublicPieces: boolean;
}

interface Place {
  readonly secret: Secret;
  readonly offset: number;
}

/** The range of a text that is equal to the secret from its `offset` on. */
interface Match extends Place {
  readonly from: number;
  readonly to: number;
}

const matchAround = (text: string, at: number, earliest: number, place: Place): Match => {
  const { secret } = place;
  const shift = place.offset - at;
  let from = at;
  let to = at;
  while (from > earliest && text[from - 1] === secret.text[from - 1 + shift]) from -= 1;
  while (to < text.length && text[to] === secret.text[to + shift]) to += 1;
  return { secret, from, to, offset: from + shift };
};

const isWhole = ({ secret, from, to }: Match): boolean => to - from === secret.text.length;

/** Whether the match is only a part of a longer number or word, as `123456` is of a timestamp. */
const isInsideWord = (text: string, { secret, from, to }: Match): boolean => {
  if (!/^(?:\d{1,11}|[a-z]{1,11})$/.test(secret.text)) return false;
  const alike = /\d/.test(secret.text) ? /\d/ : /[a-z]/;
  const followsEscape = /(?:\\[nrt]|%\w\w|\dm)$/.test(text.slice(Math.max(0, from - 3), from));
  return (alike.test(text.charAt(from - 1)) && !followsEscape) || alike.test(text.charAt(to));
};

const isAtCut = (text: string, { secret, from, to, offset }: Match): boolean => {
  const isLong = text.length >= CUT_TEXT;
  const isCutBefore = text[from - 1] === '…' || (from === 0 && isLong);
  const isCutAfter = text[to] === '…' || (to === text.length && isLong);
  // The pattern of a key keeps its first words. In `sk_live_*` those give nothing away.
  const isInPattern = text[to] === '*' && 2 * (to - from) > secret.text.length;
  const reachesEnd = offset + to - from === secret.text.length;
  return (offset === 0 || isCutBefore) && (reachesEnd || isCutAfter || isInPattern);
};

const nameInLabel = (variable: string): string => variable.replaceAll(/\W/g, '_');

const labelOf = (match: Match): string => {
  const { secret, offset, from, to } = match;
  const range = isWhole(match) ? [] : [offset, offset + to - from];
  return secretLabel(secret.name, [secret.number, ...range]);
};

export class SecretValues {
  readonly #values = new Map<string, string>();
  readonly #texts = new Set<string>();
  readonly #places = new Map<number, Place[]>();
  readonly #ownTexts = new Map<string, boolean>();

  get isEmpty(): boolean {
    return this.#texts.size === 0;
  }

  get(variable: string): string | undefined {
    return this.#values.get(nameInLabel(variable));
  }

  /** @returns whether the value is new */
  add(variable: string, value: string): boolean {
    const name = nameInLabel(variable);
    if (this.#values.get(name) === value) return false;
    this.#values.set(name, value);
    for (const [index, { part, text }] of spellingsOf(value).entries()) {
      if (part.length < SHORTEST || this.#texts.has(text)) continue;
      if (this.#isOwn(part) || this.#isOwn(text)) continue;
      this.#texts.add(text);
      const secret = {
        name,
        number: index + 1,
        text,
        hasPublicPieces: isAddress(part) || PATH.test(part),
      };
      for (let offset = 0; offset + PROBE <= text.length; offset += 1) {
        const probe = probeAt(text, offset);
        this.#places.getOrInsert(probe, []).push({ secret, offset });
      }
    }
    return true;
  }

  hide(text: string): string {
    if (this.isEmpty) return text;
    let hidden = '';
    let done = 0;
    for (let at = 0; at + PROBE <= text.length; at = Math.max(at + STRIDE, done)) {
      const match = this.#bestMatchAt(text, at, done);
      if (!match) continue;
      hidden += text.slice(done, match.from) + labelOf(match);
      done = match.to;
    }
    return hidden + text.slice(done);
  }

  /** A label whose variable has no value stays. */
  reveal(text: string): string {
    return text.replace(SECRET_LABEL, (label, name: string, number, from = 0, to = Infinity) => {
      const value = this.#values.get(name);
      if (value === undefined) return label;
      return spellingsOf(value)[number - 1]?.text.slice(Number(from), Number(to)) ?? label;
    });
  }

  #bestMatchAt(text: string, at: number, earliest: number): Match | undefined {
    const rankOf = (match: Match): number => 2 * (match.to - match.from) + Number(isWhole(match));
    return this.#places
      .get(probeAt(text, at))
      ?.map((place) => matchAround(text, at, earliest, place))
      .filter((match) => match.to > at && this.#givesAway(text, match))
      .sort((one, other) => rankOf(other) - rankOf(one))[0];
  }

  #givesAway(text: string, match: Match): boolean {
    if (isWhole(match)) return !isInsideWord(text, match);
    const piece = text.slice(match.from, match.to);
    if (piece.length < SHORTEST || match.secret.hasPublicPieces) return false;
    const isRandom = piece.length >= RANDOM_PIECE && /\d[a-zA-Z]|[a-z][A-Z\d]|[A-Z]\d/.test(piece);
    return (isRandom || piece.length >= LONG_PIECE || isAtCut(text, match)) && !this.#isOwn(piece);
  }

  /** A result has the path of its folder, which must stay valid. */
  #isOwn(text: string): boolean {
    return this.#ownTexts.getOrInsertComputed(
      text,
      () => process.cwd().includes(text) || isOwnWord(text),
    );
  }
}
