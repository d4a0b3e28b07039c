/**
 * Gives one interface to the fields of an etcd message, whether it came as Protocol Buffers over
 * gRPC or as JSON through the gateway. The proxy needs only a few fields, so there is no schema:
 * the caller names each field by its JSON name and its protobuf number.
 */
import protobuf from 'protobufjs/minimal.js';
import { fromBase64 } from '../../../model/base64.ts';

/** A missing field has its default: empty, 0 or false. */
export interface Fields {
  /** A field of type `bytes`, as text. */
  text(name: string, number: number): string;
  /** An integer, or a boolean as 0 or 1. */
  integer(name: string, number: number): bigint;
  /** A field with nested messages. One that is not repeated gives a list of at most one. */
  messages(name: string, number: number): readonly Fields[];
}

// The wire types of Protocol Buffers.
const VARINT = 0;
const LENGTH_DELIMITED = 2;

/**
 * Decodes one level of a protobuf message. Nested messages are decoded when they are read.
 * @throws if the message is malformed
 */
export const protobufFields = (bytes: Buffer): Fields => {
  const reader = protobuf.Reader.create(bytes);
  const integers = new Map<number, bigint>();
  const delimitedFields: (readonly [number, Buffer])[] = [];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const number = tag >>> 3;
    const type = tag & 7;
    if (type === VARINT) integers.set(number, BigInt(String(reader.int64())));
    else if (type === LENGTH_DELIMITED) delimitedFields.push([number, reader.bytes() as Buffer]);
    else reader.skipType(type);
  }
  return {
    text: (_, number) =>
      delimitedFields.findLast(([fieldNumber]) => fieldNumber === number)?.[1].toString() ?? '',
    integer: (_, number) => integers.get(number) ?? 0n,
    messages: (_, number) =>
      delimitedFields
        .filter(([fieldNumber]) => fieldNumber === number)
        .map(([, inner]) => protobufFields(inner)),
  };
};

const inCamelCase = (name: string): string =>
  name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());

/**
 * Wraps parsed JSON. The gateway accepts both `range_end` and `rangeEnd`, and has bytes in base64.
 * `integer` throws a SyntaxError for text that is not a number.
 */
export const jsonFields = (message: unknown): Fields => {
  const object = (message ?? {}) as Readonly<Record<string, unknown>>;
  const field = (name: string): unknown => object[name] ?? object[inCamelCase(name)];
  return {
    text: (name) => fromBase64(String(field(name) ?? '')),
    integer: (name) => BigInt((field(name) ?? 0) as string | number | boolean),
    messages: (name) => [field(name) ?? []].flat().map(jsonFields),
  };
};
