/** Reads the file of a request such as `POST /buy @body.json`. */

import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { extname } from 'node:path';
import type { HttpRequest } from '../../../../model/app-request.ts';
import { UsageError, unopenable } from '../../../../model/errors.ts';
import { damageInJsonSyntax } from '../../../../model/text-damage.ts';
import { decodeText, hasByteOrderMark } from '../../../../model/text-encoding.ts';
import { contentTypeOf, type HttpMessage, headerIn } from './send-http.ts';

const TYPES = new Map([
  ['.json', 'application/json'],
  ['.jsonl', 'application/x-ndjson'],
  ['.ndjson', 'application/x-ndjson'],
  ['.xml', 'application/xml'],
  ['.csv', 'text/csv'],
]);

/** @throws UsageError */
const bytesOf = (request: string, file: string): Buffer => {
  const problem = (what: string, cause?: unknown): UsageError =>
    new UsageError(`the request "${request}" sends the file ${file}, which ${what}`, {
      hint: 'Give the path of a file after the @, relative to the folder in which you run the test.',
      cause,
    });
  try {
    // A pipe could be read only once, and each run reads the file.
    if (statSync(file).isFile()) return readFileSync(file);
  } catch (cause) {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
    throw isMissing ? problem('does not exist', cause) : unopenable(file, cause);
  }
  throw problem('is not a regular file');
};

/** A text file becomes a string, so that values can be filled in. Any other is sent as it is. */
const bodyOf = (bytes: Buffer, contentType: string): string | Buffer => {
  const isText = isUtf8(bytes) && !bytes.includes(0);
  if (/urlencoded/i.test(contentType) && isText) {
    // As with `curl --data`, the end of a line does not become a part of a value.
    return decodeText(bytes).replaceAll(/[\r\n]/g, '');
  }
  // Parsers expect JSON in plain UTF-8, but Windows tools often write UTF-16 or a byte order mark.
  const isUnicode = isText || hasByteOrderMark(bytes);
  if (/json/i.test(contentType) && isUnicode) return decodeText(bytes);
  return isText ? bytes.toString() : bytes;
};

/**
 * The request with the content of its file as its body, if it names one.
 * @param name what errors call the request
 * @throws UsageError if the file cannot be read
 */
export const withBodyRead = (name: string, { bodyFile, ...request }: HttpRequest): HttpMessage => {
  if (bodyFile === undefined) return request;
  const bytes = bytesOf(name, bodyFile);
  const contentType =
    headerIn(request.headers, 'content-type') ??
    TYPES.get(extname(bodyFile).toLowerCase()) ??
    contentTypeOf(bodyOf(bytes, ''));
  const body = bodyOf(bytes, contentType);
  const isJson = /json/i.test(contentType) && typeof body === 'string';
  const damage = isJson && damageInJsonSyntax(bodyFile, body);
  if (damage) throw damage;
  return {
    ...request,
    headers: { 'content-type': contentType, ...request.headers },
    body,
  };
};
