/**
 * A client for the parts of Consul's HTTP API that the built-in Consul lock needs: sessions, and
 * keys that a session can lock. It never throws for a failed query. The reply says whether it was
 * refused, was not sent, or may have been applied.
 */

import { toBase64 } from '../../../model/base64.ts';
import type { LockContext } from '../../../model/lock.ts';
import type { Millis } from '../../../model/time.ts';
import { pathOfKey } from '../../../servers/kinds/consul/key-path.ts';
import { HttpClient, type HttpReply, type HttpRequest, type Refusal } from '../http-client.ts';

/**
 * Status codes that mean "not applied": a missing session or key, or a failed condition. After any
 * other error the query may have been applied.
 */
const NOT_APPLIED_STATUSES = [404, 409];

/** Interprets an error response. A failed transaction explains itself in the field `What`. */
const refusalIn = (body: string, status: number): Refusal => ({
  detail:
    /"What":"((?:\\.|[^"\\])*)"/.exec(body)?.[1]?.replaceAll('\\"', '"') ??
    (body.trim() || `it answered ${status}`),
  certain: NOT_APPLIED_STATUSES.includes(status),
});

const put = (path: string, body?: object): HttpRequest => ({
  method: 'PUT',
  path: `/v1/${path}`,
  ...(body && { body }),
});

export interface ConsulKey {
  /** Missing if the key is not locked. */
  readonly Session?: string;
  /**
   * The cluster-wide index of this key's last change. It only grows, even if the key is deleted in
   * between.
   */
  readonly ModifyIndex: number;
  /** How often this key was locked since it was created, or last written without a session. */
  readonly LockIndex: number;
}

interface TransactionResult {
  readonly Results: readonly { readonly KV: ConsulKey }[];
}

export type Verb = 'lock' | 'unlock' | 'delete';

export interface SessionOptions {
  /** Consul may keep the session for up to twice that time. */
  readonly TTL: string;
  /** How long the keys of an invalidated session cannot be locked again. */
  readonly LockDelay: string;
  /** Health checks that end the session. Default: that its server is alive. */
  readonly NodeChecks?: readonly string[];
}

/**
 * Queries that are safe to repeat use `sendToAny`, which tries one server after the other. The
 * others use `send`, which tries once.
 */
export class ConsulClient extends HttpClient {
  constructor(context: LockContext, timeout: Millis) {
    super(context, { timeout, refusalIn });
  }

  /** Consul refuses the query if the key does not exist. */
  readKey(key: string): Promise<HttpReply<readonly ConsulKey[]>> {
    return this.sendToAny({ method: 'GET', path: `/v1/${pathOfKey(key)}` });
  }

  createSession(session: SessionOptions): Promise<HttpReply<{ readonly ID: string }>> {
    return this.sendToAny(put('session/create', session));
  }

  renew(session: string): Promise<HttpReply<unknown>> {
    return this.sendToAny(put(`session/renew/${session}`));
  }

  /** Destroys a session, which also releases the keys that it holds. */
  destroySession(session: string): Promise<HttpReply<unknown>> {
    return this.sendToAny(put(`session/destroy/${session}`));
  }

  transact(
    key: string,
    session: string,
    ...verbs: readonly Verb[]
  ): Promise<HttpReply<TransactionResult>> {
    const operations = verbs.map((Verb) => ({
      KV: { Verb, Key: key, Value: toBase64(session), Session: session },
    }));
    return this.send(put('txn', operations));
  }

  /**
   * Locks a key without a transaction. The status is always 200, and the body `true` or `false`.
   */
  acquire(key: string, session: string): Promise<HttpReply<boolean>> {
    return this.send(put(`${pathOfKey(key)}?acquire=${session}`));
  }
}
