/**
 * node-consul's lock, which renews its session and emits `end` at a loss. `short-wait` keeps its
 * blocking queries shorter than the session.
 */
import connect from 'consul';
import { KEY, LEASE, serve, VARIANTS, work } from './protocol.mjs';

const [host, port] = process.env.CONSUL_HTTP_ADDR.replace('http://', '').split(':');
const client = connect({ host, port });
const wait = VARIANTS.includes('short-wait') ? { lockWaitTime: '1s' } : {};

await serve(async () => {
  const lock = client.lock({
    key: KEY,
    session: { ttl: `${Math.ceil(LEASE / 1000)}s`, lockdelay: '1s' },
    ...wait,
  });
  const loss = new AbortController();
  lock.on('error', console.error).on('end', () => loss.abort());
  const [grant, end] = ['acquire', 'end'].map(
    (event) => new Promise((resolve) => lock.once(event, resolve)),
  );
  lock.acquire();
  await Promise.race([grant, end]);
  if (loss.signal.aborted) return;
  await work(loss.signal);
  if (!loss.signal.aborted) lock.release();
  await end;
});
