/**
 * Reads and builds the messages of MongoDB's wire protocol. A message has a header with its length,
 * its id, the id of the message that it answers, and its code. Drivers send every command as an
 * OP_MSG, except for the first `hello` of a connection, which may be an OP_QUERY.
 */

import { type DeserializeOptions, type Document, deserialize, serialize } from 'bson';
import { HEADER, OP_MSG, OP_QUERY } from '../../../links/mongodb-greeting.ts';
import type { MessageBuffer } from '../../postgresql/proxy/wire.ts';

/** The server's own limit. */
const LONGEST_MESSAGE = 48_000_000;
const OP_REPLY = 1;
/** The flags of an OP_MSG. */
const HAS_CHECKSUM = 1;
const MORE_TO_COME = 2;
const FLAGS_SIZE = 4;
/** An OP_REPLY has its flags, a cursor and two counts before its document. */
const DOCUMENT_OF_REPLY = HEADER + 20;
/** The kind of the section of an OP_MSG that has the command or the reply itself. */
const BODY = 0;

/** Keeps all types, so that the document can be sent on. */
export const EXACTLY: DeserializeOptions = { promoteValues: false, bsonRegExp: true };

export const idOf = (message: Buffer): number => message.readInt32LE(4);
export const answeredIdOf = (message: Buffer): number => message.readInt32LE(8);
const codeOf = (message: Buffer): number => message.readInt32LE(12);
const flagsOf = (message: Buffer): number => message.readUInt32LE(HEADER);

/**
 * The complete messages that have arrived. Each stays in the buffer until the next is asked for, so
 * that it is not lost if it turns out to be unreadable.
 * @throws if a header is impossible
 */
export function* messagesIn(input: MessageBuffer): Generator<Buffer> {
  for (let head = input.peek(HEADER); head; head = input.peek(HEADER)) {
    const length = head.readInt32LE();
    const isPossible =
      length > HEADER && length <= LONGEST_MESSAGE && head.readUInt32LE(12) <= OP_MSG;
    if (!isPossible) throw new Error('not a message of MongoDB');
    const message = input.peek(length);
    if (!message) return;
    yield message;
    input.skip(message);
  }
}

const documentAt = (message: Buffer, at: number, options: DeserializeOptions): Document =>
  deserialize(message.subarray(at, at + message.readInt32LE(at)), {
    ...options,
    validation: { utf8: false },
  });

/** A section of the second kind has a list of documents, such as those of an `insert`. */
const listAt = (message: Buffer, start: number, options: DeserializeOptions): Document => {
  const end = start + message.readInt32LE(start);
  const endOfName = message.indexOf(0, start + 4);
  const documents: Document[] = [];
  for (let at = endOfName + 1; at < end; at += message.readInt32LE(at)) {
    documents.push(documentAt(message, at, options));
  }
  return { [message.toString('utf8', start + 4, endOfName)]: documents };
};

const sectionsOf = (message: Buffer, options: DeserializeOptions): Document => {
  const end = message.length - (flagsOf(message) & HAS_CHECKSUM ? 4 : 0);
  let body: Document = {};
  const lists: Document[] = [];
  for (let at = HEADER + FLAGS_SIZE; at < end; at += 1 + message.readUInt32LE(at + 1)) {
    if (message[at] === BODY) body = documentAt(message, at + 1, options);
    else lists.push(listAt(message, at + 1, options));
  }
  return Object.assign(body, ...lists);
};

/**
 * The command or the reply in a message.
 * @throws if it is compressed, or is an operation that servers have not taken since version 5.1
 */
export const bodyOf = (message: Buffer, options: DeserializeOptions = {}): Document => {
  const code = codeOf(message);
  if (code === OP_MSG) return sectionsOf(message, options);
  if (code === OP_REPLY) return documentAt(message, DOCUMENT_OF_REPLY, options);
  const endOfName = message.indexOf(0, HEADER + FLAGS_SIZE);
  if (code !== OP_QUERY || !message.toString('latin1', HEADER, endOfName).endsWith('.$cmd')) {
    throw new Error(`the operation ${code} of MongoDB`);
  }
  // Two counts follow the name.
  const query = documentAt(message, endOfName + 9, options);
  return query['$query'] ?? query;
};

/** Whether a client wants no reply to this command, as with the write concern `w: 0`. */
export const wantsNoReply = (message: Buffer): boolean =>
  codeOf(message) === OP_MSG && (flagsOf(message) & MORE_TO_COME) !== 0;

const joined = (head: Buffer, body: Document): Buffer => {
  const message = Buffer.concat([head, serialize(body)]);
  message.writeInt32LE(message.length);
  return message;
};

/** An OP_MSG with the same ids as `message`, and with another command or reply. */
export const inPlaceOf = (message: Buffer, body: Document, flags = 0): Buffer => {
  const head = Buffer.alloc(HEADER + FLAGS_SIZE + 1);
  message.copy(head, 0, 0, HEADER);
  head.writeInt32LE(OP_MSG, 12);
  head.writeUInt32LE(flags, HEADER);
  return joined(head, body);
};

/** The same reply with other contents. */
export const replyWith = (reply: Buffer, body: Document): Buffer =>
  codeOf(reply) === OP_REPLY
    ? joined(reply.subarray(0, DOCUMENT_OF_REPLY), body)
    : inPlaceOf(reply, body, flagsOf(reply) & ~HAS_CHECKSUM);

/** The same command, but one whose outcome the server reports. */
export const askingForReply = (message: Buffer): Buffer =>
  inPlaceOf(message, { ...bodyOf(message, EXACTLY), writeConcern: { w: 1 } });
