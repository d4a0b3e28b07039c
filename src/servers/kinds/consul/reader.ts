/**
 * Parses one client's HTTP connection to Consul for the proxy. It describes each query and its
 * reply for the run's history, with details only if they concern the lock. It also passes them to
 * `ConsulWrites`, which finds the query behind each change of a key.
 */

import { jsonIn } from '../../../model/or-undefined.ts';
import type { Session } from '../../../model/stored/session.ts';
import type { Topic } from '../../../model/topic.ts';
import { type HttpMessage, HttpMessages } from '../../links/proxy/http-messages.ts';
import type { LockKeys } from '../../links/proxy/lock-keys.ts';
import { described, type MessageReader } from '../../links/proxy/observed-protocol.ts';
import { withRefusal, withTraits } from '../../links/proxy/path-traits.ts';
import type { Query, Reply } from '../../links/proxy/protocol.ts';
import { type ConsulCall, consulCallOf, shortId } from './calls.ts';
import { millisOf } from './duration.ts';
import { actionOf, isRefusal } from './traits.ts';
import type { ConsulWrites } from './writes.ts';

const createsSession = ({ ttl }: ConsulCall): boolean => ttl !== undefined;

const topicOf = (call: ConsulCall, keys: LockKeys): Topic => {
  if (call.name === 'PUT session/renew') return 'heartbeat';
  const isAboutSession = call.session !== undefined || createsSession(call);
  return isAboutSession || call.keys.some((key) => keys.concerns(key)) ? 'lock' : 'other';
};

/** Summarises a reply with status 200: `true` or `false`, a new session, or who holds a key. */
const resultOf = (call: ConsulCall, body: string): string => {
  const json = jsonIn(body);
  if (typeof json === 'boolean') return String(json);
  if (createsSession(call)) {
    return `session ${shortId(String((json as { readonly ID?: string } | undefined)?.ID))}`;
  }
  const isOneKey = Array.isArray(json) && json.length === 1 && json[0]?.LockIndex !== undefined;
  if (call.name !== 'GET kv' || !isOneKey) return '200';
  return typeof json[0].Session === 'string' ? `held by ${shortId(json[0].Session)}` : 'free';
};

/** The session that a reply grants or renews. Consul may keep one for twice its TTL. */
const sessionIn = (call: ConsulCall, body: string): Session | undefined => {
  if (!createsSession(call) && call.name !== 'PUT session/renew') return undefined;
  const [{ ID = '', TTL = '' } = {}] = [jsonIn(body) ?? {}].flat() as Record<string, string>[];
  const timeout = 2 * (call.ttl ?? millisOf(TTL));
  return { id: shortId(ID), ...(timeout > 0 && Number.isFinite(timeout) && { timeout }) };
};

const replyOf = (call: ConsulCall, topic: Topic, status: string, body: string): Reply => {
  if (status !== '200') return { text: status, error: true };
  const session = sessionIn(call, body);
  return { text: topic === 'lock' ? resultOf(call, body) : status, ...(session && { session }) };
};

export const consulReader = (keys: LockKeys, writes: ConsulWrites): MessageReader => {
  const messages = { client: new HttpMessages(), server: new HttpMessages() };
  // For each query without a reply, oldest first, the function that describes its reply.
  const unanswered: ((response: HttpMessage) => Reply)[] = [];
  return {
    queriesIn: (chunk, newQuery) =>
      described(messages.client.read(chunk), (message): Query | undefined => {
        // A further part of the same HTTP body is not a new query.
        if (message.continues) return undefined;
        const call = consulCallOf(message);
        const sent = newQuery();
        const topic = topicOf(call, keys);
        const onReply = writes.follow(call, sent);
        unanswered.push(({ start: [, status], body }) => {
          onReply(Number(status), body);
          const reply = { request: sent.id, ...replyOf(call, topic, status, body) };
          return withRefusal(reply, isRefusal(call, status, body), keys);
        });
        // Unrelated queries may have the user's data, so only their name is recorded.
        if (topic === 'other') {
          const query = { id: sent.id, topic, text: call.name, shape: call.name };
          return withTraits(query, actionOf(call), keys);
        }
        const lockKeys = call.keys.filter((key) => keys.concerns(key));
        const query: Query = {
          id: sent.id,
          topic,
          text: call.text,
          shape: call.shape,
          keys: lockKeys,
          ...(call.blocks && { listens: true }),
        };
        return withTraits(query, actionOf(call), keys);
      }),
    repliesIn: (chunk) =>
      described(messages.server.read(chunk), (message) =>
        message.continues ? undefined : unanswered.shift()?.(message),
      ),
  };
};
