/** Request bodies, each with the header that announces it and with its bytes on the wire. */

const CHUNKED = 'Transfer-Encoding: chunked';
/** It is larger than the buffers on its way. */
const LARGE = 'x'.repeat(3_000_000);

export const FRAMED_BODIES = [
  { name: 'a short body', field: 'Content-Length: 2', framed: '{}', content: '{}' },
  { name: 'a large body', field: `Content-Length: ${LARGE.length}`, framed: LARGE, content: LARGE },
  { name: 'chunks', field: CHUNKED, framed: '2\r\n{}\r\n0\r\nSum: 1\r\n\r\n', content: '{}' },
  { name: 'only a last chunk', field: CHUNKED, framed: '0\r\n\r\n', content: '' },
];
