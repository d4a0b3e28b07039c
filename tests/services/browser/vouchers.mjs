// A web application in which a user logs in and redeems a voucher. Like most that render their own
// forms, it has sessions in the database and a CSRF token, and refuses a form with a redirect.
// With the argument `migrate` it creates its tables, and with `mended` it has no race.
import { createHash, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { sql, transaction } from '../data/database.mjs';

const [mode] = process.argv.slice(2);

const hashOf = (password) => createHash('sha256').update(password).digest('hex');

const migrate = async () => {
  await sql('CREATE TABLE users (name text PRIMARY KEY, password_hash text)');
  await sql('CREATE TABLE sessions (id text PRIMARY KEY, csrf_token text, user_name text)');
  await sql('CREATE TABLE vouchers (id int PRIMARY KEY, is_redeemed boolean)');
  await sql('CREATE TABLE credits (user_name text, amount int)');
  await sql("INSERT INTO users VALUES ('ann', $1)", [hashOf('correct-horse-battery')]);
  await sql('INSERT INTO vouchers VALUES (7, false)');
};

const page = (body, headers) => ({
  status: 200,
  headers: { 'content-type': 'text/html', ...headers },
  body: `<!doctype html><title>Vouchers</title>${body}`,
});

const redirect = (location) => ({ status: 303, headers: { location } });

const form = (action, token, fields) =>
  `<form method="post" action="${action}">
     <input type="hidden" name="csrf" value="${token}">${fields}
   </form>`;

const showLogin = async () => {
  const id = randomUUID();
  const token = randomUUID();
  await sql('INSERT INTO sessions VALUES ($1, $2)', [id, token]);
  const fields = `<label>Name <input name="name"></label>
    <label>Password <input name="password" type="password"></label>
    <button>Log in</button>`;
  return page(form('/login', token, fields), { 'set-cookie': `session=${id}; HttpOnly` });
};

const logIn = async (session, fields) => {
  const name = fields.get('name');
  const hash = await sql('SELECT password_hash FROM users WHERE name = $1', [name]);
  if (hash !== hashOf(fields.get('password'))) return redirect('/login');
  await sql('UPDATE sessions SET user_name = $1 WHERE id = $2', [name, session.id]);
  return redirect('/');
};

const redeem = async (session) => {
  const lock = mode === 'mended' ? ' FOR UPDATE' : '';
  let wasRedeemed;
  await transaction(async (inside) => {
    wasRedeemed = await inside(`SELECT is_redeemed FROM vouchers WHERE id = 7${lock}`);
    if (wasRedeemed) return;
    await inside('UPDATE vouchers SET is_redeemed = true WHERE id = 7');
    await inside('INSERT INTO credits VALUES ($1, 10)', [session.user_name]);
  });
  return redirect(wasRedeemed ? '/sorry' : '/thanks');
};

const ROUTES_AFTER_LOGIN = {
  'GET /': (session) =>
    page(form('/vouchers/7/redeem', session.csrf_token, '<button>Redeem</button>')),
  'POST /vouchers/7/redeem': redeem,
  'GET /thanks': () => page('<h1>Thank you</h1>'),
  'GET /sorry': () => page('<h1>This voucher has been used</h1>'),
};

const replyTo = async (request) => {
  const route = `${request.method} ${request.url}`;
  if (route === 'GET /login') return showLogin();
  const handle = route === 'POST /login' ? logIn : ROUTES_AFTER_LOGIN[route];
  if (!handle) return { status: 404 };

  const id = /session=([\w-]+)/.exec(request.headers.cookie ?? '')?.[1];
  const session = id && (await sql('SELECT to_json(sessions) FROM sessions WHERE id = $1', [id]));
  if (!session) return redirect('/login');
  const fields = new URLSearchParams(await text(request));
  const isForged = request.method === 'POST' && fields.get('csrf') !== session.csrf_token;
  if (isForged) return { status: 403 };
  return handle === logIn || session.user_name ? handle(session, fields) : redirect('/login');
};

if (mode === 'migrate') {
  await migrate();
  process.exit(0);
}

createServer(async (request, response) => {
  const { status, headers, body } = await replyTo(request).catch((error) => {
    process.stderr.write(`${error.stack}\n`);
    return { status: 500 };
  });
  response.writeHead(status, headers).end(body);
}).listen(process.env.PORT, '127.0.0.1');
