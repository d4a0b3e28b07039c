/**
 * Parses the messages that the user's lock program prints to tell the test what it does, such as
 * `try orders` or `enter orders fencing=12`. Any other line is ordinary output.
 * docs/reference/lock-interface.md describes the protocol.
 *
 * A program with several askers numbers them, as in `try orders as=2`. A *claim* is what an `enter`
 * says about the kind of lock, such as `permits=3`.
 */

import { type StatedClaim, statedClaim } from '../../model/contract.ts';
import type { Millis } from '../../model/time.ts';
import { parseFencingToken } from './fencing-token.ts';

interface EnterMessage extends StatedClaim {
  readonly type: 'enter';
  readonly key: string;
  readonly token?: string;
  readonly fencing?: string;
  /** For how long the lease is safe to use, by the lock's own account. */
  readonly validity?: Millis;
  /** The first detail that could not be read, such as `fencing=none`. */
  readonly unreadable?: string;
}

interface TryMessage {
  readonly type: 'try';
  readonly key: string;
  /** The asker accepts `cancel`. */
  readonly cancellable?: true;
  /** The asker accepts `time`. */
  readonly timeable?: true;
  /** An `as=` that is no asker's number. */
  readonly unreadable?: string;
}

type MessageWithoutAsker =
  | TryMessage
  | EnterMessage
  | { readonly type: 'refused' | 'lost'; readonly key: string; readonly reason: string }
  | { readonly type: 'renewed'; readonly key: string }
  | { readonly type: 'unreleased'; readonly key: string }
  | { readonly type: 'waited' | 'timed'; readonly key: string; readonly time: Millis };

/**
 * `key` is the lock's name, such as `orders`. `unreleased` follows a cancelled release. `asker` is
 * the number in `as=2`.
 */
export type ProgramMessage = MessageWithoutAsker & { readonly asker?: number };

const MESSAGE = /^(try|enter|refused|lost|renewed|unreleased|waited|timed)\s+(\S+)\s*(.*)$/i;
const ASKER = /(?:^|\s)as=([1-9]\d*)(?=\s|$)/i;
const TRY_DETAIL = /^(?:cancellable|timeable|shared|as=.*)$/i;

/** `name=value`, in any order. */
const detailsIn = (text: string): ReadonlyMap<string, string> =>
  new Map(
    [...text.matchAll(/(?:^|\s)([a-z]+)=(\S*)/gi)].map(([, name = '', value = '']) => [
      name.toLowerCase(),
      value,
    ]),
  );

/** @returns undefined for a line that is no message */
export const parseMessage = (line: string): ProgramMessage | undefined => {
  // Some runtimes begin their output with a byte order mark.
  const [, word = '', key = '', rest = ''] = MESSAGE.exec(line.replace(/^\uFEFF/, '').trim()) ?? [];
  const asker = ASKER.exec(rest)?.[1];
  const message = messageFrom(word.toLowerCase(), key, rest.replace(ASKER, '').trim());
  return message && asker !== undefined ? { ...message, asker: Number(asker) } : message;
};

const messageFrom = (type: string, key: string, rest: string): MessageWithoutAsker | undefined => {
  if (type === 'try') return tryMessage(key, rest === '' ? [] : rest.split(/\s+/));
  if (type === 'refused' || type === 'lost') {
    return { type, key, reason: rest || 'it gave no reason' };
  }
  if (type === 'renewed' || type === 'unreleased') return rest === '' ? { type, key } : undefined;
  const time = Number(rest || Number.NaN);
  if ((type === 'waited' || type === 'timed') && time >= 0) return { type, key, time };
  return type === 'enter' ? enterMessage(key, rest) : undefined;
};

const tryMessage = (key: string, words: readonly string[]): TryMessage | undefined => {
  if (!words.every((word) => TRY_DETAIL.test(word))) return undefined;
  // A valid `as=` has been removed already, so any that is left is invalid.
  const unreadable = words.find((word) => word.includes('='));
  const has = (detail: string): boolean => words.some((word) => word.toLowerCase() === detail);
  return {
    type: 'try',
    key,
    ...(has('cancellable') && { cancellable: true }),
    ...(has('timeable') && { timeable: true }),
    ...(unreadable !== undefined && { unreadable }),
  };
};

const enterMessage = (key: string, rest: string): EnterMessage => {
  const details = detailsIn(rest);
  const token = details.get('token');
  const fencing = parseFencingToken(details.get('fencing') ?? '');
  const validity = Number(details.get('validity') || Number.NaN);
  const numbers = {
    ...(fencing !== undefined && { fencing }),
    ...(Number.isFinite(validity) && { validity }),
  };
  const invalidName = ['fencing', 'validity'].find(
    (name) => details.has(name) && !(name in numbers),
  );
  // Reads `permits=` and `shared`. An invalid detail is returned as text, such as `permits=0`.
  const claim = statedClaim({
    ...Object.fromEntries(details),
    ...(/(?:^|\s)shared(?:\s|$)/i.test(rest) && { shared: true }),
  });
  const unreadable =
    typeof claim === 'string' ? claim : invalidName && `${invalidName}=${details.get(invalidName)}`;
  return {
    type: 'enter',
    key,
    ...(token && { token }),
    ...numbers,
    ...(typeof claim !== 'string' && claim),
    ...(unreadable !== undefined && { unreadable }),
  };
};
