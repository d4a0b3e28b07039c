/**
 * Rewrites the server addresses in replies of sentinels and Redis Cluster nodes. These announce
 * addresses such as `redis-7:6407`, but the program under test must connect through its links. Many
 * clients have no option to map addresses, so a forwarder in front of the server applies this
 * translation to every reply.
 */
import type { Address } from '../../../../model/topology.ts';
import { encodeValue, type RespPiece, RespReader, type RespValue } from '../proxy/resp-reader.ts';

/** Returns the address to use for an announced `host:port`, or undefined to leave it as it is. */
export type AddressMapper = (host: string, port: string) => Address | undefined;

/** A host and a port within one string: `redis-7 6407` in events, or `redis-7:6407`. */
const HOST_AND_PORT = /(?<![\w.-])([\w.-]{1,253})([: ])(\d{1,5})(?![\d.])/g;
/**
 * Where host and port are separate strings of a reply, the port is at most this many strings after
 * its host: `ip`, `127.0.0.1`, `port`, `26401`, or just host and port without field names.
 */
const MAX_PORT_AFTER = 2;
/**
 * CLUSTER SHARDS has the port up to this far before its host: `port`, `6434`, `ip`, …, `endpoint`,
 * `127.0.0.1`.
 */
const MAX_PORT_BEFORE = 4;

/**
 * The index of the port that belongs to the host at index `at`. Undefined if that text is not a
 * host with a known link.
 */
const portIndexOf = (
  texts: readonly string[],
  at: number,
  mapAddress: AddressMapper,
): number | undefined => {
  const isMappedPort = (index: number): boolean =>
    /^\d{1,5}$/.test(texts[index] ?? '') &&
    mapAddress(texts[at] ?? '', texts[index] ?? '') !== undefined;
  const after = Array.from({ length: MAX_PORT_AFTER }, (_, step) => at + 1 + step).find(
    isMappedPort,
  );
  return (
    after ??
    Array.from({ length: MAX_PORT_BEFORE }, (_, step) => at - 1 - step).find(
      (index) => texts[index - 1] === 'port' && isMappedPort(index),
    )
  );
};

/** `texts` are all strings of one reply, with nested lists flattened. */
const translate = (texts: readonly string[], mapAddress: AddressMapper): readonly string[] => {
  const changed = [...texts];
  for (const [at, text] of texts.entries()) {
    const portIndex = portIndexOf(texts, at, mapAddress);
    const address = portIndex === undefined ? undefined : mapAddress(text, texts[portIndex] ?? '');
    if (portIndex !== undefined && address) {
      changed[at] = address.host;
      changed[portIndex] = String(address.port);
    } else if (changed[at] === text) {
      // An earlier host has not rewritten this string as its port. It may still contain whole
      // addresses.
      changed[at] = text.replace(
        HOST_AND_PORT,
        (match, name: string, separator: string, number: string) => {
          const mapped = mapAddress(name, number);
          return mapped ? `${mapped.host}${separator}${mapped.port}` : match;
        },
      );
    }
  }
  return changed;
};

const allTextsOf = ({ text, items }: RespValue): string[] =>
  items?.flatMap(allTextsOf) ?? (text === undefined ? [] : [text]);

/** Copies a value, and replaces its strings in the order of `allTextsOf`. */
const withTexts = (value: RespValue, texts: Iterator<string>): RespValue => {
  if (value.items) return { ...value, items: value.items.map((item) => withTexts(item, texts)) };
  return value.text === undefined ? value : { ...value, text: texts.next().value };
};

const translateReply = ({ value, bytes }: RespPiece, mapAddress: AddressMapper): Buffer => {
  const texts = value ? allTextsOf(value) : [];
  const translated = translate(texts, mapAddress);
  if (!value || translated.every((text, at) => text === texts[at])) return bytes;
  return Buffer.from(encodeValue(withTexts(value, translated.values())), 'latin1');
};

/**
 * Returns a factory that creates one translator for each connection. A translator takes the
 * server's data chunk by chunk. Data that is not in Redis's protocol (RESP) passes unchanged.
 */
export const addressTranslator = (mapAddress: AddressMapper) => (): ((chunk: Buffer) => Buffer) => {
  // `lossless` keeps every byte, so that a reply can be encoded again. The reader is dropped for
  // good after data that it cannot parse.
  let reader: RespReader | undefined = new RespReader('server', { lossless: true });
  return (chunk) => {
    try {
      return reader
        ? Buffer.concat(reader.push(chunk).map((reply) => translateReply(reply, mapAddress)))
        : chunk;
    } catch {
      const unread = reader?.unread() ?? chunk;
      reader = undefined;
      return unread;
    }
  };
};
