// etcd3: a candidate waits for its own key after its transaction was retried. Use an etcd that
// nothing else uses.
//   npm install etcd3@1.1.2
//   node etcd3-waits-for-own-key.mjs 127.0.0.1:2379
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3 } from 'etcd3';

const [host, port] = process.argv[2].split(':');
const admin = new Etcd3({ hosts: process.argv[2] });
const name = `orders-${process.pid}`;
const candidates = () => admin.getAll().prefix(`election/${name}/`).keys();

// The proxy loses one reply: that to the transaction which creates the candidate's key.
let hasLostReply = false;
const proxy = createServer((client) => {
  const server = connect(Number(port), host).on('error', () => client.destroy());
  client.on('error', () => server.destroy());
  client.pipe(server).pipe(client);
  client.on('data', async (bytes) => {
    if (hasLostReply || !bytes.includes('only-candidate')) return;
    hasLostReply = true;
    server.unpipe(client);
    while ((await candidates()).length === 0) await sleep(10);
    await admin.put('unrelated').value('Any write advances the revision.');
    client.destroy();
    server.destroy();
  });
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');

const campaign = new Etcd3({ hosts: `127.0.0.1:${proxy.address().port}` })
  .election(name, 5)
  .campaign('only-candidate');
const outcome = await Promise.race([
  campaign.wait().then(
    () => 'elected',
    (error) => `error: ${error.message}`,
  ),
  sleep(15_000, 'neither elected nor failed after 15 s, or three leases'),
]);
console.log('expected: the only candidate is elected, or gets an error');
console.log(`observed: ${outcome}; leader() returns ${await admin.election(name).leader()}`);
process.exit();
