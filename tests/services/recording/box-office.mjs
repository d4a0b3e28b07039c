// A service with the habits that make recording and replaying hard. journeys.mjs is its client.
import { createHash, randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { sql, transaction } from '../data/database.mjs';

const { PORT, SESSIONS, SESSION_LOG, SESSION_USES = Number.POSITIVE_INFINITY } = process.env;
const [mode] = process.argv.slice(2);

const SCHEMA = [
  'CREATE TABLE sessions (id varchar(40) PRIMARY KEY, member varchar(20), message text)',
  'CREATE TABLE orders (id serial PRIMARY KEY, state varchar(20))',
  'CREATE TABLE refunds (id serial PRIMARY KEY, order_id int)',
  'CREATE TABLE shows (id int PRIMARY KEY, views int, version int, front_row varchar(20))',
  'INSERT INTO shows VALUES (1, 0, 0, NULL)',
  'CREATE TABLE posters (digest varchar(64))',
  'CREATE TABLE letters (id serial PRIMARY KEY)',
  'CREATE TABLE previews (name varchar(20) PRIMARY KEY)',
  'CREATE TABLE jobs (id serial PRIMARY KEY)',
];

if (mode === 'migrate') {
  for (const statement of SCHEMA) await sql(statement);
  process.exit(0);
}

const countViewBadly = async () => {
  const views = await sql('SELECT views FROM shows');
  await sql(`UPDATE shows SET views = ${views + 1}`);
};

while (mode === 'worker') {
  const job = await sql('DELETE FROM jobs WHERE id = (SELECT min(id) FROM jobs) RETURNING id');
  await (job ? countViewBadly() : setTimeout(100));
}

const sessionsInMemory = new Map();
const usesOfSessions = new Map();
const usedCodes = new Set();
const news = new EventEmitter();

/** With a log, which all runs share, only the very first session ends. */
const mayEnd = (session) => {
  if (!SESSION_LOG) return true;
  appendFileSync(SESSION_LOG, `${session}\n`);
  return readFileSync(SESSION_LOG, 'utf8').startsWith(session);
};

const memberOf = async ({ headers }) => {
  const session = /session=([\w-]+)/.exec(headers.cookie)?.[1];
  // A count of uses stands in for a token's lifetime, which would depend on the machine's speed.
  usesOfSessions.set(session, (usesOfSessions.get(session) ?? 0) + 1);
  if (usesOfSessions.get(session) > Number(SESSION_USES) && mayEnd(session)) return undefined;
  if (SESSIONS === 'memory') return sessionsInMemory.get(session);
  return sql(`SELECT member FROM sessions WHERE id = '${session}'`);
};

const redirect = (location, headers) => ({ status: 303, headers: { location, ...headers } });
const page = (text) => ({ body: `<p>${text}</p><input type="hidden" value="${randomUUID()}">` });

const onceInInstance = (work) => {
  let done;
  return async () => {
    done ??= work();
    await done;
  };
};

const ROUTES = {
  'POST /login': async ({ body }) => {
    const session = randomUUID();
    const member = /member=(\w+)/.exec(body)[1];
    if (SESSIONS === 'memory') sessionsInMemory.set(session, member);
    else await sql(`INSERT INTO sessions VALUES ('${session}', '${member}', '')`);
    return redirect('/', { 'set-cookie': `session=${session}` });
  },
  'POST /orders': async () => {
    await sql("INSERT INTO orders (state) VALUES ('new')");
    return redirect(`http://127.0.0.1:${PORT}/orders/${await sql('SELECT max(id) FROM orders')}`);
  },
  'POST /orders/N/pay': async ({ id }) =>
    page((await sql(`UPDATE orders SET state = 'paid' WHERE id = ${id} AND state = 'new'`)) ? 'Thank you' : 'Sorry'),
  'POST /orders/N/cancel': async ({ id }) => {
    if ((await sql(`SELECT state FROM orders WHERE id = ${id}`)) === 'paid') return { status: 409 };
    await sql(`UPDATE orders SET state = 'cancelled' WHERE id = ${id}`);
  },
  'POST /orders/N/refund': async ({ id }) => {
    let isPaid;
    await transaction(async (inside) => {
      const lock = mode === 'mended' ? ' FOR UPDATE' : '';
      isPaid = (await inside(`SELECT state FROM orders WHERE id = ${id}${lock}`)) === 'paid';
      if (!isPaid) return;
      await inside(`UPDATE orders SET state = 'refunded' WHERE id = ${id}`);
      await inside(`INSERT INTO refunds (order_id) VALUES (${id})`);
    });
    return redirect(isPaid ? '/refunds' : '/sorry');
  },
  /** Its race leaves the same rows as a serial order does, and only the pages show it. */
  'POST /front-row': async ({ member }) => {
    const owner = await sql('SELECT front_row FROM shows');
    if (owner && owner !== member) return page('This seat is taken');
    await sql(`UPDATE shows SET front_row = '${member}'`);
    return page('This seat is yours');
  },
  /** It is correct, and refuses only in a race. */
  'POST /edit': async () => {
    const version = await sql('SELECT version FROM shows');
    const isSaved = await sql(`UPDATE shows SET version = ${version + 1} WHERE version = ${version}`);
    return page(isSaved ? 'The show' : 'The show was edited by someone else');
  },
  'POST /edit-with-message': async ({ member }) => {
    const { body } = await ROUTES['POST /edit']();
    await sql(`UPDATE sessions SET message = '${/someone/.test(body) ? 'Sorry' : 'Saved'}' WHERE member = '${member}'`);
    return redirect('/shows');
  },
  'POST /views/N': async ({ id }) => {
    if ((await sql('SELECT views FROM shows')) + Number(id) > 100) return { status: 409 };
    await sql(`UPDATE shows SET views = views + ${id}`);
  },
  'GET /shows/N': countViewBadly,
  'PUT /poster': async ({ body }) => {
    const digest = createHash('sha256').update(gunzipSync(body)).digest('hex');
    await sql(`INSERT INTO posters VALUES ('${digest}')`);
    news.emit('poster');
    return { body: digest };
  },
  'GET /poll': async ({ response }) => {
    response.flushHeaders();
    await once(news, 'poster');
  },
  'GET /events': async ({ response }) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
    news.once('poster', () => response.write('data: poster\n\n'));
    await once(response, 'close');
  },
  'GET /letterhead': () => page('Dear member'),
  'POST /letters': async ({ request: { headers } }) => {
    await (await fetch(`http://${headers.host}/letterhead`, { headers: { cookie: headers.cookie } })).text();
    await sql('INSERT INTO letters VALUES (DEFAULT)');
  },
  /** It refuses a second use silently. */
  'POST /codes/N': async ({ id }) => {
    if (!usedCodes.has(id)) await countViewBadly();
    usedCodes.add(id);
  },
  'GET /preview': onceInInstance(() => sql("INSERT INTO previews VALUES ('small') ON CONFLICT DO NOTHING")),
  'POST /preview': onceInInstance(() => sql("INSERT INTO previews VALUES ('large')")),
  'GET /first-view': onceInInstance(countViewBadly),
  'GET /welcome': onceInInstance(() => sql('INSERT INTO letters VALUES (DEFAULT)')),
  'GET /stamp': onceInInstance(() => sql("INSERT INTO posters VALUES ('stamp')")),
  /** Only a second click has the race. */
  'POST /reprint': async () => {
    if (!(await sql("INSERT INTO previews VALUES ('print') ON CONFLICT DO NOTHING"))) await countViewBadly();
  },
  'POST /jobs': () => sql('INSERT INTO jobs VALUES (DEFAULT)'),
  'POST /later': () => void setTimeout(150).then(countViewBadly),
  'GET /slow-page': () => setTimeout(600),
};

const answerOn = async (request, response) => {
  const route = `${request.method} ${request.url.replace(/\d+/, 'N')}`;
  const body = await buffer(request);
  const member = route === 'POST /login' || (await memberOf(request));
  if (!member) return redirect('/login');
  return ROUTES[route]({ request, response, body, member, id: /\d+/.exec(request.url)?.[0] });
};

createServer(async (request, response) => {
  const answer = await answerOn(request, response).catch((error) => {
    process.stderr.write(`${error.stack}\n`);
    return { status: 500 };
  });
  if (!response.headersSent) response.writeHead(answer?.status ?? 200, answer?.headers);
  response.end(answer?.body);
})
  .on('upgrade', (_, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
    socket.on('error', () => {}).pipe(socket);
  })
  .listen(PORT, '127.0.0.1');
