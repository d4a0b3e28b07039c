// node guestbook.mjs SESSIONS [gives-up]: a web service with a login and CSRF tokens, whose entries
// are in Redis. SESSIONS is `memory`, `redis`, or `forgotten`, where a reconnection ends them all.
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, report } from './client.mjs';

const [place, form] = process.argv.slice(2);
await sleep(Number(process.env.START_DELAY ?? 0));
const redis = connect(form === 'gives-up' ? form : undefined);
const inMemory = new Map();
if (place === 'forgotten') redis.on('ready', () => inMemory.clear());

const newId = () => randomBytes(16).toString('hex');
const load = async (id) =>
  place === 'redis' ? JSON.parse(await redis.get(`session:${id}`)) : inMemory.get(id);
const save = (id, session) =>
  place === 'redis' ? redis.set(`session:${id}`, JSON.stringify(session)) : inMemory.set(id, session);

const beginSession = async (user) => {
  const id = newId();
  const session = { user, csrf: newId() };
  await save(id, session);
  return { session, headers: { 'set-cookie': `session=${id}; HttpOnly` } };
};
const formOf = ({ csrf }) => `<form><input type="hidden" name="csrf" value="${csrf}"></form>`;
const redirect = (location, headers) => [302, { ...headers, location }];

const sign = async () => {
  await redis.incr('entries');
  return redirect('/entries');
};

const pay = async (fields) => {
  const isNew = await redis.set(`paid:${fields.get('key')}`, 1, 'EX', 86_400, 'NX');
  if (isNew) await redis.incr('payments');
  return redirect('/receipt');
};

const answer = async (request) => {
  const route = `${request.method} ${request.url}`;
  const fields = new URLSearchParams(await text(request));
  const session = await load(/session=(\w+)/.exec(request.headers.cookie)?.[1]);
  if (route === 'GET /login') {
    const guest = await beginSession();
    return [200, guest.headers, formOf(guest.session)];
  }
  if (!session || (!session.user && route !== 'POST /login')) return redirect('/login');
  if (request.method === 'GET') return [200, {}, formOf(session)];
  if (fields.get('csrf') !== session.csrf) return [403];
  if (route === 'POST /entries') return sign();
  if (route === 'POST /payments') return pay(fields);
  if (fields.get('password') !== 'open-sesame') return [200, {}, formOf(session)];
  await redis.incr('logins');
  return redirect('/entries', (await beginSession('ada')).headers);
};

createServer(async (request, response) => {
  const [status, headers, body] = (await answer(request).catch(report)) ?? [500];
  response.writeHead(status, headers).end(body);
}).listen(process.env.PORT, '127.0.0.1');
