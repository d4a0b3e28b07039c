/**
 * Replaces addresses in replies of sentinels and cluster nodes by the contender's links, for
 * clients without an address map.
 */
import type { Address } from '../../../../model/topology.ts';
import { encodeValue, type RespPiece, RespReader, type RespValue } from '../tap/resp-reader.ts';

/** The link to use for an announced `host:port`. */
export type AddressMapper = (host: string, port: string) => Address | undefined;

/** `redis-7 6407` in events, or `redis-7:6407`. */
const PAIR = /(?<![\w.-])([\w.-]{1,253})([: ])(\d{1,5})(?![\d.])/g;
/**
 * The port follows its host: `ip`, `127.0.0.1`, `port`, `26401`, or host and port without names.
 * CLUSTER SHARDS has it before: `port`, `6434`, `ip`, …, `endpoint`, `127.0.0.1`.
 */
const PORT_WITHIN = 2;
const PORT_BEFORE = 4;

/**
 * The index of the port that belongs to this host; undefined if the text is no host, or has no
 * link.
 */
const portOf = (
  texts: readonly string[],
  at: number,
  mapAddress: AddressMapper,
): number | undefined => {
  const leads = (place: number): boolean =>
    /^\d{1,5}$/.test(texts[place] ?? '') &&
    mapAddress(texts[at] ?? '', texts[place] ?? '') !== undefined;
  const after = Array.from({ length: PORT_WITHIN }, (_, step) => at + 1 + step).find(leads);
  return (
    after ??
    Array.from({ length: PORT_BEFORE }, (_, step) => at - 1 - step).find(
      (place) => texts[place - 1] === 'port' && leads(place),
    )
  );
};

/** Translates all strings of one reply. */
const translate = (texts: readonly string[], mapAddress: AddressMapper): readonly string[] => {
  const changed = [...texts];
  for (const [at, host] of texts.entries()) {
    const port = portOf(texts, at, mapAddress);
    const address = port === undefined ? undefined : mapAddress(host, texts[port] ?? '');
    if (port !== undefined && address) {
      changed[at] = address.host;
      changed[port] = String(address.port);
    } else if (changed[at] === host) {
      changed[at] = host.replace(PAIR, (all, name: string, mark: string, number: string) => {
        const found = mapAddress(name, number);
        return found ? `${found.host}${mark}${found.port}` : all;
      });
    }
  }
  return changed;
};

const allTextsOf = ({ text, items }: RespValue): string[] =>
  items?.flatMap(allTextsOf) ?? (text === undefined ? [] : [text]);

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
 * Creates a translator for each connection, which takes the server's data in pieces. Data that is
 * no RESP passes unchanged.
 */
export const addressTranslator = (mapAddress: AddressMapper) => (): ((chunk: Buffer) => Buffer) => {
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
