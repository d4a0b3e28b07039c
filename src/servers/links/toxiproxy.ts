/**
 * Creates the client for the control API of Toxiproxy. We use the package `toxiproxy-node-client`,
 * but replace its HTTP transport. The package's own uses `fetch`, which costs a process a quarter
 * of a second, and it reports a failure by its status code alone.
 */
import { text } from 'node:stream/consumers';
import { Toxiproxy } from 'toxiproxy-node-client';
import { HttpClient } from 'toxiproxy-node-client/dist/HttpClient.js';
import { namedWithin } from '../../model/deadline.ts';
import { type RequestOptions, sendRequest } from '../../model/http.ts';
import type { Millis } from '../../model/time.ts';
import type { Address } from '../../model/topology.ts';

/** Every request has a deadline, because a Toxiproxy before 2.13 can hang (its issue 558). */
const REQUEST_LIMIT: Millis = 5_000;

/**
 * Like `JSON.stringify`, but writes each bigint as an integer. Toxiproxy reads integers of 64 bits,
 * and a JavaScript number has only 53.
 */
const toJson = (value: object): string =>
  JSON.stringify(value, (_, field) => (typeof field === 'bigint' ? `${field}n` : field)).replace(
    /"(-?\d+)n"/g,
    '$1',
  );

const send = async (
  url: string,
  method: RequestOptions['method'],
  body?: object,
): Promise<string> => {
  const response = await sendRequest(url, { method, ...(body && { body: toJson(body) }) }).catch(
    (cause: unknown) => {
      throw new Error('it has ended, or cannot be reached', { cause });
    },
  );
  const answer = await text(response);
  if ((response.statusCode ?? 0) < 300) return answer;
  throw new Error(`it answered ${response.statusCode}, ${answer.trim()}`);
};

class NodeHttpClient extends HttpClient {
  override async get<T>(url: string): Promise<{ data: T }> {
    return { data: JSON.parse(await send(url, 'GET')) };
  }

  override async post<T>(url: string, body?: object): Promise<{ data: T }> {
    return { data: JSON.parse(await send(url, 'POST', body)) };
  }

  override async delete(url: string): Promise<void> {
    await send(url, 'DELETE');
  }

  override getText(url: string): Promise<string> {
    return send(url, 'GET');
  }
}

export const toxiproxyAt = ({ host, port }: Address): Toxiproxy => {
  const toxiproxy = new Toxiproxy(`http://${host}:${port}`);
  toxiproxy.api = new NodeHttpClient();
  return toxiproxy;
};

/**
 * Waits for the answer to a request.
 * @throws InfrastructureError that names the request, after `limit` at the latest
 */
export const answerTo = <T>(
  request: string,
  answer: Promise<T>,
  limit = REQUEST_LIMIT,
): Promise<T> => namedWithin(limit, `toxiproxy, ${request}`, answer);
