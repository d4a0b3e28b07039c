// node guest.mjs PATH...: the client of guestbook.mjs. It logs in, and submits each path's form.
let cookie = '';

const send = async (path, options) => {
  const url = process.env.BASE_URL + path;
  const response = await fetch(url, { ...options, headers: { cookie }, redirect: 'manual' });
  cookie = response.headers.getSetCookie()[0]?.split(';')[0] ?? cookie;
  return response.text();
};

const submit = async (path, fields) => {
  const [, csrf] = /value="(\w+)"/.exec(await send(path));
  await send(path, { method: 'POST', body: new URLSearchParams({ csrf, ...fields }) });
};

await submit('/login', { password: 'open-sesame' });
for (const path of process.argv.slice(2)) await submit(path, { key: 'first' });
