/** The lock of a wallet on Consul: a key with a session. Its token is the key's ModifyIndex. */
import { logError, untilGranted, type WithLock } from './lock.mts';

/** A session may last twice as long. Below 10 s, the servers need the setting `session_ttl_min`. */
const TTL_MS = Number(process.env.LOCK_TTL_MS ?? 10_000);
const CONFLICT = 409;

export const withLock: WithLock = async (id, work) => {
  const { ID: session } = await put('session/create', {
    TTL: `${TTL_MS}ms`,
    // By default, nobody gets the lock for 15 s after its session has ended.
    LockDelay: '0s',
    // By default, the session ends when the Consul node that has created it fails.
    NodeChecks: [],
  });
  const renewal = setInterval(() => put(`session/renew/${session}`).catch(logError), TTL_MS / 3);
  try {
    const token = await untilGranted(() => tryLock(`wallet/${id}`, session));
    return await work(async () => token);
  } finally {
    clearInterval(renewal);
    // This frees the key only if it still belongs to this session.
    await put(`session/destroy/${session}`).catch(logError);
  }
};

/** Unlike `?acquire`, a transaction returns the token. A later read could return a successor's. */
async function tryLock(key: string, session: string): Promise<number | false> {
  const lock = { Verb: 'lock', Key: key, Session: session };
  const { Errors, Results } = await put('txn', [{ KV: lock }]);
  return !Errors && Results[0].KV.ModifyIndex;
}

async function put(path: string, body?: object) {
  const reply = await fetch(`http://${process.env.CONSUL_HTTP_ADDR}/v1/${path}`, {
    method: 'PUT',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(5000),
  });
  if (reply.ok || reply.status === CONFLICT) return await reply.json();
  throw new Error(`Consul refused ${path}: ${await reply.text()}`);
}
