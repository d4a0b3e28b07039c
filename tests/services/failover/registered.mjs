// A service that registers itself in etcd, through its JSON gateway. Its requests need no etcd, so
// only the registration shows whether it has recovered. The argument names its mistake:
// - `once`: it does not register again after its lease has expired.
// - `one-member`: it knows only the first member.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [mistake] = process.argv.slice(2);
const members = process.env.ETCD_ENDPOINTS.split(',').slice(0, mistake === 'one-member' ? 1 : 3);

const call = async (path, body) => {
  try {
    const response = await fetch(`${members[0]}/v3/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(2_000),
    });
    if (!response.ok) throw new Error(`${path}: status ${response.status}`);
    return await response.json();
  } catch (error) {
    members.push(members.shift());
    throw error;
  }
};

const register = async () => {
  const { ID } = await call('lease/grant', { TTL: 8 });
  await call('kv/put', { key: btoa(`/services/prices/${process.pid}`), lease: ID });
  return ID;
};

const server = createServer((_request, response) => response.end());
let lease;

const keepRegistered = async () => {
  if (lease === undefined) {
    lease = await register();
    server.listen(process.env.PORT, '127.0.0.1');
  }
  const { result } = await call('lease/keepalive', { ID: lease });
  const hasExpired = result !== undefined && result.TTL === undefined;
  if (hasExpired && mistake !== 'once') lease = await register();
};

for (;;) {
  await keepRegistered().catch((error) => console.error(error.message));
  await sleep(500);
}
