// Serves the operations of a program for the checks on a healthy server.
import { createServer } from 'node:http';

/** `POST /NAME` runs the operation NAME, and gets its result. An unknown name gets 404. */
export const serveOperations = (operations) =>
  createServer(async ({ url }, response) => {
    const operation = operations[url.slice(1)];
    if (!operation) return response.writeHead(404).end();
    try {
      const result = await operation();
      response.end(typeof result === 'string' ? result : '');
    } catch (error) {
      response.writeHead(500).end(String(error));
    }
  }).listen(process.env.PORT, '127.0.0.1');
