/** The lock of a wallet on etcd: a key with a lease. Its token is the key's create revision. */
import { logError, untilGranted, type WithLock } from './lock.mts';

const MEMBERS = (process.env.ETCD_ENDPOINTS ?? '').split(',');
/** etcd counts in whole seconds, and the lease should outlast the election of a new leader. */
const LEASE_SECONDS = Math.max(3, Math.ceil(Number(process.env.LOCK_TTL_MS ?? 0) / 1000));

export const withLock: WithLock = async (id, work) => {
  const { ID: lease } = await post('lease/grant', { TTL: LEASE_SECONDS });
  const renew = () => post('lease/keepalive', { ID: lease }).catch(logError);
  const renewal = setInterval(renew, (LEASE_SECONDS * 1000) / 4);
  try {
    const token = await untilGranted(() => tryLock(btoa(`wallet/${id}`), lease));
    return await work(async () => token);
  } finally {
    clearInterval(renewal);
    // This deletes the key only if it still belongs to this lease.
    await post('lease/revoke', { ID: lease }).catch(logError);
  }
};

/** The transaction also reads the token. A later read could return that of the next holder. */
async function tryLock(key: string, lease: string): Promise<number | false> {
  const read = { request_range: { key } };
  const { responses } = await post('kv/txn', {
    compare: [{ key, target: 'CREATE', result: 'EQUAL', create_revision: 0 }],
    success: [{ request_put: { key, lease } }, read],
    failure: [read],
  });
  const [holder] = responses.at(-1).response_range.kvs;
  return holder.lease === lease && Number(holder.create_revision);
}

let currentMember = 0;

/** Calls etcd's JSON API. After a failure, it turns to the next member, and stays with that. */
async function post(path: string, body: object) {
  for (let attempt = 1; ; attempt++) {
    const member = currentMember;
    try {
      const reply = await fetch(`${MEMBERS[member]}/v3/${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
        // A request that meets an election can hang for longer than the lease.
        signal: AbortSignal.timeout(1000),
      });
      if (!reply.ok) throw new Error(`etcd refused ${path}: ${await reply.text()}`);
      return await reply.json();
    } catch (error) {
      currentMember = (member + 1) % MEMBERS.length;
      if (attempt === 3) throw error;
    }
  }
}
