/** Recognises the message with which a client of MongoDB begins each connection. */

export const HEADER = 16;
export const OP_QUERY = 2_004;
export const OP_MSG = 2_013;

/** The server takes no longer message before the login. */
const LONGEST_GREETING = 16_384;

/** Its header has its length, an id, a zero since it answers nothing, and the code of a command. */
export const isMongoGreeting = (chunk: Buffer): boolean =>
  chunk.length >= HEADER &&
  chunk.readUInt32LE() <= LONGEST_GREETING &&
  chunk.readInt32LE(8) === 0 &&
  [OP_QUERY, OP_MSG].includes(chunk.readInt32LE(12));
