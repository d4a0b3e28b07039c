/**
 * Passes a client's request on as that client has framed it. Node's own client would choose the
 * version and the framing itself, and servers such as Fastify refuse the chunks that it adds to an
 * empty POST.
 */

import { type IncomingMessage, request } from 'node:http';
import type { Socket } from 'node:net';
import { addAbortSignal, Duplex, Writable } from 'node:stream';
import {
  bytesOfHead,
  type Field,
  fieldsOf,
  type RequestHead,
} from '../../../../servers/http-passing.ts';
import type { HttpAnswer } from './reply.ts';
import { answerIn, connectToInstance, LONGEST_HEAD } from './send-http.ts';

export interface RawRequest {
  readonly head: RequestHead;
  /** With the framing of its chunks, if it has any. */
  readonly body: Buffer;
  /** If set, this port in the headers is replaced by the port of the instance. */
  readonly replacedPort?: number;
}

export interface RawAnswer extends HttpAnswer {
  readonly fields: readonly Field[];
}

/** These headers have the port to which the client has connected. */
const WITH_PORT = /^(?:host|origin|referer)$/i;

/** Whether HTTP promises that the method only reads. An application need not keep that promise. */
export const isSafeMethod = (method: string): boolean =>
  ['GET', 'HEAD', 'OPTIONS'].includes(method);

export const withoutFields = (head: RequestHead, names: RegExp): RequestHead => ({
  ...head,
  fields: head.fields.filter(([name]) => !names.test(name)),
});

/** The head that the client would have sent to the port `to`. */
export const withPort = (head: RequestHead, from: number, to: number): RequestHead => ({
  ...head,
  fields: head.fields.map(([name, value]) => [
    name,
    WITH_PORT.test(name) ? value.replace(new RegExp(`:${from}\\b`), `:${to}`) : value,
  ]),
});

/**
 * Reads a reply from the socket. Node parses a reply only if it has sent the request itself, so it
 * is given a dummy request whose bytes are discarded.
 * @returns undefined if the connection breaks before the reply begins
 */
export const replyOn = (socket: Socket, method: string): Promise<IncomingMessage | undefined> =>
  new Promise((resolve) => {
    const nowhere = new Writable({ write: (_, __, done) => done() });
    // @ts-expect-error Node.js takes a pair of its own streams, but its types list only web streams.
    const createConnection = () => Duplex.from({ readable: socket, writable: nowhere });
    request({ method, maxHeaderSize: LONGEST_HEAD, createConnection }, resolve)
      .on('error', () => resolve(undefined))
      .end();
  });

/** Works like `sendHttp`. The request goes to the instance, whichever host its headers name. */
export const sendRaw = async (
  port: number,
  { head, body, replacedPort }: RawRequest,
  signal: AbortSignal,
  startsWhen?: () => Promise<void>,
): Promise<RawAnswer | undefined> => {
  const socket = await connectToInstance(port).catch(() => undefined);
  await startsWhen?.();
  if (!socket) return undefined;
  try {
    // On a socket that is destroyed already, the wait for a reply would never end.
    if (signal.aborted) return undefined;
    const replied = replyOn(addAbortSignal(signal, socket), head.method);
    socket.write(
      Buffer.concat([bytesOfHead(replacedPort ? withPort(head, replacedPort, port) : head), body]),
    );
    const reply = await replied;
    const answer = reply && (await answerIn(reply));
    return answer && { ...answer, fields: fieldsOf(reply.rawHeaders) };
  } finally {
    socket.destroy();
  }
};
