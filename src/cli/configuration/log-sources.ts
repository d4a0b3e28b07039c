/**
 * Parses the key `sources` of the configuration file. It tells `redlock-chaos check` which log
 * messages of the user's own programs mean that a lock was acquired or released:
 *
 *   sources: { billing: { enter: 'BEGIN job {key}', exit: 'END job {key}' } }
 */
import { type LogSource, MESSAGE_KINDS, SOURCE_KINDS } from '../../logs/sources/log-source.ts';
import { literalsOf } from '../../logs/wording/template.ts';
import { UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';

const EXAMPLE =
  "Such as `sources: { billing: { enter: 'BEGIN job {key}', exit: 'END job {key}' } }`.";

/** The key as users write it, such as `exit-if-held` for `exitIfHeld`. */
export const sourceKeyOf = (kind: string): string =>
  kind.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

const KEYS = new Map(MESSAGE_KINDS.map((kind) => [sourceKeyOf(kind), kind]));

/** Reads one message pattern or a list of them. `place` is the path of the key, for errors. */
const messagesOf = (place: string, value: unknown): string[] =>
  [value].flat().map((message) => {
    if (typeof message !== 'string') {
      throw new UsageError(`${place}: not a text`, {
        hint: 'Put a message with { or : in quotes.',
      });
    }
    // A pattern of nothing but placeholders, such as `{key}`, cannot tell one message from another.
    if (!literalsOf(message).some((text) => text.trim() !== '')) {
      throw new UsageError(`${place}: "${message}" has no fixed text`, { hint: EXAMPLE });
    }
    return message;
  });

const sourceOf = (name: string, entry: unknown): LogSource => {
  const place = `sources.${name}`;
  if (!isRecord(entry)) throw new UsageError(`${place}: it has no messages`, { hint: EXAMPLE });
  const { kind: writtenKind = 'lock', ...messages } = entry;
  const kind = SOURCE_KINDS.find((known) => known === writtenKind);
  if (!kind) {
    throw new UsageError(`${place}.kind: there is no kind "${writtenKind}"`, {
      hint: `One of: ${SOURCE_KINDS.join(', ')}.`,
    });
  }
  const lists = Object.entries(messages).map(([key, value]) => {
    if (!KEYS.has(key)) {
      throw new UsageError(`${place}: there is no key "${key}"`, {
        hint: `One of: kind, ${[...KEYS.keys()].toReversed().join(', ')}.`,
      });
    }
    return [KEYS.get(key), messagesOf(`${place}.${key}`, value)];
  });
  // Only these two show that a worker has the lock: it got it (`enter`), or still has it (`holds`).
  if (messages['enter'] === undefined && messages['holds'] === undefined) {
    throw new UsageError(`${place}: it needs enter or holds`, { hint: EXAMPLE });
  }
  return { name, kind, ...Object.fromEntries(lists) };
};

export const logSourcesIn = (value: unknown): LogSource[] => {
  if (!isRecord(value)) throw new UsageError('sources: not a map of names', { hint: EXAMPLE });
  return Object.entries(value).map(([name, entry]) => sourceOf(name, entry));
};
