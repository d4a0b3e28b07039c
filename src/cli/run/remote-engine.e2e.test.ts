/**
 * Engines on another machine (another network namespace here): over tcp with TLS by a context, and
 * over ssh through tunnels.
 */
// @module-tag nightly
// @sample over ssh: the ports stay on its loopback
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../../model/deadline.ts';
import { NO_OWN_ENGINE, OwnEngine } from '../../servers/runtime/docker/own-engine.fixture.ts';
import { type Finished, RunningCommand } from '../command.fixture.ts';
import { expectRuns } from '../expect-run.fixture.ts';

const HOST = '10.213.77.2';
const SSH_PORT = 2222;
const folder = mkdtempSync(join(tmpdir(), 'rlc-remote-'));
const at = (name: string): string => join(folder, name);

const missing = NO_OWN_ENGINE ?? (existsSync('/usr/sbin/sshd') ? undefined : 'no sshd here');

/** ca.pem, and with it cert.pem and key.pem of the engine and of its client. */
const makeCertificates = (): void => {
  const make = (...words: string[]): Buffer =>
    execFileSync(
      'openssl',
      [
        'req',
        '-x509',
        '-newkey',
        'ec',
        '-pkeyopt',
        'ec_paramgen_curve:prime256v1',
        '-nodes',
        ...words,
      ],
      {
        cwd: folder,
        stdio: 'pipe',
      },
    );
  make('-subj', '/CN=ca', '-keyout', 'ca-key.pem', '-out', 'ca.pem');
  const signed = ['-CA', 'ca.pem', '-CAkey', 'ca-key.pem'];
  make(
    ...signed,
    '-subj',
    '/CN=engine',
    '-addext',
    `subjectAltName=IP:${HOST}`,
    '-keyout',
    'engine-key.pem',
    '-out',
    'engine.pem',
  );
  make(...signed, '-subj', '/CN=client', '-keyout', 'key.pem', '-out', 'cert.pem');
};

/**
 * A login without a password, and an `ssh` that knows of it: the system's own, with a configuration
 * of the test's.
 */
const startSshd = async (engine: OwnEngine): Promise<ChildProcess> => {
  for (const name of ['host-key', 'user-key']) {
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at(name)]);
  }
  const server = [
    'PermitRootLogin yes',
    'StrictModes no',
    `HostKey ${at('host-key')}`,
    `AuthorizedKeysFile ${at('user-key.pub')}`,
  ];
  writeFileSync(at('sshd_config'), server.join('\n'));
  const client = [
    `IdentityFile ${at('user-key')}`,
    'StrictHostKeyChecking no',
    `UserKnownHostsFile ${at('known-hosts')}`,
  ];
  writeFileSync(at('ssh_config'), client.join('\n'));
  mkdirSync(at('bin'));
  writeFileSync(at('bin/ssh'), `#!/bin/sh\nexec /usr/bin/ssh -F ${at('ssh_config')} "$@"\n`);
  chmodSync(at('bin/ssh'), 0o755);
  mkdirSync('/run/sshd', { recursive: true }); // where no init system has made it
  const [enter = '', ...words] = engine.beside;
  const sshd = spawn(
    enter,
    [...words, '/usr/sbin/sshd', '-D', '-e', '-f', at('sshd_config'), '-p', String(SSH_PORT)],
    { stdio: 'ignore' },
  );
  const answers = (): Promise<true | undefined> =>
    new Promise((resolve) => {
      const socket = createConnection(SSH_PORT, HOST, () => resolve(true)).on('error', () =>
        resolve(undefined),
      );
      socket.on('connect', () => socket.destroy());
    });
  await until(60_000, 'sshd', answers);
  return sshd;
};

const tunnels = (): string[] =>
  spawnSync('pgrep', ['-ax', 'ssh'], { encoding: 'utf8' })
    .stdout.split('\n')
    .filter((line) => line.includes(HOST));

const redlockChaos = async (
  env: Readonly<Record<string, string>>,
  ...words: readonly string[]
): Promise<Finished> => {
  using command = new RunningCommand(words, {
    DOCKER_HOST: '',
    DOCKER_CONTEXT: '',
    DOCKER_CONFIG: folder,
    ...env,
  });
  return await command.finished;
};

describe.skipIf(missing)(
  `an engine on another machine${missing === undefined ? '' : ` (skipped: ${missing})`}`,
  () => {
    let engine: OwnEngine;
    let sshd: ChildProcess;

    const overSsh = (user: string): Readonly<Record<string, string>> => ({
      DOCKER_HOST: `ssh://${user}@${HOST}:${SSH_PORT}${engine.socket}`,
      PATH: `${at('bin')}:${process.env['PATH']}`,
    });

    beforeAll(async () => {
      makeCertificates();
      const tls = [
        '--tlsverify',
        '--tlscacert',
        at('ca.pem'),
        '--tlscert',
        at('engine.pem'),
        '--tlskey',
        at('engine-key.pem'),
      ];
      engine = await OwnEngine.start('--host', 'tcp://0.0.0.0:2376', ...tls);
      engine.connect();
      sshd = await startSshd(engine);
      const place = `host=tcp://${HOST}:2376,ca=${at('ca.pem')},cert=${at('cert.pem')},key=${at('key.pem')}`;
      execFileSync('docker', ['--config', folder, 'context', 'create', 'far', '--docker', place], {
        stdio: 'pipe',
      });
    });

    afterEach(async () => {
      expect(await engine.docker.listContainers({ all: true })).toEqual([]);
      await until(
        60_000,
        'the end of the tunnels',
        async () => tunnels().length === 0 || undefined,
      );
    });

    afterAll(async () => {
      sshd?.kill();
      await engine?.[Symbol.asyncDispose]();
      rmSync(folder, { recursive: true });
    });

    it('over tcp: refused without an address to publish on, in one line', async () => {
      const { code, stdout, stderr } = await redlockChaos(
        { DOCKER_CONTEXT: 'far' },
        'run',
        '-s',
        'baseline',
        '-l',
        'single',
      );
      expect(stderr).toMatch(
        /^redlock-chaos: the ports of containers on tcp:\/\/10\.213\.77\.2:2376 .*--publish-address [^\n]*\n$/,
      );
      expect(stdout).toBe('');
      expect(code).toBe(64);
    });

    it('over tcp, with TLS by a context: works with an address to publish on', async () => {
      const words = [
        'run',
        '-s',
        'baseline',
        '-l',
        'sentinel',
        '--infra',
        'docker',
        '--json',
        '--publish-address',
        HOST,
      ];
      const { code, stdout } = await redlockChaos({ DOCKER_CONTEXT: 'far' }, ...words);
      expectRuns(JSON.parse(stdout).runs, [{ verdict: 'holds' }]);
      expect(code).toBe(0);
    });

    it.each([
      [
        { DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: '/nowhere' },
        /at tcp:\S+ \(ENOENT\)\. Set DOCKER_CERT_PATH/,
      ],
      [
        {},
        /at tcp:\S+ \(.*HTTPS server.*\)\. It wants TLS: set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH/,
      ],
    ])('over tcp, with %j: says what to set', async (env, words) => {
      const { code, stderr } = await redlockChaos(
        { DOCKER_HOST: `tcp://${HOST}:2376`, ...env },
        'images',
        'pull',
      );
      expect(stderr).toMatch(words);
      expect(code).toBe(4);
    });

    it('over ssh: the ports stay on its loopback, and tunnels lead there', async () => {
      const words = ['run', '-s', 'failover', '-l', 'sentinel', '--infra', 'docker', '--json'];
      const { code, stdout } = await redlockChaos(overSsh('root'), ...words);
      expectRuns(JSON.parse(stdout).runs, [{ verdict: 'violated', asExpected: true }]);
      expect(code).toBe(0);
    });

    it('over ssh: what `up` prints can be reached until `down`', async () => {
      const { stdout } = await redlockChaos(overSsh('root'), 'up');
      const [, host = '', port = ''] = /redis-3 +independent +(\S+):(\d+)/.exec(stdout) ?? [];
      expect(execFileSync('redis-cli', ['-h', host, '-p', port, 'ping']).toString()).toBe('PONG\n');
      const down = await redlockChaos(overSsh('root'), 'down');
      expect(down.code, down.stderr).toBe(0);
      await until(
        60_000,
        'the end of the tunnels',
        async () => tunnels().length === 0 || undefined,
      );
    });

    it('over ssh: says that the login is refused', async () => {
      const { code, stderr } = await redlockChaos(overSsh('nobody'), 'images', 'pull');
      expect(stderr).toMatch(
        /no Docker engine answers at ssh:\S+ \(.*Permission denied.*\)\. `docker -H ssh:\S+ version` must work/,
      );
      expect(code).toBe(4);
    });
  },
);
