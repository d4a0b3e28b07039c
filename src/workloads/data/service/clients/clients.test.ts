// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Requests name their values in this way.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { AppRequest, FollowUp, HttpRequest } from '../../../../model/app-request.ts';
import { openShell } from '../../../../testbed/shell.ts';
import { Clients, HOMES } from './clients.ts';
import { startInstance } from './instance.fixture.ts';

const newFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
};

/** Prepares the request in a real shell, sends it and its follow-ups, and returns what has arrived. */
const arrivalsOf = async (
  request: AppRequest,
  followUps: readonly (FollowUp | undefined)[],
  prepare?: string,
) => {
  const { port, received } = await startInstance();
  const folder = newFolder();
  const source = { kind: 'program', command: ['shop'] } as const;
  const values = { listen: String(port), folder };
  await using shell = await openShell(
    { source, on: 'single', environment: {}, lockName: 'lock' },
    { variables: {}, files: {}, values, fileFolder: folder },
    '--load',
    () => ({
      nodes: [{ name: 'redis-1', address: { host: '127.0.0.1', port } }],
      sentinels: [],
      natMap: {},
    }),
  );
  const { signal } = new AbortController();
  const clients = new Clients({
    options: { requests: [request], verifySerial: true, ...(prepare && { prepare }) },
    shellOf: () => shell,
    now: () => 0,
    signal,
  });
  await clients.prepare([0, 0], HOMES);
  for (const followUp of [undefined, ...followUps])
    await clients.send('c1', { side: 1, followUp, signal });
  return received;
};

const arrivalOf = async (request: AppRequest, prepare?: string) =>
  (await arrivalsOf(request, [], prepare))[0];

const post = (parts: Partial<HttpRequest>): AppRequest => ({
  name: 'pay',
  http: { method: 'POST', path: '/', ...parts },
});

it('tells the values ${job} and ${listen} from the placeholders', async () => {
  const request = post({ path: '/${job}/${listen}/{job}', body: '{"job":{job},"text":"{{job}}"}' });
  const { url = '', body } = (await arrivalOf(request, 'echo job=42; echo listen=no')) ?? {};
  expect(url).toMatch(/^\/42\/no\/\d{9}$/);
  expect(body).toBe(`{"job":${url.slice(-9)},"text":"{{job}}"}`);
});

it('leaves the variables of a preparation and of a command to the shell', async () => {
  const command = 'curl -s "http://127.0.0.1:{listen}/${job}/${listen}/{job}"';
  const prepare = 'job=42; echo "job=${job}"; echo listen=no';
  expect((await arrivalOf({ name: 'pay', command }, prepare))?.url).toMatch(/^\/42\/no\/\d{9}$/);
});

const curl = (key: string): AppRequest => ({
  name: 'pay',
  command: `curl -s -H 'Idempotency-Key: ${key}' http://127.0.0.1:{listen}/`,
});
const withKey = (key: string): AppRequest => post({ headers: { 'Idempotency-Key': key } });

describe.each([
  ['a request', withKey],
  ['a command', curl],
])('the follow-up of %s', (_, requestWith) => {
  const keysOf = async (key: string, ...followUps: (FollowUp | undefined)[]) =>
    (await arrivalsOf(requestWith(key), followUps)).map(
      ({ headers }) => headers['idempotency-key'],
    );

  it('has the same {job} only if it is a retry', async () => {
    const [first, retry, another, fresh] = await keysOf('{job}', 'retry', undefined, 'new');
    expect(retry).toBe(first);
    expect(new Set([first, another, fresh]).size).toBe(3);
  });

  it('gets another key of the same form only if it is a new request', async () => {
    const uuid = '6f1c2a9e-4b7d-4c3a-9e55-0a1b2c3d4e5f';
    expect(await keysOf(uuid, 'retry', undefined, 'new')).toEqual([
      ...[uuid, uuid, uuid],
      expect.stringMatching(/^6f1c2a9e-4b7d-4c3a-9e55-0a1\d{9}$/),
    ]);
  });
});

it('sends prepared numbers with all their digits', async () => {
  const request = post({ path: '/${id}', body: '{"price":${items.0.price}}' });
  const prepare = `echo '{"id": 9007199254740993, "items": [{"price": 1.10}]}'`;
  expect(await arrivalOf(request, prepare)).toMatchObject({
    url: '/9007199254740993',
    body: '{"price":1.10}',
  });
});

it.each([
  ['Cookie', 'locale=en', 'session=abc; locale=en'],
  ['cookie', 'locale=en;theme=a=b;', 'session=abc; locale=en; theme=a=b'],
  ['COOKIE', 'Session=other; session=own', 'session=own; Session=other'],
])('joins the header %s: %s and the prepared cookies', async (name, value, cookie) => {
  const prepare = `printf '127.0.0.1\\tFALSE\\t/\\tFALSE\\t0\\tsession\\tabc\\n' >>"$COOKIES"`;
  const arrival = await arrivalOf(post({ headers: { [name]: value } }), prepare);
  expect(arrival?.headers.cookie).toBe(cookie);
});

describe('a body in a file', () => {
  const fileWith = (name: string, content: string | Buffer): string => {
    const file = join(newFolder(), name);
    writeFileSync(file, content);
    return file;
  };
  const JSON_TYPE = 'application/json';
  const FORM_TYPE = 'application/x-www-form-urlencoded';

  it.each([
    ['a.json', '\uFEFF{\r\n"a": "${name}"}\r\n', JSON_TYPE, '{\r\n"a": "a\\"&b"}\r\n'],
    ['a.json', Buffer.from('\uFEFF["é"]', 'utf16le'), JSON_TYPE, '["é"]'],
    ['a.JSON', '7', JSON_TYPE, '7'],
    ['body', '[${SIDE}]', JSON_TYPE, '[1]'],
    ['form.txt', 'a=1&\r\nb=${name}\n', FORM_TYPE, 'a=1&b=a%22%26b'],
    ['a.csv', '\uFEFFa,b\r\n${SIDE},2\r\n', 'text/csv', '\uFEFFa,b\r\n1,2\r\n'],
    ['empty', '', FORM_TYPE, ''],
  ])('sends %s with %j as %s', async (name, content, type, sent) => {
    const request = post({ bodyFile: fileWith(name, content) });
    const arrival = await arrivalOf(request, `echo 'name=a"&b'`);
    expect(arrival?.bytes.toString()).toBe(sent);
    expect(arrival?.headers['content-type']).toBe(type);
  });

  it.each(['\xff\xfe\r\n${x}{job}', '\0\r\n${x}'])(
    'sends the bytes %j as they are',
    async (text) => {
      const bytes = Buffer.from(text, 'latin1');
      expect(await arrivalOf(post({ bodyFile: fileWith('upload', bytes) }))).toMatchObject({
        bytes,
        headers: { 'content-type': 'application/octet-stream' },
      });
    },
  );

  it('takes its type from a header', async () => {
    const headers = { 'Content-Type': 'text/plain' };
    expect(await arrivalOf(post({ headers, bodyFile: fileWith('a.json', 'a\n') }))).toMatchObject({
      body: 'a\n',
      headers: { 'content-type': 'text/plain' },
    });
  });

  it('is missed with one line, if a replay no longer finds it', async () => {
    await expect(arrivalOf(post({ bodyFile: 'gone.json' }))).rejects.toMatchObject({
      exitCode: 64,
      message: 'the request "pay" sends the file gone.json, which does not exist',
    });
  });

  it('is not looked for if a stored run has a text that begins with @', async () => {
    expect((await arrivalOf(post({ body: '@body.json' })))?.body).toBe('@body.json');
  });
});
