/**
 * Splits a log into entries: one a line, cells of a table, or objects in JSON that take several
 * lines.
 */
import { parseObject } from '../../history/parse-object.ts';
import { headingIn } from './headings.ts';
import { type LineReader, lineIn } from './line-reader.ts';
import { ADDED, type LogRecord } from './log-record.ts';
import type { RecordMaker } from './record-maker.ts';

export const LOG_LAYOUTS = ['lines', 'table', 'objects'] as const;
export type LogLayout = (typeof LOG_LAYOUTS)[number];

/** `text`: the entry as it stands in the log. */
export type SeeRecord = (record: LogRecord, line: number, text: string) => void;

/** A quick look: most lines of most logs are about something else. */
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
const HEADER =
  /^[A-Z][a-z]{2} \d\d?, \d{4} [\d:]{7,8} [AP]M [\w.$]+(?: [\w$]+)?$|^[\d[].{6,40} (?:info|warn|dbug|fail|trce): [\w.]+\[\d+\]$/;

class TextReader implements LineReader {
  readonly #maker: RecordMaker;
  readonly #see: SeeRecord;
  readonly #mayMatter: LineFilter;
  #line = 0;
  #heading: string | undefined;
  #header: string | undefined;
  #isApart = true;

  constructor(maker: RecordMaker, see: SeeRecord, mayMatter: LineFilter) {
    this.#maker = maker;
    this.#see = see;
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
    const header = this.#header;
    this.#header = HEADER.test(text) ? text : undefined;
    if (!this.#mayMatter(text)) return;
    const record = this.#maker.ofLine(
      header === undefined || this.#header !== undefined ? text : `${header} ${text.trimStart()}`,
    );
    if (this.#heading !== undefined) record[ADDED.heading] = this.#heading;
    this.#see(record, this.#line, text);
  }
}

const DELIMITERS = [',', ';', '\t', '|'];

/** The cells of a whole record. Quotes within quotes are doubled. */
const cellsOf = (record: string, delimiter: string): string[] => {
  const cells: string[] = [];
  let cell = '';
  let isQuoted = false;
  for (let at = 0; at < record.length; at += 1) {
    const character = record[at] ?? '';
    if (character === '"') {
      if (isQuoted && record[at + 1] === '"') {
        cell += '"';
        at += 1;
      } else {
        isQuoted = !isQuoted;
      }
    } else if (character === delimiter && !isQuoted) {
      cells.push(cell);
      cell = '';
    } else {
      cell += character;
    }
  }
  return [...cells, cell];
};

/** The delimiter of a table whose header is this line. Undefined if it is none. */
const delimiterOf = (header: string): string | undefined =>
  DELIMITERS.find((delimiter) => {
    // Some tables have a delimiter at the end of each line.
    const names = cellsOf(header.trimEnd().replace(/[,;\t|]+$/, ''), delimiter).map((name) =>
      name.trim(),
    );
    // A sentence with a comma is no header, nor is a line behind the prefix of Compose.
    const isProse =
      names.some((name) => name.split(' ').length > 3) ||
      (names.length === 2 && /[,;] | \|/.test(header) && !/time|date|message/i.test(header));
    return (
      names.length > 1 &&
      !isProse &&
      names.every((name) => /^[@_A-Za-z][\w@. /()-]{0,40}$/.test(name))
    );
  });

/** A title may stand above the header. */
const LAST_HEADER = 5;

/**
 * Whether a table begins in these lines. A list of words, as in a warning that quotes code, is no
 * header unless rows follow it.
 */
export const hasTable = (lines: readonly string[]): boolean =>
  lines.slice(0, LAST_HEADER).some((header, at) => {
    const delimiter = delimiterOf(header);
    if (delimiter === undefined) return false;
    const width = cellsOf(header, delimiter).filter((name) => name.trim() !== '').length;
    // A quote that stays open begins a cell of several lines.
    const isRow = (line: string): boolean =>
      cellsOf(line, delimiter).length >= width || line.split('"').length % 2 === 0;
    const rows = lines.slice(at + 1);
    return isRow(rows[0] ?? header) || rows.filter(isRow).length > rows.length / 2;
  });

class TableReader implements LineReader {
  readonly #maker: RecordMaker;
  readonly #see: SeeRecord;
  #line = 0;
  #delimiter: string | undefined;
  #names: readonly string[] = [];
  /** A record whose last cell goes on in the next line. */
  #open = '';
  #first = 0;
  #quotes = 0;

  constructor(maker: RecordMaker, see: SeeRecord) {
    this.#maker = maker;
    this.#see = see;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const text = lineIn(bytes, from, to);
    if (this.#open === '') this.#first = this.#line;
    this.#open += this.#open === '' ? text : `\n${text}`;
    this.#quotes += text.split('"').length - 1;
    if (this.#quotes % 2 === 0) this.#read();
  }

  end(): void {
    // A quote that never closes has swallowed all later lines.
    if (this.#open.includes('\n')) this.#see({ [ADDED.broken]: this.#open }, this.#first, '');
    else if (this.#open !== '') this.#read();
  }

  #read(): void {
    const record = this.#open;
    this.#open = '';
    if (record.trim() === '') return;
    this.#delimiter ??= delimiterOf(record);
    // Lines above the header, such as a title.
    if (this.#delimiter === undefined) return;
    const cells = cellsOf(record, this.#delimiter);
    if (this.#names.length === 0) {
      this.#names = cells.map((name) => name.trim());
    } else {
      this.#see(
        this.#maker.ofObject(
          Object.fromEntries(this.#names.map((name, at) => [name, cells[at] ?? ''])),
        ),
        this.#first,
        record,
      );
    }
  }
}

/** An object that takes more is no entry of a log. */
const LONGEST_OBJECT = 1 << 20;

/** Objects one after another or in a list, however their lines are broken. */
class ObjectReader implements LineReader {
  readonly #maker: RecordMaker;
  readonly #see: SeeRecord;
  #line = 0;
  #open = '';
  #first = 0;
  #depth = 0;
  #isQuoted = false;

  constructor(maker: RecordMaker, see: SeeRecord) {
    this.#maker = maker;
    this.#see = see;
  }

  see(bytes: Buffer, from: number, to: number): void {
    this.#line += 1;
    const text = lineIn(bytes, from, to);
    let begin = 0;
    for (let at = 0; at < text.length; at += 1) {
      const character = text[at];
      if (this.#isQuoted) {
        if (character === '\\') at += 1;
        else if (character === '"') this.#isQuoted = false;
      } else if (character === '"') {
        this.#isQuoted = true;
      } else if (character === '{') {
        if (this.#depth === 0) [begin, this.#first] = [at, this.#line];
        this.#depth += 1;
      } else if (character === '}' && this.#depth > 0) {
        this.#depth -= 1;
        if (this.#depth === 0) this.#read(this.#open + text.slice(begin, at + 1));
      }
    }
    if (this.#depth > 0) this.#open += `${text.slice(begin)}\n`;
    if (this.#open.length > LONGEST_OBJECT) this.end();
  }

  end(): void {
    if (this.#open !== '') this.#see({ [ADDED.broken]: this.#open }, this.#first, '');
    [this.#open, this.#depth, this.#isQuoted] = ['', 0, false];
  }

  #read(text: string): void {
    this.#open = '';
    const object = parseObject(text);
    this.#see(object ? this.#maker.ofObject(object) : { [ADDED.broken]: text }, this.#first, text);
  }
}
