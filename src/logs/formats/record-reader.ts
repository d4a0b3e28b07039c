/**
 * Splits a log into entries, and passes each on as a record. There is one reader for each layout of
 * a log:
 * - `lines`: one entry on each line, as text or JSON.
 * - `table`: CSV or the like, with a header row.
 * - `objects`: JSON objects that may each take several lines.
 *
 * An entry that cannot be parsed becomes a record with only the field `ADDED.broken`.
 */
import { parse } from 'csv-parse/sync';
import { parseObject } from '../../history/parse-object.ts';
import { headingIn } from './headings.ts';
import { type LineReader, lineIn } from './line-reader.ts';
import { ADDED, type LogRecord } from './log-record.ts';
import type { RecordMaker } from './record-maker.ts';

export const LOG_LAYOUTS = ['lines', 'table', 'objects'] as const;
export type LogLayout = (typeof LOG_LAYOUTS)[number];

/**
 * Called for each entry, with the number of its first line and its text as it stands in the log.
 */
export type SeeRecord = (record: LogRecord, line: number, text: string) => void;

/**
 * A cheap test of whether a line is worth making a record of. Most lines of most logs are not about
 * a lock.
 */
type LineFilter = (text: string) => boolean;

export const recordReader = (
  layout: LogLayout,
  maker: RecordMaker,
  see: SeeRecord,
  mayMatter: LineFilter,
): LineReader => {
  if (layout === 'table') return new TableReader(maker, see);
  return layout === 'objects'
    ? new ObjectReader(maker, see)
    : new TextReader(maker, see, mayMatter);
};

/**
 * java.util.logging and .NET's console put the time and the logger on a line of their own, above
 * the message.
 */
const PREAMBLE =
  /^[A-Z][a-z]{2} \d\d?, \d{4} [\d:]{7,8} [AP]M [\w.$]+(?: [\w$]+)?$|^[\d[].{6,40} (?:info|warn|dbug|fail|trce): [\w.]+\[\d+\]$/;

class TextReader implements LineReader {
  readonly #maker: RecordMaker;
  readonly #onRecord: SeeRecord;
  readonly #mayMatter: LineFilter;
  #line = 0;
  /**
   * The name in the latest heading such as `==> worker-1 <==`, which marks where a pasted log
   * begins.
   */
  #heading: string | undefined;
  /** The previous line, if it matched `PREAMBLE`. It is joined with the message below it. */
  #preamble: string | undefined;
  /**
   * Whether the next line is the first one, or follows an empty line or a code fence. Only there
   * can a few plain words be a heading.
   */
  #isApart = true;

  constructor(maker: RecordMaker, see: SeeRecord, mayMatter: LineFilter) {
    this.#maker = maker;
    this.#onRecord = see;
    this.#mayMatter = mayMatter;
  }

  skip(): void {
    this.#line += 1;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const text = lineIn(bytes, from, to);
    this.#heading = headingIn(text, this.#isApart) ?? this.#heading;
    this.#isApart = text.trim() === '' || text.startsWith('```');
    const preambleAbove = this.#preamble;
    const isPreamble = PREAMBLE.test(text);
    this.#preamble = isPreamble ? text : undefined;
    if (!this.#mayMatter(text)) return;
    const entry =
      preambleAbove === undefined || isPreamble ? text : `${preambleAbove} ${text.trimStart()}`;
    const record = this.#maker.ofLine(entry);
    if (this.#heading !== undefined) record[ADDED.heading] = this.#heading;
    this.#onRecord(record, this.#line, text);
  }
}

const DELIMITERS = [',', ';', '\t', '|'];

/** Empty if a quoted cell does not end. */
const cellsOf = (row: string, delimiter: string): string[] =>
  parse(row, {
    delimiter,
    record_delimiter: '\n',
    ltrim: true,
    relax_quotes: true,
    skip_records_with_error: true,
  })[0] ?? [];

/** The delimiter of a table whose header is this line. Undefined if the line is no header. */
const delimiterOf = (header: string): string | undefined =>
  DELIMITERS.find((delimiter) => {
    // Some tables have a delimiter at the end of each line.
    const names = cellsOf(header.trimEnd().replace(/[,;\t|]+$/, ''), delimiter).map((name) =>
      name.trim(),
    );
    // A sentence with a comma is no header, nor is a line of Docker Compose such as
    // `web  | started`.
    const isProse =
      names.some((name) => name.split(' ').length > 3) ||
      (names.length === 2 && /[,;] | \|/.test(header) && !/time|date|message/i.test(header));
    return (
      names.length > 1 &&
      !isProse &&
      names.every((name) => /^[@_A-Za-z][\w@. /()-]{0,40}$/.test(name))
    );
  });

/** The header is looked for in this many lines, since a title may stand above it. */
const HEADER_SEARCH_LINES = 5;

/**
 * Whether a table begins in these lines. A list of words, as in a warning that quotes code, is no
 * header unless rows follow it.
 */
export const hasTable = (lines: readonly string[]): boolean =>
  lines.slice(0, HEADER_SEARCH_LINES).some((header, at) => {
    const delimiter = delimiterOf(header);
    if (delimiter === undefined) return false;
    const width = cellsOf(header, delimiter).filter((name) => name.trim() !== '').length;
    // A row may have too few cells on its first line if a quoted cell goes on in the next.
    const hasOpenQuote = (line: string): boolean => line.split('"').length % 2 === 0;
    const isRow = (line: string): boolean =>
      cellsOf(line, delimiter).length >= width || hasOpenQuote(line);
    const rows = lines.slice(at + 1);
    // The next line is a row, or most lines are. A header without any further line counts as a
    // table.
    return isRow(rows[0] ?? header) || rows.filter(isRow).length > rows.length / 2;
  });

class TableReader implements LineReader {
  readonly #maker: RecordMaker;
  readonly #onRecord: SeeRecord;
  #line = 0;
  #delimiter: string | undefined;
  #columnNames: readonly string[] = [];
  /** The row so far. It goes on in the next line while a quoted cell is open. */
  #pendingRow = '';
  #firstLine = 0;
  #quoteCount = 0;

  constructor(maker: RecordMaker, see: SeeRecord) {
    this.#maker = maker;
    this.#onRecord = see;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const text = lineIn(bytes, from, to);
    if (this.#pendingRow === '') this.#firstLine = this.#line;
    this.#pendingRow += this.#pendingRow === '' ? text : `\n${text}`;
    this.#quoteCount += text.split('"').length - 1;
    // A quote within a cell, as in `a 5" disk`, opens nothing.
    const isWhole =
      this.#quoteCount % 2 === 0 ||
      (this.#line === this.#firstLine && cellsOf(text, this.#delimiter ?? ',').length > 0);
    if (isWhole) this.#readRow();
  }

  end(): void {
    // A quote that never closes has swallowed all later lines.
    if (this.#pendingRow.includes('\n')) {
      this.#onRecord({ [ADDED.broken]: this.#pendingRow }, this.#firstLine, '');
    } else if (this.#pendingRow !== '') {
      this.#readRow();
    }
  }

  #readRow(): void {
    const row = this.#pendingRow;
    this.#pendingRow = '';
    this.#quoteCount = 0;
    if (row.trim() === '') return;
    this.#delimiter ??= delimiterOf(row);
    // Lines above the header, such as a title.
    if (this.#delimiter === undefined) return;
    const cells = cellsOf(row, this.#delimiter);
    if (cells.length === 0) {
      this.#onRecord({ [ADDED.broken]: row }, this.#firstLine, row);
    } else if (this.#columnNames.length === 0) {
      this.#columnNames = cells.map((name) => name.trim());
    } else {
      this.#onRecord(
        this.#maker.ofObject(
          Object.fromEntries(this.#columnNames.map((name, at) => [name, cells[at] ?? ''])),
        ),
        this.#firstLine,
        row,
      );
    }
  }
}

/** An object with more characters is taken for a broken entry. */
const LONGEST_OBJECT = 1 << 20;

/** Reads objects that stand one after another or in a list, however their lines are broken. */
class ObjectReader implements LineReader {
  readonly #maker: RecordMaker;
  readonly #onRecord: SeeRecord;
  #line = 0;
  /** The earlier lines of the object that is still open. */
  #pendingObject = '';
  #firstLine = 0;
  #depth = 0;
  #isQuoted = false;

  constructor(maker: RecordMaker, see: SeeRecord) {
    this.#maker = maker;
    this.#onRecord = see;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const text = lineIn(bytes, from, to);
    let begin = 0;
    for (let at = this.#nextBrace(text, 0); at < text.length; at = this.#nextBrace(text, at + 1)) {
      if (text[at] === '{') {
        if (this.#depth === 0) {
          begin = at;
          this.#firstLine = this.#line;
        }
        this.#depth += 1;
      } else if (this.#depth > 0) {
        this.#depth -= 1;
        if (this.#depth === 0) this.#readObject(this.#pendingObject + text.slice(begin, at + 1));
      }
    }
    if (this.#depth > 0) this.#pendingObject += `${text.slice(begin)}\n`;
    if (this.#pendingObject.length > LONGEST_OBJECT) this.end();
  }

  end(): void {
    if (this.#pendingObject !== '') {
      this.#onRecord({ [ADDED.broken]: this.#pendingObject }, this.#firstLine, '');
    }
    this.#pendingObject = '';
    this.#depth = 0;
    this.#isQuoted = false;
  }

  /** The offset of the next brace outside a string, or else the length of the text. */
  #nextBrace(text: string, from: number): number {
    for (let at = from; at < text.length; at += 1) {
      const character = text[at];
      if (character === '"') this.#isQuoted = !this.#isQuoted;
      else if (this.#isQuoted && character === '\\') at += 1;
      else if (!this.#isQuoted && (character === '{' || character === '}')) return at;
    }
    return text.length;
  }

  #readObject(text: string): void {
    this.#pendingObject = '';
    const object = parseObject(text);
    this.#onRecord(
      object ? this.#maker.ofObject(object) : { [ADDED.broken]: text },
      this.#firstLine,
      text,
    );
  }
}
