// The locks of account.mjs. Each runs some work, and resolves to false if the lock is taken. The
// work gets `readHolder`, which asks the server for the token of the lock's present holder.
import { randomUUID } from 'node:crypto';

const KEY = 'accounts/1';
const RENEWAL_INTERVAL = 500;
// ZooKeeper's numbers for two kinds of znode, and for its permissions.
const PERSISTENT = 0;
const EPHEMERAL_SEQUENTIAL = 3;
const ALL_PERMISSIONS = 31;
const ignore = () => {};

/** Asks one member after the other, as a client library does. */
const askAny = async (members, ask) => {
  const [member, ...others] = members;
  return others.length === 0 ? ask(member) : ask(member).catch(() => askAny(others, ask));
};

const send = (url, method, body) =>
  fetch(url, { method, body: JSON.stringify(body), signal: AbortSignal.timeout(30_000) });

const whileRenewed = async (renew, release, work) => {
  const timer = setInterval(() => renew().catch(ignore), RENEWAL_INTERVAL);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    await release().catch(ignore);
  }
};

const etcd = () => {
  const members = process.env.ETCD_ENDPOINTS.split(',').map((url) => url.replace('http://', ''));
  const ask = (path, body) =>
    askAny(members, async (member) => {
      const response = await send(`http://${member}/v3/${path}`, 'POST', body);
      if (!response.ok) throw new Error(`etcd answered ${response.status}`);
      return response.json();
    });
  const key = btoa(KEY);
  return async (work) => {
    const { ID } = await ask('lease/grant', { TTL: 3 });
    const readHolder = async () => {
      const [entry] = (await ask('kv/range', { key })).kvs ?? [];
      return entry && { token: entry.create_revision, isOwn: entry.lease === ID };
    };
    return whileRenewed(
      () => ask('lease/keepalive', { ID }),
      () => ask('lease/revoke', { ID }),
      async () => {
        const { succeeded = false } = await ask('kv/txn', {
          compare: [{ key, target: 'CREATE', create_revision: '0' }],
          success: [{ request_put: { key, lease: ID } }],
        });
        return succeeded && work({ readHolder });
      },
    );
  };
};

const consul = () => {
  const ask = async (method, path, body) => {
    const response = await send(`http://${process.env.CONSUL_HTTP_ADDR}/v1/${path}`, method, body);
    return response.json();
  };
  return async (work) => {
    const { ID } = await ask('PUT', 'session/create', { TTL: '2s', LockDelay: '0s' });
    const readHolder = async () => {
      const [entry] = await ask('GET', `kv/${KEY}?consistent`);
      return { token: entry.ModifyIndex, isOwn: entry.Session === ID };
    };
    return whileRenewed(
      () => ask('PUT', `session/renew/${ID}`),
      () => ask('PUT', `session/destroy/${ID}`),
      async () => (await ask('PUT', `kv/${KEY}?acquire=${ID}`, '')) && work({ readHolder }),
    );
  };
};

/** It waits in a queue, with a session for each request. */
const zookeeper = async () => {
  const { ZookeeperConnection, flag, int, text } = await import(
    '../../../src/servers/kinds/zookeeper/wire-client.ts'
  );
  const queue = '/account-1';
  const open = () =>
    askAny(process.env.ZOOKEEPER_CONNECT.split(','), (member) => {
      const [host, port] = member.split(':');
      const session = { timeout: 3_000, seen: 0n };
      return ZookeeperConnection.open({ host, port }, session, AbortSignal.timeout(1_000));
    });
  const create = async (session, path, mode) => {
    const access = [int(1), int(ALL_PERMISSIONS), text('world'), text('anyone')];
    return (await session.ask('create', text(path), text(''), ...access, int(mode))).text();
  };
  const waitersIn = async (session) => {
    const reply = await session.ask('children', text(queue), flag(false));
    return Array.from({ length: reply.int() }, () => `${queue}/${reply.text()}`).sort();
  };
  const holderIn = async (session, own) => {
    const [first] = await waitersIn(session);
    const stat = first && (await session.ask('exists', text(first), flag(false)));
    return stat && { token: stat.long(), isOwn: first === own };
  };
  const holderInNewSession = async (own) => {
    const session = await open();
    return holderIn(session, own).finally(() => session.end());
  };
  const awaitTurn = async (session, own) => {
    const waiters = await waitersIn(session);
    if (!waiters.includes(own)) throw new Error('the session has expired');
    if (waiters[0] === own) return;
    await session.waitUntilGone(waiters[waiters.indexOf(own) - 1]);
    await awaitTurn(session, own);
  };

  const first = await open();
  await create(first, queue, PERSISTENT).catch(ignore);
  first.end();
  return async (work) => {
    const session = await open();
    return whileRenewed(
      () => session.ask('ping'),
      () => session.ask('close').finally(() => session.end()),
      async () => {
        const own = await create(session, `${queue}/lock-`, EPHEMERAL_SEQUENTIAL);
        await awaitTurn(session, own);
        // Clients commonly repeat a read whose session has expired.
        const readHolder = () => holderIn(session, own).catch(() => holderInNewSession(own));
        return work({ readHolder });
      },
    );
  };
};

const redis = async () => {
  const { Redis } = await import('ioredis');
  const client = new Redis(process.env.REDIS_URL).on('error', ignore);
  const ACQUIRE = `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', 2000) then return 0 end
    return redis.call('INCR', KEYS[2])`;
  const RELEASE = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])`;
  return async (work) => {
    const owner = randomUUID();
    if (!(await client.eval(ACQUIRE, 2, KEY, 'tokens', owner))) return false;
    const readHolder = async () => {
      const [holder, token] = await client.mget(KEY, 'tokens');
      return { token, isOwn: holder === owner };
    };
    return work({ readHolder }).finally(() => client.eval(RELEASE, 1, KEY, owner));
  };
};

const withConnection = async (pool, use) => {
  const connection = await pool.connect();
  return use(connection).finally(() => connection.release());
};

/** The work takes other connections from the pool, as it would under an ORM. */
const advisory = (pool) => (work) =>
  withConnection(pool, async (connection) => {
    const { rows } = await connection.query('SELECT pg_try_advisory_lock(1) AS granted');
    const unlock = () => connection.query('SELECT pg_advisory_unlock(1)').catch(ignore);
    return rows[0].granted && work({}).finally(unlock);
  });

const transaction = (pool) => (work) =>
  withConnection(pool, async (database) => {
    await database.query('BEGIN');
    await database.query('SELECT pg_advisory_xact_lock(1)');
    return work({ database }).finally(() => database.query('COMMIT'));
  });

export const LOCKS = { etcd, consul, zookeeper, redis, advisory, transaction };
