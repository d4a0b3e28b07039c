/**
 * Sums up MySQL's response to a statement for the history, such as `no rows` or `error 1062`. No
 * value of a row is recorded, except whether GET_LOCK has granted its lock.
 */

import { plural } from '../../../model/phrases.ts';
import type { ReplyContent } from '../../links/proxy/answers.ts';
import type { Reply } from '../../links/proxy/protocol.ts';
import type { SqlStatement } from '../postgresql/proxy/statement.ts';
import {
  affectedRowsIn,
  CURSOR_EXISTS,
  HEADER,
  IN_TRANSACTION,
  OK,
  type PacketKind,
  statusIn,
  statusOffsetIn,
} from './proxy-packets.ts';

const GET_LOCK = /^select (?:(?:coalesce|ifnull) ?\( ?)?get_lock ?\(/i;
const NULL = 0xfb;

/**
 * Whether the row's first value is 0 or NULL, which is how GET_LOCK refuses. A prepared statement's
 * rows are binary. A text row has the length before each value, so 0 is the byte 1 and the
 * character `0`.
 */
const beginsWithZeroOrNull = (row: Buffer, columns: number, isBinary: boolean): boolean => {
  if (!isBinary) {
    return row[HEADER] === NULL || row.toString('latin1', HEADER, HEADER + 2) === '\x010';
  }
  // A binary row has a byte of 0, a bitmap of its NULLs that begins at the third bit, and values.
  const isNull = (row.readUInt8(HEADER + 1) & 0b100) !== 0;
  return isNull || row[HEADER + 1 + Math.ceil((columns + 2) / 8)] === 0;
};

/**
 * Whether an OK packet says that the statement has affected or matched a row. An UPDATE that writes
 * the value that a row has already affects none, but it must not count as refused. So we also read
 * the first number of the packet's message, which is `Rows matched: 1 …` in the server's language.
 */
const reportsMatchedRow = (packet: Buffer, { shape }: SqlStatement): boolean => {
  const hasAffectedRows = packet[HEADER + 1] !== 0;
  if (hasAffectedRows) return true;
  const text = packet.toString('latin1', statusOffsetIn(packet) + 4);
  return /^(?:UPDATE|WITH)\b/.test(shape) && Number(/: ?(\d+)/.exec(text)?.[1]) > 0;
};

export class Outcome {
  readonly #statement: SqlStatement;
  readonly #isBinary: boolean;
  /**
   * Collects the response for a hash, the `answer` of the history. Undefined if no hash is wanted,
   * or if the response opens a cursor, whose rows come later.
   */
  #content: ReplyContent | undefined;
  #error: number | undefined;
  #hasResultSet = false;
  #rows = 0;
  #hasMatchedRow = false;
  #isLockRefused = false;
  #isInTransaction = false;

  constructor(statement: SqlStatement, isBinary: boolean, content: ReplyContent | undefined) {
    this.#content = content;
    this.#statement = statement;
    this.#isBinary = isBinary;
  }

  /** `columns` is 0 unless the response has a result set. */
  add(packet: Buffer, kind: PacketKind, columns: number): void {
    if (this.#content) this.#addContent(this.#content, packet, kind);
    if (kind === 'error') {
      this.#error = packet.readUInt16LE(HEADER + 1);
    } else if (kind === 'row') {
      this.#rows += 1;
      this.#isLockRefused ||=
        this.#rows === 1 &&
        GET_LOCK.test(this.#statement.sql) &&
        beginsWithZeroOrNull(packet, columns, this.#isBinary);
    } else if (kind === 'status') {
      // The rows of a cursor are not part of this response, so their absence says nothing.
      this.#hasResultSet ||= columns > 0 && (statusIn(packet) & CURSOR_EXISTS) === 0;
      this.#isInTransaction = (statusIn(packet) & IN_TRANSACTION) !== 0;
      this.#hasMatchedRow ||= packet[HEADER] === OK && reportsMatchedRow(packet, this.#statement);
    }
  }

  #addContent(content: ReplyContent, packet: Buffer, kind: PacketKind): void {
    if (kind === 'row' || kind === 'continuation') {
      content.add(`row ${packet.length}:`);
      content.add(packet.subarray(HEADER));
    } else if (kind === 'head') {
      content.add('result');
    } else if (kind === 'error') {
      content.add(`error ${packet.readUInt16LE(HEADER + 1)}`);
    } else if (kind === 'status' && (statusIn(packet) & CURSOR_EXISTS) !== 0) {
      this.#content = undefined;
    } else if (kind === 'status' && packet[HEADER] === OK) {
      content.add(reportsMatchedRow(packet, this.#statement) ? 'matched' : 'unmatched');
      content.add(affectedRowsIn(packet));
    }
  }

  finish(): Reply {
    return { ...this.#summary, ...this.#content?.finish(this.#statement.shape) };
  }

  get #summary(): Reply {
    if (this.#error !== undefined) return { text: `error ${this.#error}`, error: true };
    if (this.#isLockRefused) return { text: 'not granted', refused: true };
    const { shape, writes } = this.#statement;
    // `writes` is true for a SELECT … FOR UPDATE too. That takes its locks at once, so its reply
    // must not be marked as `deferred` until the commit.
    const onlyReads =
      shape.startsWith('SELECT') || (shape.startsWith('WITH') && this.#hasResultSet);
    const isWrite = (writes && !onlyReads) || shape.startsWith('REPLACE');
    const didNothing = this.#rows === 0 && !this.#hasMatchedRow;
    if (didNothing && this.#hasResultSet) return { text: 'no rows', refused: true };
    if (didNothing && isWrite) return { text: 'no row changed', refused: true };
    return {
      text: this.#rows > 0 ? plural(this.#rows, 'row') : 'OK',
      ...(isWrite && this.#isInTransaction && { deferred: true }),
    };
  }
}
