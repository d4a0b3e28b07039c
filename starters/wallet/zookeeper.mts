/**
 * The lock of a wallet on ZooKeeper: each request creates a numbered znode, and the lowest number
 * has the lock. Its token is that znode's czxid.
 */
import { basename } from 'node:path/posix';
import zookeeper, { type Stat } from 'node-zookeeper-client';
import { logError, untilGranted, type WithLock } from './lock.mts';

const { ZOOKEEPER_CONNECT = '' } = process.env;
/** The session should outlast the election of a new leader. The client renews it by itself. */
const SESSION_MS = Math.max(4000, Number(process.env.LOCK_TTL_MS ?? 0));
const { EPHEMERAL_SEQUENTIAL } = zookeeper.CreateMode;

export const withLock: WithLock = async (id, work) => {
  // With a session for each request, no znode stays behind if a create or a delete gets no reply.
  const client = zookeeper.createClient(ZOOKEEPER_CONNECT, { sessionTimeout: SESSION_MS });
  client.connect();
  try {
    const queue = `/wallet-${id}`;
    await ask((done) => client.mkdirp(queue, done));
    const prefix = `${queue}/request-`;
    const own = await ask<string>((done) => client.create(prefix, EPHEMERAL_SEQUENTIAL, done));
    // With many waiters, let each watch the znode before its own instead of asking again.
    await untilGranted(async () => {
      const waiters = await ask<string[]>((done) => client.getChildren(queue, done));
      return waiters.sort()[0] === basename(own);
    });
    const result = await work(async () => {
      const stat = await ask<Stat | null>((done) => client.exists(own, done));
      if (!stat) throw new Error('The lock is lost');
      return Number(stat.czxid.readBigInt64BE());
    });
    await ask((done) => client.remove(own, done)).catch(logError);
    return result;
  } finally {
    client.close();
  }
};

/** While it is disconnected, the client would let a call wait without a limit. */
function ask<T>(call: (done: (error: unknown, value?: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('ZooKeeper does not answer')), SESSION_MS);
    call((error, value) => {
      clearTimeout(timer);
      if (error) reject(new Error(`ZooKeeper failed: ${error}`));
      else resolve(value as T);
    });
  });
}
