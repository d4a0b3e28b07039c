/**
 * The built-in lock on Consul, and its broken variants. Each attempt creates a session, and locks
 * the key with it. That happens in a transaction, because its reply has the key's ModifyIndex,
 * which is the fencing token. The session's ID is the token for the release, and renewing the
 * session extends the lease.
 *
 * https://developer.hashicorp.com/consul/docs/automate/session
 */

import { UsageError } from '../../../model/errors.ts';
import type {
  Granted,
  Lock,
  LockContext,
  LockDefinition,
  Refused,
  ReleaseOrExtension,
  Unanswered,
} from '../../../model/lock.ts';
import { type Millis, millisToNanos, type Nanos } from '../../../model/time.ts';
import { answerOf, outcomeOf } from '../http-client.ts';
import { timeOption } from '../options.ts';
import { withMistake } from '../with-mistake.ts';
import { ConsulClient, type ConsulKey, type SessionOptions, type Verb } from './consul-client.ts';

const OPTIONS = {
  timeout: timeOption(
    'timeout',
    1_000,
    'milliseconds to wait for an answer, before the next server is asked',
  ),
};

/** How a broken variant differs. The sound lock sets none of these. */
interface ConsulLockMistakes {
  /** The field that it uses as the fencing token. */
  readonly fencing?: keyof Pick<ConsulKey, 'LockIndex'>;
  /** The operations of a release. */
  readonly release?: readonly Verb[];
  /** Its sessions end with the server on which they were created. */
  readonly nodeChecks?: true;
  /** It takes every answer for a grant. */
  readonly ignoresAnswer?: true;
}

/**
 * Consul keeps a session for at least its TTL, and at most twice as long. With half of the lease as
 * its TTL, the session never outlasts the lease.
 */
const ttlFor = (lease: Millis): Millis => lease / 2;

class ConsulLock {
  readonly #client: ConsulClient;
  readonly #ttl: Millis;
  readonly #mistakes: ConsulLockMistakes;

  constructor(context: LockContext, mistakes: ConsulLockMistakes) {
    this.#client = new ConsulClient(context, OPTIONS.timeout.read(context.options));
    this.#ttl = ttlFor(context.ttl);
    this.#mistakes = mistakes;
  }

  get #sessionOptions(): SessionOptions {
    return {
      TTL: `${this.#ttl}ms`,
      LockDelay: '0s',
      // By default, Consul ends a session when the server that created it fails.
      ...(!this.#mistakes.nodeChecks && { NodeChecks: [] }),
    };
  }

  #certainlyValidUntil({ sentAt }: { readonly sentAt: Nanos }): Nanos {
    return sentAt + millisToNanos(this.#ttl);
  }

  async acquire(key: string): Promise<Granted | Refused | Unanswered> {
    // Reads the key first, since most attempts come while the lock is held. That is cheaper than
    // creating and destroying a session.
    const found = await this.#client.readKey(key);
    // Consul refuses the read if the key does not exist.
    const isFree =
      found.failure === 'refused' ||
      (found.failure === undefined && found.value[0]?.Session === undefined);
    if (!isFree && !this.#mistakes.ignoresAnswer) {
      return {
        outcome: 'refused',
        reason: found.source.detail ?? 'held by another',
        answers: [answerOf(found, 'refused')],
      };
    }
    const session = await this.#client.createSession(this.#sessionOptions);
    if (session.failure !== undefined) {
      return {
        outcome: 'refused',
        reason: session.source.detail ?? 'no session',
        answers: [answerOf(session, 'refused')],
      };
    }
    const token = session.value.ID;
    // If the key is taken, the transaction fails. The plain `acquire` succeeds with the value
    // `false`, which the broken variant takes for a grant below.
    const reply = await (this.#mistakes.ignoresAnswer
      ? this.#client.acquire(key, token)
      : this.#client.transact(key, token, 'lock'));
    const answers = [
      answerOf(reply, reply.failure === undefined && reply.value !== false ? 'granted' : 'refused'),
    ];
    if (reply.failure === undefined) {
      return {
        outcome: 'granted',
        token,
        start: session.sentAt,
        until: this.#certainlyValidUntil(session),
        ...this.#fencingIn(reply.value),
        answers,
      };
    }
    // If the reply was lost, the key may be locked all the same. Destroying the session releases
    // it.
    const isSessionEnded = (await this.#client.destroySession(token)).failure === undefined;
    const reason = reply.source.detail ?? 'no answer';
    return {
      outcome: isSessionEnded || reply.failure === 'refused' ? 'refused' : 'unknown',
      reason,
      answers,
    };
  }

  /** Only the answer to a transaction has the key, and so a fencing token. */
  #fencingIn(
    answer: boolean | { readonly Results: readonly { readonly KV: ConsulKey }[] },
  ): Pick<Granted, 'fencing'> {
    const entry = typeof answer === 'boolean' ? undefined : answer.Results[0]?.KV;
    return entry ? { fencing: String(entry[this.#mistakes.fencing ?? 'ModifyIndex']) } : {};
  }

  async release(key: string, token: string): Promise<ReleaseOrExtension> {
    const reply = await this.#client.transact(
      key,
      token,
      ...(this.#mistakes.release ?? ['unlock']),
    );
    await this.#client.destroySession(token);
    return outcomeOf(reply, 'no longer held');
  }

  async extend(token: string): Promise<ReleaseOrExtension> {
    const reply = await this.#client.renew(token);
    return outcomeOf(
      reply,
      'the session is gone',
      reply.failure === undefined ? this.#certainlyValidUntil(reply) : undefined,
    );
  }
}

const connect =
  (mistakes: ConsulLockMistakes) =>
  async (context: LockContext): Promise<Lock> => {
    if (context.servers.nodes.length === 0) throw new UsageError('this lock needs a Consul');
    const lock = new ConsulLock(context, mistakes);
    return {
      acquire: (key) => lock.acquire(key),
      release: (key, token) => lock.release(key, token),
      extend: (_, token) => lock.extend(token),
      async [Symbol.asyncDispose]() {},
    };
  };

export const consul: LockDefinition = {
  name: 'consul',
  sentence:
    'A key on Consul that belongs to a session and is free when that ends; its ModifyIndex is a fencing token.',
  topologies: ['consul', 'consul-single'],
  lease: true,
  fenced: true,
  options: OPTIONS,
  keys: (resource) => [`lock:${resource}`],
  connect: connect({}),
};

const broken = withMistake(consul, 'The lock on Consul');

export const BROKEN_CONSUL: readonly LockDefinition[] = [
  broken(
    'consul-unread-answer',
    'it takes any answer for a yes, and Consul says `false` with status 200',
    connect({ ignoresAnswer: true }),
  ),
  // Deleting the key is what `consul lock` does when it is done, and it resets the LockIndex.
  broken(
    'consul-lock-index',
    'its fencing token is the LockIndex, and it removes the key after use',
    connect({ fencing: 'LockIndex', release: ['unlock', 'delete'] }),
  ),
  broken(
    'consul-plain-delete',
    "a release deletes the key, even if it is another contender's",
    connect({ release: ['delete'] }),
  ),
  broken(
    'consul-node-checks',
    'its sessions end with the server that they were made on',
    connect({ nodeChecks: true }),
  ),
];
