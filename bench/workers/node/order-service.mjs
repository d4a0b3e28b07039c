// What the programs of bench/failover-clients share.
import { createServer } from 'node:http';

export const addressesIn = (list) =>
  list?.split(',').map((address) => {
    const [host, port] = address.replace('redis://', '').split(':');
    return { host, port: Number(port) };
  });

export const report = (error) => console.error(String(error));

/** Answers each request with 201 once `write` has succeeded, and with 500 if it fails. */
export const serve = (write) =>
  createServer(async (_, response) => {
    try {
      await write();
      response.writeHead(201).end();
    } catch (error) {
      report(error);
      response.writeHead(500).end();
    }
  }).listen(process.env.PORT, '127.0.0.1');
