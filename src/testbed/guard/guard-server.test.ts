import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { guardPath } from '../../servers/runtime/package-root.ts';
import { guardProgramIn, whyNoGuard } from './guard-program.ts';
import { GuardServer, type Trespass } from './guard-server.ts';
import { Outsider } from './outsider.fixture.ts';

it.each(['amd64', 'arm64'])(
  'the guard for %s is compiled from its source: if not, run `npm run build:native`',
  (architecture) => {
    const digest = createHash('sha256');
    for (const name of ['guard.c', 'build.sh']) {
      digest.update(readFileSync(new URL(`../../../native/${name}`, import.meta.url)));
    }
    expect(readFileSync(guardPath(architecture)).includes(digest.digest().subarray(0, 20))).toBe(
      true,
    );
  },
);

describe.skipIf(await whyNoGuard(tmpdir()))('a command under the guard', () => {
  let folder = '';
  let server: GuardServer;
  let trespasses: Trespass[] = [];

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    trespasses = [];
    server = await GuardServer.open({
      project: 'redlock-chaos-unused',
      folder,
      isAllowed: async () => false,
      isUsersFile: (path) => path.endsWith('own.db'),
      onTrespass: async (trespass) => {
        trespasses.push(trespass);
        return trespass.protocol === 'HTTP read';
      },
      onUnguardable: async () => {},
    });
  });

  afterEach(() => {
    server[Symbol.dispose]();
    rmSync(folder, { recursive: true });
  });

  const run = async (...command: string[]) => {
    let output = '';
    const child = execFile(
      guardProgramIn(folder),
      ['--sqlite', server.socketPath, '--setup', ...command],
      {
        cwd: folder,
      },
    );
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (chunk) => {
        output += chunk;
      });
    }
    const [code, signal] = await once(child, 'close');
    return { end: code ?? signal, output: output.trim() };
  };

  const python = (script: string) => run('python3', '-c', `import socket\n${script}`);
  /** The first bytes of every client of PostgreSQL that prefers TLS. */
  const ASKS_FOR_TLS = "bytes.fromhex('0000000804d2162f')";

  it('ends as it would without the guard', async () => {
    expect(await run('sh', '-c', 'echo out; exit 7')).toEqual({ end: 7, output: 'out' });
    expect(await run('sh', '-c', 'kill -TERM $$')).toEqual({ end: 'SIGTERM', output: '' });
  });

  it.each([
    ['AF_INET', '127.0.0.1', '127.0.0.1'],
    ['AF_INET6', '::ffff:127.0.0.1', '127.0.0.1'],
    ['AF_INET6', '::1', '::1'],
  ])('exchanges data with another server over %s at %s', async (family, dialled, host) => {
    await using echo = await Outsider.start({ host });
    const { output } = await python(`
s = socket.socket(socket.${family}); s.connect(('${dialled}', ${echo.port}))
s.sendall(b'x' * 3_000_000); s.shutdown(socket.SHUT_WR)
print(len(s.makefile('rb').read()))`);
    expect(output).toBe('3000000');
    expect(await echo.received()).toEqual([3_000_000]);
    expect(trespasses).toEqual([]);
  });

  it('learns that a port is closed', async () => {
    const closed = await Outsider.start({ host: '127.0.0.1' });
    await closed[Symbol.asyncDispose]();
    const { output } = await python(`socket.create_connection(('127.0.0.1', ${closed.port}), 5)`);
    expect(output).toMatch(/ConnectionRefusedError/);
  });

  it('opens one connection if it calls connect twice, as Ruby does', async () => {
    await using echo = await Outsider.start({ host: '127.0.0.1' });
    await python(`
import select
s = socket.socket(); s.setblocking(False); s.connect_ex(('127.0.0.1', ${echo.port}))
select.select([], [s], []); s.connect_ex(('127.0.0.1', ${echo.port}))
s.setblocking(True); s.sendall(b'hello'); s.shutdown(socket.SHUT_WR); s.recv(9)`);
    expect(await echo.received()).toEqual([5]);
  });

  it('gets no byte of a login through, even without any variables', async () => {
    await using database = await Outsider.start({ host: '127.0.0.1' });
    const script = `
import socket
s = socket.create_connection(('127.0.0.1', ${database.port}))
s.sendall(${ASKS_FOR_TLS}); s.recv(1)`;
    await run('env', '-i', `PATH=${process.env['PATH']}`, 'python3', '-c', script);
    const destination = { host: '127.0.0.1', port: database.port };
    expect(trespasses).toEqual([{ by: '--setup', protocol: 'PostgreSQL', destination }]);
    expect(await database.received()).toEqual([0]);
  });

  it.each(['*1\r\n$7\r\nFLUSHDB\r\n', 'flushall\n'])(
    'gets no byte of %j to a Redis',
    async (command) => {
      await using redis = await Outsider.start({ host: '127.0.0.1' });
      await python(`
s = socket.create_connection(('127.0.0.1', ${redis.port}))
s.sendall(b${JSON.stringify(command)}); s.shutdown(socket.SHUT_WR); s.recv(1)`);
      expect(trespasses).toMatchObject([{ protocol: 'Redis' }]);
      expect(await redis.received()).toEqual([0]);
    },
  );

  it('cannot have a second guard, and learns the true reason', async () => {
    const module = new URL('guard-program.ts', import.meta.url);
    const script = `import('${module}').then(async ({ whyNoGuard }) => console.log(await whyNoGuard('.')))`;
    const node = [process.execPath, '--import', 'tsx', '-e', script];
    const { output } = await run('env', '-C', process.cwd(), 'TSX_DISABLE_CACHE=1', ...node);
    expect(output).toContain('another program already intercepts the system calls');
  }, 30_000);

  it('is stopped at a Unix socket that it names by a relative path', async () => {
    await using database = await Outsider.start({ path: join(folder, 'any-name') });
    await python(`
s = socket.socket(socket.AF_UNIX); s.connect('./any-name'); s.sendall(${ASKS_FOR_TLS}); s.recv(1)`);
    expect(trespasses).toMatchObject([{ destination: { path: join(folder, 'any-name') } }]);
    expect(await database.received()).toEqual([0]);
  });

  it('stays guarded in the background after its shell has ended', async () => {
    await using database = await Outsider.start({ host: '127.0.0.1' });
    writeFileSync(
      join(folder, 'late.py'),
      `
import os, select, socket, sys
try: select.select([os.pidfd_open(int(sys.argv[1]))], [], [])
except ProcessLookupError: pass
print(os.readlink(f'/proc/{os.getppid()}/exe'))
s = socket.create_connection(('127.0.0.1', ${database.port})); s.sendall(${ASKS_FOR_TLS}); s.recv(1)`,
    );
    // The process that the test has started is the guard whose parent is this process.
    const first = `$(pgrep -P ${process.pid} guard)`;
    // Under Yama, a guard may look only into its descendants.
    expect(await run('sh', '-c', `first=${first}; python3 late.py $first &`)).toEqual({
      end: 0,
      output: guardProgramIn(folder),
    });
    expect(trespasses).toHaveLength(1);
  });

  it('reaches a server that it has started itself, and can pass it a descriptor', async () => {
    const { output } = await python(`
server = socket.socket(socket.AF_UNIX); server.bind('own'); server.listen()
s = socket.socket(socket.AF_UNIX); s.connect('own'); socket.send_fds(s, [${ASKS_FOR_TLS}], [1])
print(len(socket.recv_fds(server.accept()[0], 8, 1)[1]))`);
    expect(output).toBe('1');
    expect(trespasses).toEqual([]);
  });

  it.each([
    'rm -f data/own.db',
    'rm -r data',
    'cp seed.db data/own.db',
    'mv seed.db data/own.db',
    'mv data/own.db old.db',
    `python3 -c "import os; os.unlink('data/own.db')"`,
  ])('cannot get rid of a SQLite file with %s', async (script) => {
    const bytes = Buffer.from('SQLite format 3\0 and its rows');
    mkdirSync(join(folder, 'data'));
    writeFileSync(join(folder, 'data/own.db'), bytes);
    await run(
      'sh',
      '-c',
      `printf 'SQLite format 3\\0' >seed.db; cp seed.db copy.db; rm copy.db; ${script}`,
    );
    expect(trespasses[0]).toMatchObject({ destination: { path: join(folder, 'data/own.db') } });
    expect(readFileSync(join(folder, 'data/own.db'))).toEqual(bytes);
    expect(existsSync(join(folder, 'copy.db'))).toBe(false);
  });

  it.each(['delete', 'wal'])('cannot change a SQLite file with the journal %s', async (mode) => {
    const write = (file: string, sql: string) =>
      python(`import sqlite3; sqlite3.connect('${file}').executescript('${sql}')`);
    await write('other.db', `pragma journal_mode=${mode}; create table orders (note)`);
    const before = readFileSync(join(folder, 'other.db'));
    writeFileSync(join(folder, 'own.db'), before);
    expect(trespasses).toEqual([]);
    await write('own.db', 'drop table orders');
    expect(trespasses[0]).toMatchObject({ destination: { path: join(folder, 'own.db') } });
    expect(readFileSync(join(folder, 'own.db'))).toEqual(before);
  });
});
