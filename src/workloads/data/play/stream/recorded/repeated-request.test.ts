import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { Field } from '../../../../../servers/http-passing.ts';
import { type Visit, Visits } from '../../../learn/recording/visits.ts';
import { type Respond, startInstance } from '../../../service/clients/instance.fixture.ts';
import { type RawAnswer, sendRaw } from '../../../service/clients/raw-request.ts';
import { ClientSession, type Login, loggedOut, possibleLoginsOf } from './client-session.ts';
import { loggedOutAnswerOf } from './recorded-reply.ts';
import { type Repeatable, RepeatedRequest } from './repeated-request.ts';

const { signal } = new AbortController();
const SECOND = 1e9;

/** Records a client of the instance on this port. */
const clientOf = (port: number) => {
  const visits = new Visits();
  return async (route: string, headers: Record<string, string> = {}, text = '') => {
    const [method = '', url = ''] = route.split(' ');
    const body = Buffer.from(text);
    const fields: Field[] = Object.entries({
      host: 'localhost',
      'content-length': `${body.length}`,
      ...headers,
    });
    const message = { head: { method, url, httpVersion: '1.1', fields }, body };
    const answer = (await sendRaw(port, message, signal)) as RawAnswer;
    const cookie = answer.fields.find(([name]) => name === 'set-cookie')?.[1] ?? '';
    return { visit: visits.add(message, answer), answer, cookie };
  };
};

const repeaterOf = (
  ports: readonly number[],
  request: Pick<Repeatable, 'visit' | 'usual' | 'login'> & Partial<Repeatable>,
) => {
  const clock = { now: 0 };
  const repeated = new RepeatedRequest(
    { route: 'POST /notes', reloadsPages: false, ...request },
    {
      transportTo: (side, limit) => (message) => sendRaw(ports[side - 1] as number, message, limit),
      now: () => clock.now,
      refusedIf: undefined,
      newestSessions: new Map(),
    },
  );
  const send = async (side: 1 | 2 = 1): Promise<string> => {
    const { outcome, inShort } = await repeated.send(side, signal);
    return `${outcome} ${inShort}`;
  };
  return { repeated, send, clock };
};

/** Its session keeps its id at the login, and its tokens vary in length and need escaping. */
const startFormService = async ({ rotatesToken = false } = {}) => {
  const sessions = new Map<string, { isIn: boolean; token: string }>();
  const state = { isOutOfReach: false, tokenCount: 0 };
  const newToken = (): string => `${randomUUID()}+${'a'.repeat(++state.tokenCount)}=`;
  const pageWith = (token: string): string =>
    `<i value="${randomUUID()}"><input name="csrf" value="${token}">`;
  const welcome: Respond = (response) => {
    const id = randomUUID();
    const token = newToken();
    if (!state.isOutOfReach) sessions.set(id, { isIn: false, token });
    response.setHeader('set-cookie', `id=${id}`).end(pageWith(token));
  };
  const respond: Respond = (response, { method, url, headers, body }) => {
    const redirect = (location: string) => response.writeHead(302, { location }).end();
    const session = !state.isOutOfReach && sessions.get(headers.cookie?.slice(3) ?? '');
    if (!session || !(session.isIn || url === '/enter')) return redirect('/login');
    if (method === 'GET') return response.end(pageWith(session.token));
    if (new URLSearchParams(body).get('csrf') !== session.token)
      return response.writeHead(422).end();
    if (url === '/enter' || rotatesToken) Object.assign(session, { isIn: true, token: newToken() });
    return redirect('/notes');
  };
  const instance = await startInstance((response, request) =>
    (request.method === 'GET' && request.url === '/enter' ? welcome : respond)(response, request),
  );
  const countOf = (url: string): number =>
    instance.received.filter((one) => one.method === 'POST' && one.url === url).length;
  return { port: instance.port, sessions, state, countOf };
};

const recordForm = async (port: number) => {
  const send = clientOf(port);
  const formOf = ({ body }: RawAnswer): string =>
    `${new URLSearchParams({ csrf: /csrf" value="(.*)"/.exec(body)?.[1] ?? '' })}`;
  const { cookie, answer } = await send('GET /enter');
  const login = await send('POST /enter', { cookie }, formOf(answer));
  const page = await send('GET /notes', { cookie });
  const { visit } = await send('POST /notes', { cookie }, formOf(page.answer));
  return { visit, login: [login.visit], usual: { status: 302, redirect: '/notes' } };
};

describe('a form with a CSRF token', () => {
  it('has its login among those to try, although that sets no cookie', async () => {
    const { visit, login } = await recordForm((await startFormService()).port);
    expect(possibleLoginsOf(visit)).toEqual([[], login]);
  });

  it('logs in on an instance that does not know the recorded session', async () => {
    const first = await startFormService();
    const second = await startFormService();
    const { repeated, send } = repeaterOf([first.port, second.port], await recordForm(first.port));
    expect((await repeated.sendFirst(2, signal)).outcome).toBe('accepted');
    expect([await send(1), await send(2)]).toEqual(['accepted 302', 'accepted 302']);
    expect([first.countOf('/enter'), second.countOf('/enter')]).toEqual([1, 1]);
  });

  it('does not confirm a redirect to the login, and logs in before the next request', async () => {
    const service = await startFormService();
    const { send } = repeaterOf([service.port], await recordForm(service.port));
    service.sessions.clear();
    expect([await send(), await send()]).toEqual(['unknown 302 (logged out)', 'accepted 302']);
    expect(service.countOf('/notes')).toBe(3);
  });

  it('keeps a session that was only out of reach, and logs in at most once a second', async () => {
    const service = await startFormService();
    const { send, clock } = repeaterOf([service.port], await recordForm(service.port));
    service.state.isOutOfReach = true;
    for (let sent = 0; sent < 5; sent += 1) await send();
    expect(service.countOf('/enter')).toBe(2);
    clock.now += SECOND;
    await send();
    service.state.isOutOfReach = false;
    expect(await send()).toBe('accepted 302');
    expect(service.countOf('/enter')).toBe(3);
  });

  it('begins no second login while one is under way', async () => {
    const service = await startFormService();
    const { send, clock } = repeaterOf([service.port], await recordForm(service.port));
    service.sessions.clear();
    await send();
    const withLogin = send();
    clock.now += 5 * SECOND;
    await Promise.all([withLogin, send()]);
    expect(service.countOf('/enter')).toBe(2);
  });

  it('ends a login that is given up before its first step', async () => {
    const service = await startFormService();
    const { repeated, send } = repeaterOf([service.port], await recordForm(service.port));
    service.sessions.clear();
    await send();
    expect((await repeated.send(1, AbortSignal.abort())).inShort).toBe('no reply');
  });

  it('loads the form before each repeat if its token works only once', async () => {
    const { port } = await startFormService({ rotatesToken: true });
    const recorded = { ...(await recordForm(port)), login: undefined };
    expect(await repeaterOf([port], recorded).send()).toBe('refused 422');
    const { send } = repeaterOf([port], { ...recorded, reloadsPages: true });
    expect([await send(), await send()]).toEqual(['accepted 302', 'accepted 302']);
  });
});

describe('an API with a bearer token', () => {
  /** Each login ends the earlier one, and a request without a session gets status 200 too. */
  const recordApi = async () => {
    const state = { token: '', loginCount: 0 };
    const { port } = await startInstance((response, { url, headers }) => {
      if (url === '/login') {
        state.token = `${++state.loginCount}${randomUUID()}`;
        return response.end(JSON.stringify({ refresh: randomUUID(), access: state.token }));
      }
      const isIn = headers.authorization === `Bearer ${state.token}`;
      return response.end(isIn ? '{"data":"saved"}' : '{"errors":"unauthenticated"}');
    });
    const send = clientOf(port);
    const { access } = JSON.parse((await send('POST /login')).answer.body);
    const { visit, answer } = await send('POST /notes', { authorization: `Bearer ${access}` });
    const asGuest = (await sendRaw(port, loggedOut(visit), signal)) as RawAnswer;
    const request = { visit, usual: { status: 200 }, login: [] };
    const loggedOutAnswer = loggedOutAnswerOf(asGuest, answer);
    return { state, ...repeaterOf([port, port], { ...request, loggedOut: loggedOutAnswer }) };
  };

  it('knows a logged-out reply by its words, and shares the one session of the user', async () => {
    const { state, send } = await recordApi();
    state.token = 'expired';
    const loggedOutReply = 'unknown 200 (logged out)';
    expect([await send(1), await send(2)]).toEqual([loggedOutReply, loggedOutReply]);
    for (const side of [1, 2, 1] as const) expect(await send(side)).toBe('accepted 200');
    expect(state.loginCount).toBe(2);
  });
});

describe('a new session', () => {
  const sentBy = async (port: number, login: Login, visit: Visit) => {
    const transport = (message: Visit['message']) => sendRaw(port, message, signal);
    await (await ClientSession.after(login, transport)).send(visit, transport);
  };

  it('copies a new cookie into the header that had the old one', async () => {
    const { port, received } = await startInstance((response) =>
      response.setHeader('set-cookie', `xsrf=${randomUUID()}%3D`).end(),
    );
    const send = clientOf(port);
    const { cookie } = await send('GET /');
    const header = decodeURIComponent(cookie.slice(5));
    const { visit } = await send('POST /notes', { cookie: `${cookie}; own=1`, 'x-xsrf': header });
    await sentBy(port, [], visit);
    const { headers } = received.at(-1) ?? {};
    expect(headers?.['x-xsrf']).not.toBe(header);
    expect(headers?.cookie).toBe(`xsrf=${encodeURIComponent(`${headers?.['x-xsrf']}`)}; own=1`);
  });

  it('does not repeat the write that has given a request the id in its body', async () => {
    const { port, received } = await startInstance((response) =>
      response.end(JSON.stringify({ id: randomUUID() })),
    );
    const send = clientOf(port);
    const order = (await send('POST /orders')).answer.body;
    await sentBy(port, [], (await send('POST /notes', {}, order)).visit);
    expect(received.slice(2).map(({ url, body }) => [url, body])).toEqual([['/notes', order]]);
  });
});

it('takes a page in place of the usual redirect for a refusal', async () => {
  const { port } = await startInstance();
  const { visit } = await clientOf(port)('POST /notes');
  const { send } = repeaterOf([port], { visit, usual: { status: 302 }, login: undefined });
  expect(await send()).toBe('refused 200 (refused)');
});
