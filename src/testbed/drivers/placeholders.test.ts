import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { TopologyKind } from '../../model/topology.ts';
import { fillPlaceholders, templatesOf } from './placeholders.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

interface Servers {
  readonly on?: TopologyKind;
  readonly nodes?: Readonly<Record<string, string>>;
  readonly url?: string;
}

const filledIn = (environment: Record<string, string>, servers: Servers = {}) => {
  const {
    on = 'single',
    nodes = { 'redis-1': 'redis://127.0.0.1:41234' },
    url = Object.values(nodes)[0] ?? '',
  } = servers;
  const instance = {
    ...templatesOf(environment, on === 'other'),
    values: { listen: '20001', listen2: '20002' },
    fileFolder: join(folder, 'c1'),
  };
  return fillPlaceholders(
    { on, environment, resources: instance },
    {
      servers: {
        nodes: Object.keys(nodes).map((name) => ({ name, address: { host: '', port: 0 } })),
      },
      addresses: { nodes: Object.values(nodes), url, sentinels: [], variables: {} },
    },
  );
};

it('fills in the link and the ports of an instance', () => {
  const { environment, fill } = filledIn({
    URL: 'redis://{server}',
    JSON: '{"a":{"host":"{host}","port":{port}}}',
  });
  expect(environment).toEqual({
    URL: 'redis://127.0.0.1:41234',
    JSON: '{"a":{"host":"127.0.0.1","port":41234}}',
  });
  expect(fill('{listen} {listen2} {redis-1.port}')).toBe('20001 20002 41234');
});

it('leaves other braces alone', () => {
  const text =
    '${host} #{host} %{port} {{port}} { port } {key} {hots} {constructor} {etcd-2} {work} {} $&';
  expect(filledIn({}).fill(text)).toBe(text);
});

it('takes {work} from WORK_URL', () => {
  expect(filledIn({ WORK_URL: 'http://127.0.0.1:9/c1' }).fill('{work}/backup')).toBe(
    'http://127.0.0.1:9/c1/backup',
  );
});

it.each<[TopologyKind, string]>([
  ['postgresql', 'postgresql://postgres@127.0.0.1:7/postgres?sslmode=disable'],
  ['zookeeper', '127.0.0.1:7,127.0.0.1:8'],
])('on %s, {server} is the address of the usual variable', (on, url) => {
  const { fill } = filledIn({}, { on, url, nodes: { a: 'http://127.0.0.2:1', b: '127.0.0.3:2' } });
  expect(fill('{server} {a} {b.host} {b.port}')).toBe('127.0.0.1:7 127.0.0.2:1 127.0.0.3 2');
});

it("chooses none of the user's several servers for {server}", () => {
  expect(filledIn({}, { on: 'other', nodes: { a: 'h:1', b: 'h:2' } }).fill('{b} {server}')).toBe(
    'h:2 {server}',
  );
});

it('lets one server stand for all in a run that starts only one', () => {
  const { fill } = filledIn({}, { on: 'etcd', nodes: { 'etcd-1': 'http://h:1' } });
  expect(fill('{etcd-1},{etcd-2},{etcd-3.port}')).toBe('h:1,h:1,1');
});

it.each([0o400, 0o644])(
  'fills in a copy of a file at each start, with the permissions %d of the original',
  (mode) => {
    const file = join(folder, 'settings.yml');
    writeFileSync(file, 'server: {server}', { mode });
    filledIn({ CONFIG: `@${file}` });
    const { CONFIG = '' } = filledIn({ CONFIG: `@${file}` }, { url: 'h:1' }).environment;
    expect(CONFIG).toBe(join(folder, 'c1/CONFIG/settings.yml'));
    expect(readFileSync(CONFIG, 'utf8')).toBe('server: h:1');
    expect(statSync(CONFIG).mode).toBe(statSync(file).mode);
  },
);

it('with --on, passes on a value that names no file with a placeholder', () => {
  writeFileSync(join(folder, 'options'), '-Xmx64m');
  const environment = {
    CRON: '@daily',
    JDK_JAVA_OPTIONS: `@${folder}/options`,
    FOLDER: `@${folder}`,
  };
  expect(filledIn(environment).environment).toEqual(environment);
});

it('with --server, refuses a missing file and does not show the value', () => {
  expect(() => templatesOf({ DB_PASSWORD: '@bc1' }, true)).toThrow(
    /^--env DB_PASSWORD: its value begins with @, and there is no file of that name$/,
  );
});

it('does not change a variable that is passed by its name, unless it has {listen}', () => {
  const environment = { SECRET: '@{port}', PORT: '{listen}' };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  expect(filledIn(environment, { on: 'other' }).environment).toEqual({
    SECRET: '@{port}',
    PORT: '20001',
  });
});

it('keeps the bytes of a file that is not in UTF-8', () => {
  const file = join(folder, 'shop.properties');
  writeFileSync(file, 'größe={server}\r\n', 'latin1');
  const { CONFIG = '' } = filledIn({ CONFIG: `@${file}` }, { url: 'h:1' }).environment;
  expect(readFileSync(CONFIG, 'latin1')).toBe('größe=h:1\r\n');
});
