/** `sources` in the configuration: the messages of the user's own programs, for `check`. */
import { type LogSource, MESSAGE_KINDS, SOURCE_KINDS } from '../../logs/sources/log-source.ts';
import { literalsOf } from '../../logs/wording/template.ts';
import { UsageError } from '../../model/errors.ts';
import { isRecord } from '../../model/is-record.ts';

const EXAMPLE =
  "Such as `sources: { billing: { enter: 'BEGIN job {key}', exit: 'END job {key}' } }`.";

/** `exitIfHeld` is written `exit-if-held`. */
const KEYS = new Map(
  MESSAGE_KINDS.map((kind) => [
    kind.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
    kind,
  ]),
);

const messagesOf = (place: string, value: unknown): string[] =>
  [value].flat().map((message) => {
    if (typeof message !== 'string') {
      throw new UsageError(`${place}: not a text`, {
        hint: 'Put a message with { or : in quotes.',
      });
    }
    if (!literalsOf(message).some((text) => text.trim() !== '')) {
      throw new UsageError(`${place}: "${message}" has no fixed text`, { hint: EXAMPLE });
    }
    return message;
  });

const sourceOf = (name: string, entry: unknown): LogSource => {
  const place = `sources.${name}`;
  if (!isRecord(entry)) throw new UsageError(`${place}: it has no messages`, { hint: EXAMPLE });
  const { kind: typed = 'lock', ...messages } = entry;
  const kind = SOURCE_KINDS.find((one) => one === typed);
  if (!kind) {
    throw new UsageError(`${place}.kind: there is no kind "${typed}"`, {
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
  if (messages['enter'] === undefined && messages['holds'] === undefined) {
    throw new UsageError(`${place}: it needs enter or holds`, { hint: EXAMPLE });
  }
  return { name, kind, ...Object.fromEntries(lists) };
};

/** @throws UsageError */
export const logSourcesIn = (value: unknown): LogSource[] => {
  if (!isRecord(value)) throw new UsageError('sources: not a map of names', { hint: EXAMPLE });
  return Object.entries(value).map(([name, entry]) => sourceOf(name, entry));
};
