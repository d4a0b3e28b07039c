/**
 * Parses one client's connection to etcd for the proxy. etcd serves gRPC and a JSON gateway on the
 * same port, so there is a reader for each, and the client's first bytes choose between them.
 */

import { longIntegerAsText, parseExactJson } from '../../../model/exact-json.ts';
import { jsonIn } from '../../../model/or-undefined.ts';
import { HttpMessages } from '../../links/proxy/http-messages.ts';
import type { LockKeys } from '../../links/proxy/lock-keys.ts';
import { described, type MessageReader } from '../../links/proxy/observed-protocol.ts';
import type { Reply } from '../../links/proxy/protocol.ts';
import { jsonFields, protobufFields } from './fields.ts';
import { type GrpcEvent, GrpcFrames, PREFACE } from './grpc-frames.ts';
import { EtcdStream } from './stream.ts';
import type { EtcdWrites } from './writes.ts';

type OpenStream = (path: string) => EtcdStream;

/** gRPC's status code for an unknown error. */
const UNKNOWN_STATUS = 2;

const grpcReader = (open: OpenStream): MessageReader => {
  const frames = { client: new GrpcFrames('client'), server: new GrpcFrames('server') };
  const streams = new Map<number, EtcdStream>();
  const abandonStream = (stream: number): undefined => {
    streams.get(stream)?.abandon();
    streams.delete(stream);
  };
  const replyIn = (event: GrpcEvent): Reply | undefined => {
    const etcdStream = streams.get(event.stream);
    if (event.type === 'message') return etcdStream?.reply(() => protobufFields(event.bytes));
    if (event.type === 'reset') return abandonStream(event.stream);
    // A call ends with headers that have its status, where 0 means success.
    const status = event.headers.get('grpc-status');
    if (status === undefined) return undefined;
    streams.delete(event.stream);
    return status === '0'
      ? undefined
      : etcdStream?.failure(Number(status), event.headers.get('grpc-message') ?? '');
  };
  return {
    queriesIn: (chunk, newQuery) =>
      described(frames.client.read(chunk), (event) => {
        if (event.type === 'message') {
          return streams.get(event.stream)?.query(() => protobufFields(event.bytes), newQuery());
        }
        if (event.type === 'reset') return abandonStream(event.stream);
        const path = event.headers.get(':path');
        if (path !== undefined) streams.set(event.stream, open(path));
        return undefined;
      }),
    repliesIn: (chunk) => described(frames.server.read(chunk), replyIn),
    onClosed: () => [...streams.keys()].forEach(abandonStream),
  };
};

/** A reply of the gateway. The messages of a stream are wrapped in `result` or `error`. */
interface GatewayBody {
  readonly result?: unknown;
  readonly error?:
    | string
    | { readonly code?: number; readonly grpc_code?: number; readonly message?: string };
  readonly code?: number;
  readonly message?: string;
}

const gatewayReader = (open: OpenStream): MessageReader => {
  const messages = { client: new HttpMessages(), server: new HttpMessages() };
  const unanswered: EtcdStream[] = [];
  // The streams whose query and reply are being read. One HTTP body may have several JSON values,
  // and all but the first of them have `continues`.
  let queryStream: EtcdStream | undefined;
  let replyStream: EtcdStream | undefined;
  return {
    queriesIn: (chunk, newQuery) =>
      described(messages.client.read(chunk), ({ start: [, path], body, continues }) => {
        if (!continues) {
          queryStream = open(path);
          unanswered.push(queryStream);
        }
        return queryStream?.query(
          () => jsonFields(parseExactJson(body, longIntegerAsText)),
          newQuery(),
        );
      }),
    repliesIn: (chunk) =>
      described(messages.server.read(chunk), ({ start: [, status], body, continues }) => {
        if (!continues) replyStream = unanswered.shift();
        const json = (jsonIn(body) ?? {}) as GatewayBody;
        if (status === '200' && json.error === undefined) {
          return replyStream?.reply(() => jsonFields(json.result ?? json));
        }
        const error =
          typeof json.error === 'object' ? { code: json.error.grpc_code, ...json.error } : json;
        return replyStream?.failure(error.code ?? UNKNOWN_STATUS, error.message ?? '');
      }),
    onClosed() {
      for (const etcdStream of [replyStream, ...unanswered]) etcdStream?.abandon();
    },
  };
};

export const etcdReader = (keys: LockKeys, writes: EtcdWrites): MessageReader => {
  const open: OpenStream = (path) => new EtcdStream(path, keys, writes);
  const grpc = grpcReader(open);
  const gateway = gatewayReader(open);
  /** The client's first two bytes, which tell HTTP/2's `PRI` from `POST` and `PUT`. */
  let firstBytes = '';
  const chosenReader = (): MessageReader => (PREFACE.startsWith(firstBytes) ? grpc : gateway);
  return {
    queriesIn(chunk, newQuery) {
      firstBytes += chunk.toString('latin1', 0, 2 - firstBytes.length);
      // After a single `P` the choice is still open, so both readers need that byte. The next line
      // gives it to the gRPC reader.
      if (firstBytes === 'P') gateway.queriesIn(chunk, newQuery);
      return chosenReader().queriesIn(chunk, newQuery);
    },
    repliesIn: (chunk) => chosenReader().repliesIn(chunk),
    onClosed: () => chosenReader().onClosed?.(),
  };
};
