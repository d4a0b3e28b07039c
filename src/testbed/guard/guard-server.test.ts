import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { nativeProgramPath } from '../../servers/runtime/package-root.ts';
import { nativeProgramIn, whyNoGuard } from './guard-program.ts';
import { type Attempt, GuardServer } from './guard-server.ts';
import { Outsider } from './outsider.fixture.ts';

/** Python has these functions only if it was built with a recent kernel's headers. */
const PIDFD_CALLS = `import ctypes, os
def syscall(*words):
    result = ctypes.CDLL(None, use_errno=True).syscall(*map(ctypes.c_long, words))
    if result < 0: raise OSError(ctypes.get_errno(), 'the system call has failed')
    return result
def pidfd_open(pid): return syscall(434, pid, 0)
def pidfd_send_signal(pidfd, number): syscall(424, pidfd, number, 0, 0)`;

describe.each(['guard', 'overlay'] as const)('the program %s', (program) => {
  it.each(['amd64', 'arm64'])(
    'is compiled for %s from its source: if not, run `npm run build:native`',
    (architecture) => {
      const digest = createHash('sha256');
      for (const name of [`${program}.c`, 'build.sh']) {
        digest.update(readFileSync(new URL(`../../../native/${name}`, import.meta.url)));
      }
      const built = readFileSync(nativeProgramPath(program, architecture));
      expect(built.includes(digest.digest().subarray(0, 20))).toBe(true);
    },
  );
});

describe.skipIf(await whyNoGuard(tmpdir()))('a command under the guard', () => {
  let folder = '';
  let server: GuardServer;
  let attempts: Attempt[] = [];
  let files: string[] = [];

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    attempts = [];
    files = [];
    server = await GuardServer.open({
      project: 'redlock-chaos-unused',
      folder,
      isAllowed: async () => false,
      onAttempt: async (attempt) => {
        attempts.push(attempt);
        return attempt.protocol === 'HTTP read';
      },
      onFile: async (path) => !path.endsWith('own.db') || !files.push(path),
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
      nativeProgramIn(folder, 'guard'),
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
  const GET = 'GET / HTTP/1.1\r\n\r\n';
  const literal = (text: string): string => `b${JSON.stringify(text)}`;

  it('ends as it would without the guard', async () => {
    expect(await run('sh', '-c', 'echo out; exit 7')).toEqual({ end: 7, output: 'out' });
    expect(await run('sh', '-c', 'kill -TERM $$')).toEqual({ end: 'SIGTERM', output: '' });
  });

  it.each([
    ['AF_INET', '127.0.0.1', '127.0.0.1'],
    ['AF_INET6', '::ffff:127.0.0.1', '127.0.0.1'],
    ['AF_INET6', '::1', '::1'],
  ])(
    'exchanges data with a server that its first bytes may reach, over %s at %s',
    async (family, dialled, host) => {
      await using echo = await Outsider.start({ host });
      const { output } = await python(`
s = socket.socket(socket.${family}); s.connect(('${dialled}', ${echo.port}))
s.sendall(${literal(GET)}.ljust(3_000_000)); s.shutdown(socket.SHUT_WR)
print(len(s.makefile('rb').read()))`);
      expect(output).toBe('3000000');
      expect(await echo.received()).toEqual([3_000_000]);
    },
  );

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
s.setblocking(True); s.sendall(${literal(GET)}); s.shutdown(socket.SHUT_WR); s.recv(9)`);
    expect(await echo.received()).toEqual([GET.length]);
  });

  it('does not reach a database, even without any variables', async () => {
    await using database = await Outsider.start({ host: '127.0.0.1' });
    const script = `
import socket
s = socket.create_connection(('127.0.0.1', ${database.port}))
s.sendall(${ASKS_FOR_TLS}); s.recv(1)`;
    await run('env', '-i', `PATH=${process.env['PATH']}`, 'python3', '-c', script);
    const destination = { host: '127.0.0.1', port: database.port };
    expect(attempts).toEqual([
      { by: '--setup', protocol: 'PostgreSQL', destination, transport: 'tcp' },
    ]);
    expect(await database.received()).toEqual([]);
  });

  it.each(['AMQP\n', 'flushall\n', ''])(
    'does not reach a server to which it says %j, and is refused at once the next time',
    async (greeting) => {
      await using other = await Outsider.start({ host: '127.0.0.1' });
      const { output } = await python(`
for _ in range(2):
  try: s = socket.create_connection(('127.0.0.1', ${other.port})); s.sendall(${literal(greeting)}); s.recv(1)
  except OSError as error: print(type(error).__name__)`);
      expect(output).toBe('ConnectionResetError\nConnectionRefusedError');
      expect(attempts).toMatchObject([{ destination: { port: other.port } }]);
      expect(await other.received()).toEqual([]);
    },
  );

  it('cannot go from reading to writing on one connection', async () => {
    await using web = await Outsider.start({ host: '127.0.0.1', echoesAtOnce: true });
    await python(`
s = socket.create_connection(('127.0.0.1', ${web.port}))
s.sendall(${literal(GET)}); s.recv(99); s.sendall(b'POST / HTTP/1.1'); s.recv(99)`);
    expect(attempts).toMatchObject([{ protocol: 'HTTP read' }, { protocol: 'HTTP write' }]);
    expect(await web.received()).toEqual([GET.length]);
  });

  it.each([
    ['sendto', "print(s.sendto(b'hello', to))"],
    ['sendmsg', "print(s.sendmsg([b'hel', b'lo'], [], 0, to))"],
    ['send', "s.connect(to); print(s.send(b'hello'))"],
  ])('loses its datagram of %s to another server, without an error', async (_, statement) => {
    await using other = await Outsider.start({ host: '127.0.0.1', takesDatagrams: true });
    const { output } = await python(`
s = socket.socket(type=socket.SOCK_DGRAM); to = ('127.0.0.1', ${other.port})
${statement}`);
    expect(output).toBe('5');
    await expect.poll(() => attempts).toMatchObject([{ transport: 'udp' }]);
    expect(await other.received()).toEqual([]);
  });

  it('sends datagrams to itself, and may connect a socket that sends none', async () => {
    await using other = await Outsider.start({ host: '127.0.0.1', takesDatagrams: true });
    const { output } = await python(`
own, s = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(2)]
own.bind(('127.0.0.1', 0)); s.sendto(b'hello', own.getsockname()); print(own.recv(9).decode())
s.connect(('127.0.0.1', ${other.port}))`);
    expect(output).toBe('hello');
    expect(attempts).toEqual([]);
  });

  it('learns that nobody listens at the socket that it has left behind', async () => {
    const { output } = await python(`
old = socket.socket(socket.AF_UNIX); old.bind('stale'); old.listen(); old.close()
socket.socket(socket.AF_UNIX).connect('stale')`);
    expect(output).toMatch(/ConnectionRefusedError/);
  });

  it('downloads through a package manager what the program that it starts cannot reach', async () => {
    await using registry = await Outsider.start({ host: '127.0.0.1' });
    const talk = `import socket; s = socket.create_connection(('127.0.0.1', ${registry.port})); s.sendall(b'hello'); s.shutdown(1); s.recv(9)`;
    writeFileSync(join(folder, 'app.py'), talk);
    writeFileSync(join(folder, 'pip'), `${talk}; import os; os.system('python3 app.py')`);
    await run('python3', 'pip');
    expect(attempts).toHaveLength(1);
    expect(await registry.received()).toEqual([5]);
  });

  /** It leads its own group, and has started when this resolves. */
  const startDummy = async (...guard: string[]) => {
    const [program, ...words] = [...guard, 'sh', '-c', 'echo $$; exec cat'];
    const dummy = spawn(program as string, words, { detached: true });
    onTestFinished(() => void dummy.stdin.end());
    const ended = once(dummy, 'exit').then(([code, signal]) => code ?? signal);
    const pid = Number(await once(dummy.stdout, 'data'));
    return { pid, ended, input: dummy.stdin };
  };

  it.each([
    'os.kill(pid, 15)',
    'os.kill(pid, 0)',
    'os.killpg(pid, 15)',
    'pidfd_send_signal(pidfd_open(pid), 15)',
    "pidfd_send_signal(os.open(f'/proc/{pid}', 0), 15)",
  ])('finds no process outside the test with %s', async (statement) => {
    const { pid, ended, input } = await startDummy();
    const { output } = await python(`${PIDFD_CALLS}\npid = ${pid}; ${statement}`);
    input.end();
    expect(output).toMatch(/ProcessLookupError/);
    expect(await ended).toBe(0);
  });

  it.each(['pid', '-os.getpgid(pid)'])('signals another command as %s', async (target) => {
    const guard = [nativeProgramIn(folder, 'guard'), '--sqlite', server.socketPath, '--load'];
    const { pid, ended } = await startDummy(...guard);
    await python(`import os; pid = ${pid}; os.kill(pid, 0); os.kill(${target}, 15)`);
    expect(await ended).toBe('SIGTERM');
  });

  it('is not interrupted by the end of one child while it signals the next', async () => {
    const script =
      'for _ in $(seq 30); do sleep 1 & a=$!; sleep 1 & sleep .01; kill $a $! || exit; wait; done';
    expect(await run('sh', '-c', script)).toMatchObject({ end: 0 });
  });

  it('cannot have a second guard, and learns the true reason', async () => {
    const module = new URL('guard-program.ts', import.meta.url);
    const script = `import('${module}').then(async ({ whyNoGuard }) => console.log(await whyNoGuard('.')))`;
    const node = [process.execPath, '-e', script];
    const { output } = await run('env', '-C', process.cwd(), ...node);
    expect(output).toContain('another program already intercepts the system calls');
  }, 30_000);

  it('is stopped at a Unix socket that it names by a relative path', async () => {
    await using database = await Outsider.start({ path: join(folder, 'any-name') });
    await python(`
s = socket.socket(socket.AF_UNIX); s.connect('./any-name'); s.sendall(${ASKS_FOR_TLS}); s.recv(1)`);
    expect(attempts).toMatchObject([{ destination: { path: join(folder, 'any-name') } }]);
    expect(await database.received()).toEqual([]);
  });

  it('stays guarded in the background after its shell has ended', async () => {
    await using database = await Outsider.start({ host: '127.0.0.1' });
    writeFileSync(
      join(folder, 'late.py'),
      `
import select, socket, sys
${PIDFD_CALLS}
try: select.select([pidfd_open(int(sys.argv[1]))], [], [])
except ProcessLookupError: pass
print(os.readlink(f'/proc/{os.getppid()}/exe'))
s = socket.create_connection(('127.0.0.1', ${database.port})); s.sendall(${ASKS_FOR_TLS}); s.recv(1)`,
    );
    // The process that the test has started is the guard whose parent is this process.
    const first = `$(pgrep -P ${process.pid} guard)`;
    // Under Yama, a guard may look only into its descendants.
    expect(await run('sh', '-c', `first=${first}; python3 late.py $first 2>/dev/null &`)).toEqual({
      end: 0,
      output: nativeProgramIn(folder, 'guard'),
    });
    expect(attempts).toHaveLength(1);
  });

  it('reaches a server that it has started itself, and can pass it a descriptor', async () => {
    const { output } = await python(`
server = socket.socket(socket.AF_UNIX); server.bind('own'); server.listen()
s = socket.socket(socket.AF_UNIX); s.connect('own'); socket.send_fds(s, [${ASKS_FOR_TLS}], [1])
print(len(socket.recv_fds(server.accept()[0], 8, 1)[1]))`);
    expect(output).toBe('1');
    expect(attempts).toEqual([]);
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
    expect(files[0]).toBe(join(folder, 'data/own.db'));
    expect(readFileSync(join(folder, 'data/own.db'))).toEqual(bytes);
    expect(existsSync(join(folder, 'copy.db'))).toBe(false);
  });

  it.each(['delete', 'wal'])('cannot change a SQLite file with the journal %s', async (mode) => {
    const write = (file: string, sql: string) =>
      python(`import sqlite3; sqlite3.connect('${file}').executescript('${sql}')`);
    await write('other.db', `pragma journal_mode=${mode}; create table orders (note)`);
    const before = readFileSync(join(folder, 'other.db'));
    writeFileSync(join(folder, 'own.db'), before);
    expect(files).toEqual([]);
    await write('own.db', 'drop table orders');
    expect(files[0]).toBe(join(folder, 'own.db'));
    expect(readFileSync(join(folder, 'own.db'))).toEqual(before);
  });
});
