// The client of box-office.mjs. Each argument names a journey.
import assert from 'node:assert';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { request } from 'node:http';
import { gzipSync } from 'node:zlib';

const { BASE_URL } = process.env;

const logIn = async (member) => {
  const options = { method: 'POST', redirect: 'manual' };
  const { headers } = await fetch(`${BASE_URL}/login`, { ...options, body: `member=${member}&password=open-sesame` });
  return (path, more) =>
    fetch(new URL(path, BASE_URL), { ...options, headers: { cookie: headers.get('set-cookie') }, ...more });
};

const send = await logIn('ann');
const get = (path) => send(path, { method: 'GET' });

const JOURNEYS = {
  async refund() {
    const order = (await send('/orders')).headers.get('location');
    await send(`${order}/pay`);
    await send(`${order}/refund`);
  },
  async cancel() {
    const order = (await send('/orders')).headers.get('location');
    await send(`${order}/pay`);
    assert.equal((await send(`${order}/cancel`)).status, 409);
  },
  async 'two-users'() {
    const sendAsBob = await logIn('bob');
    await send('/front-row');
    await sendAsBob('/front-row');
  },
  async protocols() {
    const events = (await get('/events')).body.getReader();
    const poll = await get('/poll');
    const headers = { connection: 'upgrade', upgrade: 'websocket' };
    const [, socket] = await once(request(`${BASE_URL}/socket`, { headers }).end(), 'upgrade');
    const poster = randomBytes(3_000_000);
    const body = new Blob([gzipSync(poster)]).stream();
    const stored = await send('/poster', { method: 'PUT', body, duplex: 'half' });
    assert.equal(await stored.text(), createHash('sha256').update(poster).digest('hex'));
    await poll.text();
    assert.match(Buffer.from((await events.read()).value).toString(), /poster/);
    socket.write('ping');
    assert.equal(String(await once(socket, 'data')), 'ping');
    assert.equal((await send('/letters')).status, 200);
  },
  async once() {
    for (const path of ['/preview', '/first-view', '/welcome', '/stamp']) await get(path);
    await send('/preview');
  },
  edit: () => send('/edit'),
  message: () => send('/edit-with-message'),
  limit: () => send('/views/10').then(() => send('/views/80')),
  view: () => get('/shows/1'),
  code: () => send('/codes/7'),
  reprint: () => send('/reprint'),
  job: () => send('/jobs'),
  later: () => send('/later'),
  'slow-page': () => get('/slow-page'),
  fail: () => assert.fail('a check of the client'),
};

for (const name of process.argv.slice(2)) await JOURNEYS[name]();
process.exit(0);
