/**
 * Reads the packets of a MySQL connection for the proxy.
 *
 * A packet has a length of three bytes, a sequence number, and a body, which begins at the offset
 * `HEADER`. The response to a command is an OK packet, an error, or a result set: the number of
 * columns, their definitions, the rows, and a closing packet. The server commits a statement before
 * it sends the last packet, but it may send rows earlier. So the proxy must find the end of each
 * response.
 */
import { HEADER, sizeOf } from '../../links/mysql-greeting.ts';
import type { MessageBuffer } from '../postgresql/proxy/wire.ts';

export { HEADER };

/** A body of this size is continued in the next packet. */
const FULL_BODY = 0xff_ff_ff;

// The first byte of a packet from the server.
export const OK = 0x00;
export const ERROR = 0xff;
const EOF = 0xfe;
/** The server asks for the file of a LOAD DATA LOCAL. */
export const SEND_FILE = 0xfb;
/** MariaDB reports progress in an error packet with this code. */
const PROGRESS = 0xff_ff;
/** The size of a real EOF packet. An OK packet that takes its place is longer. */
const EOF_SIZE = HEADER + 5;

// The server's status flags.
export const IN_TRANSACTION = 0x1;
export const AUTOCOMMIT = 0x2;
export const IN_READ_ONLY_TRANSACTION = 0x2000;
const MORE_RESULTS = 0x8;
export const CURSOR_EXISTS = 0x40;

export const isFull = (packet: Buffer): boolean => packet.length === HEADER + FULL_BODY;

/**
 * Yields the complete packets. A packet leaves `input` only when the caller asks for the next one,
 * so its bytes are not lost if the caller throws.
 */
export function* packetsIn(input: MessageBuffer): Generator<Buffer> {
  for (let header = input.peek(HEADER); header; header = input.peek(HEADER)) {
    const packet = input.peek(sizeOf(header));
    if (!packet) return;
    yield packet;
    input.skip(packet);
  }
}

/** What client and server have agreed on at the login. */
export interface Dialect {
  /** An EOF packet follows each list of definitions. */
  readonly hasEof: boolean;
  /** A query begins with the number of its attributes, as in MySQL 8. */
  readonly hasAttributes: boolean;
}

export const queryPacket = (sql: string, { hasAttributes }: Dialect): Buffer => {
  const packet = Buffer.from(`\0\0\0\0\x03${hasAttributes ? '\0\x01' : ''}${sql}`);
  packet.writeUIntLE(packet.length - HEADER, 0, 3);
  return packet;
};

/** How many more bytes a length-encoded integer has, by its first byte. */
const NUMBER_SIZES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };

const offsetAfterNumber = (packet: Buffer, at: number): number =>
  at + 1 + (NUMBER_SIZES[packet.readUInt8(at)] ?? 0);

/** The count of rows in an OK packet, as it is encoded there. */
export const affectedRowsIn = (packet: Buffer): Buffer =>
  packet.subarray(HEADER + 1, offsetAfterNumber(packet, HEADER + 1));

/**
 * Where an OK or EOF packet has its status flags. In an EOF packet they follow the count of
 * warnings, and in an OK packet the count of rows and the last insert id.
 */
export const statusOffsetIn = (packet: Buffer): number =>
  packet[HEADER] === EOF && packet.length === EOF_SIZE
    ? HEADER + 3
    : offsetAfterNumber(packet, offsetAfterNumber(packet, HEADER + 1));

export const statusIn = (packet: Buffer): number => packet.readUInt16LE(statusOffsetIn(packet));

/**
 * What a command is answered with.
 * - `results`: one or more of OK packet and result set.
 * - `prepared`: a statement's id, and the definitions of its parameters and columns.
 * - `rows`: packets up to a closing one.
 * - `packet`: a single packet.
 */
export type ResponseForm = 'results' | 'prepared' | 'rows' | 'packet';

/**
 * `status` is a packet with status flags, `head` begins a result set, and `continuation` has more
 * of a huge row.
 */
export type PacketKind = 'status' | 'head' | 'row' | 'continuation' | 'error' | 'other';

/** Follows the response to one command, packet by packet. */
export class Response {
  readonly #hasEof: boolean;
  /**
   * What comes next. `columns` and `definitions` are both lists of definitions. The first belongs
   * to a result set and is followed by rows, while the second ends the response to a PREPARE.
   */
  #expected: ResponseForm | 'definitions' | 'columns' | 'nothing';
  #definitionPacketsLeft = 0;
  #isContinued = false;
  /** The number of columns of the latest result set. */
  columns = 0;

  constructor(form: ResponseForm, hasEof: boolean) {
    this.#expected = form;
    this.#hasEof = hasEof;
  }

  get isComplete(): boolean {
    return this.#expected === 'nothing';
  }

  /** @throws if the packet is too short for its kind */
  read(packet: Buffer): PacketKind {
    const isContinuation = this.#isContinued;
    this.#isContinued = isFull(packet);
    if (isContinuation) return 'continuation';
    if (packet[HEADER] === ERROR) {
      if (packet.readUInt16LE(HEADER + 1) === PROGRESS) return 'other';
      this.#expected = 'nothing';
      return 'error';
    }
    // A huge row may begin like a closing packet.
    const isClosing = packet[HEADER] === EOF && !isFull(packet);
    switch (this.#expected) {
      case 'results':
        return this.#beginResult(packet);
      case 'prepared':
        return this.#beginPrepared(packet);
      case 'definitions':
      case 'columns':
        return this.#readDefinition(packet, isClosing);
      case 'rows':
        return isClosing ? this.#endResult(packet) : 'row';
      default:
        this.#expected = 'nothing';
        return packet[HEADER] === OK ? 'status' : 'other';
    }
  }

  #beginResult(packet: Buffer): PacketKind {
    if (packet[HEADER] === OK) return this.#endResult(packet);
    if (packet[HEADER] === SEND_FILE) {
      this.#expected = 'nothing';
      return 'other';
    }
    const end = offsetAfterNumber(packet, HEADER);
    this.columns = end === HEADER + 1 ? packet.readUInt8(HEADER) : packet.readUInt16LE(HEADER + 1);
    // A further byte of 0 says that the definitions are left out, since the client knows them.
    this.#definitionPacketsLeft = (packet[end] === 0 ? 0 : this.columns) + Number(this.#hasEof);
    this.#expected = this.#definitionPacketsLeft > 0 ? 'columns' : 'rows';
    return 'head';
  }

  #beginPrepared(packet: Buffer): PacketKind {
    const packetsFor = (count: number): number => (count > 0 ? count + Number(this.#hasEof) : 0);
    const columnCount = packet.readUInt16LE(HEADER + 5);
    const parameterCount = packet.readUInt16LE(HEADER + 7);
    this.#definitionPacketsLeft = packetsFor(columnCount) + packetsFor(parameterCount);
    this.#expected = this.#definitionPacketsLeft > 0 ? 'definitions' : 'nothing';
    return 'other';
  }

  #readDefinition(packet: Buffer, isClosing: boolean): PacketKind {
    this.#definitionPacketsLeft -= 1;
    if (this.#definitionPacketsLeft === 0) {
      // The rows of a cursor come only when the client fetches them.
      const opensCursor = isClosing && (statusIn(packet) & CURSOR_EXISTS) !== 0;
      this.#expected = this.#expected === 'columns' && !opensCursor ? 'rows' : 'nothing';
    }
    return isClosing ? 'status' : 'other';
  }

  #endResult(packet: Buffer): PacketKind {
    this.#expected = statusIn(packet) & MORE_RESULTS ? 'results' : 'nothing';
    return 'status';
  }
}
