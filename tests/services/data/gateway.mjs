// `gateway.mjs HOST PORT` stands in for a payment provider. A POST charges a card, unless an
// earlier one had the same Idempotency-Key. Every reply is the number of charges so far.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const [host, port] = process.argv.slice(2);
const charges = new Set();

createServer(({ method, headers }, response) => {
  if (method === 'POST') charges.add(headers['idempotency-key'] ?? randomUUID());
  response.end(`${charges.size}`);
}).listen(port, host);
